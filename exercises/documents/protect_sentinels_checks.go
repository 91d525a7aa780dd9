package documents

import (
	"cmp"
	"context"
	"errors"
	"slices"
	"strings"

	"github.com/redis/go-redis/v9"

	"redislab/exercises/kit"
	"redislab/exercises/kit/expect"
	"redislab/lab"
)

// An open connection outlives a change of password. So these checks also try the passwords in the files on new ones.

// login is what a node's file tells it to send to another. user is "" for the default user.
type login struct{ user, password string }

// acceptsLogin reports whether a node lets a new client in with a login. The attempt stays out of a check's proof.
func acceptsLogin(ctx context.Context, r *kit.Run, node string, l login) (bool, error) {
	n, err := r.Node(node)
	if err != nil || l.password == "" {
		return false, err
	}
	o := n.ClientOptions(lab.ClientEnd)
	o.Username, o.Password = l.user, l.password
	o.ReadBufferSize, o.WriteBufferSize = 1<<10, 1<<10
	c := redis.NewClient(o)
	defer func() { _ = c.Close() }()
	err = c.Ping(ctx).Err()
	if _, isRefusal := errors.AsType[redis.Error](err); isRefusal && !redis.HasErrorPrefix(err, "LOADING") {
		return false, nil
	}
	return err == nil, err
}

// firstRefusing returns the first of the nodes that doesn't accept a login, or "".
func firstRefusing(ctx context.Context, r *kit.Run, nodes []string, l login) (string, error) {
	for _, id := range nodes {
		if isAccepted, err := acceptsLogin(ctx, r, id, l); !isAccepted {
			return id, err
		}
	}
	return "", nil
}

// expectLocked expects nodes to refuse clients without a password, now and after a restart.
func expectLocked(nodes ...string) kit.Check {
	return kit.Check{Probe: func(ctx context.Context, r *kit.Run) (seen string, err error) {
		for _, id := range nodes {
			if !isRunning(r, id) {
				return "", r.Errorf("%s isn't running", "%s 没有运行", id)
			}
			if err := checkSavedPassword(ctx, r, id); err != nil {
				return "", err
			}
			seen, err = expect.Stranger(id, "NOAUTH", "ROLE").Probe(ctx, r)
			if err != nil {
				return "", r.Errorf("%s answers without a password. It reads its file only when it starts",
					"%s 不带密码也会响应。它只在启动时读取配置文件", id)
			}
			r.Cite(ctx, "NOAUTH", "")
		}
		return seen, nil
	}}
}

// checkSavedPassword returns an error unless a node's file has a requirepass that counts.
func checkSavedPassword(ctx context.Context, r *kit.Run, id string) error {
	saved, err := savedSettings(r, id)
	if err != nil {
		return err
	}
	if saved["requirepass"] == "" {
		return r.Errorf("the file of %s has no requirepass", "%s 的配置文件里没有 requirepass", id)
	}
	isAccepted, err := acceptsLogin(ctx, r, id, login{password: saved["requirepass"]})
	if err != nil {
		return err
	}
	rules := strings.Fields(saved["user default"])
	if slices.Contains(rules, "nopass") || !isAccepted && len(rules) > 0 {
		return r.Errorf(overriddenEn, overriddenZh, id)
	}
	return expect.ErrorIf(r, !isAccepted, "%s doesn't use the requirepass in its file yet: restart it",
		"%s 还没有使用配置文件里的 requirepass：请重启它", id)
}

const (
	overriddenEn = `%s has added a line "user default" to its file, which overrides requirepass. ` +
		"Stop it, delete that line with /o and e, and start it again"
	overriddenZh = `%s 在配置文件里加了一行 "user default"，它会覆盖 requirepass。请先停止它，按 /o 再按 e 删除这一行，然后重新启动`
)

// expectSentinelsLogInToNodes expects each sentinel to get replies from a master and two replicas.
func expectSentinelsLogInToNodes() kit.Check {
	return expect.That("every sentinel logs in to all three nodes", "每个哨兵都能登录三个节点",
		func(ctx context.Context, r *kit.Run) (string, error) {
			for _, id := range threeSentinels() {
				if err := checkLoginToNodes(ctx, r, id); err != nil {
					return "", err
				}
			}
			return "num-slaves: 2", nil
		}).In(expect.GossipWithin)
}

