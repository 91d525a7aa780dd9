package inproc_test

import (
	"bytes"
	"context"
	"encoding/json"
	"math/rand/v2"
	"net"
	"os"
	"os/exec"
	"path/filepath"
	"runtime"
	"slices"
	"strconv"
	"strings"
	"sync/atomic"
	"testing"
	"time"
	"unicode"
	"unicode/utf8"

	"github.com/redis/go-redis/v9"

	"redislab/lab"
	"redislab/lab/inproc"
	"redislab/lab/internal/tests/testkit"
	"redislab/lab/view"
	"redislab/node/testkit/testset"
)

// storyOf returns what the lab logs when a simulated test fails.
func storyOf(t *testing.T, topology lab.Topology, body func(*testing.T, *lab.Lab), opts ...lab.Option) string {
	t.Setenv("REDISLAB_LOGS", "")
	var test *failures
	inproc.Bubble(t, func(t *testing.T) {
		test = &failures{TB: t}
		body(t, lab.Run(test, topology, inproc.Sim(), opts...))
	})
	return test.text
}

func ownClient(l *lab.Lab, maxRetries int) *redis.Client {
	addr := l.MustNode("node-1").Addr()
	c := redis.NewClient(&redis.Options{Addr: addr, Dialer: l.Dialer("client"), MaxRetries: maxRetries})
	l.Adopt(c)
	return c
}

func TestFailureTellsAShortStory(t *testing.T) {
	got := storyOf(t, lab.Single(), func(t *testing.T, l *lab.Lab) {
		ctx, c := t.Context(), ownClient(l, -1)
		l.Master(t).Do(ctx, "SET", "seeded-by-the-test", 1)
		for range 3 {
			c.Incr(ctx, "visits")
		}
		testkit.Must(t, l.Answer("master", lab.Answer{To: "incr", Cut: true, Times: 1}))
		c.Incr(ctx, "visits")
		c.LPush(ctx, "visits", "a b")
		c.BLPop(ctx, time.Second, "jobs")
	})
	testkit.Equal(t, "story", got, `what happened (REDISLAB_LOGS=1 adds logs and data):
 +0.000 s  INCR visits → node-1: 1  (+2 similar)
 +0.000 s  ▶ node-1 answers incr by running it and closing the connection (once)
 +0.000 s  INCR visits → node-1: connection lost, no reply
 +0.000 s  LPUSH visits "a b" → node-1: WRONGTYPE Operation against a key holding the wrong kind…
 +0.000 s  BLPOP jobs 1 → node-1: nil, after 1.0 s
`)
}

func TestStoryShowsEachStepOfASlotMove(t *testing.T) {
	got := storyOf(t, lab.Cluster(3, 0), func(t *testing.T, l *lab.Lab) {
		ctx, c, other := t.Context(), ownClient(l, -1), l.MustNode("node-2").ClusterID()
		c.Do(ctx, "CLUSTER", "SETSLOT", 1, "MIGRATING", other)
		c.Do(ctx, "CLUSTER", "GETKEYSINSLOT", 1, 10)
		c.Do(ctx, "CLUSTER", "SETSLOT", 1, "STABLE")
		c.Do(ctx, "CLUSTER", "SETSLOT", 1, "NODE", other)
		c.Do(ctx, "ASKING")
	})
	testkit.Match(t, "story", got, "…1 MIGRATING…GETKEYSINSLOT…1 STABLE…1 NODE…ASKING → node-1: OK…")
}

func TestStoryKeepsTheTestsLastSteps(t *testing.T) {
	got := storyOf(t, lab.Single(), func(t *testing.T, l *lab.Lab) {
		for i := range 5 {
			l.Note("", lab.EventTestStep, "step "+strconv.Itoa(i), nil)
		}
		c := ownClient(l, -1)
		for key := range strings.SplitSeq("abcdefghijklmnopqrstuvwxyz", "") {
			c.Get(t.Context(), key)
		}
	})
	const want = "(3 earlier lines)\n +0.000 s  ▶ step 3\n +0.000 s  ▶ step 4\n"
	if !strings.Contains(got, want) {
		t.Errorf("the story lacks %q:\n%s", want, got)
	}
}

func TestStoryShowsASilentHandshake(t *testing.T) {
	got := storyOf(t, lab.Single(), func(t *testing.T, l *lab.Lab) {
		testkit.Must(t, l.Master(t).Pause())
		ownClient(l, -1).Get(t.Context(), "k")
	})
	testkit.Equal(t, "silent handshakes in "+got, strings.Count(got, "HELLO → node-1: no reply"), 1)
}

func TestStoryLeavesOutRoutineReloads(t *testing.T) {
	got := storyOf(t, lab.Cluster(3, 0), func(t *testing.T, l *lab.Lab) {
		c := ownClient(l, -1)
		for range 2 {
			l.Note("", lab.EventTestStep, "something happens", nil)
			c.ClusterShards(t.Context())
			c.ClusterShards(t.Context())
		}
	})
	testkit.Equal(t, "reloads in "+got, strings.Count(got, "CLUSTER shards"), 2)
}

