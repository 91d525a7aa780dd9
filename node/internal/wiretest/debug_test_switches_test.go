package wiretest

import (
	"bytes"
	"errors"
	"fmt"
	"math/rand/v2"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/redis/go-redis/v9"
)

// writeEveryValueType creates a small and a large key for each type of value.
func writeEveryValueType(t *testing.T, c *redis.Client) {
	t.Helper()
	p := c.Pipeline()
	for i := range 200 {
		for _, size := range []string{"small", "large"} {
			if size == "small" && i > 5 {
				continue
			}
			p.RPush(t.Context(), "list:"+size, i, strings.Repeat("x", i))
			p.SAdd(t.Context(), "ints:"+size, i*i)
			p.SAdd(t.Context(), "set:"+size, fmt.Sprint("member", i))
			p.HSet(t.Context(), "hash:"+size, fmt.Sprint("field", i), i)
			p.ZAdd(t.Context(), "zset:"+size, redis.Z{Score: float64(i) / 3, Member: i})
			p.XAdd(t.Context(), &redis.XAddArgs{Stream: "stream:" + size, ID: fmt.Sprint(i+1, "-1"), Values: []any{"a", i}})
		}
	}
	p.Set(t.Context(), "string", strings.Repeat("text", 100), time.Hour)
	p.XGroupCreate(t.Context(), "stream:large", "g", "0")
	p.XReadGroup(t.Context(), &redis.XReadGroupArgs{Group: "g", Consumer: "c", Streams: []string{"stream:large", ">"}, Count: 20})
	if _, err := p.Exec(t.Context()); err != nil {
		t.Fatal(err)
	}
}

// corruptedCopy returns a copy of b in which a few bytes have changed.
func corruptedCopy(r *rand.Rand, b []byte, from int) []byte {
	b = bytes.Clone(b)
	for range 1 + r.IntN(3) {
		b[from+r.IntN(len(b)-from)] = byte(r.Uint32())
	}
	return b
}

// Without checksums, damaged payloads are refused or restored. Everything that was restored can be read, copied and replaced.
func TestDamagedPayloads(t *testing.T) {
	n := testNode(t)
	c := testClient(t, n.Addr().String())
	writeEveryValueType(t, c)
	sound := c.Dump(t.Context(), "string").Val()
	broken := sound[:len(sound)-1] + string(sound[len(sound)-1]^1)
	for _, skip := range []int{0, 1} {
		if err := c.Do(t.Context(), "DEBUG", "SET-SKIP-CHECKSUM-VALIDATION", skip).Err(); err != nil {
			t.Fatal(err)
		}
		if err := c.Restore(t.Context(), "copy", 0, broken).Err(); (err == nil) != (skip == 1) {
			t.Errorf("a wrong checksum, when %d checksums are skipped: %v; want an error only if checksums are verified", skip, err)
		}
	}
	r, taken := rand.New(rand.NewPCG(17, 0)), 0
	for _, key := range c.Keys(t.Context(), "*").Val() {
		dump := []byte(c.Dump(t.Context(), key).Val())
		const footer = 10
		for range 30 {
			payload := append(corruptedCopy(r, dump[:len(dump)-footer], 0), dump[len(dump)-footer:]...)
			if c.RestoreReplace(t.Context(), "damaged", 0, string(payload)).Err() == nil {
				taken++
				readDamaged(t, c)
			}
			if err := c.Ping(t.Context()).Err(); err != nil {
				t.Fatalf("%s as %q ends the node: %v", key, payload, n.Err())
			}
		}
	}
	if taken == 0 {
		t.Error("all was refused: this test shows nothing")
	}
}

func readDamaged(t *testing.T, c *redis.Client) {
	p := c.Pipeline()
	for _, read := range []string{"DUMP damaged", "LRANGE damaged 0 -1", "SMEMBERS damaged", "HGETALL damaged", "ZRANGE damaged 0 -1",
		"XRANGE damaged - +", "XINFO STREAM damaged FULL", "DEBUG DIGEST-VALUE damaged", "COPY damaged copy REPLACE"} {
		var words []any
		for _, w := range strings.Fields(read) {
			words = append(words, w)
		}
		p.Do(t.Context(), words...)
	}
	_, _ = p.Exec(t.Context()) // most of the commands are for other types of values
}

