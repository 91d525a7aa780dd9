package store

import (
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"

	"redislab/node/engine/stream"
)

// lendCase is a type of values, with what commands do to them. write must do the same for the same random numbers, whether values are lent
// or not.
type lendCase struct {
	empty func(*Limits) Value
	write func(r *rand.Rand, lim *Limits, v Value)
	read  func(r *rand.Rand, v Value)
	show  func(v Value, line func(parts ...any))
}

func randomElement(r *rand.Rand) []byte { return fmt.Appendf(nil, "element %d", r.IntN(3000)) }

var lendCases = map[string]lendCase{
	"hash": {
		empty: func(*Limits) Value { return NewHash() },
		write: func(r *rand.Rand, lim *Limits, v Value) {
			if h := v.(*Hash); r.IntN(5) < 3 {
				h.Set(lim, randomElement(r), randomElement(r))
			} else {
				h.Delete(randomElement(r))
			}
		},
		read: func(r *rand.Rand, v Value) {
			v.(*Hash).Get(randomElement(r))
			v.(*Hash).Random(r)
			v.(*Hash).Scan(r.Uint64(), func(_, _ []byte) {})
		},
		show: func(v Value, line func(...any)) {
			for f, val := range v.(*Hash).All() {
				line(string(f), string(val))
			}
		},
	},
	"set": {
		empty: func(*Limits) Value { return NewSet() },
		write: func(r *rand.Rand, lim *Limits, v Value) {
			if s := v.(*Set); r.IntN(5) < 3 {
				s.Add(lim, randomElement(r))
			} else {
				s.Remove(randomElement(r))
			}
		},
		read: func(r *rand.Rand, v Value) {
			v.(*Set).Has(randomElement(r))
			v.(*Set).Random(r, make([]byte, 20))
		},
		show: func(v Value, line func(...any)) {
			for m := range v.(*Set).All() {
				line(string(m))
			}
		},
	},
	"zset": {
		empty: func(lim *Limits) Value { return NewZSet(lim, 0) },
		write: func(r *rand.Rand, lim *Limits, v Value) {
			switch z := v.(*ZSet); r.IntN(10) {
			case 0, 1:
				z.Remove(randomElement(r))
			case 2:
				first := r.IntN(z.Len() + 1)
				z.DeleteSpan(Span{first, min(first+r.IntN(5), z.Len())})
			default:
				z.Set(lim, randomElement(r), float64(r.IntN(100)))
			}
		},
		read: func(r *rand.Rand, v Value) {
			v.(*ZSet).Rank(randomElement(r))
			v.(*ZSet).Random(r)
		},
		show: func(v Value, line func(...any)) {
			var up, down []string
			for m, score := range v.(*ZSet).All() {
				up = append(up, fmt.Sprint(score, " ", string(m)))
			}
			for m, score := range v.(*ZSet).Backward() {
				down = append(down, fmt.Sprint(score, " ", string(m)))
			}
			slices.Reverse(down)
			line(up, slices.Equal(up, down))
		},
	},
	"list": {
		empty: func(lim *Limits) Value { return NewList(lim) },
		write: func(r *rand.Rand, _ *Limits, v Value) {
			l := v.(*List)
			switch b := randomElement(r); r.IntN(12) {
			case 0, 1, 2:
				l.PushBack(b)
			case 3, 4, 5:
				l.PushFront(b)
			case 6:
				l.Insert(r.IntN(l.Len()+1), b)
			case 7:
				l.PopFront(func([]byte) {})
			case 8:
				l.PopBack(func([]byte) {})
			case 9:
				l.DeleteEqual(b, r.IntN(3), r.IntN(2) == 0)
			case 10:
				if l.Len() > 0 {
					l.Set(r.IntN(l.Len()), b)
				}
			case 11:
				if l.Len() > 1000 {
					l.Trim(r.IntN(20), l.Len()-r.IntN(20))
				}
			}
		},
		read: func(r *rand.Rand, v Value) { v.(*List).Index(r.IntN(v.Len() + 1)) },
		show: func(v Value, line func(...any)) {
			for e := range v.(*List).All() {
				line(string(e))
			}
		},
	},
	"stream": {empty: func(*Limits) Value { return NewStream() }, write: writeStream, read: readStream, show: showStream},
}

