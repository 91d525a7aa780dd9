package cli

import (
	"context"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"sync"
	"testing"
	"time"

	"redislab/node/testkit/testset"
)

// languageExample is a way to run the examples of lab/docs/LANGUAGES.md.
type languageExample struct {
	name, folder string
	needs        []string // commands that succeed if the peers are there
	command      string
	want         string // a pattern for the output
}

func TestExamplesInOtherLanguages(t *testing.T) {
	testset.NeedPeers(t)
	const (
		pytest = "pytest -p no:cacheprovider -rs --tb=short"
		onReal = "redislab up sentinel down-after-milliseconds=1000 failover-timeout=3000 --backend redis --speed 20 -- " + pytest
	)
	python := []string{"pytest -p no:cacheprovider --collect-only"} // which imports redis-py
	withRedis := append([]string{"redis-server --version"}, python...)
	var running sync.WaitGroup // they mostly wait, so there may be more of them than go test -parallel allows
	defer running.Wait()
	for _, e := range []languageExample{
		{"first test", "first", python, "redislab up sentinel --speed 20 -- " + pytest, `= 1 passed`},
		{"pytest starts the lab", "pytest", python, pytest, `= 4 passed`},
		{"real Redis, split brain", "pytest", withRedis, onReal + " -k split", `= 1 passed`},
		{"real Redis, the others", "pytest", withRedis, onReal + " -k 'not split'", `= 3 passed`},
		{"real Redis, unsupported", "shell", withRedis[:1], "redislab up single --backend redis -- sh -c '! redislab ctl --json fill-disk node-1'", `only on nodes in this process.*"code":"unsupported"`},
		{"node", "node", []string{`node -e 'require("redis")'`}, "redislab up sentinel --speed 20 -- node faults.test.js", `(?m)^\S+ pass 4$`},
		{"shell", "shell", []string{"redis-cli --version", "curl --version"}, "redislab up cluster --speed 20 -- ./failover.sh", `"acked":1,"lost":\[\]`},
	} {
		running.Go(func() { t.Run(e.name, e.run) })
	}
}

func (e languageExample) run(t *testing.T) {
	program, bin := programCmd(t), t.TempDir()
	if err := os.Symlink(program.Path, filepath.Join(bin, "redislab")); err != nil {
		t.Fatal(err)
	}
	ctx, cancel := context.WithTimeout(t.Context(), 5*time.Minute) // for an example that hangs
	defer cancel()
	shell := func(line string) ([]byte, error) {
		cmd := exec.CommandContext(ctx, "sh", "-c", "exec "+line)
		cmd.Dir, cmd.WaitDelay = filepath.Join("../../../lab/control/examples", e.folder), time.Second
		// Debian's programs come first, because only they see Debian's modules.
		cmd.Env = append(program.Env, "PATH="+bin+":/usr/bin:"+os.Getenv("PATH"), "NODE_PATH=/usr/share/nodejs:"+os.Getenv("NODE_PATH"), "PYTHONDONTWRITEBYTECODE=1")
		return cmd.CombinedOutput()
	}
	for _, need := range e.needs {
		out, err := shell(need)
		if err != nil {
			err = fmt.Errorf("%s: %w: %s", need, err, out)
		}
		testset.Uses(t, need, err)
	}
	if out, err := shell(e.command); err != nil || !regexp.MustCompile(e.want).Match(out) {
		t.Errorf("%s ended with %v and printed:\n%s\nwant no error, and a match for %s", e.command, err, out, e.want)
	}
}
