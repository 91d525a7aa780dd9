package wiretest

import (
	"bytes"
	"fmt"
	"log/slog"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"

	"redislab/node"
	"redislab/node/redis/version"
	"redislab/node/testkit/recording"
)

// laterValues makes a value of each type that RDB 11 added, and expiringFields of each that RDB 12 added. The real servers saved the files
// in testdata/dumps after these commands, 7.4, 8.8 and Valkey in cluster mode, where they write facts about slots.
const (
	laterValues = `
		sadd {k}set b a 1
		rpush {k}list a b
		zadd {k}zset 1.5 a
		xadd {k}stream 1-1 f v
		xgroup create {k}stream g 0
		xreadgroup group g reader streams {k}stream >
		hset {k}small a 1 b 2 c 3
		hset {k}large a 1 b 2 c 0123456789012345678901234567890123456789012345678901234567890123456789
	`
	expiringFields = `
		hpexpireat {k}small 4000000000001 fields 1 c
		hpexpireat {k}small 4000000000002 fields 1 a
		hpexpireat {k}large 4000000000003 fields 1 b
		hpexpireat {k}large 4000000070000 fields 1 a
	`
)

// runScriptOnOneLine runs a script as compatCase has it, and returns the replies on one line.
func runScriptOnOneLine(t *testing.T, addr, script string) string {
	t.Helper()
	var words []string
	for _, e := range (&compatCase{script: script}).runScript(t, addr) {
		words = append(words, strings.Fields(e.text)...)
	}
	return strings.Join(words, " ")
}

// fillVersionValues gives a server the values that its version can hold, and returns laterData.
func fillVersionValues(t *testing.T, v version.Version, addr string) string {
	t.Helper()
	runScriptOnOneLine(t, addr, laterValues)
	if v.Offers(version.Redis74 | version.Valkey90) {
		runScriptOnOneLine(t, addr, expiringFields)
	}
	return laterData(t, v, addr)
}

func laterData(t *testing.T, v version.Version, addr string) string {
	t.Helper()
	script := "dbsize\ndebug digest\nxpending {k}stream g\n"
	if v.Offers(version.Redis74 | version.Valkey90) {
		script += "hpexpiretime {k}small fields 3 a b c\nhpexpiretime {k}large fields 3 a b c\n"
	}
	if v.Offers(version.Redis74) {
		script += "object encoding {k}small"
	}
	return runScriptOnOneLine(t, addr, script)
}

// dirWithDump returns a folder with the file that a real server saved.
func dirWithDump(t *testing.T, v version.Version) string {
	t.Helper()
	return dirWithFixture(t, v.String()+".rdb")
}

func TestFilesOfLaterServersAreRead(t *testing.T) {
	for _, v := range recording.AllLater() {
		for _, reader := range []version.Version{v, version.All} {
			filled := startNodeOfVersion(t, reader, t.TempDir()).Addr().String()
			want := fillVersionValues(t, v, filled)
			if got := laterData(t, v, startNodeOfVersion(t, reader, dirWithDump(t, v)).Addr().String()); got != want {
				t.Errorf("%v read the file of %v as\n%s, want\n%s", reader, v, got, want)
			}
		}
	}
}

func TestNewerFilesAreRefused(t *testing.T) {
	for _, c := range []struct {
		reader, writer version.Version
		format         int
	}{{version.Redis70, version.Redis72, 11}, {version.Redis72, version.Redis74, 12}, {version.Valkey80, version.Redis74, 12},
		{version.Redis80, version.Redis88, 14}, {version.Valkey91, version.Redis74, 12}, {version.Valkey91, version.Redis88, 14}} {
		var log bytes.Buffer
		dir := dirWithDump(t, c.writer)
		n, err := node.Start(t.Context(), node.Config{
			Args: []string{"--bind", "127.0.0.1", "--port", "0", "--dir", dir, "--speaks", c.reader.String()}, WorkDir: dir, AnyPort: true,
			Logger: slog.New(slog.NewTextHandler(&log, nil)),
		})
		if err == nil {
			n.Kill()
		}
		if want := fmt.Sprintf(`msg="Can't handle RDB format version %d"`, c.format); err == nil || !strings.Contains(log.String(), want) {
			t.Errorf("%v with the file of %v: %v\n%s\nwant an error, and %s in the log", c.reader, c.writer, err, &log, want)
		}
	}
}

