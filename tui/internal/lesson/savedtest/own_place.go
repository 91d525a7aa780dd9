package savedtest

import (
	"fmt"
	"strings"
)

// writeOwnPlace ends the test with the place for the user's code, and a client for it.
func (w *writer) writeOwnPlace() {
	w.code("")
	w.comment("YOUR CODE HERE, or between the steps above. Give your service a client with its production options:",
		"YOUR CODE HERE：在这里或上面各步之间写你的代码。用生产环境的选项为你的服务创建客户端：")
	w.code("// client := %s", w.ordinaryClient())
	w.code("// l.Adopt(client)")
	if used := namesIn(w.body.String()); !used["ctx"] || !used["rdb"] {
		w.code("_, _ = ctx, rdb")
	}
}

// maxSeeds is how many nodes of a cluster a service is told. As in its configuration, they stay in the list when they
// are down.
const maxSeeds = 3

// ordinaryClient returns the code for a client with go-redis's defaults. The lab's own clients don't retry, and so
// would hide a service's duplicate writes.
func (w *writer) ordinaryClient() string {
	const dialer = `, Dialer: l.Dialer("client")` // Adopt connects the other kinds
	first, groups := w.topology.Nodes[0], w.topology.Groups()
	login := ""
	if first.Password() != "" {
		login = fmt.Sprintf(", Password: %q", first.Password())
	}
	if w.topology.TLS {
		login += ", TLSConfig: l.TLSConfig()"
	}
	switch {
	case first.Cluster:
		var seeds []string
		for _, n := range w.topology.Nodes[:min(len(w.topology.Nodes), maxSeeds)] {
			seeds = append(seeds, addrCode(n.ID))
		}
		return fmt.Sprintf("redis.NewClusterClient(&redis.ClusterOptions{Addrs: []string{%s}%s})",
			strings.Join(seeds, ", "), login)
	case len(groups) > 0 && groups[0].Name != "":
		return fmt.Sprintf("redis.NewFailoverClient(&redis.FailoverOptions{MasterName: %q, SentinelAddrs: %s%s})",
			groups[0].Name, "l.AllSentinelAddrs()", login+dialer)
	}
	return fmt.Sprintf("redis.NewClient(&redis.Options{Addr: %s%s})", addrCode(first.ID), login)
}

func addrCode(node string) string { return fmt.Sprintf("l.MustNode(%q).Addr()", node) }
