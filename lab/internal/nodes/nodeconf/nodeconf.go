// Package nodeconf makes and reads the text of a node's configuration files. Its functions take plain values and touch no file.
//
//	d := nodeconf.Deployment{Nodes: nodes, Capabilities: can}
//	text := d.Config(nodes[0], nodeconf.Start{})
package nodeconf

import (
	"fmt"
	"slices"
	"strings"

	"redislab/lab/backend"
	"redislab/lab/internal/nodes/topology"
)

// The files in a node's folder.
const (
	ConfigName         = "redis.conf"
	SentinelConfigName = "sentinel.conf"
	NodesConfName      = "nodes.conf"
)

// FileName returns the name of a node's configuration file.
func FileName(s backend.NodeSpec) string {
	if s.Sentinel {
		return SentinelConfigName
	}
	return ConfigName
}

// LogName returns the name of the log file that a node's configuration begins with.
func LogName(s backend.NodeSpec) string {
	if s.Sentinel {
		return "sentinel.log"
	}
	return "redis.log"
}

// Node is a node that has an address and a folder.
type Node struct {
	backend.NodeSpec
	Place     backend.Place
	Dir       string
	TLS       bool
	ClusterID string // "" outside of a cluster
}

// Deployment is what a node's configuration depends on, besides the node itself.
type Deployment struct {
	Nodes        []Node
	Capabilities backend.Capabilities
	// UniqueID returns 40 hexadecimal digits for a name, always the same ones. Sentinels and shards get their IDs from it.
	UniqueID func(name string) string
}

func (d Deployment) node(id string) (n Node, ok bool) {
	if i := slices.IndexFunc(d.Nodes, func(n Node) bool { return n.ID == id }); i >= 0 {
		return d.Nodes[i], true
	}
	return n, false
}

// Start is the part of a node's configuration that may differ from one start to the next.
type Start struct {
	Masters       map[string]string // "host port" of the present master, by the ID of the first one
	SentinelLines []string          // without the word "sentinel"
}

// mark ends the first line of each file that Config makes.
const mark = " of a Redis Lab"

// IsOwn reports whether a lab has written a configuration file.
func IsOwn(text string) bool { return strings.Contains(text, mark) }

// Config returns the text of a node's configuration file.
func (d Deployment) Config(n Node, start Start) string {
	lines := directives(n.AddressDirectives())
	if n.HasOwnIP() {
		lines.add("protected-mode", "no") // as in the official image: it would refuse the other nodes
	}
	lines.add("dir", topology.QuoteValue(n.Dir))
	lines.add("logfile", LogName(n.NodeSpec))
	if !n.Sentinel {
		lines.add("repl-diskless-sync-delay", "0") // a full sync begins at once, unless a later line says otherwise
	}
	if n.Cluster {
		lines.add("cluster-enabled", "yes")
		lines.add("cluster-config-file", NodesConfName)
		if !d.Capabilities.Events {
			lines.add("loglevel", "verbose") // the log must say which nodes consider which others down
		}
	}
	own := slices.Concat(n.nameDirectives(), n.Directives)
	lines = append(lines, slices.DeleteFunc(own, d.Capabilities.Omits)...)
	if n.Sentinel {
		lines = append(lines, d.sentinelDirectives(n, start)...)
	} else if master := d.replicaOf(n, start); master != "" {
		lines.add("replicaof", master)
	}
	return "# node " + n.ID + mark + "\n" + lines.String()
}

// replicaOf returns the value of replicaof for a data node; "" for a master.
func (d Deployment) replicaOf(n Node, start Start) string {
	addr := start.Masters[d.firstMasterID(n.ID)]
	switch {
	case n.Cluster, n.HasAddr(addr): // in a cluster nodes.conf says it
		return ""
	case addr == "":
		return d.addrOfID(n, n.Follows)
	}
	return addr
}

// firstMasterID returns the master at the top of a node's chain in the topology, which may be the node itself.
func (d Deployment) firstMasterID(id string) string {
	for range d.Nodes { // nodes that were removed and added again may form a loop
		if o, _ := d.node(id); o.Follows != "" {
			id = o.Follows
		}
	}
	return id
}

// directives are lines of a configuration file.
type directives []backend.Directive

func (list *directives) add(name, value string) {
	*list = append(*list, backend.Directive{Name: name, Value: value})
}

func (list directives) String() string {
	var b strings.Builder
	for _, d := range list {
		fmt.Fprintf(&b, "%s %s\n", d.Name, d.Value)
	}
	return b.String()
}
