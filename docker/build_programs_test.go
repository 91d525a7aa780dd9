package docker_test

import (
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"

	"redislab/docker"
)

// Outside of a module that has the lab, Go cannot build the lab's programs.
func TestMissingProgramsSayHowToGetThem(t *testing.T) {
	tools := t.TempDir()
	if err := os.Symlink(must(exec.LookPath("go"))(t), filepath.Join(tools, "go")); err != nil {
		t.Skip(err)
	}
	otherModule := filepath.Dir(writeTestFile(t, "go.mod", "module shop\n"))
	for name, c := range map[string]struct{ dir, path string }{
		"no module": {t.TempDir(), tools}, "another module": {otherModule, tools}, "no Go": {t.TempDir(), ""},
	} {
		t.Run(name, func(t *testing.T) {
			t.Chdir(c.dir)
			t.Setenv("PATH", c.path)
			t.Setenv("GOWORK", "off")
			_, err := docker.Programs(t.Context())
			if err == nil || !strings.Contains(err.Error(), "go install -mod=mod redislab/node/cmd/redislab-node redislab/docker/relay/redislab-relay") {
				t.Errorf("error = %v, want the command that installs the programs", err)
			}
		})
	}
}
