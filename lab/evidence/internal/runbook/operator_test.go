package runbook_test

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"testing"
	"time"

	"redislab/lab"
	"redislab/lab/collect"
	"redislab/lab/evidence"
	"redislab/lab/proc"
	"redislab/lab/view"
)

// operator breaks real servers, and then does what the report says.
type operator struct {
	*testing.T
	*lab.Lab
	ctx             context.Context
	hasAOF          bool
	home            string    // where the steps put their backups
	master, replica *lab.Node // before the incident
	written         int

	// What an incident may set.
	erased     int      // how many of the newest keys the steps may erase, if they say so
	backedUp   int      // how many keys one of the backups must have
	snapshot   []byte   // a backup from before the incident
	obstacle   string   // a path that keeps the master from saving or starting
	damaged    string   // the path of an append-only file
	restarts   bool     // the old master can be started at once
	files      []string // more evidence
	paste      string   // all the evidence, if it is set
	logsOnly   bool     // the first report gets no replies
	timeout    string   // in ms, after which a killed node is considered down
	lateWrite  bool     // a client writes to the old master until it is redirected
	knowsOwner bool     // of a slot that was deleted
	hasMoved   bool     // the addresses that nodes give lead nowhere
	cure       func()   // removes a cause other than the obstacle
	verify     func()   // checks the repair, beyond writes and keys
	hasFaults  bool     // a node that runs may not answer
}

// newOperator starts a topology on the server in REDISLAB_SERVER, or on the one in PATH.
func newOperator(t *testing.T, topology lab.Topology, timeout time.Duration) *operator {
	backend, err := proc.Redis()
	if err != nil {
		t.Fatal(err)
	}
	ctx, cancel := context.WithTimeout(t.Context(), timeout)
	t.Cleanup(cancel)
	o := &operator{T: t, Lab: lab.Run(t, topology, backend), ctx: ctx, home: t.TempDir(), timeout: "5000",
		cure: func() {}, verify: func() {}}
	server, err := proc.FindServer()
	o.must(err)
	for _, tool := range []string{"redis-server", "redis-check-aof", "redis-check-rdb"} { // the server is its own tool
		o.must(os.Symlink(server, filepath.Join(o.home, tool)))
	}
	return o
}

// The keys are in the slots of two masters of a cluster.
func key(i int) string { return fmt.Sprintf("{%c}%d", "bc"[i%2], i) }

func hostAndPort(n *lab.Node) string { return strings.Replace(n.Addr(), ":", " ", 1) }

func (o *operator) must(err error) {
	o.Helper()
	if err != nil {
		o.Fatal(err)
	}
}

func (o *operator) until(what string, holds func() bool) {
	o.Helper()
	for tick := time.Tick(100 * time.Millisecond); !holds(); <-tick {
		if o.ctx.Err() != nil {
			o.Fatalf("timed out waiting for %s", what)
		}
	}
}

// ask returns a node's reply or error as text.
func (o *operator) ask(n *lab.Node, command string) string {
	var args []any
	for word := range strings.FieldsSeq(command) {
		args = append(args, word)
	}
	return fmt.Sprint(n.Do(o.ctx, args...).Result())
}

// await repeats a command until its reply matches a pattern.
func (o *operator) await(n *lab.Node, command, pattern string) {
	o.Helper()
	re := regexp.MustCompile(pattern)
	o.until(fmt.Sprintf("%q from %s on %s", pattern, command, n.ID()), func() bool { return re.MatchString(o.ask(n, command)) })
}

func (o *operator) send(n *lab.Node, command string) { o.Helper(); o.await(n, command, "<nil>$") }

func (o *operator) running() []*lab.Node {
	return slices.DeleteFunc(o.Nodes(), func(n *lab.Node) bool { return n.State() != view.StateUp })
}

func (o *operator) servers() []*lab.Node {
	return slices.DeleteFunc(o.running(), func(n *lab.Node) bool { return n.Spec().Sentinel })
}

