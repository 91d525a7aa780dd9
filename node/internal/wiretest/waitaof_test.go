package wiretest

import (
	"bufio"
	"fmt"
	"io"
	"io/fs"
	"log/slog"
	"math/rand/v2"
	"net"
	"strings"
	"sync"
	"syscall"
	"testing"
	"testing/synctest"
	"time"

	"redislab/node"
	"redislab/node/engine/persist"
)

func TestWaitAOFLikeLaterServers(t *testing.T) {
	offset := forCommand("role", func(_ []string, r *reply) { r.items = r.items[:2] })
	compareLater(t, []compatCase{
		{name: "errors", script: `
			waitaof 0 0
			waitaof x 0 0
			waitaof 2 0 0
			waitaof -1 0 0
			waitaof 0 x 0
			waitaof 0 -1 0
			waitaof 0 0 x
			waitaof 0 0 -1
			waitaof 0 0 9223372036854775807
			wait 0 9223372036854775807
			waitaof 1 0 0
			waitaof 0 0 0
			set k v
			role
			waitaof 0 1 1
			role
			replicaof 127.0.0.1 <nobody>
			waitaof 1 0 0
			waitaof x 0 0
			wait 0 0`},
		{name: "always", args: []string{"--appendonly", "yes", "--appendfsync", "always"}, hideRules: []hideRule{offset}, script: `
			waitaof 1 0 0
			set k v
			waitaof 1 0 0
			! "set k w\r\nwaitaof 1 0 0\r\nset k x\r\nwaitaof 1 0 0\r\n"
			< 4
			multi
			incr n
			incr n
			waitaof 1 1 0
			exec
			role
			waitaof 1 1 1
			eval "return redis.call('wait', 1, 0)" 0`},
	})
}

func TestBlockedWaitAOFLikeLaterServers(t *testing.T) {
	compareLater(t, []compatCase{
		{name: "no", args: []string{"--appendonly", "yes", "--appendfsync", "no"}, script: `
			set k v
			waitaof 1 0 1
			waitaof 0 0 0
			b| ping
			b| waitaof 1 0 0
			multi
			waitaof 1 0 0
			exec
			eval "return type(redis.pcall('waitaof', 1, 0, 0).err)" 0
			eval "return redis.pcall('waitaof', 1, 0, 0)[1]" 0
			> waitaof 1 0 0
			blocked 1
			b| bgrewriteaof
			< 1
			set k w
			> waitaof 1 0 0
			blocked 1
			b| config set appendfsync always
			< 1`},
		{name: "switched", args: []string{"--appendonly", "yes", "--appendfsync", "no"}, script: `
			set k v
			> waitaof 1 0 0
			blocked 1
			b| config set appendonly no
			< 1
			waitaof 0 0 0
			config set appendonly yes
			waitaof 1 0 0
			> waitaof 0 1 0
			blocked 1
			b| replicaof 127.0.0.1 <nobody>
			< 2`},
	})
}

func TestReplconfLikeLaterServers(t *testing.T) {
	compareLater(t, []compatCase{
		{name: "replconf", script: `
			replconf version 8.0.1
			replconf version 8.0
			replconf version 8.0.256
			replconf version ..
			replconf version 8.+0.1
			replconf capa dual-channel capa eof
			replconf rdb-filter-only "\""`},
	})
}

func TestUnblockWaitAOF(t *testing.T) {
	comparePlaysLater(t, func(p *scenarioRun) {
		m := p.start("m", "--appendonly", "yes", "--appendfsync", "no")
		c := dialCompat(p.t, m.addr)
		id := strings.Trim(c.step(p.t, "client id", nil), ": \n")
		c.step(p.t, "set k v", nil)
		for _, how := range []string{"timeout", "error"} {
			c.step(p.t, "> waitaof 1 0 0", nil)
			m.awaitField("clients", "blocked_clients", "1")
			m.mustDo("CLIENT", "UNBLOCK", id, how)
			p.recordf("%s", c.step(p.t, "< 1", nil))
		}
	})
}

// slowDisk is a disk in memory on which the fsync of some files waits or fails.
type slowDisk struct {
	*persist.Memory

	mu       sync.Mutex
	namePart string // of the names of these files, "" for none
	err      error
	gate     chan struct{}
}

// blockFsync makes the fsync of the files with part in their name fail with err, or wait if err is nil, until release is called.
func (d *slowDisk) blockFsync(part string, err error) (release func()) {
	d.mu.Lock()
	defer d.mu.Unlock()
	gate := make(chan struct{})
	d.namePart, d.err, d.gate = part, err, gate
	return func() {
		d.mu.Lock()
		defer d.mu.Unlock()
		d.namePart = ""
		close(gate)
	}
}

func (d *slowDisk) OpenFile(name string, flag int, perm fs.FileMode) (persist.File, error) {
	f, err := d.Memory.OpenFile(name, flag, perm)
	return slowDiskFile{f, name, d}, err
}

type slowDiskFile struct {
	persist.File
	name string
	disk *slowDisk
}

func (f slowDiskFile) Sync() error {
	d := f.disk
	d.mu.Lock()
	held, err, gate := d.namePart != "" && strings.Contains(f.name, d.namePart), d.err, d.gate
	d.mu.Unlock()
	if held && err != nil {
		return err
	}
	if held {
		<-gate
	}
	return f.File.Sync()
}

// durableNode is a default node in simulated time, with one client.
type durableNode struct {
	t    *testing.T
	dir  string
	n    *node.Node
	disk *slowDisk
	conn net.Conn
	r    *bufio.Reader
}