func TestFormatsWritten(t *testing.T) {
	saved := func(n *node.Node) string {
		runScriptOnOneLine(t, n.Addr().String(), "save")
		file, err := os.ReadFile(parts(n).FilePath("dump.rdb"))
		if err != nil {
			t.Fatal(err)
		}
		return string(file)
	}
	for v, head := range map[version.Version]string{
		version.All: "REDIS0010\xfa\x09redis-ver", version.Redis70: "REDIS0010\xfa\x09redis-ver", version.Redis72: "REDIS0011\xfa\x09redis-ver",
		version.Redis74: "REDIS0012\xfa\x09redis-ver", version.Redis80: "REDIS0012\xfa\x09redis-ver", version.Valkey80: "REDIS0011\xfa\x0avalkey-ver",
		version.Redis88: "REDIS0014\xfa\x09redis-ver", version.Valkey91: "VALKEY080\xfa\x0avalkey-ver",
	} {
		if file := saved(startNodeOfVersion(t, v, t.TempDir())); !strings.HasPrefix(file, head) {
			t.Errorf("%v writes %.30q, want %q", v, file, head)
		}
	}
	dir := t.TempDir()
	n := startNodeOfVersion(t, version.All, dir)
	addr := n.Addr().String()
	fillVersionValues(t, version.All, addr)
	old := startNodeOfVersion(t, version.Redis70, t.TempDir()).Addr().String()
	_, port := hostPort(t, old)
	migrate := "migrate 127.0.0.1 " + port + " {k}small 0 40000 copy"
	if file, reply := saved(n), runScriptOnOneLine(t, addr, migrate); file[:9] != "REDIS0012" || !strings.Contains(reply, "version or checksum") {
		t.Errorf("with fields that expire: %q, and MIGRATE to 7.0 replies %s; want REDIS0012 and an error about the version", file[:9], reply)
	}
	runScriptOnOneLine(t, addr, "hpersist {k}small fields 2 a c\nhdel {k}large a b")
	if file, reply := saved(n), runScriptOnOneLine(t, addr, migrate); file[:9] != "REDIS0010" || reply != "+ OK" {
		t.Errorf("when no field expires any more: %q, and MIGRATE to 7.0 replies %s; want REDIS0010 and OK", file[:9], reply)
	}
	if got, want := laterData(t, version.Redis70, startNodeOfVersion(t, version.Redis70, dir).Addr().String()), laterData(t, version.Redis70, addr); got != want {
		t.Errorf("7.0 reads\n%s, want\n%s", got, want)
	}
}

// serverStarter starts a server in a folder and returns its address.
type serverStarter func(t *testing.T, v version.Version, dir string, args ...string) string

func ourStarter(t *testing.T, v version.Version, dir string, args ...string) string {
	return startNodeOfVersion(t, v, dir, args...).Addr().String()
}

func realStarter(t *testing.T, v version.Version, dir string, args ...string) string {
	return startPeerOfVersion(t, v, dir, args...)
}

// forEachServerPair runs a test for our node with itself, and with the real server in both directions.
func forEachServerPair(t *testing.T, v version.Version, test func(t *testing.T, from, to serverStarter)) {
	t.Run(v.String()+"/ours", func(t *testing.T) { test(t, ourStarter, ourStarter) })
	t.Run(v.String()+"/to real", func(t *testing.T) { recording.RequireServerOf(t, v); test(t, ourStarter, realStarter) })
	t.Run(v.String()+"/from real", func(t *testing.T) { test(t, realStarter, ourStarter) })
}

func TestLaterFormatsBothWays(t *testing.T) {
	for _, v := range recording.AllLater() {
		forEachServerPair(t, v, func(t *testing.T, from, to serverStarter) {
			dir := t.TempDir()
			source := from(t, v, dir)
			want := fillVersionValues(t, v, source)
			check := func(way, addr string) {
				if got := laterData(t, v, addr); got != want {
					t.Errorf("%s:\n%s, want\n%s", way, got, want)
				}
			}
			runScriptOnOneLine(t, source, "save")
			checkWithTool(t, v, "rdb", filepath.Join(dir, "dump.rdb"))
			check("RDB file", to(t, v, copyOfDir(t, dir)))
			target := to(t, v, t.TempDir())
			_, port := hostPort(t, target)
			runScriptOnOneLine(t, source, "migrate 127.0.0.1 "+port+` "" 0 40000 copy keys {k}set {k}list {k}zset {k}stream {k}small {k}large`)
			check("MIGRATE", target)
			for _, preamble := range []string{"yes", "no"} {
				runScriptOnOneLine(t, source, "config set aof-use-rdb-preamble "+preamble+" appendonly yes")
				awaitInfo(t, source, "persistence", "aof_rewrite_in_progress", "0")
				runScriptOnOneLine(t, source, "config set appendonly no")
				checkWithTool(t, v, "aof", filepath.Join(dir, "appendonlydir", "appendonly.aof.manifest"))
				check("AOF with preamble "+preamble, to(t, v, copyOfDir(t, dir), "--appendonly", "yes"))
			}
		})
	}
}

func copyOfDir(t *testing.T, dir string) string {
	t.Helper()
	other := t.TempDir()
	eventually(t, "old files are deleted, and the rest can be copied", func() error {
		if err := os.RemoveAll(other); err != nil {
			return err
		}
		return os.CopyFS(other, os.DirFS(dir))
	})
	return other
}

func awaitInfo(t *testing.T, addr, section, name, want string) {
	t.Helper()
	c := testClient(t, addr)
	eventually(t, name+" becomes "+want, func() error {
		if got := info(t, c, section)[name]; got != want {
			return fmt.Errorf("it is %q", got)
		}
		return nil
	})
}

// checkWithTool runs a real server's redis-check-rdb or redis-check-aof, if it is at hand.
func checkWithTool(t *testing.T, v version.Version, kind, file string) {
	t.Helper()
	tool, err := exec.LookPath(strings.TrimSuffix(recording.ServerOf(v), "server") + "check-" + kind)
	if err != nil || v == version.Valkey91 && kind == "aof" { // that one refuses the base of its own server
		return
	}
	if out, err := exec.Command(tool, file).CombinedOutput(); err != nil {
		t.Errorf("%s: %v\n%s", tool, err, out)
	}
}
