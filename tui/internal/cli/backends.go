package cli

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"sync/atomic"

	"github.com/testcontainers/testcontainers-go/log"

	"redislab/docker"
	"redislab/lab/backend"
	"redislab/lab/inproc"
	"redislab/lab/proc"
	"redislab/lab/say"
	"redislab/node/redis/version"
	"redislab/tui/internal/lesson/headless"
)

// backendChoice is a way to run nodes, with its name for --backend.
type backendChoice struct {
	name, description string
	open              func(s settings) (backend.Backend, error)
	simulated         bool // only works in simulated time
}

func backends() []backendChoice {
	return []backendChoice{
		{"inproc", "in this process", func(settings) (backend.Backend, error) { return inproc.New(), nil }, false},
		{"sim", "in this process, in simulated time; for run and grade only", func(settings) (backend.Backend, error) { return inproc.Sim(), nil }, true},
		{"proc", "as redislab-node processes", openProcBackend, false},
		{"redis", "as real redis-server or valkey-server processes", openRedisBackend, false},
		{"docker", "in containers of redislab-node", openDockerNode, false},
		{"docker-redis", "in containers of real redis-server", openDockerRedis, false},
	}
}

// inContainers reports whether the chosen backend makes containers, which would outlive the program.
func (s settings) inContainers() bool { return strings.HasPrefix(s.backend, "docker") }

// showBackendProgress says, while it takes long, that the backend is being prepared, or how far a pull has got.
// Call it before s is copied to open the backend.
func (s *settings) showBackendProgress(w io.Writer) (stop func()) {
	lang, _ := s.language() // the command reports a wrong language
	preparing := say.Sprintf(lang, "preparing the backend %s", "正在准备后端 %s", s.backend)
	var latest atomic.Pointer[docker.PullProgress]
	s.reportPull = func(p docker.PullProgress) { latest.Store(&p) }
	return headless.StartProgress(w, func() string {
		pull := latest.Load()
		if pull == nil || pull.HasEnded {
			return preparing
		}
		return pull.Text().In(lang)
	})
}

func backendNames() string {
	var names []string
	for _, b := range backends() {
		names = append(names, fmt.Sprintf("\n  %-13s %s", b.name, b.description))
	}
	return strings.Join(names, "")
}

// findBackend returns the backend that the flags name. If live is set, it rejects backends that need simulated time.
func findBackend(s settings, live bool) (backendChoice, error) {
	name := s.backend
	if s.server != "" && !strings.HasSuffix(name, "redis") {
		return backendChoice{}, asUsageError(errors.New("--server names a real server: add --backend redis, or --backend docker-redis for an image"))
	}
	if _, err := version.FromEnvironment(os.Getenv); err != nil {
		return backendChoice{}, asUsageError(err)
	}
	var names []string
	for _, b := range backends() {
		switch usable := !live || !b.simulated; {
		case b.name == name && usable:
			return b, nil
		case b.name == name:
			return b, asUsageError(fmt.Errorf("backend %s runs in simulated time: use it with run or grade", name))
		case usable:
			names = append(names, b.name)
		}
	}
	return backendChoice{}, asUsageError(fmt.Errorf("unknown backend %q: use %s", name, strings.Join(names, ", ")))
}

const (
	nodeProgramName    = "redislab-node"
	installNodeCommand = "go install -mod=mod redislab/node/cmd/redislab-node"
)

// findNodeProgram returns the path of the redislab-node beside this program, or else on PATH.
func findNodeProgram() (string, error) {
	if self, err := os.Executable(); err == nil {
		target, _ := filepath.EvalSymlinks(self) // on macOS, self may be a link to the unpacked archive
		for _, program := range []string{self, cmp.Or(target, self)} {
			if path, err := exec.LookPath(filepath.Join(filepath.Dir(program), nodeProgramName)); err == nil { // adds .exe on Windows
				return path, nil
			}
		}
	}
	return exec.LookPath(nodeProgramName)
}

// openProcBackend finds the node program: the one named by --node, the one beside this program, or one on PATH.
func openProcBackend(s settings) (backend.Backend, error) {
	if s.node != "" {
		return proc.NodeAt(s.node)
	}
	path, err := findNodeProgram()
	if err != nil {
		return nil, say.Errorf("backend proc needs %s beside this program or on PATH: build it with make build, name it with --node, or run this in the folder where you ran go install:\n  %s",
			"后端 proc 需要本程序旁边或 PATH 中有 %s：请用 make build 构建，或用 --node 指定，或在当初执行 go install 的目录中运行：\n  %s",
			nodeProgramName, installNodeCommand)
	}
	return proc.NodeAt(path)
}

// openRedisBackend runs the program named by --server, or the one that package proc finds.
func openRedisBackend(s settings) (backend.Backend, error) {
	if s.server != "" {
		return proc.RedisAt(s.server)
	}
	return proc.Redis()
}

func openDockerNode(s settings) (backend.Backend, error) { return openDockerBackend(s) }

// openDockerRedis runs the image named by --server, or else makes one of the program that package proc finds.
func openDockerRedis(s settings) (backend.Backend, error) {
	if s.server != "" {
		return openDockerBackend(s, docker.Image(s.server), docker.WithPullProgress(s.reportPull))
	}
	return openDockerBackend(s, docker.RealRedis())
}

// openDockerBackend silences testcontainers-go, which would otherwise write messages over the screen.
func openDockerBackend(s settings, opts ...docker.Option) (backend.Backend, error) {
	log.SetDefault(log.NewNoopLogger())
	b, err := docker.Open(cmp.Or(s.ctx, context.Background()), append(opts, docker.UseDockerContext())...)
	if err != nil {
		return nil, err
	}
	return b, nil
}
