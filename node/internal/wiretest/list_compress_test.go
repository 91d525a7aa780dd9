package wiretest

import (
	"fmt"
	"math/rand/v2"
	"strconv"
	"strings"
	"testing"
)

// TestCompressedListsLikeRedis has lists changed at all places, whose inner nodes are compressed.
func TestCompressedListsLikeRedis(t *testing.T) {
	r := rand.New(rand.NewPCG(1, 2))
	var script strings.Builder
	value := func() string { return strings.Repeat(string(rune('a'+r.IntN(3))), r.IntN(200)) + "x" }
	for i := range 400 {
		at := r.IntN(200) - 100
		switch r.IntN(9) {
		case 0, 1:
			fmt.Fprintf(&script, "rpush l %s %s %s\n", value(), value(), value())
		case 2, 3:
			fmt.Fprintf(&script, "lpush l %s %s\n", value(), value())
		case 4:
			fmt.Fprintf(&script, "lset l %d %s\n", at, value())
		case 5:
			fmt.Fprintf(&script, "linsert l before %s %s\n", "ax", value())
		case 6:
			fmt.Fprintf(&script, "lrem l %d cx\nlindex l %d\n", r.IntN(5)-2, at)
		case 7:
			fmt.Fprintf(&script, "lpop l 2\nrpop l\n")
		case 8:
			fmt.Fprintf(&script, "lrange l %d %d\n", at, at+20)
		}
		if i%50 == 49 {
			script.WriteString("debug digest\ndebug object l\nlmove l l left right\ncopy l m replace\n")
		}
	}
	script.WriteString("debug reload\ndebug digest\ndebug object l\nlrange l 0 -1\n")
	compare(t, []compatCase{{
		name: "all places", args: []string{"--list-compress-depth", "1", "--list-max-listpack-size", "8"}, script: script.String(),
		hideRules: []hideRule{forCommand("debug object", hideMatch(`(?s).*(ql_compressed:\d).*`, "$1"))},
	}})
}

// TestCompressedListsAreSmall compares what is saved, roughly: MEMORY USAGE does not tell in Redis.
func TestCompressedListsAreSmall(t *testing.T) {
	compareScenario(t, func(p *scenarioRun) {
		for _, depth := range []string{"0", "2"} {
			m := p.start("m"+depth, "--list-compress-depth", depth)
			used := func() int {
				size, err := strconv.Atoi(m.info("memory")["used_memory"])
				if err != nil {
					p.t.Fatal(err)
				}
				return size
			}
			before := used()
			for range 200 {
				m.mustDo("RPUSH", "l", strings.Repeat("hello, world; ", 1000))
			}
			p.recordf("depth %s: less than a quarter: %v", depth, used()-before < 200*14_000/4)
		}
	})
}
