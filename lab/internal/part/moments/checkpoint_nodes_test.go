package moments_test

import (
	"context"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"redislab/lab"
	"redislab/lab/backend"
	"redislab/lab/inproc"
	"redislab/lab/internal/tests/labtest"
	"redislab/lab/internal/tests/testkit"
	"redislab/lab/say"
	"redislab/node/testkit/testset"
)

// nodeScript plays steps on a lab, and on the labs that continue from its checkpoints.
type nodeScript struct {
	*testing.T
	lab        *lab.Lab
	newBackend func() backend.Backend
}

func newNodeScript(t *testing.T, topology string, newBackend func() backend.Backend) *nodeScript {
	return &nodeScript{t, lab.Run(t, labtest.TopologyOf(t, topology), newBackend()), newBackend}
}

func simulatedNodes() backend.Backend { return inproc.Sim() }

func realTimeNodes() backend.Backend { return inproc.New() }

// play runs steps that are separated by semicolons or line breaks. "STEP => TEXT" wants TEXT in the step's output.
func (s *nodeScript) play(steps string) {
	s.Helper()
	for _, step := range strings.FieldsFunc(steps, func(r rune) bool { return r == ';' || r == '\n' }) {
		step, want, isChecked := strings.Cut(strings.TrimSpace(step), " => ")
		got := s.run(step)
		if !strings.Contains(got, want) || !isChecked && strings.Contains(got, "(error)") {
			s.Fatalf("%s = %q, want %q", step, got, want)
		}
	}
}

// run returns the output of one step: a word below, a node's ID with arguments for redis-cli, or a command of the lab.
func (s *nodeScript) run(step string) (output string) {
	verb, rest, _ := strings.Cut(step, " ")
	var err error
	switch verb {
	case "restore":
		err = s.restore()
	case "same": // restores, and compares the files and the output of a step
		before := s.describe(rest)
		testkit.Must(s, s.restore())
		s.wantSameLines(before, s.describe(rest))
	case "pass":
		d, _ := time.ParseDuration(rest)
		err = s.lab.Clock().Sleep(s.Context(), d)
	case "ready":
		err = s.lab.WaitReady(s.Context())
	case "state":
		output = string(s.lab.MustNode(rest).State())
	case "rm":
		err = os.RemoveAll(filepath.Join(s.lab.Dir(), rest))
	case "mkdir":
		err = os.Mkdir(filepath.Join(s.lab.Dir(), rest), 0o755)
	case "write":
		name, text, _ := strings.Cut(rest, " ")
		err = os.WriteFile(filepath.Join(s.lab.Dir(), name), []byte(text), 0o644)
	case "send": // to node-1, without waiting for the reply
		conn, dialErr := s.lab.Parts().Clients.Dial(s.Context(), lab.ClientEnd, s.lab.MustNode("node-1").Addr())
		testkit.Must(s, dialErr)
		s.Cleanup(func() { _ = conn.Close() })
		_, err = fmt.Fprintf(conn, "%s\r\n", rest)
	default:
		if s.lab.Node(verb) != nil {
			step = fmt.Sprintf("redis-cli -p {port:%s} %s", verb, rest)
		}
		output, err = s.lab.Exec(s.Context(), step)
	}
	if err != nil {
		return fmt.Sprintf("%s(error) %v %s", output, err, say.In(say.Zh, err))
	}
	return output
}

// restore replaces the lab by one that continues from its checkpoint. It returns the error of Checkpoint.
func (s *nodeScript) restore() error {
	data, err := s.lab.Checkpoint(s.Context())
	if err == nil {
		s.continueFrom(data)
	}
	return err
}

func (s *nodeScript) continueFrom(checkpoint []byte) {
	testkit.Must(s, s.lab.Close())
	m, err := lab.ReadCheckpoint(checkpoint)
	testkit.Must(s, err)
	next, err := lab.Start(s.Context(), m.Topology(), s.newBackend(), lab.From(m))
	testkit.Must(s, err)
	s.Cleanup(func() { _ = next.Close() })
	s.lab = next
}

