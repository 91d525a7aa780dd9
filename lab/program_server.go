package lab

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"strings"

	"redislab/lab/say"
	"redislab/node/resp"
)

// redisServer starts the node whose configuration file is named, and prints what the node logs until it accepts connections.
func (p *programRun) redisServer(ctx context.Context) (int, error) {
	args := slices.Clone(p.Args)
	isSentinel := p.Program == "redis-sentinel" || slices.Contains(args, "--sentinel")
	if len(args) > 1 && args[0] == "--sentinel" {
		args = append(args[1:], args[0])
	}
	n, err := p.configOwner(cmp.Or(args...))
	if err != nil {
		return 1, err
	}
	if isSentinel != n.spec.Sentinel {
		program := map[bool]string{true: "redis-sentinel", false: "redis-server"}[n.spec.Sentinel]
		return 1, say.Errorf("%s can't run in this mode. Type: %s %s", "%s 不能以这种模式运行。请输入：%s %s", n.ID(), program, n.configName())
	}
	options := args[1:]
	p.record(append([]string{n.configName()}, mapWords(options, p.lab.withPlaceholders)...)...)
	n.lifecycleMu.Lock()
	defer n.lifecycleMu.Unlock()
	if status, err := p.checkPort(n, options); status != 0 {
		return status, err
	}
	if _, err := n.prepareAddress(); err != nil {
		return 1, err
	}
	before, _ := os.ReadFile(n.LogFile()) // there is none before the first start
	err = n.startInstance(ctx, options)
	log, _ := os.ReadFile(n.LogFile())
	fmt.Fprint(p.stdout, strings.TrimPrefix(string(log), string(before)))
	if err != nil {
		fmt.Fprintln(p.stderr, cmp.Or(errors.Unwrap(err), err))
		return 1, nil
	}
	return 0, nil
}

// checkPort fails if a node has the configured port already, or if the lab would not find n there. It doesn't leave that to a second
// server, which would write to the files of the first.
func (p *programRun) checkPort(n *Node, options []string) (int, error) {
	name := map[bool]string{true: "port", false: "tls-port"}[p.lab.clientTLS == nil]
	own, fallback := cmp.Or(n.lease.Place().ListenPort, n.Port()), map[bool]string{true: "26379", false: "6379"}[n.spec.Sentinel]
	port, err := strconv.Atoi(cmp.Or(n.startSettings(options)[name], fallback))
	hasPort := func(o *Node) bool {
		return o.isRunning() && (o.Host() == n.Host() && o.Port() == port || o == n && port == own)
	}
	switch {
	case slices.ContainsFunc(p.lab.Nodes(), hasPort):
		fmt.Fprintf(p.stderr, "# Warning: Could not create server TCP listening socket %s:%d: bind: Address already in use\n"+
			"# Failed listening on port %[2]d (TCP), aborting.\n", n.Host(), port)
		return 1, nil
	case n.isRunning():
		return 1, say.Errorf("%s is %s: kill or stop it first", "%s %s：请先 kill 或 stop", n.ID(), n.State())
	case err == nil && port != own: // the server itself reports a port that is not a number
		return 1, say.Errorf("in this lab, %s needs \"%s %d\", not %d", "在这个实验环境中，%s 需要 \"%s %d\"，而不是 %d", n.ID(), name, own, port)
	}
	return 0, nil
}

// startSettings returns the first argument of each directive in the node's file and in the options. The last line wins.
func (n *Node) startSettings(options []string) map[string]string {
	data, _ := os.ReadFile(n.ConfigFile()) // the server reports a missing file
	text, settings := string(data), map[string]string{}
	for _, o := range options {
		if name, ok := strings.CutPrefix(o, "--"); ok {
			text += "\n" + name
		} else {
			text += " " + resp.Quote(o)
		}
	}
	for line := range strings.Lines(text) {
		if words, _ := resp.SplitArgs(line); len(words) > 1 {
			settings[strings.ToLower(words[0])] = words[1]
		}
	}
	return settings
}

// withLabOptions adds the options that keep a node with an edited file in the lab: at its address, in its folder, with a log,
// and not as a daemon.
func (n *Node) withLabOptions(options []string) []string {
	settings := n.startSettings(options)
	if strings.EqualFold(settings["daemonize"], "yes") {
		options = append(options, "--daemonize", "no")
	}
	if dir := settings["dir"]; !filepath.IsAbs(dir) { // a node in this process would start from the process's folder
		options = append(options, "--dir", filepath.Join(n.dir, dir))
	}
	if settings["logfile"] == "" {
		options = append(options, "--logfile", n.LogFile())
	}
	for _, d := range n.addressDirectives() {
		if settings["bind"] == "" && (settings[d.Name] == "" || d.Name == "sentinel") {
			options = append(options, "--"+d.Name+" "+d.Value)
		}
	}
	return options
}