func TestLongStoryKeepsItsEnd(t *testing.T) {
	got := storyOf(t, lab.Single(), func(t *testing.T, l *lab.Lab) {
		c := ownClient(l, -1)
		for key := range strings.SplitSeq("abcdefghijklmnopqrstuvwxyz", "") {
			c.Get(t.Context(), key)
		}
	})
	lines := strings.Split(strings.TrimSpace(got), "\n")
	testkit.Equal(t, "second line", lines[1], "(15 earlier lines)")
	testkit.Equal(t, "from the 13th line on", lines[12:], []string{" +0.000 s  GET z → node-1: nil"})
}

func TestLongStoryKeepsItsFaultsAndRoutes(t *testing.T) {
	got := storyOf(t, lab.OneToOne(), func(t *testing.T, l *lab.Lab) {
		master := l.Master(t)
		readAll := func() {
			for key := range strings.SplitSeq("abcdefghijklmnopqrstuvwxyz", "") {
				master.Do(t.Context(), "GET", key)
			}
		}
		l.MustNode("node-2").Do(t.Context(), "GET", "early")
		readAll()
		testkit.Must(t, l.MustNode("node-2").Kill())
		readAll()
	})
	testkit.Match(t, "story", got, "…GET early → node-2…(25 more lines)…▶ node-2 killed\n +0.000 s  GET a …GET z…")
	testkit.Equal(t, "lines", strings.Count(got, "\n"), 13)
}

func TestStoryHasEveryRoute(t *testing.T) {
	for _, opts := range [][]lab.Option{nil, {lab.WithTLS()}} {
		got := storyOf(t, lab.Single().With(lab.Set("endpoint", "master")), func(t *testing.T, l *lab.Lab) {
			n := l.Master(t)
			port := ":" + strconv.Itoa(n.Port())
			for key, addr := range map[string]string{"a": "localhost" + port, "b": n.Part().HostName() + port, "c": l.EndpointAddr()} {
				c := redis.NewClient(&redis.Options{Addr: addr, Dialer: l.Dialer("client")})
				l.Adopt(c)
				c.Get(t.Context(), key)
			}
		}, opts...)
		for _, want := range []string{"GET a → node-1: nil", "GET b → node-1: nil", "GET c → endpoint: nil"} {
			testkit.Match(t, "story", got, "…"+want+"…")
		}
	}
}

func TestRecordingShowsTheFailover(t *testing.T) {
	file := filepath.Join(t.TempDir(), "run.json")
	t.Setenv("REDISLAB_RECORD", file)
	var newMaster string
	inproc.Simulate(t, lab.Sentinel(3, 2, lab.Set("down-after-milliseconds", "1000")), func(t *testing.T, l *lab.Lab) {
		old := l.Master(t)
		testkit.Must(t, old.Kill())
		master, err := l.WaitFailover(t.Context(), lab.MyMaster, old.Addr())
		testkit.Must(t, err)
		testkit.Must(t, openShop(l).order(t.Context(), "7"))
		newMaster = master.ID()
	})
	var recording view.Recording
	text, err := os.ReadFile(file)
	testkit.Must(t, err)
	testkit.Must(t, json.Unmarshal(text, &recording))
	frames, story := recording.Frames, recording.Story
	testkit.Equal(t, "its role at first", frames[0].Node(newMaster).Role, view.Replica)
	testkit.Equal(t, "its role at last", frames[len(frames)-1].Node(newMaster).Role, view.Master)
	testkit.Equal(t, "first line", story[0].Text.En, "▶ node-1 killed")
	isOrder := func(line view.StoryLine) bool { return line.Key == "order:7" && line.Node == newMaster }
	testkit.Equal(t, "the order has a line", slices.ContainsFunc(story, isOrder), true)
}

// failsWith runs the calling test again in a child process, where body must fail with each text of want.
func failsWith(t *testing.T, topology lab.Topology, body func(*testing.T, *lab.Lab), want ...string) {
	if os.Getenv("TEST_IS_CHILD") != "" {
		inproc.Simulate(t, topology, body)
		return
	}
	cmd := exec.CommandContext(t.Context(), os.Args[0], "-test.run=^"+t.Name()+"$", "-test.timeout=3m")
	cmd.Env = append(os.Environ(), "TEST_IS_CHILD=1")
	out, err := cmd.CombinedOutput()
	message, _, _ := strings.Cut(string(out), "\ngoroutine ")
	for _, text := range want {
		if err == nil || !strings.Contains(message, text) {
			t.Errorf("want a failure with %q, got %v:\n%s", text, err, out)
		}
	}
}