func checkLoginToNodes(ctx context.Context, r *kit.Run, sentinel string) error {
	master, err := expect.SentinelMaster(ctx, r, sentinel, lab.MyMaster)
	if redis.HasErrorPrefix(err, "No such master") {
		return r.Errorf("%s monitors no master named mymaster", "%s 没有监控名为 mymaster 的主节点", sentinel)
	} else if err != nil {
		return err
	}
	r.Cite(ctx, "num-slaves: "+master["num-slaves"], "")
	saved, err := savedSettings(r, sentinel)
	if err != nil {
		return err
	}
	sent := login{saved["sentinel auth-user"], saved["sentinel auth-pass"]}
	if sent.password == "" {
		return r.Errorf("%s has no sentinel auth-pass", "%s 没有设置 sentinel auth-pass", sentinel)
	}
	if addr := nodeAt(r, master["ip"], master["port"]); !isRunning(r, addr) || master["role-reported"] != "master" {
		return r.Errorf("%s monitors %s, which isn't a running master", "%s 监控的 %s 不是运行中的主节点", sentinel, addr)
	}
	if refusing, err := firstRefusing(ctx, r, threeNodes(), sent); refusing != "" {
		return cmp.Or(err, r.Errorf("%s refuses the auth-pass of %s", "%s 不接受 %s 的 auth-pass", refusing, sentinel))
	}
	replicas, err := countAnswering(ctx, r, sentinel, "REPLICAS")
	if err != nil {
		return err
	}
	return expect.ErrorIf(r, !hasAnswered(master) || replicas < 2, "%s has yet to hear from all three",
		"%s 还没有收到全部三个节点的回复", sentinel)
}

// expectSentinelsLogInToPeers expects each sentinel to get replies from the other two.
func expectSentinelsLogInToPeers() kit.Check {
	return expect.That("every sentinel logs in to the other two", "每个哨兵都能登录另外两个哨兵",
		func(ctx context.Context, r *kit.Run) (seen string, err error) {
			for _, id := range threeSentinels() {
				if err := checkLoginToPeers(ctx, r, id); err != nil {
					return "", err
				}
				if seen, err = expect.Ask(ctx, r, id, "SENTINEL", "CKQUORUM", lab.MyMaster); err != nil {
					return "", err
				}
				r.Cite(ctx, "3 usable Sentinels", "")
			}
			return seen, nil
		}).In(expect.GossipWithin)
}

func checkLoginToPeers(ctx context.Context, r *kit.Run, sentinel string) error {
	saved, err := savedSettings(r, sentinel)
	if err != nil {
		return err
	}
	sent := login{saved["sentinel sentinel-user"], cmp.Or(saved["sentinel sentinel-pass"], saved["requirepass"])}
	if refusing, err := firstRefusing(ctx, r, without(threeSentinels(), sentinel), sent); refusing != "" {
		return cmp.Or(err, r.Errorf("%s refuses the password of %s", "%s 不接受 %s 的密码", refusing, sentinel))
	}
	peers, err := countAnswering(ctx, r, sentinel, "SENTINELS")
	if err != nil {
		return err
	}
	return expect.ErrorIf(r, peers < 2, "%s has yet to hear from both", "%s 还没有收到两个哨兵的回复", sentinel)
}

// countAnswering returns how many of the nodes in SENTINEL REPLICAS or SENTINEL SENTINELS answer a sentinel.
func countAnswering(ctx context.Context, r *kit.Run, sentinel, list string) (count int, err error) {
	reply, err := expect.AskSentinel(ctx, r, sentinel, "SENTINEL", list, lab.MyMaster)
	for _, item := range reply.Items {
		if hasAnswered(item.Fields()) {
			count++
		}
	}
	return count, err
}

// hasAnswered reports whether a sentinel's last PING got a valid reply, which NOAUTH isn't. The flag s_down would show
// that only after down-after-milliseconds.
func hasAnswered(fields map[string]string) bool {
	return fields["last-ping-sent"] == "0" && !expect.HasFlag(fields, "disconnected")
}