// owner waits until exactly one server accepts writes for a key.
func (o *operator) owner(key string) *lab.Node {
	var owners []*lab.Node
	o.until("one master to accept writes", func() bool {
		owners = slices.DeleteFunc(o.servers(), func(n *lab.Node) bool {
			return !strings.HasSuffix(o.ask(n, "SET "+key+"-absent 1 XX"), "redis: nil")
		})
		return len(owners) == 1
	})
	return owners[0]
}

func (o *operator) write(count int) {
	commands := []string{"MSET", "MSET"}
	for range count {
		commands[o.written%2] += " " + key(o.written) + " 1"
		o.written++
	}
	for i, command := range commands {
		o.send(o.owner(key(i)), command)
	}
}

// awaitReplicas waits until every running replica has as many keys as its master.
func (o *operator) awaitReplicas() {
	for _, n := range o.servers() {
		o.until(n.ID()+" to sync", func() bool {
			info, _ := n.Info(o.ctx, "replication")
			master := o.at(info["master_host"] + ":" + info["master_port"])
			return info["role"] == "master" || info["master_link_status"] == "up" && o.ask(n, "DBSIZE") == o.ask(master, "DBSIZE")
		})
	}
}

func (o *operator) at(addr string) *lab.Node {
	for _, n := range o.Nodes() {
		if n.Addr() == addr {
			return n
		}
	}
	return nil
}

// target returns the node that a step acts on. If the logs don't show its address, the text has its name.
func (o *operator) target(s evidence.Step) *lab.Node {
	n := cmp.Or(o.at(s.Addr), o.Node(regexp.MustCompile(`(node|sentinel)-\d`).FindString(s.Text.En)))
	if n == nil {
		o.Fatalf("no node has the address %q", s.Addr)
	}
	return n
}

func (o *operator) appendTo(path, text string) {
	old, err := os.ReadFile(path)
	o.must(err)
	o.must(os.WriteFile(path, append(old, text...), 0o644))
}

func (o *operator) deleteDirective(n *lab.Node, name string) {
	old, err := os.ReadFile(n.ConfigFile())
	o.must(err)
	o.must(os.WriteFile(n.ConfigFile(), regexp.MustCompile("(?m)^"+name+" .*").ReplaceAll(old, nil), 0o644))
}

func (o *operator) awaitExit(n *lab.Node) {
	o.until(n.ID()+" to end", func() bool { return n.State() != view.StateUp })
}

func (o *operator) start(n *lab.Node, directive string) {
	o.awaitExit(n)
	o.appendTo(n.ConfigFile(), "\n"+directive+"\n")
	o.must(n.Restart(o.ctx))
}

// explain returns the report about the logs, and the replies of all nodes that answer.
func (o *operator) explain() *evidence.Report {
	var in evidence.Input
	if o.paste != "" {
		o.must(in.Add("paste", strings.NewReader(o.paste)))
	} else {
		o.gather(&in)
	}
	report, err := in.Explain()
	o.must(err)
	return report
}

// gather adds the replies, the logs and the files.
func (o *operator) gather(in *evidence.Input) {
	seen := map[string]bool{}
	for _, n := range slices.Backward(o.running()) {
		if o.logsOnly || seen[n.Addr()] {
			continue
		}
		opts := collect.Options{Addr: n.Addr(), Timeout: time.Minute, OnlyFirst: o.hasMoved}
		opts.Login.Password = n.Spec().Password()
		if o.hasFaults {
			opts.Timeout = 5 * time.Second
		}
		result, err := collect.Run(o.ctx, opts)
		if err != nil && o.hasFaults {
			continue
		}
		o.must(err)
		for _, found := range result.Nodes {
			seen[found.Addr] = true
		}
		dir := o.TempDir()
		o.must(result.Write(dir))
		o.must(in.AddPaths(dir))
	}
	for _, n := range o.Nodes() {
		o.must(in.AddPaths(n.Part().LogFile()))
	}
	o.must(in.AddPaths(o.files...))
}