func writeStream(r *rand.Rand, lim *Limits, v Value) {
	s := v.(Stream)
	some := func() stream.ID { return stream.ID{Seq: s.Last.Seq - r.Uint64N(min(s.Last.Seq, 2000)+1)} }
	g := s.Group([]byte{'g', byte('0' + r.IntN(2))})
	if n := r.IntN(20); n < 8 || g == nil {
		_ = s.Add(lim.Stream, stream.ID{Seq: s.Last.Seq + 1}, [][]byte{[]byte("field"), randomElement(r)})
		if g == nil && n == 0 {
			s.AddGroup(fmt.Sprint("g", r.IntN(2)), stream.ID{}, 0)
		}
		return
	}
	member := []byte{'m', byte('0' + r.IntN(3))}
	m := g.Consumer(member)
	if m == nil {
		m = g.AddConsumer(string(member), 5)
	}
	switch n := r.IntN(100); {
	case n < 15:
		s.Delete(some())
	case n < 20:
		s.Trim(stream.Trim{MaxLen: uint64(max(s.Len()-r.IntN(10), 0)), Approx: r.IntN(2) == 0})
	case n < 21:
		g.RemoveConsumer(m)
	case n < 60:
		p := g.Assign(some(), m)
		p.Time, p.Count = r.Int64N(1000), p.Count+1
	case n < 70:
		m.Seen++
		g.Last = some()
	default:
		g.Ack(some())
	}
}

func readStream(r *rand.Rand, v Value) {
	s := v.(Stream)
	s.Has(stream.ID{Seq: r.Uint64N(3000)})
	for _, g := range s.Groups() {
		g.Find(stream.ID{Seq: r.Uint64N(3000)})
	}
}

func showStream(v Value, line func(...any)) {
	s := v.(Stream)
	line(s.Last, s.First(), s.MaxDeleted, s.Added, s.Len())
	for r := s.Range(stream.ID{}, stream.MaxID); r.Next(); {
		_, value := r.Pair()
		line(r.ID, string(value))
	}
	for _, g := range s.Groups() {
		line(g.Name, g.Last, g.Read, g.Pending())
		for _, m := range g.Consumers() {
			line(m.Name, m.Seen, m.Pending())
			g.Of(m)(stream.ID{}, stream.MaxID, func(id stream.ID, p *stream.Pending) bool {
				line(id, p.Time, p.Count)
				return true
			})
		}
	}
}

// valueText returns a value as text. Elements that have no order are sorted.
func (c *lendCase) valueText(v Value) string {
	var lines []string
	c.show(v, func(parts ...any) { lines = append(lines, fmt.Sprintln(parts...)) })
	switch v.(type) {
	case *Hash, *Set:
		slices.Sort(lines)
	}
	return fmt.Sprint(v.Len(), v.Encoding(), "\n", strings.Join(lines, ""))
}

// TestLentValues reads lent values while commands go on. The reader must see the value as it was when it was lent, and the value must
// become what it becomes without a reader.
func TestLentValues(t *testing.T) {
	for name, c := range lendCases {
		t.Run(name, func(t *testing.T) {
			for seed := range uint64(3) {
				testLending(t, &c, seed)
			}
		})
	}
}