func TestForgottenCloseIsNamed(t *testing.T) {
	failsWith(t, lab.Sentinel(3, 1), func(t *testing.T, l *lab.Lab) {
		options := &redis.FailoverOptions{MasterName: lab.MyMaster, SentinelAddrs: l.AllSentinelAddrs()}
		options.Dialer = l.Dialer("client")
		testkit.Must(t, redis.NewFailoverClient(options).Ping(t.Context()).Err())
	}, "a client is still open: it got its dialer at failure_story_test.go:", "l.Adopt")
}

func TestForgottenGoroutineIsNamed(t *testing.T) {
	failsWith(t, lab.Single(), func(*testing.T, *lab.Lab) {
		go func() { <-make(chan bool) }()
	}, "a goroutine is still in redislab/lab/inproc_test.TestForgottenGoroutineIsNamed")
}

func TestEndlessReadIsNamed(t *testing.T) {
	testset.All.Only(t)
	failsWith(t, lab.Single(), func(t *testing.T, l *lab.Lab) {
		ownClient(l, 0).BLPop(t.Context(), 0, "jobs")
	}, "a read without a deadline", "failure_story_test.go:")
}

func TestRetriesWithoutAPauseAreNamed(t *testing.T) {
	testset.All.Only(t)
	failsWith(t, lab.OneToOne(), func(t *testing.T, l *lab.Lab) {
		for c := l.MustNode("node-2").Client(); c.Incr(t.Context(), "visits").Err() != nil; {
			continue
		}
	}, "retries without a pause", "failure_story_test.go:", "INCR visits → node-2: READONLY")
}

func TestDialsWithoutAPauseAreNamed(t *testing.T) {
	testset.All.Only(t)
	failsWith(t, lab.Single(), func(t *testing.T, l *lab.Lab) {
		c := ownClient(l, -1)
		testkit.Must(t, l.Master(t).Kill())
		for c.Incr(t.Context(), "visits").Err() != nil {
			continue
		}
	}, "retries without a pause", "failure_story_test.go:", "node-1: connection refused")
}

// starvedConn runs without getting anywhere until it is released, like any code on a very busy machine.
type starvedConn struct {
	net.Conn
	isReleased *atomic.Bool
}

func (c starvedConn) Write(p []byte) (int, error) {
	for bytes.Contains(p, []byte("starve")) && !c.isReleased.Load() {
		runtime.Gosched()
	}
	return c.Conn.Write(p)
}

func TestSlowMachineIsNoRetryLoop(t *testing.T) {
	testset.All.Only(t)
	var isReleased atomic.Bool
	time.AfterFunc(9*time.Second, func() { isReleased.Store(true) }) // after the watchdog has begun to look
	inproc.Simulate(t, lab.Single(), func(t *testing.T, l *lab.Lab) {
		dial := l.Dialer("client")
		options := &redis.Options{Addr: l.Master(t).Addr()}
		options.Dialer = func(ctx context.Context, network, addr string) (net.Conn, error) {
			conn, err := dial(ctx, network, addr)
			return starvedConn{conn, &isReleased}, err
		}
		c := redis.NewClient(options)
		t.Cleanup(func() { _ = c.Close() })
		if c.Do(t.Context(), "NOSUCH").Err() == nil {
			t.Fatal("an unknown command has worked")
		}
		testkit.Equal(t, "echo", c.Echo(t.Context(), "starve").Val(), "starve")
	})
}

func TestIdleWorkerIsNoHang(t *testing.T) {
	testset.All.Only(t)
	inproc.Simulate(t, lab.Single(), func(t *testing.T, l *lab.Lab) {
		c := ownClient(l, 0)
		go func() {
			time.Sleep(24 * time.Hour)
			c.RPush(t.Context(), "jobs", "late")
		}()
		testkit.Equal(t, "job", c.BLPop(t.Context(), 0, "jobs").Val(), []string{"jobs", "late"})
	})
}

func TestStoryHasNoRawControlBytes(t *testing.T) {
	for seed := range uint64(testset.Count(1, 20)) {
		r := rand.New(rand.NewPCG(seed, 0))
		text := "\x1b[2J" + string(rune(0x80+r.IntN(0x20))) +
			string([]byte{byte(r.IntN(0x20)), byte(0x80 + r.IntN(0x80))})
		for _, logs := range []string{"", "1"} {
			got := storyOf(t, lab.Single(), func(t *testing.T, l *lab.Lab) {
				t.Setenv("REDISLAB_LOGS", logs)
				ctx, c := t.Context(), ownClient(l, -1)
				c.Set(ctx, text, text, 0)
				c.Get(ctx, text)
				c.Do(ctx, text)
				c.Do(ctx, "DEBUG", "LOG", text)
				c.Eval(ctx, "return {ok = ARGV[1]}", nil, text)
			})
			isControl := func(r rune) bool { return unicode.IsControl(r) && r != '\n' && r != '\t' }
			if !utf8.ValidString(got) || strings.ContainsFunc(got, isControl) || !strings.Contains(got, `\x1b[2J`) {
				t.Errorf("seed %d: story = %q, want %q only with escapes", seed, got, text)
			}
		}
	}
}
