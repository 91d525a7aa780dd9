package launch_test

import (
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"redislab/lab"
	"redislab/lab/base/lists"
	"redislab/lab/inproc"
	"redislab/lab/internal/tests/labtest"
	"redislab/lab/internal/tests/testkit"
	"redislab/lab/proc"
	"redislab/node/testkit/testset"
)

const loadLibrary = `FUNCTION LOAD "#!lua name=shop\nredis.register_function('hi', function() return 1 end)"`

// keptRun is one lab in a kept folder.
type keptRun struct {
	topology, script string
	notice           string // a pattern; "" for none
	isKilled         bool   // the next run finds the folder as it was before Close
}

func backupsIn(t *testing.T, dir string) string {
	paths, err := filepath.Glob(filepath.Join(dir, "before-*"))
	testkit.Must(t, err)
	return strings.Join(lists.Map(paths, filepath.Base), " ")
}

// play returns the folder for the next run.
func (r keptRun) play(t *testing.T, dir string) string {
	t.Helper()
	l := lab.Run(t, labtest.TopologyOf(t, r.topology), inproc.Sim(), lab.Dir(dir))
	testkit.Match(t, "the notices of "+r.topology, strings.TrimSpace(labtest.KeptDataNotices(l)), r.notice)
	if r.script != "" {
		labtest.DoAll(t, l, strings.Split(r.script, "; ")...)
	}
	if r.isKilled {
		killed := t.TempDir()
		testkit.Must(t, os.CopyFS(killed, os.DirFS(dir)))
		dir = killed
	}
	testkit.Must(t, l.Close())
	time.Sleep(time.Minute) // in simulated time, so that keys expire
	return dir
}

