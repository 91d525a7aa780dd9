package inproc_test

import (
	"errors"
	"math/rand/v2"
	"os"
	"os/exec"
	"path/filepath"
	"strconv"
	"strings"
	"testing"
	"time"

	"redislab/lab"
	"redislab/lab/inproc"
	"redislab/lab/proc"
	"redislab/node/redis/event"
	"redislab/node/testkit/testset"
)

func runOnRealRedis(t testing.TB, topology lab.Topology) *lab.Lab {
	t.Helper()
	b, err := proc.RedisAt(testset.Peer(t, "redis-server"))
	if err != nil {
		t.Fatal(err)
	}
	return lab.Run(t, topology, b)
}

// fillWithNoise writes size bytes that can't be compressed, as values of valueSize bytes.
func fillWithNoise(t testing.TB, n *lab.Node, size, valueSize int) {
	t.Helper()
	noise, p := rand.NewChaCha8([32]byte{}), n.Client().Pipeline()
	for i := size / valueSize; i > 0; i-- {
		value := make([]byte, valueSize)
		_, _ = noise.Read(value) // it never fails
		if p.Set(t.Context(), "key:"+strconv.Itoa(i), value, 0); i%100 == 1 {
			if _, err := p.Exec(t.Context()); err != nil {
				t.Fatal(err)
			}
		}
	}
}

// awaitLogLines waits until a node has logged a text n times.
func awaitLogLines(t *testing.T, l *lab.Lab, node, text string, n int) {
	t.Helper()
	for range 1200 {
		if strings.Count(strings.Join(l.MustNode(node).Logs(), "\n"), text) >= n {
			return
		}
		mustDo(t, l, "wait 100ms")
	}
	t.Fatalf("%s has not logged %q %d times", node, text, n)
}

// Real Redis holds the data that our node only stands for. All else is the same.
func TestSyncLoopAsOnRealRedis(t *testing.T) {
	testset.All.Only(t)
	const size, transfer = 32 << 20, 4 * time.Second
	play := func(t *testing.T, l *lab.Lab) {
		master := l.MustNode("node-1")
		setLimit := func(limit string) {
			if err := master.Client().ConfigSet(t.Context(), "client-output-buffer-limit", "replica "+limit+" 0 0").Err(); err != nil {
				t.Fatal(err)
			}
		}
		mustDo(t, l, "kill node-2", "wipe node-2", "bandwidth node-1 node-2 8mb", "load writes 10 256kb")
		setLimit("1mb")
		mustDo(t, l, "restart node-2")
		awaitLogLines(t, l, "node-1", "for overcoming of output buffer limits", 2)
		if link := l.View(t.Context()).Node("node-2").LinkStatus; link == "up" {
			t.Errorf("the link is %s after two overflows, want down", link)
		}
		setLimit("256mb")
		awaitLogLines(t, l, "node-2", "Finished with success", 2)
		mustDo(t, l, "load writes 0", "wait-ready")
		took := timeOfLast(t, l, "node-2", event.LinkUp).Sub(timeOfLast(t, l, "node-2", event.FullSync))
		if t.Logf("the last full sync took %s", took); took < transfer*9/10 {
			t.Errorf("the last full sync took %s, want at least %s", took, transfer)
		}
	}
	t.Run("sim", func(t *testing.T) {
		inproc.Simulate(t, lab.OneToOne().With(lab.Set("dataset", strconv.Itoa(size))), play)
	})
	t.Run("redis", func(t *testing.T) {
		l := runOnRealRedis(t, lab.OneToOne())
		fillWithNoise(t, l.MustNode("node-1"), size, 16<<10)
		play(t, l)
	})
}

func TestRealRedisJudgesTornFileAlike(t *testing.T) {
	testset.All.Only(t)
	checker := testset.Peer(t, "redis-check-aof")
	const topology = "single appendonly=yes appendfsync=no"
	torn := t.TempDir()
	simulateText(t, topology, func(t *testing.T, l *lab.Lab) {
		pushEntries(t, l, 3)
		mustDo(t, l, "wait 30s")
		pushEntries(t, l, 2)
		mustDo(t, l, "power-off node-1 torn")
		if err := os.CopyFS(torn, os.DirFS(filepath.Join(l.MustNode("node-1").Dir(), "appendonlydir"))); err != nil {
			t.Fatal(err)
		}
	})
	l := runOnRealRedis(t, lab.Single().With(lab.Set("appendonly", "yes")))
	mustDo(t, l, "kill node-1", "wipe node-1")
	dir := filepath.Join(l.MustNode("node-1").Dir(), "appendonlydir")
	if err := os.CopyFS(dir, os.DirFS(torn)); err != nil {
		t.Fatal(err)
	}
	mustDo(t, l, "power-on node-1")
	awaitLogLines(t, l, "node-1", "Bad file format", 1)
	fix := exec.CommandContext(t.Context(), checker, "--fix", filepath.Join(dir, "appendonly.aof.manifest"))
	fix.Stdin = strings.NewReader("y\n")
	if out, err := fix.CombinedOutput(); err != nil {
		t.Fatalf("redis-check-aof: %v\n%s", err, out)
	}
	_ = l.MustNode("node-1").Kill() // the lab may not have noticed its end yet
	mustDo(t, l, "restart node-1", "wait-ready")
	if left := pushEntries(t, l, 1) - 1; left != 3 {
		t.Errorf("%d entries are left, want 3", left)
	}
}

// BenchmarkRealDataSet measures the rates in node/internal/part/storage/stand_in.go on redis-server.
// It reports the server's CPU time, since other work on the
// machine changes that least.
func BenchmarkRealDataSet(b *testing.B) {
	for _, compression := range []string{"yes", "no"} {
		b.Run("rdbcompression="+compression, func(b *testing.B) {
			measureDataSet(b, runOnRealRedis(b, lab.Single().With(lab.Set("save", `""`), lab.Set("rdbcompression", compression))).MustNode("node-1"))
		})
	}
}

func measureDataSet(b *testing.B, n *lab.Node) {
	const perGB = 4 // times the data that is written
	fillWithNoise(b, n, gb/perGB, 1<<10)
	// sumWhenDone waits until an INFO field is 0, and returns the sum of others.
	sumWhenDone := func(busy string, fields ...string) (sum float64) {
		info, _ := n.Info(b.Context(), "everything")
		for ; info[busy] != "0"; info, _ = n.Info(b.Context(), "everything") {
			time.Sleep(100 * time.Millisecond)
		}
		for _, f := range fields {
			number, _ := strconv.ParseFloat(info[f], 64)
			sum += number
		}
		return sum
	}
	ownTime := func() float64 { return sumWhenDone("loading", "used_cpu_sys", "used_cpu_user") }
	var fork, save, load float64
	for b.Loop() {
		before := ownTime()
		if err := n.Do(b.Context(), "BGSAVE").Err(); err != nil {
			b.Fatal(err)
		}
		fork += ownTime() - before
		save += sumWhenDone("rdb_bgsave_in_progress", "used_cpu_sys_children", "used_cpu_user_children")
		if err := errors.Join(n.Kill(), n.Restart(b.Context())); err != nil {
			b.Fatal(err)
		}
		load += ownTime()
	}
	b.ReportMetric(perGB*fork*1000/float64(b.N), "fork-ms/GB")
	b.ReportMetric(perGB*save/float64(b.N), "save-s/GB")
	b.ReportMetric(perGB*load/float64(b.N), "load-s/GB")
}
