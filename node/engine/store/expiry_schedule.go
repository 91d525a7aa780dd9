package store

import (
	"container/heap"
	"unsafe"
)

// expirySchedule holds a time for each of some names, and knows which one is first. The zero value is empty and ready.
type expirySchedule struct {
	byName Dict[*deadline]
	heap   deadlineHeap
}

// deadline is an entry of a schedule. Only index ever changes, so the rest may be read while the schedule is lent.
type deadline struct {
	name  string
	at    int64
	index int // in the heap
}

// deadlineSize is the memory of a deadline with its places in the table and in the heap. The name's bytes belong to somebody else.
const deadlineSize = int(unsafe.Sizeof(deadline{})+unsafe.Sizeof(Entry[*deadline]{})) + 2*8

// len returns the number of names. s may be nil.
func (s *expirySchedule) len() int {
	if s == nil {
		return 0
	}
	return s.byName.Len()
}

// earliest returns the earliest entry of a schedule that is not empty.
func (s *expirySchedule) earliest() *deadline { return s.heap[0] }

// get returns the time of a name, or 0.
func (s *expirySchedule) get(name string) int64 {
	if e := s.byName.FindString(name); e != nil {
		return e.Val.at
	}
	return 0
}

// set adds a name or changes its time. It keeps name without a copy.
func (s *expirySchedule) set(name string, at int64) {
	e, added := s.byName.Insert(name)
	d := &deadline{name: e.Key(), at: at}
	if added {
		heap.Push(&s.heap, d)
	} else {
		d.index = e.Val.index
		s.heap[d.index] = d
		heap.Fix(&s.heap, d.index)
	}
	e.Val = d
}

// remove removes a name and reports whether it was there.
func (s *expirySchedule) remove(name string) bool {
	e := s.byName.DeleteString(name)
	if e != nil {
		heap.Remove(&s.heap, e.Val.index)
	}
	return e != nil
}

func (s *expirySchedule) clone() *expirySchedule {
	c := &expirySchedule{heap: make(deadlineHeap, len(s.heap))}
	c.byName.Expect(len(s.heap))
	for i, d := range s.heap {
		clone := *d
		e, _ := c.byName.Insert(d.name)
		e.Val, c.heap[i] = &clone, &clone
	}
	return c
}

// readOnlyView returns a view for len, first and get: see Object.LendValue.
func (s *expirySchedule) readOnlyView(l *Loans) *expirySchedule {
	lent := &expirySchedule{byName: *s.byName.Lend(l)}
	if len(s.heap) > 0 {
		lent.heap = deadlineHeap{s.earliest()}
	}
	return lent
}

// deadlineHeap implements heap.Interface, with the earliest on top.
type deadlineHeap []*deadline

func (h deadlineHeap) Len() int           { return len(h) }
func (h deadlineHeap) Less(i, j int) bool { return h[i].at < h[j].at }

func (h deadlineHeap) Swap(i, j int) {
	h[i], h[j] = h[j], h[i]
	h[i].index, h[j].index = i, j
}

func (h *deadlineHeap) Push(x any) {
	d := x.(*deadline)
	d.index = len(*h)
	*h = append(*h, d)
}

// Pop also frees memory when most of the heap is unused.
func (h *deadlineHeap) Pop() any {
	last := len(*h) - 1
	d := (*h)[last]
	(*h)[last] = nil
	if *h = (*h)[:last]; cap(*h) > 64 && last < cap(*h)/8 {
		*h = append(deadlineHeap(nil), *h...)
	}
	return d
}
