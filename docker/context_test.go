package docker_test

import (
	"net"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"

	"redislab/docker"
	"redislab/node/testkit/testset"
)

// TestLabOnAContext needs a process of its own, since testcontainers-go chooses its engine once.
func TestLabOnAContext(t *testing.T) {
	const name = "redislab-test"
	if os.Getenv("DOCKER_CONTEXT") == name {
		d := must(docker.RunSingle(t.Context(), docker.UseDockerContext()))(t)
		docker.CleanupContainer(t, d)
		got := d.Backend().(*docker.Backend).Describe(t.Context())
		if !strings.HasSuffix(got.Engine.En, "vm.sock (context "+name+")") || len(got.Containers) != 1 {
			t.Errorf("Describe = %+v, want one container on the context", got)
		}
		if os.Getenv("DOCKER_HOST") != "" {
			t.Error("DOCKER_HOST is still set")
		}
		return
	}
	skipWithoutEngine(t)
	socket, home := engineSocket(t), t.TempDir()
	l := must(net.Listen("unix", filepath.Join(testset.SocketDir(t), "vm.sock")))(t)
	t.Cleanup(func() { _ = l.Close() })
	go func() {
		for c, err := l.Accept(); err == nil; c, err = l.Accept() {
			go forwardToEngine(c.(*net.UnixConn), socket)
		}
	}()
	mustDocker(t, "--config", home, "context", "create", name, "--docker", "host=unix://"+l.Addr().String())
	programs := filepath.Dir(must(docker.Programs(t.Context()))(t)["/redislab-node"])
	cmd := exec.CommandContext(t.Context(), os.Args[0], "-test.run=^"+t.Name()+"$")
	cmd.Env = []string{"HOME=" + home, "PATH=" + programs, "DOCKER_CONFIG=" + home, "DOCKER_CONTEXT=" + name}
	if out, err := cmd.CombinedOutput(); err != nil {
		t.Fatalf("%v\n%s", err, out)
	}
}
