package docker_test

import (
	"context"
	"maps"
	"os"
	"os/exec"
	"testing"

	"github.com/redis/go-redis/v9"

	"redislab/docker"
	"redislab/lab"
	"redislab/lab/inproc"
	"redislab/lab/sweep"
	"redislab/node/testkit/testset"
)

// TestSweep finds a double write on the server of an image. The sweep has a process of its own, whose leftovers can be
// told from those of other tests.
func TestSweep(t *testing.T) {
	const imageEnvVar = "TEST_SWEEP_IMAGE"
	if os.Getenv(imageEnvVar) != "" {
		sweepImage(t, os.Getenv(imageEnvVar))
		return
	}
	skipWithoutEngine(t)
	files := must(docker.WithLibraries(t.Context(), testset.Peer(t, "redis-server"), "/usr/bin/redis-server"))(t)
	image, tempDir := must(docker.BuildImage(t.Context(), "scratch", files))(t), t.TempDir()
	cmd := exec.CommandContext(t.Context(), os.Args[0], "-test.run=^TestSweep$")
	cmd.Env = append(os.Environ(), imageEnvVar+"="+image, "TMPDIR="+tempDir)
	if out, err := cmd.CombinedOutput(); err != nil {
		t.Fatalf("%v:\n%s", err, out)
	}
	eventually(t, testTimeout, func() string { return containersOf(t, cmd.Process.Pid) })
	if left, err := os.ReadDir(tempDir); err != nil || len(left) > 0 {
		t.Errorf("the sweep has left the files %v, %v", left, err)
	}
}

func sweepImage(t *testing.T, image string) {
	got := map[sweep.Fault]string{}
	inproc.Sweep(t, lab.Single(), func(t *testing.T, l *lab.Lab, c *sweep.Case) {
		rdb := redis.NewClient(&redis.Options{Addr: c.Addresses().Addr, ReadTimeout: testTimeout})
		l.Adopt(rdb)
		_ = c.Run(func(ctx context.Context) error { return rdb.Incr(ctx, "visits").Err() })
		got[c.Fault()] = l.Master(t).Get("visits")
	}, sweep.InRealTime(docker.Opener(t.Context(), docker.Image(image))), sweep.Only(sweep.LoseReply, sweep.RestartMaster))
	want := map[sweep.Fault]string{"": "1", sweep.LoseReply: "2", sweep.RestartMaster: "1"}
	if !maps.Equal(got, want) {
		t.Errorf("visits = %v, want %v", got, want)
	}
}