// describe returns the output of a step, and the nodes' states and files. Of a log, it only gives the name.
func (s *nodeScript) describe(step string) string {
	lines := []string{s.run(step)}
	if strings.Contains(lines[0], "(error)") {
		s.Fatalf("%s = %s, want no error", step, lines[0])
	}
	for _, n := range s.lab.Nodes() {
		lines = append(lines, fmt.Sprintf("%s %s %q", n.ID(), n.State(), n.Part().SavedConfig()))
		testkit.Must(s, filepath.WalkDir(n.Dir(), func(path string, _ fs.DirEntry, err error) error {
			var data []byte
			if path != n.Part().LogFile() {
				data, _ = os.ReadFile(path) // a folder has none
			}
			lines = append(lines, fmt.Sprintf("%s %q", path, data))
			return err
		}))
	}
	return strings.ReplaceAll(strings.Join(lines, "\n"), filepath.Base(s.lab.Dir()), "LAB")
}

func (s *nodeScript) wantSameLines(before, after string) {
	s.Helper()
	got, want := strings.Split(after+"\n(end)", "\n"), strings.Split(before+"\n(end)", "\n")
	for i := range min(len(got), len(want)) {
		if got[i] != want[i] {
			s.Fatalf("line %d = %s, want %s", i+1, got[i], want[i])
		}
	}
}

// nodeCase is played in simulated time, after the key b was set to "mine" on node-1.
type nodeCase struct{ name, topology, steps string }

func playNodeCases(t *testing.T, newBackend func() backend.Backend, cases []nodeCase) {
	for _, c := range cases {
		t.Run(c.name, func(t *testing.T) {
			inproc.Bubble(t, func(t *testing.T) {
				newNodeScript(t, c.topology, newBackend).play("node-1 set b mine; ready;" + c.steps)
			})
		})
	}
}

const (
	hasOwnKey    = "; node-1 get b => mine"
	survivesKill = "; kill node-1; restart node-1" + hasOwnKey
	sameSettings = "; same node-1 config get '*'" + hasOwnKey
	startWith    = "node-1 save; stop node-1; redis-server node-1/redis.conf "
	withAOF      = "node-1 config set appendonly yes; node-1 config rewrite; pass 1s;"
	slowSaves    = "node-1 config set rdb-key-save-delay 5000000;"
)

func TestCheckpointOfBusyNodes(t *testing.T) {
	playNodeCases(t, simulatedNodes, []nodeCase{
		{"frozen", "single", "pause node-1; same state node-1; resume node-1" + hasOwnKey},
		{"clients paused", "single", "node-1 client pause 600000; restore" + hasOwnKey},
		{"sleeping", "single", startWith + "--enable-debug-command yes; send debug sleep 60; pass 1s; restore" + hasOwnKey},
		{"saving", "single", slowSaves + "node-1 bgsave; node-1 set c late; restore; node-1 get c => late" + hasOwnKey},
		{"rewriting", "single", withAOF + slowSaves + "node-1 bgrewriteaof; node-1 incr c; restore" + survivesKill +
			`; node-1 get c => "1"`},
		{"first rewrite", "single", slowSaves + "node-1 config set appendonly yes; node-1 config rewrite; restore" +
			survivesKill},
		{"full sync", "one-to-one", slowSaves + `kill node-2; wipe node-2; restart node-2; pass 1s
			node-1 info => rdb_bgsave_in_progress:1; restore; ready; node-2 get b => mine`},
		{"replica loading", "one-to-one", `kill node-2; wipe node-2; node-1 setrange c 900000 x
			redis-server node-2/redis.conf --key-load-delay 9000000 --loading-process-events-interval-bytes 1024
			node-1 set d late; pass 12s; node-2 get b => LOADING; restore; pass 1m; node-2 get d => late`},
		{"master loading", "single dataset=10gb", `node-1 save; kill node-1; restart node-1
			node-1 get b => LOADING; restore; ready` + hasOwnKey},
		{"killed", "single", "node-1 save; kill node-1; same state node-1; restart node-1" + hasOwnKey},
		{"stopped", "single", "node-1 save; stop node-1; same state node-1; restart node-1" + hasOwnKey},
		{"never started", "single", "stop node-1; rm node-1/redis.log; same state node-1"},
	})
}

