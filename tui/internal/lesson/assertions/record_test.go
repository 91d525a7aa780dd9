package assertions_test

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/redis/go-redis/v9"

	"redislab/exercises/kit"
	"redislab/tui/internal/lesson/assertions"
	"redislab/tui/internal/testkit/golden"
)

func TestARecordIsSmallWhateverTheReply(t *testing.T) {
	const count = 5000
	big, many := strings.Repeat("值", 1<<18), slices.Repeat([]any{"k"}, count)
	fields := map[string]string{}
	for i := range count {
		fields[fmt.Sprint(i)] = "v"
	}
	do := func(reply any, args ...any) redis.Cmder {
		cmd := redis.NewCmd(t.Context(), args...)
		cmd.SetVal(reply)
		return cmd
	}
	mget := redis.NewSliceCmd(t.Context(), append([]any{"mget"}, many...)...)
	mget.SetVal(many)
	for want, cmd := range map[string]redis.Cmder{
		`"k", …) → 5000 items`: mget,
		`→ "值值`:                do(big, "get", big),
		"→ [值值":                do([]any{big, many}, "lrange"),
		"4992":                 do(fields, "hgetall"),
		"9992":                 do(strings.Repeat("a\n", 2*count), "get"),
	} {
		call, theme := kit.Call{Node: "node-1", Cmd: cmd}, golden.PlainTheme()
		trace := kit.Trace{Calls: []kit.Call{call}, Citations: []kit.Citation{{Call: call}}}
		record := assertions.RecordOf(kit.Result{OK: true, Seen: big, Trace: trace})
		size := len(fmt.Sprint(record))
		if size > 8<<10 {
			t.Errorf("%s: the record has %d bytes, want at most 8 kB", cmd.Name(), size)
		}
		shown := fmt.Sprint(record.Proofs(kit.En)[0].Line(theme), record.Lines(theme, kit.En, "", ""))
		if !strings.Contains(shown, want) {
			t.Errorf("%s: want %q in %s", cmd.Name(), want, shown)
		}
	}
}

func TestTheProofLineIsTheCitedCall(t *testing.T) {
	var calls []kit.Call
	for i, reply := range []string{"no", "yes", "neither"} {
		cmd := redis.NewStringCmd(t.Context(), "get", "k")
		cmd.SetVal(reply)
		calls = append(calls, kit.Call{Node: fmt.Sprint("node-", i+1), Cmd: cmd})
	}
	trace := kit.Trace{Calls: calls, Citations: []kit.Citation{{Call: calls[1]}}}
	got := assertions.RecordOf(kit.Result{OK: true, Trace: trace}).ShortProof(golden.PlainTheme(), kit.En, 80)
	if want := `node-2 Get("k") → "yes"`; got != want {
		t.Errorf("ShortProof() = %q, want %q", got, want)
	}
}
