package replkit

import (
	"context"
	"os"
	"slices"
	"strings"
	"time"

	"github.com/redis/go-redis/v9"

	"redislab/exercises/internal/program"
	"redislab/exercises/kit"
	"redislab/lab"
	"redislab/lab/view"
	"redislab/node/redis/confline"
	"redislab/node/resp"
)

// NeedingLogins gives each step that has needs a first one: no password of the learner's locks out the lab, a replica
// or a sentinel. It leaves out the steps whose own commands set passwords.
func NeedingLogins(steps []kit.Step) []kit.Step {
	setsPassword := func(c kit.Cmd) bool {
		return strings.Contains(c.Line, "requirepass") || strings.Contains(c.Line, "masterauth")
	}
	steps = slices.Clone(steps)
	for i, step := range steps {
		if len(step.Needs) > 0 && !slices.ContainsFunc(step.Commands, setsPassword) {
			steps[i].Needs = append([]kit.Need{NeedLogins}, step.Needs...)
		}
	}
	return steps
}

// loginTimeout is how long NeedLogins waits for the nodes. A silent node is a matter for the step's other needs.
const loginTimeout = 500 * time.Millisecond

// NeedLogins doesn't wait for a link to break: an open link outlives a change of password, and fails in a later step.
func NeedLogins(ctx context.Context, r *kit.Run) error {
	ctx, cancel := context.WithTimeout(ctx, loginTimeout)
	defer cancel()
	running := slices.DeleteFunc(r.Lab.Nodes(), func(n *lab.Node) bool {
		return n.State() != view.StateUp || n.Spec().Password() != ""
	})
	for _, n := range running {
		if isLocked(ctx, n) {
			return unlock(ctx, n)
		}
	}
	withData := slices.DeleteFunc(running, func(n *lab.Node) bool { return n.Spec().Sentinel })
	for _, n := range withData {
		if err := needAcceptedLogin(ctx, r, n, withData); err != nil {
			return err
		}
	}
	return nil
}

// isLocked reports whether a node refuses new clients that have no password.
func isLocked(ctx context.Context, n *lab.Node) bool {
	users, err := n.Client().Do(ctx, "ACL", "LIST").StringSlice()
	for _, rules := range users {
		if strings.HasPrefix(rules, "user default ") {
			return !strings.Contains(rules, " on ") || !strings.Contains(rules, " nopass")
		}
	}
	return redis.HasErrorPrefix(err, "NOAUTH")
}

// unlock says how to remove a node's password. It has a repair if the lab can find that password.
func unlock(ctx context.Context, n *lab.Node) *kit.Unmet {
	id, remove := n.ID(), `config set requirepass ""`
	password, err := n.Client().ConfigGet(ctx, "requirepass").Result()
	known := password["requirepass"]
	if err != nil {
		known = settingInFile(n, "requirepass")
	}
	if n.Spec().Sentinel || err == nil && known == "" {
		remove = "acl setuser default on nopass"
	}
	if known == "" {
		return kit.Unmetf("the checks don't know your password for %s. Remove it with %s",
			"检查不知道你给 %s 设置的密码。请用 %s 取消密码", id, program.CLI(id, "-a PASSWORD "+remove).Line)
	}
	unmet := kit.Unmetf("%s asks for a password (requirepass), but this lesson's commands send none",
		"%s 要求密码（requirepass），但本课的命令都不带密码", id)
	return unmet.RepairedBy(lastingChange(n, "requirepass", "-a "+resp.Word(known)+" "+remove)...)
}

// needAcceptedLogin tries a replica's masterauth on its master only, and waits while that master is down. A master
// may become the replica of any peer.
func needAcceptedLogin(ctx context.Context, r *kit.Run, n *lab.Node, peers []*lab.Node) error {
	setting := func(name string) string { return n.Client().ConfigGet(ctx, name).Val()[name] }
	password := setting("masterauth")
	if password == "" { // the node then sends no AUTH, whatever its masteruser is
		return nil
	}
	auth, names := []string{"AUTH", password}, kit.T("masterauth", "masterauth")
	user := setting("masteruser")
	if user != "" {
		auth, names = []string{"AUTH", user, password}, kit.T("masteruser and masterauth", "masteruser 和 masterauth")
	}
	own := r.Lab.View(ctx).Node(n.ID())
	for _, peer := range peers {
		mayBeItsMaster := own.Role == view.Master || own.MasterID == peer.ID()
		if peer == n || !mayBeItsMaster {
			continue
		}
		reply, err := r.Ask(ctx, peer.ID(), auth...)
		if err == nil && reply.Err() != nil {
			unmet := kit.Unmetf("%s can't log in as a replica: %s refuses its %s", "%s 无法以从节点身份登录：%s 不接受它的 %s",
				n.ID(), peer.ID(), names)
			return unmet.RepairedBy(lastingChange(n, "masterauth", `config set masterauth ""`)...)
		}
	}
	return nil
}

// lastingChange returns a command that clears a setting, and CONFIG REWRITE if a restart would bring it back.
func lastingChange(n *lab.Node, name, command string) []kit.Cmd {
	cmds := []kit.Cmd{program.CLI(n.ID(), command)}
	if settingInFile(n, name) != "" && !n.Spec().Sentinel {
		cmds = append(cmds, program.CLI(n.ID(), "config rewrite"))
	}
	return cmds
}

// settingInFile returns the last value of a directive in a node's configuration file, or "".
func settingInFile(n *lab.Node, name string) (value string) {
	text, _ := os.ReadFile(n.ConfigFile()) // a missing file sets nothing
	for line := range confline.All(string(text)) {
		if strings.Replace(line.Name(), "primary", "master", 1) == name { // Valkey writes primaryauth
			value = strings.Join(line.Args(), " ")
		}
	}
	return value
}
