package distribution

import (
	"cmp"
	"crypto/md5"
	"encoding/binary"
	"fmt"
	"slices"
	"sync"

	"redislab/lab/view"
)

// placementFunc is a rule that maps a key to the number of a node.
type placementFunc func(key string) int

const keyCount = 100_000

// keysPerNode returns the keys of each node. All rules are compared on the same keys.
func keysPerNode(nodes int, rule placementFunc) [][]string {
	own := make([][]string, nodes)
	for i := range keyCount {
		key := fmt.Sprint("user:", i)
		n := rule(key)
		own[n] = append(own[n], key)
	}
	return own
}

// maxLoadFactor returns the number of keys on the fullest node, as a multiple of an equal share.
func maxLoadFactor(nodes int, rule placementFunc) float64 {
	maximum := 0
	for _, own := range keysPerNode(nodes, rule) {
		maximum = max(maximum, len(own))
	}
	return float64(maximum*nodes) / keyCount
}

// md5Prefix returns the beginning of the MD5 sum. Clients with a ring have long used it, because it distributes keys
// evenly. It protects no secret here.
func md5Prefix(s string) uint64 {
	sum := md5.Sum([]byte(s))
	return binary.BigEndian.Uint64(sum[:])
}

// placeByModulo divides a key's hash by the number of nodes. The remainder is the node's number.
func placeByModulo(nodes int) placementFunc {
	return func(key string) int { return int(md5Prefix(key) % uint64(nodes)) }
}

// placeByRing puts several points per node on a ring. A key belongs to the node of the next point after the key's own
// position.
func placeByRing(nodes, points int) placementFunc {
	type point struct {
		at   uint64
		node int
	}
	ring := sync.OnceValue(func() (all []point) { // not yet when the lessons are only listed
		for n := range nodes {
			for p := range points {
				all = append(all, point{md5Prefix(fmt.Sprintf("node-%d#%d", n+1, p)), n})
			}
		}
		slices.SortFunc(all, func(a, b point) int { return cmp.Compare(a.at, b.at) })
		return all
	})
	return func(key string) int {
		all := ring()
		i, _ := slices.BinarySearchFunc(all, md5Prefix(key), func(p point, h uint64) int { return cmp.Compare(p.at, h) })
		return all[i%len(all)].node
	}
}

// resize has the rules for the current number of nodes and for another number.
type resize struct {
	nodeCount     int
	before, after placementFunc
}

func resizeModulo(before, after int) resize {
	return resize{before, placeByModulo(before), placeByModulo(after)}
}

// resizeRing adds a fourth node to a ring of three.
func resizeRing(points int) resize { return resize{3, placeByRing(3, points), placeByRing(4, points)} }

// resizeSlots divides the slots equally among three nodes. Then a fourth node takes an equal number from each.
func resizeSlots() resize {
	before := make([]int, view.SlotCount)
	after := make([]int, view.SlotCount)
	taken := make([]int, 3)
	for s := range before {
		n := s * 3 / view.SlotCount
		before[s], after[s] = n, n
		if taken[n] < view.SlotCount/4/3 {
			after[s] = 3
			taken[n]++
		}
	}
	owner := func(owners []int) placementFunc { return func(key string) int { return owners[view.SlotOf(key)] } }
	return resize{3, owner(before), owner(after)}
}

// movedKeyShare returns the share of the keys that move to another node, and how many keys each node loses.
func (c resize) movedKeyShare() (share float64, lost map[int]int) {
	lost = map[int]int{}
	sum := 0
	for node, own := range keysPerNode(c.nodeCount, c.before) {
		for _, key := range own {
			if c.after(key) != node {
				lost[node]++
				sum++
			}
		}
	}
	return float64(sum) / keyCount, lost
}