// follow carries out all steps of a report, which must have some for a kind of finding. It returns what they erase.
func (o *operator) follow(kind string) (erases string) {
	report, isFound := o.explain(), false
	for _, f := range slices.Concat(report.Findings, report.Unknowns) {
		o.Logf("[%s<%s] %s", f.Kind, f.Cause, f.Text)
		isFound = isFound || string(f.Kind) == kind
		if strings.HasPrefix(string(f.Kind), "client-") && string(f.Kind) != kind { // their steps only read
			continue
		}
		for _, s := range f.Steps {
			o.Logf("  %s $ %s", s.Text, s.Command)
			if strings.Contains(s.Text.En+s.Text.Zh+s.Erases.En+s.Erases.Zh, "%!") {
				o.Errorf("bad format in %#v", s)
			}
			if strings.HasPrefix(s.Command, "redislab collect") && (o.logsOnly || o.paste != "") {
				o.logsOnly, o.paste = false, ""
				return o.follow(kind)
			}
			erases += s.Erases.En
			if strings.Contains(s.Command, "MASTER_AUTH") && !strings.Contains(o.ask(o.target(s), "CONFIG GET masteruser"), "copy") {
				s.Command = "MASTER_AUTH=; " + s.Command // after a restart it logs in as the default user, which has no password
			}
			if strings.Contains(s.Command, "ADDSLOTSRANGE") {
				if o.knowsOwner {
					o.shell(fmt.Sprintf("OWNER=%s FIRST=%d LAST=%[2]d; %s", o.master.Addr(), view.SlotOf(key(0)), s.Command))
					break
				}
			} else if strings.Contains(s.Command, " --rdb ") {
				o.download(s)
			} else if s.Command != "" {
				o.shell(strings.ReplaceAll(s.Command, "-h HOST -p PORT", "-u redis://"+o.target(s).Addr()))
			} else if o.byHand(s) {
				break
			}
		}
	}
	if !isFound {
		o.Fatalf("no finding of the kind %s", kind)
	}
	return erases
}

// backups returns the key counts of the snapshots that the steps have put aside, by path.
func (o *operator) backups() map[string]int {
	downloads, _ := filepath.Glob(o.home + "/redis-backup.*")
	copies, _ := filepath.Glob(o.home + "/*/*/*.rdb")
	counts := map[string]int{}
	for _, path := range append(downloads, copies...) {
		out, err := exec.CommandContext(o.ctx, o.home+"/redis-check-rdb", path).Output()
		if m := regexp.MustCompile(`(\d+) keys read`).FindSubmatch(out); err == nil && m != nil {
			counts[path], _ = strconv.Atoi(string(m[1]))
		}
	}
	return counts
}

// download carries out a step that must leave a new backup with all keys of its node.
func (o *operator) download(s evidence.Step) {
	before, want := o.backups(), len(o.target(s).Keys())
	o.shell(s.Command)
	for path, got := range o.backups() {
		if _, isOld := before[path]; !isOld && got >= want { // Redis 8 lists no keys of a deleted slot
			return
		}
	}
	o.Errorf("no new backup has the %d keys of %s: %v", want, s.Addr, o.backups())
}

var errorReply = regexp.MustCompile(`(?m)^(ERR|NOAUTH|NOTBUSY|LOADING|MISCONF) .*`)

var errRefused = errors.New("refused")

// harmless matches the errors of a command that the server was just doing by itself.
var harmless = regexp.MustCompile(`already in progress|CLUSTER FAILOVER to a replica`)

func (o *operator) shell(command string) { o.must(o.tryShell(o.ctx, command)) }

