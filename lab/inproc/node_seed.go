package inproc

import (
	"bytes"
	"fmt"
	"hash/fnv"
	"os"

	"redislab/lab/backend"
)

// launchHistory is what makes each launch of a backend differ from the others.
type launchHistory struct {
	count int
	// pastLogLines has the length of each node's log before its first launch. Only a kept folder has such a log.
	pastLogLines map[string]int
}

// nodeSeed returns a seed that is different for every node and each of its lives. That includes its lives in earlier
// labs with the same folder: a replication ID that it drew again would join two unrelated histories.
func (b *Backend) nodeSeed(spec backend.LaunchSpec) uint64 {
	b.mu.Lock()
	defer b.mu.Unlock()
	if b.launches == nil {
		b.launches = &launchHistory{pastLogLines: map[string]int{}}
	}
	if b.seed == 0 {
		return 0 // the node draws one itself
	}
	pastLines := b.launches.add(spec)
	h := fnv.New64a()
	h.Write(fmt.Appendf(nil, "%d %d %s", b.seed, b.launches.count, spec.ID))
	if pastLines > 0 {
		h.Write(fmt.Append(nil, " ", pastLines))
	}
	return h.Sum64() | 1
}

func (h *launchHistory) add(spec backend.LaunchSpec) (pastLogLines int) {
	h.count++
	if _, ok := h.pastLogLines[spec.ID]; !ok {
		log, _ := os.ReadFile(spec.LogFile) // a new node has none
		h.pastLogLines[spec.ID] = bytes.Count(log, []byte("\n"))
	}
	return h.pastLogLines[spec.ID]
}
