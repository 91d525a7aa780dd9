package holdings

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"redislab/lab/internal/tests/testkit"
	"redislab/node/redis/rdb"
	"redislab/node/resp"
)

// logOf returns the contents of an append-only file whose base has the key a.
func logOf(commands string) Contents {
	var log []byte
	for command := range strings.SplitSeq(commands, "; ") {
		log = resp.AppendCommand(log, strings.Fields(command)...)
	}
	return contentsOfFiles(folderOf(base, testkit.Snapshot{Keys: "a"}.String(), incr, string(log)+"*2\r\n$3"), base, incr)
}

func TestCompareAppendOnlyFiles(t *testing.T) {
	const library = "FUNCTION LOAD name=shop"
	for name, c := range map[string]struct{ file, holder, want string }{
		"the same":           {"SET k 1; SET k 2; MSET j 3", "MULTI; SET j 3; set k 2; EXEC", "[] [] []"},
		"a subset":           {"DEL a", "SET k 1", "[] [] []"},
		"the base":           {"SET k 1", "FLUSHALL; SET k 1", "[{0 a}] [] []"},
		"another database":   {"SELECT 1; SET k 1", "SET k 1; SELECT 2; FLUSHDB", "[{1 k}] [] []"},
		"another value":      {"SET k 1", "SET k 2", "[] [{0 k}] []"},
		"another expiry":     {"SET k 1", "SET k 1 PXAT 2000", "[] [{0 k}] []"},
		"the same expiry":    {"SET k 0 PXAT 2000; SET k 1 KEEPTTL", "SET k 1; PEXPIREAT k 2000", "[] [] []"},
		"expired":            {"SET k 1 PXAT 500; LPUSH l x; PEXPIREAT l 500", "SELECT 0", "[] [] []"},
		"no longer expiring": {"SET k 1 PXAT 500; PERSIST k", "SELECT 0", "[{0 k}] [] []"},
		"a list":             {"LPUSH l x", "LPUSH l x", "[] [] [{0 l}]"},
		"a renamed key":      {"RENAME a b", "DEL a", "[{0 b}] [] []"},
		"a library":          {library + "; FLUSHALL", "SELECT 0", "[{-1 shop}] [] []"},
		"a deleted library":  {library + "; FUNCTION DELETE shop", "SELECT 0", "[] [] []"},
		"the same library":   {library, library, "[] [] []"},
	} {
		wanted, err := logOf(c.file)(nil)
		testkit.Must(t, err)
		gap, err := Compare(wanted, []Contents{logOf(c.holder)}, func() time.Time { return time.UnixMilli(1000) })
		if got := fmt.Sprint(gap.Missing, gap.Different, gap.Unknown); got != c.want || err != nil {
			t.Errorf("%s: missing, different and unknown = %s, %v; want %s", name, got, err, c.want)
		}
	}
	_, err := logOf("SWAPDB 0 1")(nil)
	testkit.Match(t, "after SWAPDB", err, "only a server can tell …")
}

func TestExpiryOfFieldsExcusesOnlyThose(t *testing.T) {
	hash := func(expiries []int64, pairs string) Digests {
		d := Digests{}
		d.Add(Key{Name: "h"}, &rdb.Value{Type: rdb.TypeHash, Elems: resp.ConvertWords[[]byte](strings.Fields(pairs)),
			Expiries: expiries}, 0)
		return d
	}
	for name, c := range map[string]struct {
		file, held Digests
		isHeld     bool
	}{
		"an expired field":   {hash([]int64{500, 0}, "f 1 g 2"), hash(nil, "g 2"), true},
		"only such fields":   {hash([]int64{500}, "f 1"), Digests{}, true},
		"a field that stays": {hash([]int64{500, 0}, "f 1 g 2"), Digests{}, false},
		"not yet expired":    {hash([]int64{2000, 0}, "f 1 g 2"), hash(nil, "g 2"), false},
	} {
		holder := func([]Key) (Digests, error) { return c.held, nil }
		gap, err := Compare(c.file, []Contents{holder}, func() time.Time { return time.UnixMilli(1000) })
		if gap.IsEmpty() != c.isHeld || err != nil {
			t.Errorf("%s: gap = %v, %v; want none: %t", name, gap, err, c.isHeld)
		}
	}
}
