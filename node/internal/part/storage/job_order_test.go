package storage_test

import (
	"fmt"
	"io/fs"
	"math/rand/v2"
	"regexp"
	"strings"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"redislab/node"
	"redislab/node/base/files"
	"redislab/node/engine/persist"
	"redislab/node/internal/nodetest"
	"redislab/node/io/host"
	"redislab/node/testkit/testset"
)

// TestJobsInAnyOrder runs the background jobs of a master and its replica step by step, between commands, in an order
// that only the seed decides. A healthy disk must never refuse a write, and a clean end must lose none.
func TestJobsInAnyOrder(t *testing.T) {
	if files.Strict() {
		t.Skip("here a node waits for its fsyncs before it renames a file, so they can't be held")
	}
	seeds := uint64(8)
	if testset.Full() {
		seeds = 150
	}
	for seed := range seeds {
		t.Run(fmt.Sprint("seed=", seed), func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				nodes := nodetest.NewSession(t, nodetest.Setups{"fakes": useFakes})
				run := &jobRun{t: t, nodes: nodes, rand: rand.New(rand.NewPCG(seed, 0))}
				run.play(120)
			})
		})
	}
}

func useFakes(c *node.Config) {
	c.Files, c.Clock = instantDisk{persist.OS{NoSync: true}}, &orderedClock{}
}

// orderedClock delays each timer by a nanosecond more than the previous one. Timers that are due at the same instant
// would otherwise race.
type orderedClock struct {
	host.SystemClock
	timers atomic.Int64
}

func (c *orderedClock) AfterFunc(d time.Duration, f func()) node.Timer {
	return c.SystemClock.AfterFunc(d+time.Duration(c.timers.Add(1)), f)
}

// instantDisk is a disk whose fsync takes no time. As a real fsync does, it fails on a closed file.
type instantDisk struct{ persist.OS }

func (d instantDisk) OpenFile(name string, flag int, perm fs.FileMode) (persist.File, error) {
	f, err := d.OS.OpenFile(name, flag, perm)
	return instantFile{f}, err
}

type instantFile struct{ persist.File }

func (f instantFile) Sync() error {
	_, err := f.Write(nil)
	return err
}

const master, replica = "a", "b"

// diskWork are the steps that start or stop jobs, or change how they run. They may be refused while another job runs.
var diskWork = []string{
	"BGSAVE", "BGSAVE SCHEDULE", "BGREWRITEAOF", "BGREWRITEAOF",
	"CONFIG SET appendonly yes", "CONFIG SET appendonly no", "CONFIG SET appendonly no ; CONFIG SET appendonly yes",
	"MULTI ; CONFIG SET appendonly yes ; EXEC",
	"CONFIG SET appendfsync always", "CONFIG SET appendfsync everysec", "CONFIG SET appendfsync no",
	"CONFIG SET aof-use-rdb-preamble yes", "CONFIG SET aof-use-rdb-preamble no",
	"CONFIG SET repl-diskless-sync yes", "CONFIG SET repl-diskless-sync no",
	"CONFIG SET repl-diskless-load swapdb", "CONFIG SET repl-diskless-load disabled",
}

var (
	diskTrouble = regexp.MustCompile(`(?i).*(fail to|closed file|no such file|with error|saving error|unable to).*`)
	errorReply  = regexp.MustCompile(`(^|; )-`)
)

// jobRun is one seed of TestJobsInAnyOrder. Its writes append numbers to a list, which shows a lost or repeated write.
type jobRun struct {
	t     *testing.T
	nodes *nodetest.Session
	rand  *rand.Rand
	list  []string // what the master must have
	count int      // of all writes
}

func (r *jobRun) play(steps int) {
	r.start(master, "yes")
	r.start(replica, "yes")
	for range steps {
		r.step(r.pick(master, replica))
		r.checkHealth(master)
		r.checkHealth(replica)
	}
	for range 5 { // a full sync may have to wait for another job, and start again
		r.finishJobs(master)
		r.finishJobs(replica)
		r.do(master, "wait 1s")
	}
	for _, name := range []string{replica, master} {
		r.want(name, "LRANGE list 0 -1", fmt.Sprint(r.list))
		r.restart(name)
	}
}

