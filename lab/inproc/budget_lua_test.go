package inproc_test

import (
	"fmt"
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
				t.Errorf("%d bytes are still taken", used)
			}
		})
	}
}
