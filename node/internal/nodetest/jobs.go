package nodetest

import (
	"reflect"
	"slices"
	"strings"
	"sync"

	"redislab/node"
	"redislab/node/internal/part/storage"
)

// heldJobs lets a node's background jobs go on only when a step says so.
type heldJobs struct {
	mu       sync.Mutex
	jobs     []*heldJob // oldest first
	released bool
}

type heldJob struct {
	name string
	turn chan struct{} // nil unless the job waits
}

// holdJobs holds the jobs that the node starts from now on, until it is killed.
func holdJobs(n *node.Node) *heldJobs {
	field := reflect.ValueOf(n).Elem().FieldByName("disk") // the node's API has no place for a scheduler
	disk := reflect.NewAt(field.Type(), field.Addr().UnsafePointer()).Interface().(*storage.Disk)
	h := &heldJobs{}
	if disk.Enter() {
		disk.Scheduler = h.add
		disk.Leave()
	}
	return h
}

func (h *heldJobs) add(name string) (awaitTurn func()) {
	h.mu.Lock()
	defer h.mu.Unlock()
	job := &heldJob{name: name}
	h.jobs = append(h.jobs, job)
	return func() { <-h.nextTurn(job) }
}

func (h *heldJobs) nextTurn(job *heldJob) <-chan struct{} {
	h.mu.Lock()
	defer h.mu.Unlock()
	turn := make(chan struct{})
	if h.released {
		close(turn)
	} else {
		job.turn = turn
	}
	return turn
}

// waiting returns the jobs that wait for a turn. The caller holds mu.
func (h *heldJobs) waiting() []*heldJob {
	return slices.DeleteFunc(slices.Clone(h.jobs), func(job *heldJob) bool { return job.turn == nil })
}

// names lists the waiting jobs, oldest first.
func (h *heldJobs) names() string {
	h.mu.Lock()
	defer h.mu.Unlock()
	var names []string
	for _, job := range h.waiting() {
		names = append(names, job.name)
	}
	return strings.Join(names, " ")
}

// giveTurn lets the waiting job with this index take one step.
func (h *heldJobs) giveTurn(index int64) {
	h.mu.Lock()
	defer h.mu.Unlock()
	job := h.waiting()[index]
	close(job.turn)
	job.turn = nil
}

// release lets all jobs run freely. It does nothing if h is nil.
func (h *heldJobs) release() {
	if h == nil {
		return
	}
	h.mu.Lock()
	defer h.mu.Unlock()
	h.released = true
	for _, job := range h.waiting() {
		close(job.turn)
		job.turn = nil
	}
}
