package cli

import (
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"redislab/node/base/product"
	"redislab/node/redis/version"
)

// programsWith runs redislab programs with a redislab-node that is a script, and prints reported for --version.
func programsWith(t *testing.T, reported string, args ...string) (code int, output string) {
	t.Helper()
	bin := t.TempDir()
	if err := os.WriteFile(filepath.Join(bin, nodeProgramName), []byte("#!/bin/sh\necho '"+reported+"'\nexit\n"), 0o755); err != nil {
		t.Fatal(err)
	}
	t.Setenv("PATH", bin)
	t.Setenv("SHELL", "/bin/sh")
	t.Setenv(version.Variable, "")
	var out strings.Builder
	code = execute(t.Context(), append([]string{"programs", "--lang", "en"}, args...), &out, &out)
	return code, out.String()
}

// checkMarks compares the entries of dir, each as "name=version", with want. Other people's files have no version.
func checkMarks(t *testing.T, dir, want string) {
	t.Helper()
	entries, _ := os.ReadDir(dir) // a missing folder has none
	var got []string
	for _, e := range entries {
		mark, _ := product.ReadMark(filepath.Join(dir, e.Name()))
		if filepath.Ext(e.Name()) != ".conf" { // package programs tests the samples
			got = append(got, e.Name()+"="+mark.Speaks)
		}
	}
	if !slices.Equal(got, strings.Fields(want)) {
		t.Errorf("the folder has %v, want %s", got, want)
	}
}

func TestProgramsChangesItsOwnFiles(t *testing.T) {
	const five = "redis-check-aof=V redis-check-rdb=V redis-cli=V redis-sentinel=V redis-server=V "
	dir := filepath.Join(t.TempDir(), "it's $my", "redis")
	code, out := programsWith(t, "Valkey server v=9.1.0", dir, "--speaks", "valkey-9.1")
	lines := strings.Split(strings.TrimSpace(out), "\n")
	if code != exitOK || !strings.Contains(lines[len(lines)-1], "`redislab watch`") {
		t.Fatalf("status %d, want 0 and redislab watch in the last line:\n%s", code, out)
	}
	checkMarks(t, dir, strings.ReplaceAll(five+strings.ReplaceAll(five, "redis", "valkey"), "V", "valkey-9.1"))
	found, err := exec.Command("/bin/sh", "-c", lines[len(lines)-2]+"; command -v redis-cli").CombinedOutput()
	if want := filepath.Join(dir, "redis-cli") + "\n"; string(found) != want {
		t.Errorf("after the line for PATH, the shell finds %q (%v), want %q", found, err, want)
	}

	if code, out := programsWith(t, "Redis server v=7.2.6", dir, "--speaks", "7.2"); code != exitOK {
		t.Fatalf("second run: status %d, want 0:\n%s", code, out)
	}
	checkMarks(t, dir, strings.ReplaceAll(five, "V", "7.2"))

	if code, out := programsWith(t, "Redis server v=7.4.1", dir, "--speaks", "7.0"); code != exitFailed || !strings.Contains(out, "same release") {
		t.Errorf("a node that ignores its mark: status %d, want 1 and advice:\n%s", code, out)
	}
	checkMarks(t, dir, strings.ReplaceAll(five, "V", "7.2"))
}

func TestProgramsKeepsOtherPeoplesFiles(t *testing.T) {
	ours := t.TempDir()
	if code, out := programsWith(t, "Redis server v=7.4.1", ours); code != exitOK {
		t.Fatalf("status %d, want 0:\n%s", code, out)
	}
	for _, c := range []struct {
		kind, want string
		create     func(path string) error
	}{
		{"file", "redis-cli=", func(path string) error { return os.WriteFile(path, []byte("mine"), 0o755) }},
		{"folder", "redis-cli=", func(path string) error { return os.Mkdir(path, 0o755) }},
		{"broken link", "redis-cli=", func(path string) error { return os.Symlink("nowhere", path) }},
		{"link to ours", "redis-cli=all", func(path string) error { return os.Symlink(filepath.Join(ours, "redis-cli"), path) }},
	} {
		dir := t.TempDir()
		if err := c.create(filepath.Join(dir, "redis-cli")); err != nil {
			t.Fatal(err)
		}
		if code, out := programsWith(t, "Redis server v=7.4.1", dir); code != exitFailed || !strings.Contains(out, "already has redis-cli,") {
			t.Errorf("%s: status %d, want 1 and the name:\n%s", c.kind, code, out)
		}
		checkMarks(t, dir, c.want)
	}
}

func TestProgramsRefusesWrongArguments(t *testing.T) {
	dir := t.TempDir()
	t.Chdir(dir)
	for _, args := range [][]string{{}, {""}, {"a", "b"}, {"a:b"}, {"a", "--speaks", "5.0"}} {
		if code, out := programsWith(t, "Redis server v=7.4.1", args...); code != exitUsage {
			t.Errorf("%q: status %d, want 2:\n%s", args, code, out)
		}
	}
	checkMarks(t, dir, "")
}

func TestPathCommandsOfOtherShells(t *testing.T) {
	for _, c := range []struct{ system, shell, dir, want string }{
		{"darwin", "/opt/bin/fish", `/it's\`, `set -gx PATH '/it\'s\\' $PATH`},
		{"linux", "/bin/tcsh", "/a b!", `setenv PATH '/a b\!':"$PATH"`},
		{"windows", "", `C:\it's`, `PowerShell:  $env:Path = 'C:\it''s;' + $env:Path` + "\n" + `cmd:         set "PATH=C:\it's;%PATH%"`},
	} {
		if got := strings.Join(pathCommands(c.system, c.shell, c.dir), "\n"); got != c.want {
			t.Errorf("%s %s: got %s, want %s", c.system, c.shell, got, c.want)
		}
	}
}
