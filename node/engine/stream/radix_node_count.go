package stream

// Redis keeps blocks in a radix tree, and XINFO shows the tree's shape. The shape follows from the keys.

// Blocks returns the number of blocks.
func (s *Stream) Blocks() int { return s.blocks.n }

// RadixNodes returns the number of nodes in Redis's radix tree of the blocks.
func (s *Stream) RadixNodes() int {
	if s.blocks.n == 0 {
		return 1
	}
	keys := make([][16]byte, 0, s.blocks.n)
	for _, part := range s.blocks.segments {
		for _, it := range part.items {
			keys = append(keys, it.id.Key())
		}
	}
	return countRadixNodes(keys, 0)
}

// countRadixNodes returns the number of nodes below a common prefix of sorted keys. A node holds either a chain of characters without a branch,
// or one branch.
func countRadixNodes(keys [][16]byte, depth int) (nodes int) {
	end := depth
	for end < 16 && keys[0][end] == keys[len(keys)-1][end] {
		end++
	}
	if end > depth {
		nodes++
	}
	if end == 16 {
		return nodes + 1
	}
	nodes++
	for from := 0; from < len(keys); {
		to := from
		for to < len(keys) && keys[to][end] == keys[from][end] {
			to++
		}
		nodes += countRadixNodes(keys[from:to], end+1)
		from = to
	}
	return nodes
}
