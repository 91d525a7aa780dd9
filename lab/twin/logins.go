package twin

import (
	"maps"
	"slices"
	"strings"

	"redislab/lab/base/lists"
)

// loginSettings decide who may log in where.
var loginSettings = []string{"requirepass", "masterauth", "masteruser", "user", "auth-pass", "auth-user"}

// labRights let the lab write, count and observe as the default user of a server (false) or a sentinel (true).
var labRights = map[bool]string{
	false: " ~* +@read +@list +@string +ping +hello +readonly +command +info +cluster +config|get +config|set +save +bgsave +acl|log",
	true:  " +ping +hello +info +sentinel|masters +sentinel|replicas +sentinel|sentinels +sentinel|myid +acl|log",
}

// takeLogins keeps the passwords' stand-ins if the input has every server's, since half of them would look like a mismatch.
func (b *builder) takeLogins() {
	isShared := b.sharedConfig != nil && b.sharedConfig.HasFile && !slices.Contains(b.members, b.sharedConfig)
	areKnown := !slices.ContainsFunc(b.members, func(n *original) bool {
		return !isSentinel(n) && !n.IsDown && !n.HasFile && (!isShared || hasConfig(n)) || hasDirective(n, "include") || hasDirective(n, "aclfile")
	})
	for i, n := range b.Nodes {
		switch {
		case !areKnown:
			dropLogins(n)
		case n.isSentinel() && slices.ContainsFunc(b.members, func(o *original) bool { return isSentinel(o) && !o.IsDown && !o.HasFile }):
			pass, user := n.Settings["auth-pass"], n.Settings["auth-user"]
			if dropLogins(n); !b.members[i].HasFile {
				pass, user = b.Nodes[0].Settings["requirepass"], ""
			}
			n.Settings["auth-pass"], n.Settings["auth-user"] = pass, user
		default:
			admitLab(n)
		}
		maps.DeleteFunc(n.Settings, func(name, value string) bool { return value == "" && slices.Contains(loginSettings, name) })
	}
	if !areKnown {
		b.unseen("passwords and ACLs, such as a master without masterauth (add every node's whole configuration file)",
			"密码和 ACL，例如主节点没有 masterauth（请补上每个节点的完整配置文件）")
	}
}

func dropLogins(n *Node) {
	maps.DeleteFunc(n.Settings, func(name, _ string) bool { return slices.Contains(loginSettings, name) })
	keepLines(n, "sentinel", func(line string) bool { return !strings.HasPrefix(line, "sentinel-") })
}

// keepLines filters the values of a directive that may be repeated.
func keepLines(n *Node, name string, keep func(string) bool) {
	if n.Settings[name] = strings.Join(lists.Filter(strings.Split(n.Settings[name], "\n"), keep), "\n"); n.Settings[name] == "" {
		delete(n.Settings, name)
	}
}

// admitLab makes requirepass a password of the default user, since the lab and its client log in with that. A default user that is off
// gets a password that no node has.
func admitLab(n *Node) {
	users := strings.Split(n.Settings["user"], "\n")
	for i, user := range users {
		rules := strings.Fields(user)
		if len(rules) == 0 || rules[0] != "default" {
			continue
		}
		password := lists.First(rules, func(rule string) bool { return rule[0] == '>' })
		switch {
		case !slices.Contains(rules, "on"), password == "" && !slices.Contains(rules, "nopass"):
			users[i], password = "default on >lab-only ~* &* +@all", ">lab-only"
		case !strings.HasSuffix(user, " +@all") || !strings.Contains(user, " ~* "):
			users[i] += labRights[n.isSentinel()]
		}
		n.Settings["user"], n.Settings["requirepass"] = strings.Join(users, "\n"), strings.TrimPrefix(password, ">")
	}
}