func TestCheckpointKeepsSettingsAndFiles(t *testing.T) {
	playNodeCases(t, simulatedNodes, []nodeCase{
		{"password", "single", `node-1 config set requirepass 'p w'; same node-1 -a 'p w' acl list
			node-1 get b => NOAUTH; node-1 -a 'p w' get b => mine`},
		{"users", "single", `node-1 acl setuser ann on '>pw' '~b' +@all '(~c +get)'; node-1 acl setuser default off
			same node-1 --user ann --pass pw acl list; node-1 get b => NOAUTH`},
		{"ACL file", "single", "write node-1/users.acl user ann on;" + startWith +
			"--aclfile users.acl; node-1 acl setuser bob; rm node-1/users.acl; same node-1 acl list" + sameSettings},
		{"include", "single", "write node-1/more.conf requirepass pw;" + startWith +
			"--include more.conf; rm node-1/more.conf; same node-1 -a pw config get '*'; node-1 get b => NOAUTH"},
		{"renamed", "single", startWith + `--rename-command config cfg --rename-command save ''
			restore; same node-1 cfg get '*'; node-1 save => unknown` + hasOwnKey},
		{"options", "single", startWith + "--databases 20 --speaks 7.2; node-1 -n 19 set c far" + sameSettings +
			"; node-1 -n 19 get c => far"},
		{"edited", "single", "echo 'maxmemory 1' >> node-1/redis.conf; node-1 config set hz 20" + sameSettings},
		{"broken", "single", "write node-1/redis.conf nonsense" + sameSettings},
		{"deleted", "single", "rm node-1/redis.conf" + sameSettings},
		{"other files", "single", "mkdir node-1/data;" + startWith + `--enable-protected-configs yes
			node-1 config set dir data dbfilename my.rdb; restore; node-1 save` + sameSettings},
		{"no saves", "single", "node-1 config set save ''" + sameSettings + "; kill node-1; restart node-1;" +
			"node-1 get b => nil"},
		{"save due", "single", "node-1 config set save '5 1'; restore; pass 7s" + survivesKill},
		{"AOF", "single", withAOF + "node-1 incr c" + sameSettings + "; node-1 incr c" + survivesKill +
			`; node-1 get c => "2"`},
		{"AOF deleted", "single", withAOF + "rm node-1/appendonlydir; restore" + survivesKill},
		{"AOF damaged", "single", withAOF + "write node-1/appendonlydir/appendonly.aof.manifest x; restore" + survivesKill},
		{"AOF turned off", "single", withAOF + "node-1 config set appendonly no; node-1 set c 1; same node-1 get c"},
		{"AOF on a full disk", "single", withAOF + `fill-disk node-1; node-1 set c late; restore
			node-1 get c => late; node-1 save => ERR; repair node-1` + survivesKill + "; node-1 get c => late"},
		{"sentinel's file broken", "sentinel:3,1", `pass 5s; sentinel-1 sentinel set mymaster quorum 3
			write sentinel-1/sentinel.conf nonsense; same sentinel-1 sentinel myid
			kill sentinel-2; pass 40s; sentinel-1 sentinel ckquorum mymaster => NOQUORUM`},
		{"sentinel's file deleted", "sentinel:3,1", `pass 5s; rm sentinel-1/sentinel.conf
			same sentinel-1 sentinel get-master-addr-by-name mymaster; ready`},
		{"nodes.conf deleted", "cluster:3,0", "rm node-1/nodes.conf; restore" + hasOwnKey},
	})
}

func TestCheckpointKeepsRoles(t *testing.T) {
	playNodeCases(t, simulatedNodes, []nodeCase{
		{"dead master", "one-to-one", "kill node-1; same node-2 get b; node-2 role => slave"},
		{"frozen replica", "one-to-one", "pause node-2; restore; node-1 info => connected_slaves:1"},
		{"frozen replica that lags", "one-to-one", `pause node-2; node-1 set b new; restore; kill node-1
			resume node-2; node-2 get b => mine`},
		{"before an election", "cluster:3,1", "kill node-1; restore; pass 30s; node-2 -c get b => mine"},
		{"after an election", "cluster:3,1", "kill node-1; pass 30s; restore; node-2 -c get b => mine"},
		{"no majority", "cluster:3,0", "kill node-2 node-3; pass 30s; restore; pass 3s; node-1 get b => CLUSTERDOWN"},
		{"removed", "cluster:3,1", `restore; redis-cli --cluster del-node {host:node-1}:{port:node-1} {id:node-6}
			restore; ready` + hasOwnKey},
	})
}

// filesOnlyBackend hides that a backend can copy memory.
type filesOnlyBackend struct{ backend.Backend }

