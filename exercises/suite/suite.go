// Package suite runs lessons under go test, on the backend that $REDISLAB_BACKEND names. With -v, it prints each
// command and each check. A teacher tests a folder of Markdown lessons like this:
//
//	func TestLessons(t *testing.T) { suite.RunFolder(t, "lessons") }
package suite

import (
	"context"
	"net"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"sync"
	"testing"

	"github.com/redis/go-redis/v9/logging"

	"redislab/docker"
	"redislab/exercises/kit"
	"redislab/exercises/own"
	"redislab/lab/backend"
	"redislab/lab/inproc"
	"redislab/lab/proc"
	"redislab/lab/say"
)

// BackendVariable names the environment variable that chooses the backend: sim, which is the default, inproc, proc,
// redis, docker or docker-redis. If that backend is missing, the test fails.
const BackendVariable = "REDISLAB_BACKEND"

// IsSimulated reports whether lessons run in simulated time.
func IsSimulated() bool {
	name := os.Getenv(BackendVariable)
	return name == "" || name == "sim"
}

// Run takes each lesson in a subtest, as a learner who types the commands. It returns the answers to their questions.
// It takes a lesson's task too. judge, unless it is nil, also tests the report of each lesson that has passed.
func Run(t *testing.T, lessons []kit.Exercise, judge kit.Judge) kit.Answers {
	t.Helper()
	prepareProcess()
	lessons = slices.Clone(lessons)
	for i, ex := range lessons {
		if len(ex.WithoutTask().Steps) == len(ex.Steps) { // otherwise the caller has drawn a form
			lessons[i] = ex.WithTask(0)
		}
	}
	if IsSimulated() {
		return judge.TestSimIn(t, func(testing.TB) backend.Backend { return inproc.Sim() }, lessons, kit.Do)
	}
	name := os.Getenv(BackendVariable)
	open := func(t testing.TB) backend.Backend {
		t.Helper()
		b, err := openBackend(t.Context(), name)
		if err != nil {
			t.Fatalf("%s=%s: %v", BackendVariable, name, err)
		}
		return b
	}
	if err := open(t).Close(); err != nil { // one message for a missing backend, not one for each lesson
		t.Fatal(err)
	}
	if name == "docker" || name == "docker-redis" {
		const atOnce = 3 // containers cost more than processes
		return kit.TestAtMost(t, atOnce, open, lessons)
	}
	return judge.Test(t, open, lessons)
}

var prepareProcess = sync.OnceFunc(func() {
	logging.Disable() // lessons break connections on purpose
	// Otherwise a simulated lesson creates a channel in Go's resolver, and the next lesson crashes on it.
	_, _ = net.LookupHost("localhost")
})

// RunFolder is Run for the Markdown lessons in a folder. A mistake in a file fails the test.
func RunFolder(t *testing.T, dir string) {
	t.Helper()
	lessons := own.Read(os.DirFS(dir), filepath.Base(dir))
	for _, mistake := range lessons.Mistakes {
		t.Errorf("%s: %s", dir, mistake)
	}
	for i, ex := range lessons.Chapter.Lessons {
		lessons.Chapter.Lessons[i].Locate = func(step string) (string, int) {
			file, line := ex.Locate(step)
			return filepath.Join(dir, file), line
		}
	}
	if len(lessons.Mistakes) == 0 {
		Run(t, lessons.Chapter.Lessons, nil)
	}
}

func openBackend(ctx context.Context, name string) (backend.Backend, error) {
	switch name {
	case "inproc":
		return inproc.New(), nil
	case "proc":
		program, err := exec.LookPath("redislab-node")
		if err != nil {
			return nil, say.Errorf("%w: run make build, and add the folder bin to PATH",
				"%w：请运行 make build，并把 bin 目录加入 PATH", err)
		}
		return proc.NodeAt(program)
	case "redis":
		return proc.Redis()
	case "docker":
		return docker.Node(ctx)
	case "docker-redis":
		return docker.Redis(ctx)
	}
	return nil, say.Errorf("unknown backend %q: use sim, inproc, proc, redis, docker or docker-redis",
		"未知的后端 %q：可用 sim、inproc、proc、redis、docker 或 docker-redis", name)
}
