package lists_test

import (
	"testing"

	"redislab/lab/base/lists"
	"redislab/lab/internal/tests/testkit"
)

func TestLists(t *testing.T) {
	all := []int{1, 2, 3}
	isOdd := func(n int) bool { return n%2 == 1 }
	testkit.Equal(t, "Map", lists.Map(all, isOdd), []bool{true, false, true})
	testkit.Equal(t, "Map of nothing", lists.Map([]int{}, isOdd), nil)
	testkit.Equal(t, "Filter", lists.Filter(all, isOdd), []int{1, 3})
	testkit.Equal(t, "Filter without a match", lists.Filter([]int{2}, isOdd), []int{})
	testkit.Equal(t, "First", lists.First(all, isOdd), 1)
	testkit.Equal(t, "First without a match", lists.First([]int{2}, isOdd), 0)
	testkit.Equal(t, "AppendNew 2", lists.AppendNew(all, 2), []int{1, 2, 3})
	testkit.Equal(t, "AppendNew 4", lists.AppendNew(all, 4), []int{1, 2, 3, 4})
	testkit.Equal(t, "Tail 2", lists.Tail(all, 2), []int{2, 3})
	testkit.Equal(t, "Tail 4", lists.Tail(all, 4), []int{1, 2, 3})
}
