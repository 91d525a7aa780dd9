package headless

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"net"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"sync/atomic"
	"text/tabwriter"

	"redislab/exercises"
	"redislab/exercises/kit"
	"redislab/lab"
	"redislab/lab/backend"
	"redislab/lab/control"
	"redislab/lab/say"
	"redislab/lab/view"
	"redislab/node/resp"
	"redislab/tui/internal/ui/container"
	"redislab/tui/internal/ui/i18n"
	"redislab/tui/internal/ui/ports"
)

// TopologyHelp describes what ParseTopology accepts, for help texts.
const TopologyHelp = lab.TopologyNames + ", settings behind it (NAME=VALUE; requirepass protects the data nodes; tls=yes encrypts every connection; speaks=7.2 chooses a version), a file with a line per node, or a lesson's ID"

// ParseTopology parses the name of a topology with its settings ("one-to-many:3", "tree:2,1"), or a lesson's
// ID.
func ParseTopology(chapters []kit.Chapter, text string) (lab.Topology, error) {
	t, err := lab.ParseTopology(text)
	if errors.Is(err, lab.ErrNoSuchTopology) {
		if ex := matchWord(exercises.SummarizeChapters(chapters...), text); len(ex) == 1 {
			return ex[0].Topology(), nil
		}
		return t, say.Errorf("unknown topology %q: use %s", "未知的拓扑 %q：可用 %s", text, TopologyHelp)
	}
	return t, err
}

// UpNode is a node as up --json prints it.
type UpNode struct {
	ID      string `json:"id"`
	Role    string `json:"role"`
	Follows string `json:"follows,omitempty"`

	Watches []WatchedMaster `json:"watches,omitempty"` // only for a sentinel

	Addr string `json:"addr"`
	PID  int    `json:"pid"`
	CLI  string `json:"redis_cli"`
}

// WatchedMaster is a master that a sentinel watches.
type WatchedMaster struct {
	Name   string `json:"name"`
	Master string `json:"master"`
	Quorum int    `json:"quorum"`
}

// StartTopology starts a topology and waits until it is ready. If that takes long, it tells progress what is missing.
// It also says there what the start has done with the data in a kept folder.
func StartTopology(ctx context.Context, progress io.Writer, t lab.Topology, b backend.Backend, lang kit.Lang, opts ...lab.Option) (*lab.Lab, error) {
	var starting atomic.Pointer[lab.Lab]
	status := func() string { return startStatus(starting.Load(), len(t.Nodes)).In(lang) }
	stop := StartProgress(progress, status)
	defer func() { stop() }()
	l, err := lab.Start(ctx, t, b, append(opts, starting.Store, lab.HoldFailoversUntilReady())...)
	notices, lastSeen := keptDataNotices(starting.Load(), 0, lang)
	var unsaid error
	if notices != "" { // also if the start fails
		stop()
		_, unsaid = io.WriteString(progress, notices)
		stop = StartProgress(progress, status)
	}
	if err != nil {
		return nil, StartError(ctx, ports.WithPortAdvice(err))
	}
	if unsaid != nil { // a start that isn't completed leaves its notices to the next one
		return nil, errors.Join(unsaid, l.Close())
	}
	err = l.WaitReady(ctx)
	stop()
	if notices, _ = keptDataNotices(l, lastSeen, lang); notices != "" {
		_, _ = io.WriteString(progress, notices) // the events have them too
	}
	if err != nil {
		err = StartError(ctx, err)
		if cerr := l.Close(); cerr != nil {
			err = say.Errorf("%w; then: %w", "%w；然后：%w", err, cerr)
		}
		return nil, err
	}
	return l, nil
}

// keptDataNotices returns a line for each thing that a start says about a kept folder after the event with the number
// after, and the number of the last such event. l may be nil.
func keptDataNotices(l *lab.Lab, after uint64, lang kit.Lang) (text string, last uint64) {
	if l == nil {
		return "", after
	}
	var lines strings.Builder
	for _, e := range l.Events() {
		if e.Kind == view.EventKeptData && e.Seq > after {
			lines.WriteString("redislab: " + resp.EscapeControls(e.In(lang)) + "\n")
			after = e.Seq
		}
	}
	return lines.String(), after
}

// StartError returns the error of a failed start. If ctx has ended, it says that instead: err then only names the call
// that happened to be under way.
func StartError(ctx context.Context, err error) error {
	if ctx.Err() != nil {
		return say.Errorf("interrupted before the nodes were ready", "节点尚未就绪，已中断")
	}
	return err
}

// startStatus says how many nodes have started, and after that which conditions don't hold yet. l is nil at first.
func startStatus(l *lab.Lab, nodes int) say.Text {
	started := 0
	if l != nil {
		started = len(slices.DeleteFunc(l.Nodes(), func(n *lab.Node) bool { return n.State() != view.StateUp }))
	}
	parts := []say.Text{say.Textf("%d of %d nodes started", "已启动 %d/%d 个节点", started, nodes)}
	if started == nodes {
		for _, p := range l.Parts().Launch.Conditions() {
			if zh, _ := p.In(say.Zh); !p.OK {
				parts = append(parts, say.Text{En: p.Name, Zh: zh})
			}
		}
	}
	return say.Join(parts, ", ", "，")
}

