package documents

import (
	"context"
	"errors"
	"slices"
	"strings"

	"redislab/exercises/internal/program"
	"redislab/exercises/kit"
	"redislab/exercises/kit/expect"
	"redislab/lab"
	"redislab/node/resp"
)

// ProtectID is the ID of the lesson that ends the first document.
const ProtectID = ChapterID + "/protect-sentinels"

// The passwords of the lesson's steps. They differ, so that the learner sees which line takes which.
const nodePassword, sentinelPassword = "secret", "watchword"

// protectLesson: the learner adds sentinels with a password to nodes that have one.
func protectLesson() kit.Exercise {
	master := watchedMasterRole()
	id := master.String()
	needs := []kit.Need{expect.NoFaults, needStartableSentinels, needNoOpenSentinel, expect.Running(threeNodes()...),
		withPasswords(needNodePasswords), withPasswords(needMonitoring(master)),
		withPasswords(needOneMaster(id, reconfigureTime)), withPasswords(needAuthPass)}
	return kit.Exercise{
		ID: ProtectID, Chapter: ChapterID,
		Topology:  sentinelsWithDefaults,
		ExtraTime: failoverWithin,
		Begin: expect.Sequence(
			program.Unstarted("sentinel", threeSentinels()...), program.Unstarted("", threeNodes()...),
			kit.Lines(onNodeFiles("requirepass "+nodePassword), onNodeFiles("masterauth "+nodePassword), startNodes()),
			expect.Await(expect.Follows(node2, node1)), expect.Await(expect.Follows(node3, node1))),
		Steps: []kit.Step{
			{
				Name:  "protect",
				Roles: []kit.Role{master},
				Needs: needs,
				Commands: []kit.Cmd{
					monitorInFiles(id), onSentinelFiles("sentinel auth-pass mymaster " + nodePassword),
					onSentinelFiles("requirepass " + sentinelPassword), startSentinels(),
				},
				Look: []kit.Cmd{kit.AtLab("cat node-2/redis.conf")},
				Checks: []kit.Check{
					expectSentinelsLocked(), expectSentinelsLogInToNodes(), expectSentinelsLogInToPeers(),
				},
			},
			{
				Name:  "log-in",
				Roles: []kit.Role{master},
				Needs: append(slices.Clip(needs), expect.Running(threeSentinels()...)),
				Commands: []kit.Cmd{
					cli(sentinel1, "-a "+sentinelPassword+" sentinel get-master-addr-by-name mymaster"),
					cli(id, "-a "+nodePassword+" set name king"),
				},
				Look:   []kit.Cmd{cli(id, "get name")},
				Checks: []kit.Check{expectOwnPasswordOnly(sentinel1), expectWriteBehindPassword(master)},
			},
		},
	}
}

func onNodeFiles(line string) kit.Cmd {
	return program.Each(3, program.Append("node-$i/redis.conf", line))
}

func onSentinelFiles(line string) kit.Cmd {
	return program.Each(3, program.Append("sentinel-$i/sentinel.conf", line))
}

func monitorInFiles(master string) kit.Cmd {
	return onSentinelFiles("sentinel monitor mymaster {host:" + master + "} {port:" + master + "} 2")
}

func startNodes() kit.Cmd { return program.Each(3, program.Server("node-$i")) }

func startSentinels() kit.Cmd { return program.Each(3, program.Sentinel("sentinel-$i")) }

// needNodePasswords needs the nodes to keep the passwords that the lesson's lines have.
func needNodePasswords(ctx context.Context, r *kit.Run) error {
	wanted := [][2]string{{"requirepass", nodePassword}, {"masterauth", nodePassword}, {"masteruser", ""}}
	for _, id := range threeNodes() {
		for _, setting := range wanted {
			name, want := setting[0], setting[1]
			unmet := kit.Unmetf("this step needs %s %q on %s", "这一步需要 %[3]s 的 %[1]s 是 %[2]q", name, want, id).
				RepairedBy(cli(id, "config set "+name+" "+resp.Word(want)), cli(id, "config rewrite"))
			if err := expect.Needed(expect.Config(id, name, want), unmet)(ctx, r); err != nil {
				return err
			}
		}
	}
	return nil
}