func TestStartKeepsWhatTheMastersLack(t *testing.T) {
	const (
		aof     = " appendonly=yes"
		noSaves = ` save=""`
		valkey  = "cluster:3,0 speaks=valkey-9.1"
		write   = "@node-1 HSET hello f v; @node-1 SET {hello}brief v PX 9000; wait 1s"
		change  = "@node-1 HSET hello f w; wait 1s"
		lacks   = `node-1 had data that the masters lack, in `
	)
	ordinary := func(topology string) []keptRun {
		return []keptRun{{topology: topology, script: write}, {topology: topology, script: change}, {topology: topology}}
	}
	for name, c := range map[string]struct {
		runs    []keptRun
		backups string
	}{
		"snapshots":         {ordinary("one-to-many:2"), ""},
		"AOF and snapshot":  {ordinary("single" + aof), ""},
		"only AOFs":         {ordinary("one-to-one" + aof + noSaves), ""},
		"a cluster's AOFs":  {ordinary("cluster:3,1" + aof + noSaves), ""},
		"writable replicas": {ordinary("one-to-one replica-read-only=no" + aof), ""},
		"appendonly goes off": {[]keptRun{
			{topology: "single" + aof, script: write}, {topology: "single", script: change}, {topology: "single"},
		}, ""},
		"a snapshot that is no longer saved": {[]keptRun{
			{topology: "single" + aof, script: write},
			{topology: "single" + aof + noSaves, script: change}, {topology: "single" + aof + noSaves},
		}, ""},
		"a killed lab": {[]keptRun{
			{topology: "one-to-one" + aof, script: "@node-1 SET k v; wait 2s", isKilled: true},
			{topology: "one-to-one" + aof},
		}, ""},
		"a killed cluster": {[]keptRun{
			{topology: valkey + aof, script: write + "; @node-1 SAVE; wait 2s", isKilled: true}, {topology: valkey + aof},
		}, ""},

		"an ignored snapshot": {[]keptRun{
			{topology: "single", script: write},
			{topology: "single" + aof + noSaves, notice: lacks + `dump.rdb (missing: "hello"); … …before-start…node-1`},
			{topology: "single" + aof + noSaves},
		}, "before-start"},
		"an ignored AOF": {[]keptRun{
			{topology: "single" + aof + noSaves, script: write},
			{topology: "single", notice: lacks + `appendonlydir (missing: "hello")…`},
			{topology: "single"},
		}, "before-start"},
		"another file name": {[]keptRun{
			{topology: "single dbfilename=data", script: write}, {topology: "single", notice: lacks + "data (…"},
		}, "before-start"},
		"fewer databases": {[]keptRun{
			{topology: "single" + aof + noSaves, script: "@node-1 SET k 0; @node-1 EVAL " +
				`"redis.call('select', 3) return redis.call('set', 'k', 3)" 0; wait 1s`},
			{topology: "single databases=2" + aof, notice: lacks + `…missing: "k" in database 3; with another value: "k"…`},
		}, "before-start"},
		"eviction": {[]keptRun{
			{topology: "one-to-one", script: write},
			{topology: "one-to-one maxmemory=1 maxmemory-policy=allkeys-lru", notice: lacks + "dump.rdb …"},
		}, "before-start"},
		"keys outside the slots": {[]keptRun{
			{topology: valkey, script: write},
			{topology: valkey, script: "reshard 900 node-1 node-2; wait 1s", isKilled: true},
			{topology: valkey, notice: lacks + `dump.rdb (missing: "hello")…`},
		}, "before-start"},
		"keys that no client reaches": {[]keptRun{
			{topology: "cluster:3,0", script: write},
			{topology: "cluster:3,0", script: "reshard 900 node-1 node-2; wait 1s", isKilled: true},
			{topology: "cluster:3,0", notice: lacks + `dump.rdb (missing: "hello")…`},
		}, "before-start"},
		"a slot that is half moved": {[]keptRun{
			{topology: "cluster:3,1" + aof, script: write + "; open-slot 866 node-2; move-keys 866 1; wait 2s"},
			{topology: "cluster:3,1" + aof, notice: "the lab serves clients, but isn't fully ready…"},
		}, ""},
		"a replica that is ahead": {[]keptRun{
			{topology: "one-to-many:2", script: write}, {topology: "one-to-many:2", script: change + "; kill node-1"},
			{topology: "one-to-many:2", notice: "…the master starts with that data"},
		}, ""},
		"a replica that is ahead, but lacks keys": {[]keptRun{
			{topology: "one-to-many:2", script: "@node-1 SET j v; wait 1s; @node-1 EVAL " +
				`"redis.set_repl(redis.REPL_NONE) return redis.call('set', 'k', 1)" 0; @node-1 SAVE; ` +
				change + "; kill node-1"},
			{topology: "one-to-many:2", notice: "…the master starts with that data\n" + lacks + `dump.rdb (missing: "k")…`},
		}, "before-start"},
		"a former replica that lacks keys": {[]keptRun{
			{topology: "one-to-one", script: "@node-1 SET j v; @node-1 EVAL " +
				`"redis.set_repl(redis.REPL_NONE) return redis.call('set', 'k', 1)" 0; @node-1 SAVE; ` +
				change + "; kill node-1"},
			{topology: "node node-2 master\nnode node-1 replica-of=node-2", notice: lacks + `dump.rdb (missing: "k")…`},
		}, "before-start"},
		"a snapshot with a temporary name": {[]keptRun{
			{topology: "single dbfilename=temp-1.rdb", script: write}, {topology: "single", notice: lacks + "temp-1.rdb (…"},
		}, "before-start"},
		"a library at a replica": {[]keptRun{
			{topology: "one-to-one", script: "@node-1 " + loadLibrary + "; wait 1s; kill node-1"},
			{topology: "one-to-one", notice: "…the master starts with that data", script: "@node-1 FCALL hi 0"},
		}, ""},
		"an ignored library": {[]keptRun{
			{topology: "single", script: "@node-1 " + loadLibrary},
			{topology: "single" + aof, notice: lacks + `dump.rdb (missing: the library "shop")…`},
		}, "before-start"},
	} {
		t.Run(name, func(t *testing.T) {
			inproc.Bubble(t, func(t *testing.T) {
				dir := t.TempDir()
				for _, r := range c.runs {
					dir = r.play(t, dir)
				}
				testkit.Equal(t, "the copies", backupsIn(t, dir), c.backups)
			})
		})
	}
}

func TestStartSeesFilesThatNoNodeLoads(t *testing.T) {
	const topology = `single appendonly=yes save=""`
	for name, change := range map[string]func(node string) error{
		"an AOF without its manifest": func(node string) error {
			return os.Remove(filepath.Join(node, "appendonlydir", "appendonly.aof.manifest"))
		},
		"a linked folder": func(node string) error {
			elsewhere := filepath.Join(filepath.Dir(node), "elsewhere")
			if err := os.Rename(filepath.Join(node, "appendonlydir"), elsewhere); err != nil {
				return err
			}
			return os.Symlink(elsewhere, filepath.Join(node, "linked"))
		},
	} {
		t.Run(name, func(t *testing.T) {
			inproc.Bubble(t, func(t *testing.T) {
				dir := keptRun{topology: topology, script: "@node-1 SET key:1 v"}.play(t, t.TempDir())
				testkit.Must(t, change(filepath.Join(dir, "node-1")))
				keptRun{topology: topology, notice: `node-1 had data …(missing: "key:1")…`}.play(t, dir)
				kept, err := filepath.Glob(filepath.Join(dir, "before-start", "node-1", "*", "*.incr.aof"))
				testkit.Must(t, err)
				testkit.Equal(t, "the kept increments", len(kept), 1)
			})
		})
	}
}