func testLending(t *testing.T, c *lendCase, seed uint64) {
	lim := DefaultLimits()
	lim.Stream.NodeEntries = 7
	lim.ListSize = 40
	loans := new(Loans)
	v, alone := c.empty(&lim), c.empty(&lim)
	r, again, reads := testRand(seed), testRand(seed), testRand(seed+1000)
	write := func(times int) {
		for range times {
			c.write(r, &lim, v)
			c.write(again, &lim, alone)
			if v.Len() > 0 {
				c.read(reads, v)
			}
		}
	}
	write(3000 + reads.IntN(3000))
	type reader struct {
		want string
		got  chan string
	}
	var readers []reader
	for round := range 12 {
		want := c.valueText(v)
		loans.begin()
		lent, got := v.Lend(loans), make(chan string, 1)
		go func() { got <- c.valueText(lent) }()
		readers = append(readers, reader{want, got})
		write(reads.IntN(400))
		for len(readers) > reads.IntN(4)*(11-round)/11 { // some go on reading while the value is lent again
			if got := <-readers[0].got; got != readers[0].want {
				t.Fatalf("seed %d: lent as\n%.2000s\nread as\n%.2000s", seed, readers[0].want, got)
			}
			readers = readers[1:]
			loans.end()
		}
	}
	if c.valueText(v) != c.valueText(alone) || v.Size() != alone.Size() {
		t.Fatalf("seed %d: %d bytes\n%.2000s\ninstead of %d bytes\n%.2000s", seed, v.Size(), c.valueText(v), alone.Size(), c.valueText(alone))
	}
}

// TestLentWhileResized grows and shrinks collections across several sizes of their tables, while older states are still being read.
func TestLentWhileResized(t *testing.T) {
	for _, name := range []string{"hash", "set", "zset"} {
		c := lendCases[name]
		for _, size := range []int{1, 4, 5, 1000, 1 << 12} {
			t.Run(fmt.Sprint(name, " of ", size), func(t *testing.T) { testResizing(t, &c, size) })
		}
	}
}

func testResizing(t *testing.T, c *lendCase, size int) {
	lim := new(Limits) // hash tables from the first member on
	v, loans := c.empty(lim), new(Loans)
	loans.begin() // one that lasts, as a snapshot of many keys does
	var lent []Value
	var want []string
	resize := func(to int) {
		for v.Len() != to {
			if v.Len() < to {
				put(lim, v, fmt.Appendf(nil, "element %d", v.Len()))
			} else {
				remove(v, fmt.Appendf(nil, "element %d", v.Len()-1))
			}
			if n := v.Len(); n == to || n == size+size/3 { // also halfway through a resize
				want, lent = append(want, c.valueText(v)), append(lent, v.Lend(loans))
			}
		}
	}
	for _, to := range []int{size, 5 * size, size/20 + 1, 3 * size, 1, 2 * size} {
		resize(to)
	}
	for i := range lent {
		if got := c.valueText(lent[i]); got != want[i] {
			t.Fatalf("lent as\n%.1000s\nread as\n%.1000s", want[i], got)
		}
	}
}

func put(lim *Limits, v Value, member []byte) {
	switch v := v.(type) {
	case *Hash:
		v.Set(lim, member, member)
	case *Set:
		v.Add(lim, member)
	case *ZSet:
		v.Set(lim, member, 1)
	}
}

func remove(v Value, member []byte) {
	switch v := v.(type) {
	case *Hash:
		v.Delete(member)
	case *Set:
		v.Remove(member)
	case *ZSet:
		v.Remove(member)
	}
}

// TestLentZSetOrder checks the order of a lent sorted set, which is sorted run by run.
func TestLentZSetOrder(t *testing.T) {
	lim, r, z := DefaultLimits(), testRand(1), NewZSet(new(Limits), 0)
	for i := range 3*maxSortRun + 100 {
		z.Set(&lim, fmt.Append(nil, i), float64(r.IntN(1000)))
	}
	c := lendCases["zset"]
	if want, got := c.valueText(z), c.valueText(z.Lend(new(Loans))); got != want {
		t.Errorf("%.300s\ninstead of\n%.300s", got, want)
	}
}
