//go:build unix

package cli

import (
	"os"
	"path/filepath"
	"strings"
	"testing"

	"redislab/node/testkit/testset"
)

// writeAndKillMaster leaves the only copy of an acknowledged write in the memory of node-2.
const writeAndKillMaster = `redislab ctl @node-1 set order:1 tea; redislab ctl acked order:1; ` +
	`redislab ctl wait-ready; redislab ctl kill node-1; `

func replicaHasOrder(t *testing.T, dir ...string) bool {
	return strings.Contains(textOf(t, filepath.Join(append(dir, "node-2", "dump.rdb")...)), "order:1")
}

func TestUpKeepsTheDataAsTheCommandLeftIt(t *testing.T) {
	for _, c := range testset.Variants(2, []struct {
		flags, then string
		status      int
	}{
		{"", "redislab ctl reset; exit 7", 7},
		{"", "redislab ctl pause node-2; redislab ctl restart node-1", exitFailed},
		{"--strict", "exit 7", 7},
	}) {
		t.Run(c.flags+" "+c.then, func(t *testing.T) {
			dir := t.TempDir()
			cmd := shellInLab(t, "up one-to-one --dir . "+c.flags, writeAndKillMaster+c.then)
			cmd.Dir = dir
			status, _, errOut := runProgram(t, cmd)
			if status != c.status || !strings.Contains(errOut, "redislab: check ") {
				t.Errorf("status %d:\n%s\nwant %d and a warning", status, errOut, c.status)
			}
			if !replicaHasOrder(t, dir) {
				t.Error("the replica's snapshot lacks order:1")
			}
			if _, err := os.Stat(filepath.Join(dir, "before-repair")); err == nil {
				t.Error("before-repair exists, want no copy without a repair")
			}
		})
	}
}

func TestUpCopiesTheDataBeforeItRepairs(t *testing.T) {
	dir := t.TempDir()
	run := func(args, script string) (status int, output string) {
		cmd := shellInLab(t, args, script)
		cmd.Dir = dir
		status, out, errOut := runProgram(t, cmd)
		return status, out + errOut
	}
	const script = writeAndKillMaster + "redislab ctl pause node-2; rm -f kept/node-1/dump.rdb"
	for _, folder := range []string{"kept/before-repair", "kept/before-repair-2"} {
		status, output := run("up one-to-one --dir kept", script)
		if status != exitFailed || !strings.Contains(output, folder+"\n") || !strings.Contains(output, "lost 1 of 1") {
			t.Errorf("status %d:\n%s\nwant %d, the loss and %s", status, output, exitFailed, folder)
		}
		if !replicaHasOrder(t, dir, folder) {
			t.Errorf("the replica's snapshot in %s lacks order:1", folder)
		}
	}
	if err := os.Rename(filepath.Join(dir, "kept/before-repair/node-2"), filepath.Join(dir, "node-1")); err != nil {
		t.Fatal(err)
	}
	if _, output := run("up single --dir .", "redislab ctl @node-1 get order:1"); output != "tea\n" {
		t.Errorf("a node that starts from the copy replies %q, want tea", output)
	}
}

func TestUpExitsAsItsVerdictSays(t *testing.T) {
	const twoTests = writeAndKillMaster + "redislab ctl reset; " + writeAndKillMaster + "redislab ctl reset"
	const safeWrite = "redislab ctl @node-1 set order:1 tea; redislab ctl acked order:1; "
	for _, c := range testset.Variants(9, []struct {
		flags, script string
		status        int
		want          string
	}{
		{"", "redislab ctl acked order:1", exitFailed, "failed: lost 1 of 1"},
		{"", "redislab ctl acked order:1; ! redislab ctl check", exitOK, "lost 1 of 1"},
		{"", "redislab ctl cut node-1 node-2 bus", exitFailed, "not judged: "},
		{"", "redislab ctl cut node-1 node-2 bus; redislab ctl check || echo refused >&2", exitFailed, "refused"},
		{"", "redislab ctl isolate client-shop || true", exitFailed, "was refused: there is no client-shop"},
		{"", "redislab ctl cut node-1 node-9 || true", exitFailed, `not judged: "cut node-1 node-9" was refused`},
		{"", "redislab ctl delay client master 200 2>&1 || true", exitFailed, "not judged: "},
		{"", "redislab ctl kill node2 2>&1 || true", exitOK, `warning: "kill node2" was refused`},
		{"", "redislab ctl resume node-1", exitOK, "redislab: warning: "},
		{"--strict", "redislab ctl resume node-1", exitFailed, "not judged: "},
		{"", safeWrite + "redislab ctl pause node-1", exitOK, ""},
		{"", twoTests, exitFailed, "failed: lost 2 of 2"},
		{"", writeAndKillMaster, exitFailed, "failed: lost 1 of 1"},
		{"--lang zh", writeAndKillMaster + "exit 7", 7, "它们仍可能丢失"},
	}) {
		status, _, errOut := runProgram(t, shellInLab(t, "up one-to-one "+c.flags, c.script))
		if status != c.status || !strings.Contains(errOut, c.want) || strings.Contains(errOut, "before-repair") {
			t.Errorf("%s -- %s: status %d:\n%s\nwant %d and %q", c.flags, c.script, status, errOut, c.status, c.want)
		}
	}
}

func TestRunIsNotJudgedAfterACommandsMisspelledFault(t *testing.T) {
	cmd := shellInLab(t, "run a.txt", "redislab ctl isolate client-shop || true")
	cmd.Dir = t.TempDir()
	if err := os.WriteFile(filepath.Join(cmd.Dir, "a.txt"), []byte("topology single\n"), 0o644); err != nil {
		t.Fatal(err)
	}
	status, out, _ := runProgram(t, cmd)
	if status != exitFailed || !strings.Contains(out, `! "isolate client-shop" was refused`) {
		t.Errorf("status %d:\n%s\nwant %d, and the refused line", status, out, exitFailed)
	}
}

func TestUpSaysWhatBefallsKeptData(t *testing.T) {
	dir := t.TempDir()
	for _, c := range []struct {
		script, want string
		status       int
	}{
		{"redislab ctl @node-1 set order:1 tea; redislab ctl wait-ready; redislab ctl kill node-1", "", exitOK},
		{"redislab ctl @master get order:1", "the master starts with that data\ntea\n", exitOK},
		{"redislab ctl fill-disk node-1", "node-1 couldn't save its data", exitFailed},
		{"redislab ctl fill-disk node-2; exit 7", "node-2 couldn't save its data", 7},
	} {
		cmd := shellInLab(t, "up one-to-one --dir kept", c.script)
		cmd.Dir = dir
		status, out, errOut := runProgram(t, cmd)
		if status != c.status || !strings.Contains(errOut+out, c.want) {
			t.Errorf("%s: status %d:\n%s%s\nwant %d and %q", c.script, status, errOut, out, c.status, c.want)
		}
	}
}