func TestNextStartNamesTheCopyOfAFailedOne(t *testing.T) {
	const leftOver = "an earlier lab ended before it had checked its copy of the data in …before-start"
	for settings, want := range map[string]struct{ notice, backups string }{
		"":               {leftOver + "; nothing is missing, …", ""},
		`save=""`:        {leftOver + "; nothing is missing, …", ""},
		"appendonly=yes": {leftOver + "\nnode-1 had data that the masters lack, …(missing: \"k\")…", "before-start"},
	} {
		inproc.Bubble(t, func(t *testing.T) {
			dir := keptRun{topology: "one-to-one", script: "kill node-2; @node-1 SET k v"}.play(t, t.TempDir())
			broken := labtest.TopologyOf(t, "one-to-one node-2.aclfile=missing.acl "+settings)
			if _, err := lab.Start(t.Context(), broken, inproc.Sim(), lab.Dir(dir)); err == nil {
				t.Fatal("the start has succeeded")
			}
			testkit.Equal(t, "the copies after the failure", backupsIn(t, dir), "before-start")
			keptRun{topology: "one-to-one", notice: want.notice}.play(t, dir)
			keptRun{topology: "one-to-one"}.play(t, dir)
			testkit.Equal(t, "the copies", backupsIn(t, dir), want.backups)
		})
	}
}

func TestFailedStartVouchesForNoFile(t *testing.T) {
	inproc.Bubble(t, func(t *testing.T) {
		const script = `@node-1 EVAL "redis.call('select', 5) return redis.call('set', 'k', 5)" 0; wait 1s`
		dir := keptRun{topology: "one-to-one appendonly=yes", script: script}.play(t, t.TempDir())
		broken := labtest.TopologyOf(t, "one-to-one appendonly=yes databases=2 node-2.aclfile=missing.acl")
		if _, err := lab.Start(t.Context(), broken, inproc.Sim(), lab.Dir(dir)); err == nil {
			t.Fatal("the start has succeeded")
		}
		keptRun{topology: "one-to-one", notice: `…node-1 had data …(missing: "k" in database 5)…`}.play(t, dir)
	})
}

func TestRestoredBackupWinsOverTheReplica(t *testing.T) {
	inproc.Bubble(t, func(t *testing.T) {
		dir := keptRun{topology: "one-to-one", script: "@node-1 SET k good; wait 1s"}.play(t, t.TempDir())
		snapshot := filepath.Join(dir, "node-1", "dump.rdb")
		backup, err := os.ReadFile(snapshot)
		testkit.Must(t, err)
		keptRun{topology: "one-to-one", script: "@node-1 SET k bad; wait 1s"}.play(t, dir)
		testkit.Must(t, os.WriteFile(snapshot, backup, 0o644))
		l := lab.Run(t, lab.OneToOne(), inproc.Sim(), lab.Dir(dir))
		l.MustNode("node-1").Check(t, "k", "good")
		testkit.Match(t, "the notice", labtest.KeptDataNotices(l), `node-2 had data …(with another value: "k")…`)
	})
}

func TestCopyIsNamedAgainUntilAStartIsComplete(t *testing.T) {
	inproc.Bubble(t, func(t *testing.T) {
		const topology = "single appendonly=yes"
		dir := keptRun{topology: "single", script: "@node-1 SET k v"}.play(t, t.TempDir())
		l, err := lab.Start(t.Context(), labtest.TopologyOf(t, topology), inproc.Sim(), lab.Dir(dir), lab.HoldFailoversUntilReady())
		testkit.Must(t, err)
		testkit.Must(t, l.Close())
		keptRun{topology: topology, notice: `an earlier lab …node-1 had data …(missing: "k")…`}.play(t, dir)
		keptRun{topology: topology}.play(t, dir)
		testkit.Equal(t, "the copies", backupsIn(t, dir), "before-start")
	})
}

