package wiretest

import (
	"bufio"
	"errors"
	"fmt"
	"io/fs"
	"log/slog"
	"net"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/redis/go-redis/v9"

	"redislab/node"
	"redislab/node/base/files"
	"redislab/node/testkit/freeport"
)

// TestWindowsFileRule has nodes write all their files while renaming, replacing or removing an open file fails, as on Windows.
func TestWindowsFileRule(t *testing.T) {
	t.Setenv(files.StrictVariable, "1")
	t.Run("snapshot, configuration and users", strictSaves)
	t.Run("append-only file", strictAppendOnly)
	t.Run("full sync", strictFullSync)
	t.Run("save during a full sync", strictSaveDuringSync)
	t.Run("cluster", strictCluster)
	t.Run("sentinel", strictSentinel)
}

// strictNode starts a node with a configuration file. The test fails if the node leaves a temporary file.
func strictNode(t *testing.T, conf string, args ...string) (n *node.Node, c *redis.Client, dir string) {
	dir = t.TempDir()
	file := filepath.Join(dir, "redis.conf")
	conf = strings.ReplaceAll("port 0\nbind 127.0.0.1\ndir \"$DIR\"\nlogfile \"$DIR/log\"\n"+conf, "$DIR", filepath.ToSlash(dir))
	if err := errors.Join(os.WriteFile(file, []byte(conf), 0o600), os.WriteFile(filepath.Join(dir, "users.acl"), nil, 0o600)); err != nil {
		t.Fatal(err)
	}
	n = startNodeOnPort(t, node.Config{Args: append([]string{file}, args...), WorkDir: dir, AnyPort: true, NoSync: true})
	t.Cleanup(func() {
		n.Kill()
		if left := filesNamed(dir, "temp-", ".tmp-", ".conf.", ".acl."); len(left) > 0 {
			t.Errorf("temporary files are left: %v; want none", left)
		}
	})
	return n, testClient(t, n.Addr().String()), dir
}

// filesNamed returns the names below dir that contain one of the parts.
func filesNamed(dir string, parts ...string) (names []string) {
	_ = filepath.WalkDir(dir, func(_ string, e fs.DirEntry, err error) error {
		for _, part := range parts {
			if err == nil && strings.Contains(e.Name(), part) {
				names = append(names, e.Name())
			}
		}
		return nil
	})
	return names
}

// awaitField waits until a field of INFO has a value. It fails at once if the node has logged a refused change of a file.
func awaitField(t *testing.T, c *redis.Client, dir, field, want string) {
	t.Helper()
	eventually(t, field, func() error {
		if log, _ := os.ReadFile(filepath.Join(dir, "log")); strings.Contains(string(log), "Windows would refuse") {
			t.Fatalf("the node changed an open file:\n%s", log)
		}
		if got := info(t, c, "all")[field]; got != want {
			return fmt.Errorf("got %q, want %q", got, want)
		}
		return nil
	})
}

func strictSaves(t *testing.T) {
	_, c, dir := strictNode(t, "aclfile \"$DIR/users.acl\"\nenable-debug-command yes\n")
	for _, words := range [][]any{{"SAVE"}, {"SAVE"}, {"DEBUG", "RELOAD"}, {"CONFIG", "REWRITE"}, {"ACL", "SAVE"}, {"BGSAVE"}} {
		mustDo(t, c, words...)
	}
	awaitField(t, c, dir, "rdb_bgsave_in_progress", "0")
}

func strictAppendOnly(t *testing.T) {
	n, c, dir := strictNode(t, "save \"\"\nhz 500\nrdb-key-save-delay 1000\n")
	for i := range 200 {
		mustDo(t, c, "SET", i, "x")
	}
	mustDo(t, c, "CONFIG", "SET", "appendonly", "yes") // given up halfway
	mustDo(t, c, "CONFIG", "SET", "appendonly", "no", "rdb-key-save-delay", "0")
	if left := filesNamed(dir, "temp-appendonly"); len(left) > 0 {
		t.Errorf("the rewrite that was given up left %v, want no files", left)
	}
	for _, words := range [][]any{{"CONFIG", "SET", "appendonly", "yes"}, {"BGREWRITEAOF"}} {
		mustDo(t, c, words...)
		mustDo(t, c, "INCR", "n")
		awaitField(t, c, dir, "aof_rewrite_scheduled", "0")
		awaitField(t, c, dir, "aof_rewrite_in_progress", "0")
		mustDo(t, c, "INCR", "n")
		if words[0] == "CONFIG" { // the increment was opened again under its new name
			eventually(t, "the write reaches the increment", func() error { return incrementEndsWith(dir, "INCR\r\n$1\r\nn\r\n") })
		}
	}
	c.Shutdown(t.Context())
	<-n.Done()
	if left := filesNamed(dir, ".base.", ".incr."); len(left) != 2 {
		t.Errorf("the append-only file has %v, want one base and one increment", left)
	}
	again := testClient(t, testNodeIn(t, dir, "--appendonly", "yes").Addr().String())
	if got := again.Get(t.Context(), "n").Val(); got != "4" {
		t.Errorf("after a restart, n = %q, want 4", got)
	}
}

