package balancer_test

import (
	"strings"
	"testing"
	"time"

	"redislab/lab/internal/faults/balancer"
)

// Each letter is a health check: passed, failed or unresolved. Each digit says whether the node is a target after it.
func TestBalancerCheck(t *testing.T) {
	for _, c := range []struct {
		startsDown   bool
		checks, want string
	}{
		{false, "ppfpppp", "1100011"},
		{false, "fppfppp", "0000001"},
		{false, "puupfpp", "1001000"},
		{false, "pufppp", "100001"},
		{true, "puupppp", "1000011"},
	} {
		r, got := balancer.Router{Delay: 3 * time.Second, StartsDown: c.startsDown}, ""
		for _, letter := range c.checks {
			r.Check("node-1", map[rune]balancer.Result{'p': balancer.Passed, 'f': balancer.Failed, 'u': balancer.Unresolved}[letter])
			got += string(rune('0' + len(r.Targets())))
		}
		if got != c.want {
			t.Errorf("%s with StartsDown = %v: got %s, want %s", c.checks, c.startsDown, got, c.want)
		}
	}
}

// Each letter is the master in one second, or "-" for none.
func TestBalancerFollow(t *testing.T) {
	const masters, want = "-a-bbbacbbbb", "-aaaabbbbbbb"
	r, got := balancer.Router{Delay: 2 * time.Second}, ""
	for i, letter := range masters {
		r.Follow(time.Unix(int64(i), 0), strings.Trim(string(letter), "-"))
		got += (r.Pick() + "-")[:1]
	}
	if got != want {
		t.Errorf("targets = %s, want %s", got, want)
	}
}
