package node

import (
	"fmt"
	"os"
	"slices"

	"redislab/node/base/syserr"
	"redislab/node/engine/config"
	"redislab/node/internal/part/core"
)

// applySettings puts the directives into effect. changed holds the names that CONFIG SET gave and is nil at the start. If
// applySettings returns an error, CONFIG SET restores the old values.
func (n *Node) applySettings(changed []string) error {
	s := n.env.Directives
	if err := core.CheckBounds(&n.env.Config, s); err != nil {
		return err
	}
	counted := n.clients.LimitsClientMemory()
	n.env.CacheSettings()
	n.clients.Configure(counted)
	n.disk.AOF.Configure(n.disk.AOFConfig())
	n.cluster.Configure()
	if err := n.env.ReloadTLS(changed); err != nil {
		return err
	}
	for _, effect := range configSetHooks {
		if changed != nil && slices.Contains(changed, effect.name) {
			if err := effect.do(n); err != nil {
				return err
			}
		}
	}
	if n.env.Config.SetTitle != nil && s.Bool("set-proc-title") {
		n.env.Config.SetTitle(s.ProcTitle(os.Args[0]))
	}
	return nil
}

// configSetHooks lists what CONFIG SET does beyond changing a value.
var configSetHooks = []struct {
	name string
	do   func(n *Node) error
}{
	{"dir", func(n *Node) error { return n.changeDir() }},
	{"requirepass", func(n *Node) error {
		n.env.Directives.Users.SetPassword(n.env.Directives.String("requirepass"))
		n.clients.UpdateAuthRequired()
		return nil
	}},
	{"repl-backlog-size", func(n *Node) error { n.replication.ResizeBacklog(); return nil }},
	{"proto-max-bulk-len", func(n *Node) error { n.clients.OnLimitsChanged(); return nil }},
	{"appendonly", func(n *Node) error { return n.disk.ApplyAppendOnly() }},
	{"maxmemory", func(n *Node) error { n.keyspace.OnMaxmemoryChanged(); return nil }},
	{"maxclients", func(n *Node) error { return n.validateMaxClients() }},
	{"oom-score-adj", func(n *Node) error { return n.applyOOMScoreConfig("oom-score-adj") }},
	{"oom-score-adj-values", func(n *Node) error { return n.applyOOMScoreConfig("oom-score-adj-values") }},
	{"locale-collate", func(n *Node) error { return n.checkLocale() }},
	{"bind", func(n *Node) error {
		return n.rebindListeners("bind", "Failed to bind to specified addresses.")
	}},
	{"port", func(n *Node) error { return n.rebindListeners("port", errCannotListen) }},
	{"tls-port", func(n *Node) error { return n.rebindListeners("tls-port", errCannotListen) }},
}

const errCannotListen = "Unable to listen on this port. Check server logs."

// checkLocale accepts the locales that order strings by their bytes, which is the only order that SORT and scripts have here.
func (n *Node) checkLocale() error {
	if slices.Contains([]string{"", "C", "POSIX", "C.UTF-8", "C.utf8"}, n.env.Directives.String("locale-collate")) {
		return nil
	}
	return &config.ArgError{Name: "locale-collate", Reason: "Invalid locale name"}
}

func (n *Node) changeDir() error {
	info, err := os.Stat(n.env.Dir())
	if err != nil {
		return fmt.Errorf("%w", syserr.Plain(err))
	}
	if !info.IsDir() {
		return fmt.Errorf("Not a directory")
	}
	return nil
}