func startDurable(t *testing.T, dir string, files *persist.Memory, args string) *durableNode {
	t.Helper()
	d, network := &durableNode{t: t, dir: dir, disk: &slowDisk{Memory: files}}, newPipeNetwork()
	all := append([]string{"--speaks", "all", "--dir", dir, "--save", "", "--appendonly", "yes"}, strings.Fields(args)...)
	n, err := node.Start(t.Context(), node.Config{Args: all, Net: network, Files: d.disk, Logger: slog.New(slog.DiscardHandler)})
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(n.Kill)
	d.n, d.conn = n, network.connect()
	d.r = bufio.NewReader(d.conn)
	return d
}

// send sends a command. Unless want is "", the reply must be that, with its words in one line.
func (d *durableNode) send(line, want string) {
	d.t.Helper()
	if _, err := io.WriteString(d.conn, line+"\r\n"); err != nil {
		d.t.Fatal(err)
	}
	r, err := readReply(d.r)
	if got := strings.Join(strings.Fields(r.String()), " "); err != nil || want != "" && got != want {
		d.t.Fatalf("%s: %q, %v; want %q", line, got, err, want)
	}
}

func (d *durableNode) notOnDisk() {
	d.t.Helper()
	d.send("WAITAOF 1 0 5000", "* 2 : 0 : 0")
}

// checkDurable checks that WAITAOF confirms the last write, and that k then has its value after a power failure.
func (d *durableNode) checkDurable(value string) {
	d.t.Helper()
	d.send("WAITAOF 1 0 5000", "* 2 : 1 : 0")
	for seed := range uint64(4) {
		again := startDurable(d.t, d.dir, d.disk.Restart(rand.New(rand.NewPCG(seed, 1))), "")
		again.send("GET k", "$ "+value)
		again.n.Kill()
	}
}

func TestWaitAOFConfirmsOnlyWhatIsOnDisk(t *testing.T) {
	for _, c := range []struct {
		name, args string
		run        func(d *durableNode)
	}{
		{"everysec", "", func(d *durableNode) {
			d.send("SET k 0", "")
			d.send("WAITAOF 1 0 500", "* 2 : 0 : 0")
			for i := range 3 {
				d.send(fmt.Sprint("SET k ", i), "")
				d.checkDurable(fmt.Sprint(i))
			}
		}},
		{"always takes no time", "--appendfsync always", func(d *durableNode) {
			began := time.Now()
			d.send("SET k 1\r\nWAITAOF 1 0 0", "+ OK")
			if r, err := readReply(d.r); err != nil || r.items[0].text != "1" || time.Since(began) > 0 {
				d.t.Errorf("%v, %v after %v; want an immediate reply that starts with 1", r, err, time.Since(began))
			}
		}},
		{"slow disk", "", func(d *durableNode) { d.sendWhileFsyncBlocked(".incr", nil, "SET k 1") }},
		{"failing fsync", "", func(d *durableNode) { d.sendWhileFsyncBlocked(".incr", syscall.EIO, "SET k 1") }},
		{"previous increment", "--appendfsync no", func(d *durableNode) {
			d.send("SET k 0", "")
			d.sendWhileFsyncBlocked(".1.incr", nil, "BGREWRITEAOF", "CONFIG SET appendfsync always", "SET k 1")
		}},
		{"no fsync during a rewrite", "--appendfsync always --no-appendfsync-on-rewrite yes", func(d *durableNode) {
			d.sendWhileFsyncBlocked("temp-rewrite", nil, "BGREWRITEAOF", "SET k 1")
		}},
		{"first rewrite", "--appendonly no --appendfsync always", func(d *durableNode) {
			d.sendWhileFsyncBlocked("temp-rewrite", nil, "CONFIG SET appendonly yes", "SET k 1")
		}},
		{"scheduled first rewrite", "--appendonly no", func(d *durableNode) {
			d.sendWhileFsyncBlocked("temp-rewrite", nil, "MULTI", "CONFIG SET appendonly yes", "EXEC", "SET k 1")
		}},
		{"first rewrite after a background save", "--appendonly no --rdb-key-save-delay 100000000", func(d *durableNode) {
			for _, line := range []string{"SET k 0", "BGSAVE", "CONFIG SET appendonly yes rdb-key-save-delay 0", "SET k 1"} {
				d.send(line, "")
			}
			d.notOnDisk()
			d.send("WAITAOF 1 0 0", "* 2 : 1 : 0")
			d.checkDurable("1")
		}},
		{"full disk", "", func(d *durableNode) {
			d.disk.Fail(syscall.ENOSPC)
			d.send("SET k 1", "+ OK")
			d.notOnDisk()
			d.disk.Fail(nil)
			d.checkDurable("1")
		}},
	} {
		t.Run(c.name, func(t *testing.T) {
			dir := t.TempDir()
			synctest.Test(t, func(t *testing.T) { c.run(startDurable(t, dir, persist.NewMemory(dir), c.args)) })
		})
	}
}

// sendWhileFsyncBlocked sends commands that end with SET k 1 while some files can't be synced. WAITAOF may confirm the write only afterwards.
func (d *durableNode) sendWhileFsyncBlocked(part string, err error, lines ...string) {
	d.t.Helper()
	release := sync.OnceFunc(d.disk.blockFsync(part, err))
	defer release()
	for _, line := range lines {
		d.send(line, "")
	}
	d.notOnDisk()
	release()
	d.checkDurable("1")
}