func TestHistoryDoesNotExcuseAReplicaThatWasWritable(t *testing.T) {
	inproc.Bubble(t, func(t *testing.T) {
		dir, ctx := t.TempDir(), t.Context()
		l := lab.Run(t, lab.OneToOne(), inproc.Sim(), lab.Dir(dir))
		replica := l.MustNode("node-2").Client()
		testkit.Must(t, replica.ConfigSet(ctx, "replica-read-only", "no").Err())
		testkit.Must(t, replica.Set(ctx, "own", "v", 0).Err())
		testkit.Must(t, replica.ConfigSet(ctx, "replica-read-only", "yes").Err())
		labtest.DoAll(t, l, "stop node-2", "@node-1 SET later v")
		testkit.Must(t, l.Close())
		keptRun{topology: "one-to-one", notice: `node-2 had data …(missing: "own")…`}.play(t, dir)
	})
}

func TestADriftedReplicaExcusesNoValueOfItsMaster(t *testing.T) {
	const (
		swapped   = "nodes\nnode node-2 master\nnode node-1 replica-of=node-2"
		overtake  = "@node-1 SET z 1; wait 1s; kill node-1"
		keepsFile = `…node-1 had data that the masters lack, in dump.rdb (with another value: "k")…`
	)
	skipWrite := []keptRun{
		{topology: "one-to-one speaks=7.0", script: "@node-1 HSET k f old; wait 1s"},
		{topology: "one-to-one node-1.speaks=8.0 node-2.speaks=7.0", script: "@node-1 HSETEX k FIELDS 1 g new; wait 1s"},
	}
	for name, runs := range map[string][]keptRun{
		"own write": {
			{topology: "one-to-one replica-read-only=no", script: "@node-1 SET k v; wait 1s; @node-2 SET k own"},
			{topology: "one-to-one", script: overtake, notice: "node-2 had data…"},
			{topology: "one-to-one", notice: keepsFile},
		},
		"skipped write": append(skipWrite,
			keptRun{topology: "one-to-one", script: overtake}, keptRun{topology: "one-to-one", notice: keepsFile}),
		"skipped write, other roles": append(skipWrite, keptRun{topology: swapped, notice: keepsFile}),
	} {
		t.Run(name, func(t *testing.T) {
			inproc.Bubble(t, func(t *testing.T) {
				dir := t.TempDir()
				for _, r := range runs {
					r.play(t, dir)
				}
			})
		})
	}
}

func TestMomentDoesNotSilentlyReplaceKeptData(t *testing.T) {
	inproc.Bubble(t, func(t *testing.T) {
		dir := keptRun{topology: "single", script: "@node-1 SET k v"}.play(t, t.TempDir())
		other := lab.Run(t, lab.Single(), inproc.Sim())
		labtest.DoAll(t, other, "@node-1 SAVE")
		saved, err := other.Checkpoint(t.Context())
		testkit.Must(t, err)
		testkit.Must(t, other.Close())
		m, err := lab.ReadCheckpoint(saved)
		testkit.Must(t, err)
		l := lab.Run(t, lab.Single(), inproc.Sim(), lab.Dir(dir), lab.From(m))
		testkit.Match(t, "the notice", labtest.KeptDataNotices(l), `node-1 had data …(missing: "k")…`)
	})
}

// Redis ends without the first rewrite of its append-only file, if that still waits for a save.
func TestRealRedisLeavesAnOutdatedAOF(t *testing.T) {
	testset.All.Only(t)
	testset.Peer(t, "redis-server")
	dir := t.TempDir()
	open := func() *lab.Lab {
		b, err := proc.Redis()
		testkit.Must(t, err)
		return lab.Run(t, labtest.TopologyOf(t, "single appendonly=yes"), b, lab.Dir(dir))
	}
	l := open()
	for _, command := range []string{
		"SET k old", "CONFIG SET appendonly no", "SET k new", "CONFIG SET rdb-key-save-delay 600000000", "BGSAVE",
		"CONFIG SET rdb-key-save-delay 0", "CONFIG SET appendonly yes",
	} {
		labtest.DoAll(t, l, "@node-1 "+command)
	}
	testkit.Must(t, l.Close())
	testkit.Match(t, "the notice", labtest.KeptDataNotices(open()), `node-1 had data …dump.rdb (with another value: "k")…`)
}
