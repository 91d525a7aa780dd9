package wiretest

import (
	"errors"
	"strings"
	"testing"

	"redislab/node/redis/rdb"
)

// functionDumpPayload returns the payload that FUNCTION DUMP gives for these libraries.
func functionDumpPayload(libraries ...string) string {
	return string(rdb.AppendDumpFooter(rdb.AppendFunctions(nil, rdb.NewSerializer(true), libraries), 0))
}

func libraryText(name, function, body string) string {
	return "#!lua name=" + name + "\nredis.register_function('" + function + "', function() " + body + " end)"
}

// TestFunctionPayloadsLikeRedis compares FUNCTION DUMP, and FUNCTION RESTORE with payloads that are valid, conflict with
// loaded libraries or are broken.
func TestFunctionPayloadsLikeRedis(t *testing.T) {
	a, b, other := libraryText("a", "f", "return 1"), libraryText("b", "g", "return 2"), libraryText("a", "f", "return 3")
	script := quotedCommand([]string{"function", "load", a}) + "\nfunction dump\nset k v\n"
	for _, payload := range []string{
		"x", functionDumpPayload(), functionDumpPayload(a), functionDumpPayload(b), functionDumpPayload(other, b), functionDumpPayload(libraryText("c", "F", "return 1")), functionDumpPayload(libraryText("c", "h", "return 1"), a),
		functionDumpPayload(a, a), functionDumpPayload("#!lua name=x\nfoo"), functionDumpPayload("foo"), functionDumpPayload(libraryText("x", "y", "return 1"), libraryText("z", "y", "return 1")),
		string(rdb.AppendDumpFooter([]byte("\x00\x01v"), 0)),
		string(rdb.AppendDumpFooter([]byte("\xf5"), 0)), functionDumpPayload(a) + "x",
	} {
		for _, policy := range []string{"", "append", "REPLACE", "flush"} {
			words := []string{"function", "restore", payload, policy}
			if policy == "" {
				words = words[:3]
			}
			script += quotedCommand(words) + "\nfunction list withcode\nfcall f 0\nfcall g 0\n"
		}
	}
	compare(t, []compatCase{{name: "payloads", hideRules: []hideRule{inAnyOrder}, script: script + `
		function restore
		function restore x y
		function restore x flush y
		function restore x append
		function dump x
		`}})
}

// TestFunctionsReloaded saves functions to disk and loads them again, in all file formats.
func TestFunctionsReloaded(t *testing.T) {
	const load = `
		fcall f 0
		set k v
		`
	const look = `
		function list withcode
		fcall f 0
		`
	libraries := functionLoadCommand("a", "f", "return 'f'")
	compare(t, []compatCase{
		{name: "rdb", args: []string{"--enable-debug-command", "yes"}, script: libraries + load + "debug reload" + look +
			"debug reload noflush merge" + look + "flushall" + look + "function flush\ndebug reload nosave" + look},
		{name: "log", args: []string{"--enable-debug-command", "yes", "--appendonly", "yes"}, script: libraries + load + "debug loadaof" + look},
	})
}

// TestFunctionsInteroperateWithRedis exchanges files and full syncs between our node and a real server, in both directions.
func TestFunctionsInteroperateWithRedis(t *testing.T) {
	ours := func(t *testing.T, dir string, args ...string) string {
		return testNodeIn(t, dir, args...).Addr().String()
	}
	real7 := func(t *testing.T, dir string, args ...string) string { return redisPeer(t, dir, args...) }
	for _, way := range []struct {
		name     string
		from, to func(t *testing.T, dir string, args ...string) string
	}{{"from ours", ours, real7}, {"from the real one", real7, ours}, {"between ours", ours, ours}} {
		for _, form := range [][]string{nil, {"--appendonly", "yes"}, {"--appendonly", "yes", "--aof-use-rdb-preamble", "no"}} {
			t.Run(way.name+" on disk "+strings.Join(form, " "), func(t *testing.T) {
				dir := t.TempDir()
				c := dialCompat(t, way.from(t, dir, form...))
				c.step(t, functionLoadCommand("a", "f", "return 'old'"), nil)
				if c.step(t, "save", nil); form != nil {
					c.step(t, "bgrewriteaof", nil)
					eventually(t, "the log is rewritten", func() error {
						return expect(c.step(t, "info persistence", nil), "aof_rewrite_in_progress:0")
					})
				}
				if got := dialCompat(t, way.to(t, dir, form...)).step(t, "fcall f 0", nil); !strings.Contains(got, "old") {
					t.Errorf("after the restart: %s; want it to contain %q", got, "old")
				}
			})
		}
		for _, how := range []string{"disabled", "swapdb"} {
			t.Run(way.name+" by a full sync, "+how, func(t *testing.T) {
				master, replica := way.from(t, t.TempDir()), dialCompat(t, way.to(t, t.TempDir(), "--repl-diskless-load", how))
				m := dialCompat(t, master)
				m.step(t, functionLoadCommand("a", "f", "return 'first'"), nil)
				replica.step(t, functionLoadCommand("b", "F", "return 'own'"), nil)
				host, port, _ := strings.Cut(master, ":")
				replica.step(t, "replicaof "+host+" "+port, nil)
				replica.repeatUntil(t, "function list withcode", "first")
				if got := replica.step(t, "function list withcode", nil); strings.Contains(got, "own") {
					t.Errorf("the replica still has a function of its own: %s", got)
				}
				m.step(t, strings.Replace(functionLoadCommand("a", "f", "return 'second'"), "load", "load replace", 1), nil)
				replica.repeatUntil(t, "function list withcode", "second")
				m.step(t, "function flush", nil)
				replica.repeatUntil(t, "function list withcode", "* 0")
			})
		}
	}
}

func expect(got, want string) error {
	if !strings.Contains(got, want) {
		return errors.New(got)
	}
	return nil
}

// TestFilteredRDB requests a full sync as redis-cli --functions-rdb does.
func TestFilteredRDB(t *testing.T) {
	n := testNode(t)
	c := dialCompat(t, n.Addr().String())
	c.step(t, functionLoadCommand("a", "f", "return 1"), nil)
	c.step(t, "set k v", nil)
	c.step(t, "config set repl-diskless-sync no", nil)
	for _, part := range []struct {
		filter          string
		libraries, keys int
	}{{"", 0, 0}, {"functions", 1, 0}, {"none", 1, 1}} {
		conn := dialCompat(t, n.Addr().String())
		if part.filter != "none" {
			conn.step(t, "replconf capa eof", nil)
			conn.step(t, `replconf rdb-filter-only "`+part.filter+`"`, nil)
		}
		conn.step(t, "replconf rdb-only 1", nil)
		if _, err := conn.Write([]byte("SYNC\r\n")); err != nil {
			t.Fatal(err)
		}
		line := ""
		for !strings.HasPrefix(line, "$") {
			var err error
			if line, err = conn.r.ReadString('\n'); err != nil {
				t.Fatal(err)
			}
		}
		if part.filter != "none" && !strings.HasPrefix(line, "$EOF:") {
			t.Errorf("filter %q: sent by way of dump.rdb", part.filter)
		}
		libraries, keys := 0, 0
		_, err := rdb.Decode(conn.r, rdb.Handler{
			Function: func([]byte) error { libraries++; return nil },
			Entry:    func(*rdb.Entry) error { keys++; return nil },
		})
		if err != nil || libraries != part.libraries || keys != part.keys {
			t.Errorf("filter %q: %d libraries, %d keys, %v; want %d libraries and %d keys", part.filter, libraries, keys, err, part.libraries, part.keys)
		}
	}
}
