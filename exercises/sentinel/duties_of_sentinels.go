package sentinel

import (
	"context"
	"errors"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"redislab/exercises/internal/replkit"
	"redislab/exercises/kit"
	"redislab/exercises/kit/expect"
	"redislab/lab"
	"redislab/lab/backend"
)

// sentinelRolesLesson: in one failure, sentinels monitor, notify, fail over and tell clients where the master is.
func sentinelRolesLesson() kit.Exercise {
	return withLessonDefaults(kit.Exercise{
		ID: "sentinel/duties", Items: []int{42, 44},
		After:    []string{"sentinel/failover"},
		Needs:    []backend.Capability{backend.CanShell},
		Topology: scriptableTopology,
		Steps: []kit.Step{
			{
				Name:   "watch",
				Look:   []kit.Cmd{kit.At(node1, "INFO commandstats"), kit.At(sentinel1, "SENTINEL MASTERS")},
				Checks: []kit.Check{expectPingsSeen().For(42)},
			},
			{
				Name:     "script",
				Do:       writeNotifyScript,
				Commands: []kit.Cmd{kit.At(sentinel1, "SENTINEL SET mymaster notification-script {dir:sentinel-1}/"+notifyScriptName)},
				Look:     []kit.Cmd{kit.At(sentinel2, "SENTINEL SET mymaster notification-script {dir:sentinel-1}/"+notifyScriptName)},
				Checks: []kit.Check{
					expectHasScript(sentinel1).For(44),
					expectConfigFileHas(sentinel1, "sentinel notification-script "+lab.MyMaster, true).For(44),
					expectDeniesScripts(sentinel2).For(44),
				},
			},
			{
				Name:     "tell",
				Do:       subscribeToSentinelEvents,
				Commands: []kit.Cmd{kit.AtLab("kill " + node1)},
				Checks: []kit.Check{
					expectConsidersDown(sentinel1, node1).For(42),
					expectScriptCalled("+sdown", "master "+lab.MyMaster).For(42, 44),
					expectSubscriberReceived("+sdown", "master "+lab.MyMaster).For(42, 44),
				},
			},
			{
				Name: "provide",
				Look: []kit.Cmd{kit.At(sentinel2, "SENTINEL GET-MASTER-ADDR-BY-NAME mymaster")},
				Checks: []kit.Check{
					expectNewMasterAgreed(node1).For(42),
					expectSubscriberReceived("+switch-master", lab.MyMaster).For(44),
					expectNewClientWrites().For(42),
				},
			},
		},
	})
}

// scriptableTopology returns the classic topology, but sentinel-1 allows commands to set scripts.
func scriptableTopology() lab.Topology {
	return classicTopology().WithNode(sentinel1, backend.Directive{Name: "sentinel", Value: "deny-scripts-reconfig no"})
}

// The script and the file that it writes, both in the folder of sentinel-1.
const (
	notifyScriptName = "notify.sh"
	notifyScriptLog  = "notified.txt"
	notifyScriptText = "#!/bin/sh\necho \"$1 $2\" >> \"${0%/*}/" + notifyScriptLog + "\"\n"
)

func writeNotifyScript(_ context.Context, r *kit.Run) error {
	if err := os.WriteFile(filepath.Join(r.Lab.MustNode(sentinel1).Dir(), notifyScriptName), []byte(notifyScriptText), 0o755); err != nil {
		return r.Errorf("writing the script: %w", "写脚本：%w", err)
	}
	return nil
}

func expectPingsSeen() kit.Check {
	return expect.Called(node1, "ping", 3).Named("the master keeps getting PINGs", "主节点不断收到 PING")
}

func expectHasScript(sentinel string) kit.Check {
	return replkit.AboutMaster(sentinel, lab.MyMaster,
		"SENTINEL MASTER on "+sentinel+" names the script", sentinel+" 的 SENTINEL MASTER 显示了脚本",
		func(_ context.Context, r *kit.Run, f map[string]string) (string, error) {
			if f["notification-script"] == "" {
				return "", r.Errorf("it has no notification-script", "没有 notification-script")
			}
			return "notification-script " + filepath.Base(f["notification-script"]), nil
		})
}