// The same test with files.
func TestDamagedFiles(t *testing.T) {
	dir := t.TempDir()
	n := testNodeIn(t, dir)
	c := testClient(t, n.Addr().String())
	writeEveryValueType(t, c)
	if err := errors.Join(c.Save(t.Context()).Err(), c.Do(t.Context(), "DEBUG", "SET-SKIP-CHECKSUM-VALIDATION", 1).Err()); err != nil {
		t.Fatal(err)
	}
	file := filepath.Join(dir, "dump.rdb")
	sound, err := os.ReadFile(file)
	if err != nil {
		t.Fatal(err)
	}
	r, loaded := rand.New(rand.NewPCG(17, 1)), 0
	for range 40 {
		const header = 9
		broken := corruptedCopy(r, sound, header)
		if err := os.WriteFile(file, broken, 0o600); err != nil {
			t.Fatal(err)
		}
		// Damage can give two keys one name. Without MERGE that ends the node, as it ends Redis.
		if c.Do(t.Context(), "DEBUG", "RELOAD", "NOSAVE", "MERGE").Err() == nil {
			loaded++
		}
		if err := c.Do(t.Context(), "DEBUG", "DIGEST").Err(); err != nil {
			t.Fatalf("%q ends the node: %v, %v", broken, err, n.Err())
		}
	}
	if loaded == 0 {
		t.Error("no file was loaded: this test shows nothing")
	}
}

// The settings for test suites give Redis's replies, and have an effect.
func TestDebugTestHooks(t *testing.T) {
	c := testClient(t, testNode(t).Addr().String())
	for _, x := range []struct{ command, want string }{
		{"DEBUG QUICKLIST-PACKED-THRESHOLD 4gb", "ERR argument must be a memory value bigger than 1 and smaller than 4gb"},
		{"DEBUG QUICKLIST-PACKED-THRESHOLD 20b", "OK"},
		{"RPUSH l a " + strings.Repeat("x", 30) + " b c", "4"},
		{"DEBUG OBJECT l", "ql_nodes:3"},
		{"DEBUG QUICKLIST-PACKED-THRESHOLD 0", "OK"},
		{"RPUSH m a " + strings.Repeat("x", 30) + " b c", "4"},
		{"DEBUG OBJECT m", "ql_nodes:1"},
		{"EVAL return(redis.call('CONFIG','GET','port')[1]) 0", "not allowed from script"},
		{"DEBUG SET-DISABLE-DENY-SCRIPTS 1", "OK"},
		{"EVAL return(redis.call('CONFIG','GET','port')[1]) 0", "port"},
		{"EVAL return(redis.call('MULTI')) 0", "not allowed from script"},
		{"DEBUG STRINGMATCH-TEST", "Apparently Redis did not crash: test passed"},
		{"DEBUG AOF-FLUSH-SLEEP 1000", "OK"},
		{"CONFIG SET appendonly yes", "OK"},
		{"SET k v", "OK"},
		{"DEBUG STRUCTSIZE", "ERR This server is written in Go"},
		{"DEBUG MALLCTL stats.allocated", "ERR This server does not use jemalloc"},
		{"DEBUG MALLCTL-STR version", "ERR This server does not use jemalloc"},
		{"DEBUG CONFIG-REWRITE-FORCE-ALL", "ERR CONFIG-REWRITE-FORCE-ALL failed: The server is running without a config file"},
	} {
		var words []any
		for _, w := range strings.Fields(x.command) {
			words = append(words, w)
		}
		got, err := c.Do(t.Context(), words...).Result()
		if text := fmt.Sprint(got, err); !strings.Contains(text, x.want) {
			t.Errorf("%s: %s, want %q", x.command, text, x.want)
		}
	}
}
