//go:build unix

package cli

import (
	"os"
	"os/exec"
	"path/filepath"
	"testing"

	"redislab/node/testkit/testset"
)

// A limit of 0 bytes for each file stands in for a full disk.
func TestFirstStartOnFullDisk(t *testing.T) {
	testset.All.Only(t)
	dir := t.TempDir()
	word := filepath.Join(dir, "password")
	if err := os.WriteFile(word, []byte("sesame\n"), 0o600); err != nil {
		t.Fatal(err)
	}
	serve := programCmd(t, "serve", "--addr", "127.0.0.1:0", "--password-file", word, "--state-dir", dir)
	limited := exec.CommandContext(t.Context(), "sh", append([]string{"-c", `ulimit -f 0; exec "$@"`, "sh"}, serve.Args...)...)
	limited.Env = serve.Env
	out, err := limited.CombinedOutput()
	if files, _ := filepath.Glob(filepath.Join(dir, "host_key*")); err == nil || len(files) > 0 {
		t.Errorf("error = %v, files = %v, output = %s; want a failure that leaves no key", err, files, out)
	}
}

func TestEmptyWebPasswordIsReplaced(t *testing.T) {
	var c classroom
	c.stateDir = t.TempDir()
	if err := os.WriteFile(filepath.Join(c.stateDir, "web_password"), nil, 0o600); err != nil {
		t.Fatal(err)
	}
	made, err := c.webPassword()
	if read, _ := c.webPassword(); err != nil || made == "" || read != made {
		t.Errorf("password = %q, then %q, error = %v; want a new one that stays", made, read, err)
	}
}