func (r *jobRun) step(name string) {
	switch n := r.rand.IntN(100); {
	case n < 25:
		r.write()
	case n < 55:
		r.giveTurn(name)
	case n < 75:
		r.do(name, r.pick(diskWork...))
	case n < 85:
		r.do(name, r.pick("wait 100ms", "wait 1s"))
	case n < 92:
		r.saveInForeground(name)
	case n < 96: // forces a full sync
		r.do(master, "DEBUG CHANGE-REPL-ID ; CLIENT KILL TYPE replica ; wait 1s")
	default:
		r.restart(name)
	}
}

func (r *jobRun) pick(choices ...string) string { return choices[r.rand.IntN(len(choices))] }

func (r *jobRun) do(name, steps string) string {
	output := r.nodes.Do(name, steps)
	r.t.Logf("%s> %s => %s", name, steps, output)
	return output
}

func (r *jobRun) want(name, steps, want string) {
	r.t.Helper()
	if got := r.do(name, steps); got != want {
		r.t.Fatalf("%s> %s = %q, want %q", name, steps, got, want)
	}
}

func (r *jobRun) start(name, appendOnly string) {
	args := "with fakes ; start --save '3600 1' --appendonly " + appendOnly
	if name == replica {
		args += " --replicaof " + master + " 6379"
		r.do(master, "pause ; wait 1ms") // so that the sync is held too, and the crons never run at the same instant
		defer r.do(master, "resume")
	}
	r.want(name, args+" ; hold", "")
	if name == master {
		r.do(master, "wait 2ms")
	}
}

func (r *jobRun) write() {
	r.count++
	r.list = append(r.list, fmt.Sprint(r.count))
	r.want(master, fmt.Sprint("RPUSH list ", r.count), fmt.Sprint(len(r.list)))
}

// giveTurn lets one of the node's jobs take a step, and reports whether there was one.
func (r *jobRun) giveTurn(name string) bool {
	jobs := strings.Fields(r.nodes.Do(name, "jobs"))
	if len(jobs) == 0 {
		return false
	}
	r.do(name, fmt.Sprint("jobs ; turn ", r.rand.IntN(len(jobs))))
	return true
}

func (r *jobRun) finishJobs(name string) {
	for r.giveTurn(name) {
	}
}

// saveInForeground runs a command that writes the RDB file itself. None of them may disturb a rewrite.
func (r *jobRun) saveInForeground(name string) {
	const rewrites = "info aof_rewrite_in_progress aof_rewrite_scheduled"
	before := r.do(name, rewrites)
	command := r.pick("SAVE", "SAVE", "DEBUG RELOAD", "FLUSHALL")
	if reply := r.do(name, command); command == "FLUSHALL" && !errorReply.MatchString(reply) {
		r.list = nil
	}
	r.want(name, rewrites, before)
}

// restart ends a node cleanly, and checks that it starts with the same data.
func (r *jobRun) restart(name string) {
	appendOnly := "no"
	if r.do(name, "CONFIG GET appendonly") == "[appendonly yes]" {
		appendOnly = "yes"
	}
	data := r.do(name, "LRANGE list 0 -1")
	if reply := r.do(name, "SHUTDOWN NOW"); reply != "(closed)" {
		r.want(name, "info aof_rewrite_in_progress", "1") // the first rewrite is the only reason to refuse
		return
	}
	r.finishJobs(name)
	if r.do(name, "status") == "running" {
		r.do(name, "wait 5s") // its last output may wait for a replica whose load is held
	}
	r.want(name, "status", "ended")
	r.checkLog(name)
	r.start(name, appendOnly)
	if name == master {
		data = fmt.Sprint(r.list)
	}
	r.want(name, "LRANGE list 0 -1", data)
}

func (r *jobRun) checkHealth(name string) {
	r.checkLog(name)
	const fields = "aof_last_write_status aof_last_bgrewrite_status rdb_last_bgsave_status rdb_changes_since_last_save"
	got := r.nodes.Do(name, "status ; info "+fields)
	if !strings.HasPrefix(got, "running ; ok ok ok ") || strings.Contains(got, "-") {
		r.t.Fatalf("%s: status and %s = %q, want running, ok and a count of at least 0", name, fields, got)
	}
}

func (r *jobRun) checkLog(name string) {
	if line := diskTrouble.FindString(r.nodes.Do(name, "log")); line != "" {
		r.t.Fatalf("%s has logged %q, on a healthy disk", name, line)
	}
}
