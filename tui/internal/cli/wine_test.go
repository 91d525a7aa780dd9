package cli

import (
	"context"
	"fmt"
	"net"
	"os"
	"os/exec"
	"path/filepath"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/redis/go-redis/v9"

	"redislab/node/testkit/freeport"
	"redislab/node/testkit/testset"
)

// TestWindowsBuild runs the programs for Windows under Wine.
func TestWindowsBuild(t *testing.T) {
	testset.Release.Only(t)
	w := newWine(t)
	for _, backend := range []string{"inproc", "sim"} {
		t.Run("first path on "+backend, func(t *testing.T) {
			mustRun(t, w.command(t, "redislab.exe", "run", "--mode", "do", "--backend", backend, "--ports", "free", "first-path"))
		})
	}
	t.Run("saves and syncs", w.testSaveAndSync)
	t.Run("nodes.conf", w.testNodesConf)
	t.Run("taken port", w.testPortInUse)
}

// wine is a Wine prefix and a folder with the programs for Windows.
type wine struct {
	bin string
	env []string
}

func newWine(t *testing.T) wine {
	testset.Peer(t, "wine")
	server, linker := testset.Peer(t, "wineserver"), testset.Peer(t, "x86_64-w64-mingw32-ld")
	prefix := t.TempDir()
	w := wine{t.TempDir(), append(os.Environ(), "WINEPREFIX="+prefix, "WINEDEBUG=-all", "WINEDLLOVERRIDES=mscoree,mshtml=", "DISPLAY=", "LC_ALL=C.UTF-8")}
	inPrefix := func(words ...string) *exec.Cmd {
		cmd := exec.Command(words[0], words[1:]...)
		cmd.Env = w.env
		return cmd
	}
	t.Cleanup(func() {
		_ = inPrefix(server, "--kill").Run() // it serves this prefix only, and may have ended already
		_ = inPrefix(server, "--wait").Run()
	})
	build := exec.Command("go", "build", "-o", w.bin, "../../redislab", "../../../node/cmd/redislab-node")
	build.Env = append(os.Environ(), "GOOS=windows", "GOARCH=amd64", "CGO_ENABLED=0")
	mustRun(t, build)
	mustRun(t, inPrefix("wine", "wineboot", "--init"))

	// Go's runtime needs ProcessPrng, which Wine 8 lacks. An older function does the same.
	dll, exports := filepath.Join(prefix, "drive_c/windows/system32/bcryptprimitives.dll"), filepath.Join(w.bin, "exports.def")
	if _, err := os.Stat(dll); err != nil {
		if err := os.WriteFile(exports, []byte("LIBRARY bcryptprimitives.dll\nEXPORTS\nProcessPrng = advapi32.SystemFunction036\n"), 0o644); err != nil {
			t.Fatal(err)
		}
		mustRun(t, exec.Command(linker, "--shared", "--entry", "0", "-o", dll, exports))
	}
	return w
}

// command returns a command that runs a program in a new folder, and is killed when the test ends.
func (w wine) command(t *testing.T, program string, args ...string) *exec.Cmd {
	ctx, cancel := context.WithTimeout(t.Context(), 20*time.Minute)
	t.Cleanup(cancel)
	cmd := exec.CommandContext(ctx, "wine", append([]string{filepath.Join(w.bin, program)}, args...)...)
	cmd.Env, cmd.Dir = w.env, t.TempDir()
	return cmd
}

// outputOf runs a command. Its output goes to a file: Wine's background processes would keep a pipe open.
func outputOf(t *testing.T, cmd *exec.Cmd) (string, error) {
	t.Helper()
	out, err := os.Create(filepath.Join(t.TempDir(), "output"))
	if err != nil {
		t.Fatal(err)
	}
	defer out.Close()
	cmd.Stdout, cmd.Stderr = out, out
	err = cmd.Run()
	text, _ := os.ReadFile(out.Name())
	return string(text), err
}

func mustRun(t *testing.T, cmd *exec.Cmd) {
	t.Helper()
	if text, err := outputOf(t, cmd); err != nil {
		t.Fatalf("%v: %v\n%s", cmd, err, text)
	}
}

// windowsNode is a server that runs under Wine.
type windowsNode struct {
	*redis.Client
	t         *testing.T
	dir, port string
}

