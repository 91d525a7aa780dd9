package docker_test

import (
	"context"
	"io"
	"net"
	"net/netip"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"sync"
	"testing"

	"github.com/moby/moby/api/types/container"
	mobynet "github.com/moby/moby/api/types/network"
	"github.com/redis/go-redis/v9"
	"github.com/testcontainers/testcontainers-go"
	tcexec "github.com/testcontainers/testcontainers-go/exec"
	"github.com/testcontainers/testcontainers-go/network"
	"github.com/testcontainers/testcontainers-go/wait"

	"redislab/docker"
	"redislab/lab"
	"redislab/node/testkit/testset"
)

// ciJobEnvVar tells the test binary that it runs as somebody's CI job. Its value is the path of the service's program.
const ciJobEnvVar = "REDISLAB_DOCKER_SERVICE"

// TestService tests a service in a container of its own, in an ordinary network, from the places where people run their tests.
func TestService(t *testing.T) {
	program := os.Getenv(ciJobEnvVar)
	if program != "" {
		t.Run("sentinel", func(t *testing.T) { testServiceWithSentinels(t, program) })
		t.Run("cluster", func(t *testing.T) { testServiceWithCluster(t, program) })
		return
	}
	skipWithoutEngine(t)
	program = compileStatic(t, "build", "./testdata/service")
	t.Run("sentinel", func(t *testing.T) { testServiceWithSentinels(t, program) })
	t.Run("cluster", func(t *testing.T) { testServiceWithCluster(t, program) })
	job := []string{"-test.run=^TestService$", "-test.v"}
	t.Run("in a container with the socket", func(t *testing.T) {
		testset.Release.Only(t)
		testInJobContainer(t, program, job)
	})
	t.Run("engine at a TCP address", func(t *testing.T) {
		testset.Release.Only(t)
		testEngineOverTCP(t, program, job)
	})
}

// compileStatic has go make a program that needs no libraries, and returns its path.
func compileStatic(t *testing.T, args ...string) string {
	t.Helper()
	program := filepath.Join(t.TempDir(), "program")
	cmd := exec.CommandContext(t.Context(), "go", append([]string{args[0], "-ldflags", "-s -w", "-o", program}, args[1:]...)...)
	cmd.Env = append(os.Environ(), "CGO_ENABLED=0", "GOOS=linux")
	if out, err := cmd.CombinedOutput(); err != nil {
		t.Fatalf("%v: %s", err, out)
	}
	return program
}

func must[T any](v T, err error) func(*testing.T) T {
	return func(t *testing.T) T {
		t.Helper()
		if err != nil {
			t.Fatal(err)
		}
		return v
	}
}

func testServiceWithSentinels(t *testing.T, program string) {
	s := newService(t, program)
	d, err := docker.RunSentinel(t.Context(), docker.WithNetwork(s.network), docker.WithPassword("a&b c"),
		docker.SetWatched("down-after-milliseconds", "3000"), docker.SetWatched("failover-timeout", "5000"))
	docker.CleanupContainer(t, d)
	if err != nil {
		t.Fatal(err)
	}
	s.checkSurvivesMasterKill(t, d, "sentinel-1:26379", d.Master(t))
	checkClientFindsNewMaster(t, d.FailoverClient(lab.MyMaster))
}

func testServiceWithCluster(t *testing.T, program string) {
	s := newService(t, program)
	d, err := docker.RunCluster(t.Context(), docker.WithNetwork(s.network), docker.AliasPrefix("cache-"), docker.WithTLS(), docker.Set("cluster-node-timeout", "3000"))
	docker.CleanupContainer(t, d)
	if err != nil {
		t.Fatal(err)
	}
	s.checkSurvivesMasterKill(t, d, "rediss://cache-node-1:6379", d.MasterOf(t, "visits"),
		testcontainers.WithEnv(map[string]string{"REDIS_CA": "/ca.crt"}),
		testcontainers.WithFiles(testcontainers.ContainerFile{HostFilePath: filepath.Join(d.Dir(), lab.CAFile), ContainerFilePath: "/ca.crt", FileMode: 0o644}))
	checkClientFindsNewMaster(t, d.ClusterClient())
}

// checkClientFindsNewMaster expects that a client of the lab finds the new master too. The node that it asks may hear of the failover later than others.
func checkClientFindsNewMaster(t *testing.T, c redis.UniversalClient) {
	t.Helper()
	eventually(t, testTimeout, func() string {
		got := c.Incr(t.Context(), "visits")
		return problemUnless(got.Err() == nil, got.String())
	})
}

type service struct {
	image     string
	network   *testcontainers.DockerNetwork
	container testcontainers.Container
}

func newService(t *testing.T, program string) *service {
	s := &service{image: must(docker.BuildImage(t.Context(), "scratch", map[string]string{"/service": program}))(t)}
	s.network = must(docker.NewNetwork(t.Context()))(t)
	t.Cleanup(func() {
		if err := s.network.Remove(context.Background()); err != nil { // it fails if a container of the deployment is left
			t.Error(err)
		}
	})
	return s
}