// PrintNodesJSON prints the addresses of a lab's nodes as up --json does.
func PrintNodesJSON(w io.Writer, l *lab.Lab) error {
	b := l.Backend()
	return PrintJSON(w, struct {
		Topology  string   `json:"topology"`
		Backend   string   `json:"backend"`
		Server    string   `json:"server,omitempty"`    // the real server: "Valkey 8.0.1"
		Container string   `json:"container,omitempty"` // in which the addresses and redis_cli hold
		Nodes     []UpNode `json:"nodes"`
		Endpoint  string   `json:"endpoint,omitempty"` // the address in front of the master
	}{l.Topology().Name, b.Name(), b.Capabilities().Server, container.Name(), upNodes(l), l.EndpointAddr()})
}

// KeepRunning prints the addresses of a running lab's nodes and waits until ctx ends.
func KeepRunning(ctx context.Context, w io.Writer, l *lab.Lab, lang kit.Lang) error {
	if clock, ok := l.ControlClock(); ok { // the clock may be paused, and no key is left to resume it
		clock.SetSpeed(1)
		clock.Resume()
	}
	if err := PrintNodes(w, l, nil, lang); err != nil {
		return err
	}
	<-ctx.Done()
	return nil
}

// cliCommand returns the command for the client that belongs to a backend's server: its name if PATH leads to it, otherwise its path.
func cliCommand(b backend.Backend) string {
	tools, ok := b.(interface {
		Tool(name string) (string, error)
	})
	if !ok {
		return "redis-cli"
	}
	path, err := tools.Tool("cli")
	if err != nil {
		return "redis-cli"
	}
	if found, _ := exec.LookPath(filepath.Base(path)); found == path {
		return filepath.Base(path)
	}
	return path
}

// cliCommandFor returns the command that connects to the node at an address.
func cliCommandFor(l *lab.Lab, addr string) string {
	host, port, _ := net.SplitHostPort(addr)
	cli := say.ShellWords(cliCommand(l.Backend()))
	if l.TLSConfig() != nil {
		cli += " --tls --cacert " + say.ShellPath(filepath.Join(l.Dir(), lab.CAFile))
	}
	if host != "127.0.0.1" {
		cli += " -h " + host
	}
	return cli + " -p " + port
}

func upNodes(l *lab.Lab) []UpNode {
	var out []UpNode
	for _, n := range l.Nodes() {
		var watches []WatchedMaster
		for _, w := range n.Spec().Watches {
			watches = append(watches, WatchedMaster{w.Name, w.Master, w.Quorum})
		}
		out = append(out, UpNode{Watches: watches, ID: n.ID(), Role: string(n.Spec().Role()), Follows: n.Spec().Follows, Addr: n.Addr(), PID: n.Part().PID(), CLI: cliCommandFor(l, n.Addr())})
	}
	return out
}

// PrintNodes prints a table of a lab's nodes, and how to reach its control API unless api is nil.
func PrintNodes(w io.Writer, l *lab.Lab, api *control.Server, lang kit.Lang) error {
	t, within := tabwriter.NewWriter(w, 0, 0, 2, ' ', 0), container.Name()
	addrs := map[string]string{} // for clients; behind --listen they differ from the nodes' own
	if api != nil {
		for _, n := range slices.Concat(api.Info().Nodes, api.Info().Sentinels) {
			addrs[n.ID] = n.Addr
		}
	}
	rows := upNodes(l)
	if addr := l.EndpointAddr(); addr != "" {
		rows = append(rows, UpNode{ID: "endpoint", Role: say.Sprintf(lang, "in front of the master", "主节点的入口"), Addr: addr, PID: os.Getpid(), CLI: cliCommandFor(l, addr)})
		if api != nil {
			addrs["endpoint"] = api.Info().Endpoint.Addr
		}
	}
	for _, n := range rows {
		if addr := addrs[n.ID]; addr != "" && addr != n.Addr {
			n.Addr, n.CLI, within = addr, cliCommandFor(l, addr), ""
		}
		role := n.Role
		if n.Follows != "" {
			role += " of " + n.Follows
		}
		for i, w := range n.Watches {
			sep := ","
			if i == 0 {
				sep = " watching"
			}
			role += fmt.Sprintf("%s %s (%s, quorum %d)", sep, w.Name, w.Master, w.Quorum)
		}
		if node := l.Node(n.ID); node != nil && (strings.Contains(l.Topology().Text, "zone") || strings.Contains(l.Topology().Text, " host")) {
			role += " [" + cmp.Or(strings.TrimSuffix(node.Spec().Host, "/"), "-") + "]"
		}
		pid := fmt.Sprintf("pid %d\t", n.PID)
		if n.PID == os.Getpid() { // killing it would end the whole lab, not this node
			pid = ""
		}
		fmt.Fprintf(t, "%s\t%s\t%s\t%s%s\n", n.ID, role, n.Addr, pid, container.ExecCommandLine(within, n.CLI))
	}
	if err := t.Flush(); err != nil {
		return err
	}
	if server := l.Backend().Capabilities().Server; server != "" {
		fmt.Fprintln(w, say.Sprintf(lang, "server: %s", "服务器：%s", server))
	}
	if within != "" {
		fmt.Fprintln(w, i18n.ContainerAddressesHint.In(lang))
	}
	if api != nil {
		fmt.Fprintln(w, say.Sprintf(lang, "to inject faults from another terminal:\n  export REDISLAB_URL=%s\n  redislab ctl help", "在另一个终端中注入故障：\n  export REDISLAB_URL=%s\n  redislab ctl help",
			say.ShellWords(api.URL())))
	}
	var ready []string
	for _, p := range l.Parts().Launch.Conditions() {
		if p.OK { // in a kept folder, a notice has named the others
			name, _ := p.In(lang)
			ready = append(ready, name)
		}
	}
	_, err := fmt.Fprintf(w, i18n.UpNodesReady.In(lang)+"\n", strings.Join(ready, ", "))
	return err
}
