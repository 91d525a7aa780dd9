package rdb

import (
	"bytes"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/redis/go-redis/v9"

	"redislab/node/testkit/testset"
)

// saveAndOpen runs SAVE and opens the server's dump.rdb.
func (o *oracle) saveAndOpen() *os.File {
	o.t.Helper()
	o.do("SAVE")
	f, err := os.Open(filepath.Join(o.dir, "dump.rdb"))
	if err != nil {
		o.t.Fatal(err)
	}
	o.t.Cleanup(func() { f.Close() })
	return f
}

// fill stores every kind of value in databases 0 and 5, half of them with an expiry.
func (o *oracle) fill() (keys int) {
	for _, db := range []int{0, 5} {
		o.send("SELECT", db)
		for i, c := range realValues {
			key := fmt.Sprintf("key:%d", i)
			c.fill(o, key)
			if i%2 == 0 {
				o.send("PEXPIREAT", key, 4102444800000+i)
			}
			keys++
		}
	}
	return keys
}

// withSingleConn returns the same server with a single connection, so that SELECT applies to all later commands.
func (o *oracle) withSingleConn() *oracle {
	c := *o
	opts := *o.client.Options()
	opts.PoolSize = 1
	c.client = redis.NewClient(&opts)
	o.t.Cleanup(func() { c.client.Close() })
	return &c
}

// TestLoadsRealFile reads a file that SAVE has written, and compares key by key.
func TestLoadsRealFile(t *testing.T) {
	for _, policy := range []string{"noeviction", "allkeys-lru", "allkeys-lfu"} {
		t.Run(policy, func(t *testing.T) {
			o := startOracle(t, "", "--maxmemory-policy", policy).withSingleConn()
			want := o.fill()
			f := o.saveAndOpen()
			s := NewSerializer(true)
			aux := map[string]string{}
			sizes := map[int]uint64{}
			st, err := Decode(f, Handler{
				Aux:    func(k, v []byte) error { aux[string(k)] = string(v); return nil },
				Resize: func(db int, keys, _ uint64) error { sizes[db] = keys; return nil },
				Entry: func(e *Entry) error {
					o.send("SELECT", e.DB)
					if !bytes.Equal(dumpOf(s, &e.Value), o.dump(string(e.Key))) {
						t.Errorf("%s in %d is not what the server has", e.Key, e.DB)
					}
					if at := o.send("PEXPIRETIME", e.Key); e.HasExpire && at != e.ExpireMS || !e.HasExpire && at != int64(-1) {
						t.Errorf("%s expires at %d (%v), in the server at %d", e.Key, e.ExpireMS, e.HasExpire, at)
					}
					if e.HasIdle != (policy == "allkeys-lru") || e.HasFreq != (policy == "allkeys-lfu") {
						t.Errorf("%s: got %+v, want the idle time under LRU and the frequency under LFU", e.Key, e.Meta)
					}
					return nil
				},
			})
			if err != nil || st.Keys != int64(want) || !st.Checksum || st.Version != 10 {
				t.Errorf("%+v, %v; want %d keys", st, err, want)
			}
			if !strings.HasPrefix(aux["redis-ver"], "7.") || sizes[0] != uint64(want/2) || sizes[5] != uint64(want/2) {
				t.Errorf("facts %q, sizes %v; want Redis 7 and %d keys in each of databases 0 and 5", aux, sizes, want/2)
			}
		})
	}
}

// TestRealLoadsOurFile lets redis-check-rdb and a server read a file with every layout, and compares key by key.
func TestRealLoadsOurFile(t *testing.T) {
	dir := shortTempDir(t)
	file, want := randomFile(t, 11, 160, 5000, Options{Compress: true, Checksum: true})
	for i := range want { // expired keys would be removed
		want[i].Meta = Meta{}
	}
	file = reencodeFile(t, file)
	path := filepath.Join(dir, "dump.rdb")
	if err := os.WriteFile(path, file, 0o600); err != nil {
		t.Fatal(err)
	}
	if checker, ok := testset.Optional(t, "redis-check-rdb"); ok {
		out, err := exec.Command(checker, path).CombinedOutput()
		if err != nil || !strings.Contains(string(out), "Checksum OK") || !strings.Contains(string(out), "RDB looks OK!") {
			t.Errorf("redis-check-rdb: %v\n%s", err, out)
		}
	}
	o := startOracle(t, dir, "--databases", "32", "--sanitize-dump-payload", "yes").withSingleConn()
	for i, c := range want {
		o.send("SELECT", c.DB)
		o.checkKey(i, c)
	}
}