func (w wine) startNode(t *testing.T, conf string) windowsNode {
	port := strconv.Itoa(freeport.For(t))
	cmd := w.command(t, "redislab-node.exe", "redis.conf")
	conf = "bind 127.0.0.1\nlogfile log\nport " + port + "\n" + conf
	for name, text := range map[string]string{"redis.conf": conf, "users.acl": ""} {
		if err := os.WriteFile(filepath.Join(cmd.Dir, name), []byte(text), 0o644); err != nil {
			t.Fatal(err)
		}
	}
	if err := cmd.Start(); err != nil {
		t.Fatal(err)
	}
	n := windowsNode{redis.NewClient(&redis.Options{Addr: "127.0.0.1:" + port, ReadTimeout: time.Minute}), t, cmd.Dir, port}
	t.Cleanup(func() {
		n.Close()
		_ = cmd.Wait() // it was killed
		if log, _ := os.ReadFile(filepath.Join(n.dir, "log")); t.Failed() {
			t.Logf("log of port %s:\n%s", port, log)
		}
	})
	n.waitForInfo("loading:0")
	return n
}

// do runs commands that must succeed.
func (n windowsNode) do(commands ...string) {
	n.t.Helper()
	for _, command := range commands {
		var words []any
		for word := range strings.FieldsSeq(command) {
			words = append(words, word)
		}
		if err := n.Do(n.t.Context(), words...).Err(); err != nil {
			n.t.Fatalf("%s: %v", command, err)
		}
	}
}

// waitForInfo waits until INFO has these lines, one after the other.
func (n windowsNode) waitForInfo(lines ...string) {
	n.t.Helper()
	want := "\r\n" + strings.Join(lines, "\r\n")
	for deadline := time.Now().Add(time.Minute); ; <-time.After(20 * time.Millisecond) {
		text, err := n.Info(n.t.Context()).Result()
		if strings.Contains(text, want) {
			return
		}
		if time.Now().After(deadline) {
			n.t.Fatalf("INFO lacks %q: %v\n%s", lines, err, text)
		}
	}
}

func (w wine) testSaveAndSync(t *testing.T) {
	master := w.startNode(t, "aclfile users.acl\nrepl-diskless-sync no\nenable-debug-command yes\n")
	master.do("SET a 1", "SAVE", "SAVE", "CONFIG REWRITE", "ACL SAVE")
	for _, rewrite := range []string{"CONFIG SET appendonly yes", "BGREWRITEAOF"} {
		master.do(rewrite, "INCR a")
		master.waitForInfo("aof_rewrite_in_progress:0", "aof_rewrite_scheduled:0")
		master.waitForInfo("aof_last_bgrewrite_status:ok")
	}
	master.do("SET b 1", "DEBUG LOADAOF")
	for _, load := range []string{"disabled", "swapdb"} {
		replica := w.startNode(t, "repl-diskless-load "+load+"\n")
		replica.do("SAVE", "REPLICAOF 127.0.0.1 "+master.port)
		replica.waitForInfo("master_link_status:up")
		replica.do("SAVE")
		if got := fmt.Sprint(replica.MGet(t.Context(), "a", "b").Val()); got != "[3 1]" {
			t.Errorf("repl-diskless-load %s: a and b = %s, want [3 1]", load, got)
		}
	}
}

func (w wine) testNodesConf(t *testing.T) {
	n := w.startNode(t, fmt.Sprintf("cluster-enabled yes\ncluster-port %d\n", freeport.For(t)))
	n.do("CLUSTER SAVECONFIG", "CLUSTER ADDSLOTS 7", "CLUSTER SAVECONFIG")
	if text, err := os.ReadFile(filepath.Join(n.dir, "nodes.conf")); !strings.Contains(string(text), "connected 7\n") {
		t.Errorf("nodes.conf = %q, %v; want slot 7", text, err)
	}
	second := w.command(t, "redislab-node.exe", "--bind", "127.0.0.1", "--port", strconv.Itoa(freeport.For(t)),
		"--cluster-enabled", "yes", "--cluster-port", strconv.Itoa(freeport.For(t)))
	second.Dir = n.dir
	if text, err := outputOf(t, second); err == nil || !strings.Contains(text, "already used by a different") {
		t.Errorf("a second node on the same nodes.conf: %v\n%s", err, text)
	}
}

func (w wine) testPortInUse(t *testing.T) {
	taken, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	defer taken.Close()
	_, port, _ := net.SplitHostPort(taken.Addr().String())
	for hint, cmd := range map[string]*exec.Cmd{
		"another program has that port":                         w.command(t, "redislab.exe", "up", "--ports", port, "single"),
		"Address already in use. Another program has this port": w.command(t, "redislab-node.exe", "--bind", "127.0.0.1", "--port", port),
	} {
		if text, err := outputOf(t, cmd); err == nil || !strings.Contains(text, hint) || strings.Contains(text, "winapi") {
			t.Errorf("%v: %v\n%s\nwant an error with %q", cmd, err, text, hint)
		}
	}
}
