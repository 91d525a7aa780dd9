package lab

import (
	"fmt"
	"net"
	"os"
	"path/filepath"
	"strings"

	"redislab/lab/say"
	"redislab/node/files"
	"redislab/node/resp"
)

const (
	configName   = "redis.conf"
	logName      = "redis.log"
	sentinelConf = "sentinel.conf"
	sentinelLog  = "sentinel.log"
)

// configure writes the node's configuration file. Later starts use the file as the node left it (CONFIG REWRITE).
func (n *Node) configure() error {
	path := n.ConfigFile()
	if _, err := os.Stat(path); err == nil && !n.lab.ownDir {
		// A kept folder is the node's disk, and its data stays. But the configuration must be written again, since addresses may have
		// changed.
		if err := files.Remove(path); err != nil {
			return say.Errorf("node %s: replacing its configuration file: %w", "%s：替换配置文件：%w", n.spec.ID, err)
		}
	}
	text, err := n.configText()
	if err != nil {
		return err
	}
	if err := n.copyCertificates(); err != nil {
		return say.Errorf("node %s: copying its certificate: %w", "%s：复制证书：%w", n.spec.ID, err)
	}
	if err := os.WriteFile(path, []byte(text), 0o644); err != nil {
		return say.Errorf("node %s: writing its configuration file: %w", "%s：写配置文件：%w", n.spec.ID, err)
	}
	return nil
}

func (n *Node) configText() (string, error) {
	_, port, err := net.SplitHostPort(n.place.Addr)
	if err != nil {
		return "", say.Errorf("node %s: address %q: %w", "%s：地址 %q：%w", n.spec.ID, n.place.Addr, err)
	}
	var b strings.Builder
	line := func(name, value string) { fmt.Fprintf(&b, "%s %s\n", name, value) }
	fmt.Fprintf(&b, "# node %s of a Redis Lab\n", n.spec.ID)
	if n.lab.tls == nil {
		line("port", port)
	} else {
		securedText(port, line)
	}
	for _, d := range n.place.Directives {
		line(d.Name, d.Value)
	}
	line("dir", quote(n.dir))
	line("logfile", filepath.Base(n.LogFile()))
	if n.spec.Sentinel {
		return n.sentinelText(&b)
	}
	if n.place.Announce != "" {
		line("replica-announce-ip", n.place.Announce)
	}
	line("repl-diskless-sync-delay", "0") // a full sync begins at once, unless a later line says otherwise
	if n.spec.Cluster {
		n.clusterText(line)
	}
	n.writeDirectives(&b)
	if n.spec.Follows != "" && !n.spec.Cluster { // in a cluster nodes.conf says it
		host, port, err := net.SplitHostPort(n.lab.MustNode(n.spec.Follows).Addr())
		if err != nil {
			return "", say.Errorf("node %s: address of its master: %w", "%s：主节点的地址：%w", n.spec.ID, err)
		}
		line("replicaof", host+" "+port)
	}
	return b.String(), nil
}

// clusterText adds the lines that only a node of a cluster needs.
func (n *Node) clusterText(line func(name, value string)) {
	line("cluster-enabled", "yes")
	line("cluster-config-file", nodesConf)
	if n.place.Announce != "" {
		line("cluster-announce-ip", n.place.Announce)
	}
	if !n.lab.backend.Capabilities().Events {
		line("loglevel", "verbose") // the log must say which nodes consider which others down
	}
}

// quote returns a value as redis.conf needs it: in quotes if it contains blanks, quotes or backslashes.
func quote(s string) string {
	if !strings.ContainsAny(s, " \t\"'\\") {
		return s
	}
	return resp.Quote(s)
}

// ConfigFile returns the path of the node's configuration file.
func (n *Node) ConfigFile() string {
	if n.spec.Sentinel {
		return filepath.Join(n.Dir(), sentinelConf)
	}
	return filepath.Join(n.Dir(), configName)
}

// LogFile returns the path of the node's log.
func (n *Node) LogFile() string {
	if n.spec.Sentinel {
		return filepath.Join(n.Dir(), sentinelLog)
	}
	return filepath.Join(n.Dir(), logName)
}