// expectConsidersDown expects a sentinel to flag a node s_down, as its master or, after a failover, as a replica.
func expectConsidersDown(sentinel, node string) kit.Check {
	return replkit.AboutMaster(sentinel, lab.MyMaster,
		sentinel+" flags "+node+" s_down", sentinel+" 给 "+node+" 打上 s_down 标记",
		func(ctx context.Context, r *kit.Run, f map[string]string) (string, error) {
			if expect.NodeAt(r, f["ip"]+":"+f["port"]) != node {
				return expectListsReplica(sentinel, node, "s_down").Probe(ctx, r)
			}
			return "flags " + f["flags"], expect.ErrorIf(r, !expect.HasFlag(f, "s_down"), "the flag %s is missing", "缺少标记 %s", "s_down")
		}).In(downDetectionTimeout).Once()
}

func expectDeniesScripts(sentinel string) kit.Check {
	return expect.That(sentinel+" refuses to set a script by command, as by default", sentinel+" 按默认设置拒绝用命令设置脚本",
		func(ctx context.Context, r *kit.Run) (string, error) {
			v, err := expect.Send(ctx, r, sentinel, "SENTINEL", "SET", lab.MyMaster, "notification-script", "/bin/true")
			if err != nil {
				return "", err
			}
			return v.Text, expect.ErrorIf(r, !strings.Contains(v.Text, "denied for security reasons"), "the command was not denied", "命令没有被拒绝")
		})
}

func expectScriptCalled(event, about string) kit.Check {
	return expect.That(sentinel1+" has called the script with "+event, sentinel1+" 用 "+event+" 调用了脚本",
		func(_ context.Context, r *kit.Run) (string, error) {
			text, err := r.ReadFile(filepath.Join(r.Lab.MustNode(sentinel1).Dir(), notifyScriptLog))
			if err != nil && !os.IsNotExist(err) {
				return "", err
			}
			line, err := findLineWithPrefix(r, strings.Split(strings.TrimSpace(string(text)), "\n"), event+" "+about)
			return r.Say("the script's %s: %s", "脚本写入的 %s：%s", notifyScriptLog, line), err
		}).In(downDetectionTimeout)
}

// findLineWithPrefix returns the first line with this prefix.
func findLineWithPrefix(r *kit.Run, lines []string, prefix string) (string, error) {
	for _, l := range lines {
		if strings.HasPrefix(l, prefix) {
			return l, nil
		}
	}
	return "", r.Errorf("no line begins with %s", "没有以 %s 开头的行", prefix)
}

// receivedMessagesVal lists the channel and payload of each message that the subscriber has received.
const receivedMessagesVal kit.Key[[]string] = "published"

// subscribeToSentinelEvents subscribes to all events of sentinel-2.
func subscribeToSentinelEvents(ctx context.Context, r *kit.Run) error {
	events := r.Lab.MustNode(sentinel2).Client().PSubscribe(ctx, "*")
	if _, err := events.Receive(ctx); err != nil { // the confirmation
		return errors.Join(err, events.Close())
	}
	r.Background(func(ctx context.Context) {
		stop := context.AfterFunc(ctx, func() { _ = events.Close() })
		defer stop()
		for {
			m, err := events.ReceiveMessage(ctx)
			if err != nil {
				return
			}
			receivedMessagesVal.Set(r, append(slices.Clone(receivedMessagesVal.Or(r, nil)), m.Channel+" "+m.Payload)) // checks may read the old list
		}
	})
	return nil
}

func expectSubscriberReceived(event, about string) kit.Check {
	return expect.That("a subscriber at "+sentinel2+" was told "+event, sentinel2+" 上的订阅者收到了 "+event,
		func(_ context.Context, r *kit.Run) (string, error) {
			r.CiteSource(kit.FromProgram)
			return findLineWithPrefix(r, receivedMessagesVal.Or(r, nil), event+" "+about)
		}).In(newMasterTimeout)
}

func expectNewClientWrites() kit.Check {
	return expect.That("a new client that knows only the sentinels can write", "只知道哨兵地址的新客户端可以写",
		func(ctx context.Context, r *kit.Run) (string, error) {
			c := r.Lab.FailoverClient(lab.MyMaster)
			defer func() { _ = c.Close() }()
			text, err := c.Set(ctx, "after", "switch", 0).Result()
			return "SET after switch: " + text, err
		}).In(newMasterTimeout)
}