func TestCheckpointFallsBackToSave(t *testing.T) {
	playNodeCases(t, func() backend.Backend { return filesOnlyBackend{inproc.Sim()} }, []nodeCase{
		{"clients paused", "single", "node-1 client pause 12000; restore" + hasOwnKey},
		{"saving", "single", slowSaves + "node-1 bgsave; node-1 set c late; restore; node-1 get c => late"},
		{"frozen", "single", "pause node-1; restore => resume it first"},
		{"password", "single", "node-1 config set requirepass pw; restore => SAVE failed: NOAUTH"},
		{"stale AOF", "single", withAOF + "node-1 config set appendonly no; restore => another appendonly"},
		{"other file", "single", startWith + `--dbfilename my.rdb; node-1 set b mine; restore => CONFIG REWRITE
			node-1 config rewrite; restore` + hasOwnKey},
	})
}

func TestRestoreWaitsOnlyForLinksThatWereUp(t *testing.T) {
	for _, steps := range []string{
		"kill node-1",
		"node-2 config set masterauth wrong; node-1 client kill type replica",
		"node-2 config set requirepass pw",
		"node-2 replicaof no one; node-1 replicaof {host:node-2} {port:node-2}",
	} {
		inproc.Bubble(t, func(t *testing.T) {
			s := newNodeScript(t, "one-to-one", simulatedNodes)
			s.play(steps + "; pass 3s")
			began := time.Now()
			s.play("restore")
			if took := time.Since(began); took > 100*time.Millisecond {
				t.Errorf("after %q, the restore took %s of simulated time, want no wait", steps, took)
			}
		})
	}
}

func TestCheckpointLeavesNoTrace(t *testing.T) {
	inproc.Bubble(t, func(t *testing.T) {
		s := newNodeScript(t, "one-to-one", simulatedNodes)
		s.play(withAOF + "node-1 set b mine; pass 2345ms")
		n := s.lab.MustNode("node-1")
		ownTraces := regexp.MustCompile(`(?m)^(cmdstat_info|total_(comm|net|reads|writes)|eventloop|io_|instant).*`)
		observe := func() string {
			synctest.Wait()
			info := n.Do(t.Context(), "INFO", "persistence", "stats", "commandstats", "replication").Val().(string)
			return fmt.Sprint(s.describe("state node-1"), ownTraces.ReplaceAllString(info, ""), n.Logs(), s.lab.Events())
		}
		observe()
		before := observe()
		_, err := s.lab.Checkpoint(t.Context())
		testkit.Must(t, err)
		s.wantSameLines(before, observe())
	})
}

func TestCheckpointDuringEndlessScript(t *testing.T) {
	for script, steps := range map[string]string{
		"":                          "restore" + hasOwnKey,
		"redis.call('set', 'c', 1)": "restore => a script has written",
	} {
		s := newNodeScript(t, "single", realTimeNodes)
		s.play("node-1 set b mine; node-1 config set busy-reply-threshold 1")
		s.play(`send eval "` + script + ` while true do end" 0`)
		for isBusy := false; !isBusy; {
			isBusy = strings.Contains(s.run("node-1 get b"), "BUSY")
		}
		s.play(steps + "; kill node-1")
	}
}

func TestCheckpointWithPausedClock(t *testing.T) {
	s := newNodeScript(t, "cluster:3,1", realTimeNodes)
	s.play("node-1 set b mine; ready")
	clock, _ := s.lab.ControlClock()
	clock.Pause()
	s.play("restore" + hasOwnKey)
}

// hookedBackend lets a test act when the lab launches or copies nodes.
type hookedBackend struct {
	*inproc.Backend
	beforeLaunch, beforeHold func()
}

func (b hookedBackend) Launch(ctx context.Context, spec backend.LaunchSpec) (backend.Instance, error) {
	b.beforeLaunch()
	return b.Backend.Launch(ctx, spec)
}

func (b hookedBackend) Hold(ctx context.Context, all []backend.Instance, visit func(backend.TakeImage) error) error {
	b.beforeHold()
	return b.Backend.Hold(ctx, all, visit)
}

func TestNodeEndsDuringCheckpoint(t *testing.T) {
	inproc.Bubble(t, func(t *testing.T) {
		var s *nodeScript
		shutDown := sync.OnceFunc(func() { s.play("node-1 shutdown save") })
		s = newNodeScript(t, "single", func() backend.Backend { return hookedBackend{inproc.Sim(), func() {}, shutDown} })
		s.play("node-1 set b mine; restore; state node-1 => stopped; restart node-1" + hasOwnKey)
	})
}