// checkKey compares a key of the server with what was written.
func (o *oracle) checkKey(i int, c entryCopy) {
	o.t.Helper()
	command := map[Kind][]any{
		String: {"GET", c.Key}, List: {"LRANGE", c.Key, 0, -1}, Set: {"SMEMBERS", c.Key},
		Hash: {"HGETALL", c.Key}, ZSet: {"ZRANGE", c.Key, 0, -1},
	}[c.Type.Kind()]
	got := o.send(command...)
	if c.Type == TypeString {
		if got != c.Str {
			o.t.Errorf("key %d: %.100q, want %.100q", i, got, c.Str)
		}
		return
	}
	var elems []string
	for _, e := range got.([]any) {
		elems = append(elems, e.(string))
	}
	want := slices.Clone(c.Elems)
	switch c.Type.Kind() {
	case Set, ZSet:
		slices.Sort(elems)
		slices.Sort(want)
	case Hash:
		sortPairs(elems)
		sortPairs(want)
	}
	if !slices.Equal(elems, want) {
		o.t.Errorf("key %d (type %d): %.100q, want %.100q", i, c.Type, elems, want)
	}
	for j, score := range c.Scores {
		if got := o.send("ZSCORE", c.Key, c.Elems[j]).(string); got != string(appendScore(nil, score)) {
			if f, err := parseScore([]byte(got)); err != nil || f != score {
				o.t.Errorf("key %d: score %s, want %v", i, got, score)
			}
		}
	}
}

// reencodeFile reads a file and writes it again, without expiry and with each element once.
func reencodeFile(t *testing.T, file []byte) []byte {
	var out bytes.Buffer
	e := NewEncoder(&out, Options{Compress: true, Checksum: true})
	e.Header()
	db := -1
	_, err := Decode(bytes.NewReader(file), Handler{Entry: func(entry *Entry) error {
		if entry.DB != db {
			db = entry.DB
			e.SelectDB(db)
		}
		if elem, found := entry.Value.Duplicate(); found {
			t.Fatalf("the file has %.40q twice in %s", elem, entry.Key)
		}
		return e.Append(func(dst []byte, s *Serializer) []byte {
			return appendValue(AppendKey(dst, s, Meta{}, entry.Value.Type, entry.Key), s, &entry.Value)
		})
	}})
	if err != nil {
		t.Fatal(err)
	}
	if err := e.Close(); err != nil {
		t.Fatal(err)
	}
	return out.Bytes()
}

// TestStreamsAndFunctionsOfReal reads a real file with a stream and a function library.
func TestStreamsAndFunctionsOfReal(t *testing.T) {
	o := startOracle(t, "")
	o.do("SET before 1")
	for i := range 300 {
		o.send("XADD", "stream", "*", "field", i, "other", incompressibleBytes(50))
	}
	o.do("XGROUP CREATE stream g1 0")
	o.do("XGROUP CREATE stream g2 $")
	o.do("XREADGROUP GROUP g1 alice COUNT 20 STREAMS stream >")
	o.do("XREADGROUP GROUP g1 bob COUNT 5 STREAMS stream >")
	o.do("XGROUP CREATE empty g 0 MKSTREAM")
	o.send("FUNCTION", "LOAD", "#!lua name=lib\nredis.register_function('f', function() return 1 end)")
	o.do("SET after 1")
	f := o.saveAndOpen()
	var got []string
	for _, entry := range []func(*Entry) error{nil, func(e *Entry) error { got = append(got, string(e.Key)); return nil }} {
		f.Seek(0, 0)
		st, err := Decode(f, Handler{
			Entry:    entry,
			Function: func(code []byte) error { got = append(got, string(code[:len("#!lua name=lib")])); return nil },
		})
		if err != nil || !st.Checksum || st.Keys != 4 {
			t.Errorf("got %+v, %v; want 4 keys and a checksum", st, err)
		}
	}
	slices.Sort(got)
	if want := []string{"#!lua name=lib", "#!lua name=lib", "after", "before", "empty", "stream"}; !slices.Equal(got, want) {
		t.Errorf("%q; want %q", got, want)
	}
	dump := o.dump("stream")
	v, err := DecodeDump(dump)
	if err != nil {
		t.Fatal(err)
	}
	if s := v.Stream; s.Length != 300 || len(s.Groups) != 2 || len(s.Groups[0].Pending) != 25 || len(s.Groups[0].Consumers) != 2 {
		t.Errorf("%d entries, groups %+v; want 300 entries and 2 groups, the first with 25 pending entries and 2 consumers", s.Length, s.Groups)
	}
	if ours := dumpOf(NewSerializer(true), v); !bytes.Equal(ours, dump) {
		t.Errorf("written again it differs from byte %d on", commonPrefixLen(ours, dump))
	}
}

// Duplicate returns a set member, sorted set member or hash field that occurs twice.
func (v *Value) Duplicate() (elem []byte, found bool) {
	step := 1
	switch v.Kind() {
	case String, List, StreamKind:
		return nil, false
	case Hash:
		step = 2
	}
	seen := make(map[string]struct{}, v.Len())
	for i := 0; i < len(v.Elems); i += step {
		if _, dup := seen[string(v.Elems[i])]; dup {
			return v.Elems[i], true
		}
		seen[string(v.Elems[i])] = struct{}{}
	}
	return nil, false
}