// needNoOpenSentinel has no repair, since appending can't undo what the sentinel has saved.
func needNoOpenSentinel(_ context.Context, r *kit.Run) error {
	for _, id := range threeSentinels() {
		saved, err := savedSettings(r, id)
		if err != nil {
			return err
		}
		if slices.Contains(strings.Fields(saved["user default"]), "nopass") {
			return kit.Unmetf(`%s has started without a password. Its line "user default" now overrides any requirepass`,
				`%s 启动时没有密码。它写入的 "user default" 这一行会覆盖之后的 requirepass`, id)
		}
	}
	return nil
}

// needAuthPass needs the running sentinels to have the nodes' password.
func needAuthPass(ctx context.Context, r *kit.Run) error {
	for _, id := range runningOf(r, threeSentinels()...) {
		fields, err := expect.SentinelMaster(ctx, r, id, lab.MyMaster)
		if err != nil {
			return err
		}
		saved, err := savedSettings(r, id)
		if err != nil {
			return err
		}
		unmet := kit.Unmetf("%s has started without the nodes' password", "%s 启动时没有节点的密码", id).
			RepairedBy(cli(id, "sentinel set mymaster auth-pass "+nodePassword))
		if saved["sentinel auth-pass"] != nodePassword {
			return unmet
		}
		if expect.HasFlag(fields, "s_down") && fields["num-slaves"] == "0" { // the line came after its start
			return unmet
		}
	}
	return nil
}

// withPasswords returns a need whose repairs log in.
func withPasswords(need kit.Need) kit.Need {
	return func(ctx context.Context, r *kit.Run) error {
		err := need(ctx, r)
		unmet, ok := errors.AsType[*kit.Unmet](err)
		if !ok {
			return err
		}
		repair := slices.Clone(unmet.Repair)
		for _, n := range r.Lab.Nodes() {
			plain, password := cli(n.ID(), "").Line, n.ClientOptions(lab.ClientEnd).Password
			for i, c := range repair {
				if command, ok := strings.CutPrefix(c.Line, plain); ok && password != "" {
					repair[i] = cli(n.ID(), "-a "+resp.Word(password)+" "+command)
				}
			}
		}
		return unmet.RepairedBy(repair...)
	}
}

func expectSentinelsLocked() kit.Check {
	hasRewritten := func(id string) kit.Check {
		return kit.Check{Probe: func(_ context.Context, r *kit.Run) (string, error) {
			saved, err := savedSettings(r, id)
			if err != nil {
				return "", err
			}
			return "", expect.ErrorIf(r, saved["user default"] == "", "it hasn't rewritten its file", "它还没有改写配置文件")
		}}
	}
	return expect.Both(expectLocked(threeSentinels()...), onRunning(threeSentinels(), hasRewritten)).Named(
		"every sentinel refuses clients without its password, and has saved that in its file",
		"每个哨兵都拒绝没有密码的客户端，并已写入配置文件")
}

// expectOwnPasswordOnly expects a sentinel to name the master to a client with its password, and to refuse a wrong one.
func expectOwnPasswordOnly(sentinel string) kit.Check {
	name := kit.Textf("%s names the master, but only with the right password", "%s 给出了主节点，但密码必须正确", sentinel)
	return expect.That(name.En, name.Zh, func(ctx context.Context, r *kit.Run) (string, error) {
		wrong := nodePassword
		if r.Lab.MustNode(sentinel).ClientOptions(lab.ClientEnd).Password == wrong { // the learner may choose that
			wrong = sentinelPassword
		}
		isAccepted, err := acceptsLogin(ctx, r, sentinel, login{password: wrong})
		if err != nil {
			return "", err
		}
		if isAccepted {
			return "", r.Errorf("it also accepts %q", "它也接受 %q", wrong)
		}
		return expect.ReportedMaster(ctx, r, sentinel, lab.MyMaster)
	})
}

func expectWriteBehindPassword(master kit.Role) kit.Check {
	id := master.String()
	return expect.Both(expectAnyKey(id), expect.Stranger(id, "NOAUTH", "GET", "name")).
		Named(id+" has your key, and refuses clients without its password", id+" 上有你写入的键，且它拒绝没有密码的客户端")
}