// No timeout can run out between two launches, however busy the machine is.
func TestNoTimePassesWhileNodesAreRestored(t *testing.T) {
	s := newNodeScript(t, "cluster:3,0", realTimeNodes)
	var times []int64
	b := inproc.New()
	noteTime := func() { times = append(times, b.Clock().Now().UnixNano()) }
	s.newBackend = func() backend.Backend { return hookedBackend{b, noteTime, func() {}} }
	s.play("restore")
	testkit.Equal(t, "different launch times", len(slices.Compact(times)), 1)
	clock, _ := s.lab.ControlClock()
	testkit.Equal(t, "the clock is paused", clock.Paused(), false)
}

// yieldingBackend gives a key the chance to move after each node's copy.
type yieldingBackend struct {
	*inproc.Backend
	moved <-chan struct{}
}

func (b yieldingBackend) Hold(ctx context.Context, all []backend.Instance, visit func(backend.TakeImage) error) error {
	return b.Backend.Hold(ctx, all, func(take backend.TakeImage) error {
		return visit(func(inst backend.Instance, limit int64) (*backend.Image, error) {
			image, err := take(inst, limit)
			select {
			case <-b.moved:
			case <-time.After(2 * time.Millisecond):
			}
			return image, err
		})
	})
}

func TestCheckpointHasKeysUnderMigration(t *testing.T) {
	moved := make(chan struct{})
	s := newNodeScript(t, "one-to-one", func() backend.Backend { return yieldingBackend{inproc.New(), moved} })
	s.play("node-2 replicaof no one; node-1 set b mine")
	ctx, stop := context.WithCancel(t.Context())
	defer stop()
	go func() {
		defer close(moved)
		from, to := s.lab.MustNode("node-1"), s.lab.MustNode("node-2")
		for i := 0; ctx.Err() == nil; i++ {
			migrate := []string{"MIGRATE", to.Host(), strconv.Itoa(to.Port()), "b", "0", "600000"}
			commands := [][]string{migrate}
			if i%3 == 0 { // the node keeps its lock while it waits for the other one
				commands = [][]string{{"MULTI"}, migrate, {"EXEC"}}
			}
			_, _ = from.Part().Probe(ctx, commands...)
			from, to = to, from
			select {
			case moved <- struct{}{}:
			default:
			}
		}
	}()
	var checkpoints [][]byte
	for range testset.SampleSize(20, 200) {
		<-moved
		data, err := s.lab.Checkpoint(ctx)
		testkit.Must(t, err)
		checkpoints = append(checkpoints, data)
	}
	stop()
	for range moved {
	}
	for i, data := range checkpoints {
		s.continueFrom(data)
		if !s.lab.MustNode("node-1").Exists("b") && !s.lab.MustNode("node-2").Exists("b") {
			t.Fatalf("no node of checkpoint %d has the key", i)
		}
	}
}

func TestCheckpointLimitsData(t *testing.T) {
	testset.All.Only(t)
	inproc.Bubble(t, func(t *testing.T) {
		s := newNodeScript(t, "one-to-one", simulatedNodes)
		s.play("node-1 setrange b 20000000 x; ready; same node-2 strlen b")
		if err := s.lab.Remember(); !strings.Contains(fmt.Sprint(err), "the limit is 16 MB") {
			t.Errorf("Remember = %v, want an error about its smaller limit", err)
		}
		s.play(`node-1 setrange c 50000000 x; ready
			restore => too much data, and the limit is 128 MB: delete some keys
			restore => 数据太多，上限为 128 MB：请删除一些键
			node-1 del b c; ready; restore; write node-1/large x`)
		testkit.Must(t, os.Truncate(filepath.Join(s.lab.Dir(), "node-1", "large"), 257<<20))
		s.play("restore => too much data on disk")
	})
}

func TestCheckpointReportsUnreadableFile(t *testing.T) {
	inproc.Bubble(t, func(t *testing.T) {
		s := newNodeScript(t, "single", simulatedNodes)
		// Permissions don't stop root, but a path that is too long does.
		root, err := os.OpenRoot(s.lab.MustNode("node-1").Dir())
		testkit.Must(t, err)
		defer func() { _ = root.Close() }()
		deep := strings.Repeat(strings.Repeat("d", 200)+"/", 21)
		testkit.Must(t, root.MkdirAll(deep, 0o755))
		if _, err := os.ReadDir(filepath.Join(root.Name(), deep)); err == nil {
			t.Skip("this system reads very long paths")
		}
		s.play("restore => node-1: copying it")
	})
}