func incrementEndsWith(dir, want string) error {
	text, err := os.ReadFile(filepath.Join(dir, "appendonlydir", "appendonly.aof.1.incr.aof"))
	if err == nil && !strings.HasSuffix(string(text), want) {
		err = fmt.Errorf("it has %q", text)
	}
	return err
}

func strictFullSync(t *testing.T) {
	for _, load := range []string{"disabled", "swapdb"} {
		m, master, _ := strictNode(t, "repl-diskless-sync no\n")
		_, replica, dir := strictNode(t, "repl-diskless-load "+load+"\n")
		mustDo(t, master, "SET", "k", "v")
		mustDo(t, replica, "SAVE")
		replicaOf(t, replica, m.Addr().String())
		awaitField(t, replica, dir, "master_link_status", "up")
		mustDo(t, replica, "SAVE")
		if got := replica.Get(t.Context(), "k").Val(); got != "v" {
			t.Errorf("repl-diskless-load %s: k = %q, want v", load, got)
		}
	}
}

// strictSaveDuringSync replaces dump.rdb while a replica that doesn't read is being sent that file.
func strictSaveDuringSync(t *testing.T) {
	network := &pipeNet{conns: make(chan net.Conn)}
	startNodeOnNet(t, network, "--protected-mode", "no", "--repl-diskless-sync", "no", "--dir", t.TempDir())
	dial := func() *rawConn {
		ours, theirs := net.Pipe()
		network.conns <- theirs
		return &rawConn{t, ours, bufio.NewReader(ours)}
	}
	replica, client := dial(), dial()
	replica.send("SYNC\r\n")
	if _, err := replica.r.ReadString('$'); err != nil {
		t.Fatal(err)
	}
	client.send("SAVE\r\n")
	client.expect("+OK\r\n")
	if _, err := replica.r.ReadString('\n'); err != nil {
		t.Fatal(err)
	}
	replica.expect("REDIS")
}

func strictCluster(t *testing.T) {
	_, c, dir := strictNode(t, fmt.Sprintf("cluster-enabled yes\ncluster-port %d\n", freeport.For(t)))
	mustDo(t, c, "CLUSTER", "SAVECONFIG")
	mustDo(t, c, "CLUSTER", "ADDSLOTS", "7")
	mustDo(t, c, "CLUSTER", "SAVECONFIG")
	if text, err := os.ReadFile(filepath.Join(dir, "nodes.conf")); !strings.Contains(string(text), "connected 7\n") {
		t.Errorf("nodes.conf = %q, %v; want slot 7", text, err)
	}
	args := []string{"--bind", "127.0.0.1", "--port", "0", "--dir", dir, "--cluster-enabled", "yes"}
	second, err := node.Start(t.Context(), node.Config{Args: args, AnyPort: true, Logger: slog.New(slog.DiscardHandler)})
	if err == nil {
		second.Kill()
	}
	if err == nil || !strings.Contains(err.Error(), "already used") {
		t.Errorf("a second node starts with %v, want nodes.conf to be in use", err)
	}
}

func strictSentinel(t *testing.T) {
	_, c, _ := strictNode(t, "", "--sentinel")
	mustDo(t, c, "SENTINEL", "FLUSHCONFIG")
}

func TestShutdownRemovesAWrittenBase(t *testing.T) {
	n, c, dir := strictNode(t, "save \"\"\nrdb-key-save-delay 600000000\n")
	mustDo(t, c, "SET", "k", "v")
	mustDo(t, c, "BGREWRITEAOF")
	awaitField(t, c, dir, "current_save_keys_processed", "1") // the delay follows the last key
	c.Shutdown(t.Context())
	<-n.Done()
	if left := filesNamed(dir, "temp-"); len(left) > 0 {
		t.Errorf("the rewrite left %v, want no files", left)
	}
}
