package inproc_test

import (
	"fmt"
	"math"
	"strconv"
	"strings"
	"testing"

	"redislab/lab"
	"redislab/lab/inproc"
)

func TestLuaCountsAgainstTheLimits(t *testing.T) {
	const library = "#!lua name=keeper\nlocal t = {}\n" +
		"redis.register_function{function_name='f', flags={'no-writes'}, callback=function() t[#t+1] = string.rep('x', 2^20) end}"
	for name, c := range map[string]struct {
		node, total int64
		command     func(i int) []any
	}{
		"function, node's limit": {8 << 20, 64 << 20, func(int) []any { return []any{"FCALL", "f", 0} }},
		"function, budget":       {32 << 20, 11 << 20, func(int) []any { return []any{"FCALL", "f", 0} }},
		"cached scripts":         {8 << 20, 64 << 20, func(i int) []any { return []any{"SCRIPT", "LOAD", fmt.Sprintf("return '%0*d'", 400<<10, i)} }},
	} {
		t.Run(name, func(t *testing.T) {
			budget := inproc.NewBudget(c.total)
			master := lab.Run(t, lab.Single(), inproc.New(inproc.Apart(c.node), inproc.Within(budget))).Master(t)
			if err := master.Do(t.Context(), "FUNCTION", "LOAD", library).Err(); err != nil {
				t.Fatal(err)
			}
			var reply string
			var peak int64
			for i := 0; i < 15 && !strings.HasPrefix(reply, "OOM"); i++ {
				reply = fmt.Sprint(master.Do(t.Context(), c.command(i)...).Err())
				used, _ := budget.Used()
				peak = max(peak, used)
			}
			if !strings.HasPrefix(reply, "OOM Lua") || peak < 6<<20 || peak > 10<<20 {
				t.Errorf("last error = %s with up to %d bytes taken, want OOM at 8 MB", reply, peak)
			}
			if err := master.Do(t.Context(), "SET", "k", "v").Err(); err != nil {
				t.Errorf("SET after the memory was freed: %v", err)
			}
			if used, _ := budget.Used(); used > 4<<20 {
				t.Errorf("%d bytes are still taken, want at most %v", used, 4<<20)
			}
		})
	}
}

// As in Redis, the figures of the VM count what Lua keeps, and used_memory does not.
func TestInfoShowsLuaMemory(t *testing.T) {
	const mb = 1 << 20
	master := lab.Run(t, lab.Single(), inproc.New()).Master(t)
	info := func(field string) float64 {
		bytes, _ := strconv.ParseFloat(master.Client().InfoMap(t.Context(), "memory").Item("Memory", field), 64)
		return bytes / mb
	}
	for _, c := range []struct {
		command []any
		field   string
		grows   float64 // MB
	}{
		{[]any{"FUNCTION", "LOAD", "#!lua name=l\nlocal t = {} redis.register_function('f', function() t[#t+1] = ('x'):rep(2^21) return 1 end)"}, "used_memory", 0},
		{[]any{"FCALL", "f", 0}, "used_memory_vm_functions", 2},
		{[]any{"FCALL", "f", 0}, "used_memory", 0},
		{[]any{"FUNCTION", "FLUSH"}, "used_memory_vm_total", -4},
	} {
		before := info(c.field)
		if err := master.Do(t.Context(), c.command...).Err(); err != nil {
			t.Fatal(err)
		}
		if grew := info(c.field) - before; math.Round(grew) != c.grows {
			t.Errorf("%.20v: %s grew by %.1f MB, want %v", c.command, c.field, grew, c.grows)
		}
	}
}