// checkSurvivesMasterKill starts the service, and expects it to go on counting after its master's death.
func (s *service) checkSurvivesMasterKill(t *testing.T, d *docker.Deployment, alias string, master *lab.Node, more ...testcontainers.ContainerCustomizer) {
	url := must(d.NetworkConnectionString(t.Context()))(t)
	if !strings.Contains(url, alias) {
		t.Errorf("%s lacks %s", url, alias)
	}
	c, err := testcontainers.Run(t.Context(), s.image, append(more,
		testcontainers.WithEntrypoint("/service"), testcontainers.WithEnv(map[string]string{"REDIS_URL": url}),
		network.WithNetwork([]string{"service"}, s.network), testcontainers.WithExposedPorts("8080/tcp"),
		testcontainers.WithHostConfigModifier(func(h *container.HostConfig) {
			h.PortBindings = mobynet.PortMap{mobynet.MustParsePort("8080/tcp"): {{HostIP: netip.MustParseAddr("127.0.0.1")}}}
		}),
		testcontainers.WithWaitStrategy(wait.ForLog("serving")))...)
	testcontainers.CleanupContainer(t, c, testcontainers.StopTimeout(0))
	if s.container = c; err != nil {
		t.Fatal(err)
	}
	must(c.MappedPort(t.Context(), "8080/tcp"))(t)
	s.awaitCount(t)
	if err := master.Kill(); err != nil {
		t.Fatal(err)
	}
	s.awaitCount(t)
}

// awaitCount visits the service until it answers with its count.
func (s *service) awaitCount(t *testing.T) {
	t.Helper()
	eventually(t, testTimeout, func() string {
		_, out, err := s.container.Exec(t.Context(), []string{"/service", "visit"}, tcexec.Multiplexed())
		got := string(must(io.ReadAll(must(out, err)(t)))(t))
		return problemUnless(strings.HasPrefix(got, "visits: "), "the service says: "+got)
	})
}

// engineSocket returns the path of the engine's socket.
func engineSocket(t *testing.T) string {
	return strings.TrimPrefix(mustDocker(t, "context", "inspect", "--format", "{{.Endpoints.docker.Host}}"), "unix://")
}

// testInJobContainer runs this test in a container that has the engine's socket, but no network and no folder in common with the engine.
func testInJobContainer(t *testing.T, program string, args []string) {
	f := must(docker.Programs(t.Context()))(t)
	f["/service"] = program
	for there, here := range must(docker.WithLibraries(t.Context(), must(os.Executable())(t), "/test"))(t) {
		f[there] = here
	}
	image := must(docker.BuildImage(t.Context(), "scratch", f))(t)
	mustRunTestBinary(t, exec.CommandContext(t.Context(), "docker", append([]string{"run", "--rm", "--network", "none", "--tmpfs", "/tmp", "--env", ciJobEnvVar + "=/service",
		"--volume", engineSocket(t) + ":/var/run/docker.sock", image, "/test", "-test.timeout=5m"}, args...)...))
}

// testEngineOverTCP runs this test with an engine that only ~/.testcontainers.properties names, together with a mirror that has no images.
func testEngineOverTCP(t *testing.T, program string, args []string) {
	l, socket, home := must(net.Listen("tcp", "127.0.0.1:0"))(t), engineSocket(t), t.TempDir()
	defer l.Close()
	go func() {
		for c, err := l.Accept(); err == nil; c, err = l.Accept() {
			go forwardToEngine(c.(*net.TCPConn), socket)
		}
	}()
	mirror, _ := startEmptyRegistry(t)
	settings := "tc.host=tcp://" + l.Addr().String() + "\nhub.image.name.prefix=" + mirror + "\n"
	if err := os.WriteFile(filepath.Join(home, ".testcontainers.properties"), []byte(settings), 0o644); err != nil {
		t.Fatal(err)
	}
	path := filepath.Dir(must(docker.Programs(t.Context()))(t)["/redislab-node"])
	cmd := exec.CommandContext(t.Context(), os.Args[0], args...)
	cmd.Env = []string{"HOME=" + home, "PATH=" + path, "DOCKER_HOST=unix://" + filepath.Join(home, "none.sock"), ciJobEnvVar + "=" + program}
	if out := mustRunTestBinary(t, cmd); !strings.Contains(out, "Resolved Docker Host: tcp://") {
		t.Errorf("it took another engine:\n%s", out)
	}
}

type halfCloser interface {
	net.Conn
	CloseWrite() error
}

func forwardToEngine(c halfCloser, socket string) {
	defer c.Close()
	engine, err := net.DialUnix("unix", nil, &net.UnixAddr{Name: socket})
	if err != nil {
		return
	}
	defer engine.Close()
	var back sync.WaitGroup
	back.Go(func() { _, _ = io.Copy(c, engine); _ = c.CloseWrite() })
	_, _ = io.Copy(engine, c)
	_ = engine.CloseWrite()
	back.Wait()
}

// mustRunTestBinary runs a test binary, and returns its output.
func mustRunTestBinary(t *testing.T, cmd *exec.Cmd) string {
	t.Helper()
	out, err := cmd.CombinedOutput()
	if err != nil || !strings.Contains(string(out), "--- PASS: TestService/sentinel") {
		t.Fatalf("%v\n%s", err, out)
	}
	return string(out)
}