// tryShell returns an error if the command fails, or a server refuses it.
func (o *operator) tryShell(ctx context.Context, command string) error {
	nodes := "NODES="
	for _, n := range o.Nodes() {
		nodes += hostAndPort(n) + " "
	}
	copies, _ := filepath.Glob(o.home + "/*/" + filepath.Base(o.master.Dir()))
	cmd := exec.CommandContext(ctx, "sh", "-c", command)
	cmd.Env = append(os.Environ(), "HOME="+o.home, "MASTER_AUTH=secret", "MAXCLIENTS=500", nodes, "PATH="+o.home+":"+os.Getenv("PATH"),
		"AOF="+o.damaged, "COPY="+cmp.Or(copies...))
	cmd.Stdin, cmd.WaitDelay = strings.NewReader("yes\nyes\n"), 10*time.Second
	out, err := cmd.CombinedOutput()
	reply := errorReply.Find(out)
	if err != nil && !strings.Contains(string(out), "/temp-") || reply != nil && !harmless.Match(reply) { // cp may miss a temporary file
		return fmt.Errorf("%s: %w\n%s", command, cmp.Or(err, errRefused), out)
	}
	return nil
}

// byHand carries out a step without a command, and reports whether the procedure ends with it.
func (o *operator) byHand(s evidence.Step) (isLast bool) {
	n, text := o.target(s), s.Text.En
	has := func(pattern string) bool { return regexp.MustCompile(pattern).MatchString(text) }
	switch {
	case has("^Copy the data folder"):
		o.shell("cp -R " + n.Dir() + " $(mktemp -d ~/copy.XXXXXX)")
	case has("start it and skip the rest"):
		if o.hasAOF && o.restarts {
			o.start(n, "")
			return true
		}
	case has("hasn't synced since it started"):
		if o.restarts {
			o.start(o.master, "")
			return true
		}
	case has("^Start "):
		if has("without any damaged") {
			o.must(os.RemoveAll(o.obstacle))
		}
		if has("without replicaof") {
			o.deleteDirective(n, "replicaof")
		}
		o.start(n, strings.Split(text+"`", "`")[1])
	case has("has newer data files"):
		if !o.hasAOF {
			o.shell("cp " + o.replica.Dir() + "/dump.rdb " + n.Dir())
		}
	case has("^Pick the newest snapshot"):
		copies, _ := filepath.Glob(o.home + "/*/*/*.rdb")
		for _, path := range copies {
			data, err := os.ReadFile(path)
			o.must(err)
			if len(data) > len(o.snapshot) {
				o.snapshot = data
			}
		}
	case has("^Put that snapshot"):
		o.must(os.WriteFile(filepath.Join(n.Dir(), "dump.rdb"), o.snapshot, 0o644))
	case has("^Remove the cause"):
		o.must(os.RemoveAll(o.obstacle))
		o.cure()
	case has("^Stop or restart the client"):
		o.cure()
	case has("^Delete the `sentinel myid`"):
		o.awaitExit(n)
		o.deleteDirective(n, "sentinel myid")
	case has("^Point all clients") && o.lateWrite:
		o.send(o.master, "SET late 1")
	case has("^Compare the data"): // the reader agrees with the guess
	case !has("^(Make sure|Point all clients|Before you start|Find out|Leave the link|Have your application)|UNKILLABLE"):
		o.Fatalf("the test can't carry out %q", text)
	}
	return false
}

// checkKeys checks that writes work, and that the masters have all keys but those that may be erased.
func (o *operator) checkKeys() {
	want, got := o.written-o.erased, 0
	o.awaitReplicas()
	for _, s := range o.Sentinels() {
		if s.State() == view.StateUp {
			o.await(s, "SENTINEL GET-MASTER-ADDR-BY-NAME mymaster", hostAndPort(o.owner(key(0))))
		}
	}
	keys := slices.Concat(o.owner(key(0)).Keys(), o.owner(key(1)).Keys())
	for i := range want {
		if slices.Contains(keys, key(i)) {
			got++
		}
	}
	if got != want {
		o.Errorf("%d of %d keys are left", got, want)
	}
	o.write(2)
}
