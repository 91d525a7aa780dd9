package docker_test

import (
	"context"
	"fmt"
	"os/exec"
	"path/filepath"
	"runtime"
	"strconv"
	"strings"
	"testing"
	"time"

	"redislab/lab"
	"redislab/lab/backend"
	"redislab/lab/inproc"
	"redislab/lab/proc"
	"redislab/node/testkit/testset"
)

// keepMachineBusy runs ten busy processes for each core until the test ends. They also end with the test's process.
func keepMachineBusy(t *testing.T) {
	for range 10 * runtime.NumCPU() {
		busy := exec.CommandContext(t.Context(), "sh", "-c", "while kill -0 $PPID; do :; done")
		if err := busy.Start(); err != nil {
			t.Fatal(err)
		}
		t.Cleanup(func() { _ = busy.Wait() }) // it was killed
	}
}

// TestStartsOnBusyMachine starts each topology twenty times on each backend, with failure timeouts of 1, 2 and 3 s in turn.
func TestStartsOnBusyMachine(t *testing.T) {
	testset.Release.Only(t)
	skipWithoutEngine(t)
	server, node := testset.Peer(t, "redis-server"), filepath.Join(t.TempDir(), "redislab-node")
	if out, err := exec.Command("go", "build", "-o", node, "redislab/node/cmd/redislab-node").CombinedOutput(); err != nil {
		t.Fatalf("%v: %s", err, out)
	}
	_ = ourNodesBackend(t).Close() // builds the image
	backends := map[string]func() (backend.Backend, error){
		"inproc": func() (backend.Backend, error) { return inproc.New(), nil },
		"proc":   func() (backend.Backend, error) { return proc.NodeAt(node) },
		"redis":  func() (backend.Backend, error) { return proc.RedisAt(server) },
		"docker": func() (backend.Backend, error) { return ourNodesBackend(t), nil },
	}
	keepMachineBusy(t)
	for name, open := range backends {
		for _, shape := range []string{"sentinel down-after-milliseconds", "cluster cluster-node-timeout"} {
			t.Run(name+"/"+strings.Fields(shape)[0], func(t *testing.T) {
				t.Parallel()
				const starts = 20
				stops, began := 0, time.Now()
				for i := range starts {
					b, err := open()
					if err != nil {
						t.Fatal(err)
					}
					if err := startAndCheckRoles(t, shape+"="+strconv.Itoa(1000+i%3*1000), b); err != nil {
						stops++
						t.Log(err)
						if !strings.Contains(err.Error(), "overload") {
							t.Error("the error above doesn't name overload")
						}
					}
				}
				t.Logf("%d of %d starts stopped; %s for each", stops, starts, (time.Since(began) / starts).Round(100*time.Millisecond))
				if stops > 1 {
					t.Error("want at most one stop")
				}
			})
		}
	}
}

// startAndCheckRoles asks each node of a new lab for its role. It returns the error of a lab that didn't get ready.
func startAndCheckRoles(t *testing.T, text string, b backend.Backend) error {
	topology, err := lab.ParseTopology(text)
	if err != nil {
		t.Fatal(err)
	}
	ctx, cancel := context.WithTimeout(t.Context(), 2*time.Minute)
	defer cancel()
	l, err := lab.Start(ctx, topology, b, lab.HoldFailoversUntilReady())
	if err != nil {
		return err
	}
	defer l.Close()
	if err := l.WaitReady(ctx); err != nil {
		return err
	}
	for _, n := range l.Nodes() {
		want := "[master "
		if n.Spec().Sentinel {
			want = "[sentinel "
		} else if master := l.Node(n.Spec().Follows); master != nil {
			want = fmt.Sprintf("[slave %s %d ", master.Host(), master.Port())
		}
		role, err := n.Client().WithTimeout(time.Minute).Do(ctx, "ROLE").Result()
		if got := fmt.Sprint(role); !strings.HasPrefix(got, want) {
			t.Errorf("%s: ROLE at %s = %s, %v; want %s…", text, n.ID(), got, err, want)
		}
	}
	return nil
}
