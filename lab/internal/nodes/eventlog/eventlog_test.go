package eventlog

import (
	"strconv"
	"testing"

	"redislab/lab/view"
)

func TestSlowSubscriberMissesTheOldest(t *testing.T) {
	var s Stream
	slow, cancel := s.Subscribe()
	defer cancel()
	for i := range 3 * subscriberBuffer {
		s.Publish(view.Event{Kind: strconv.Itoa(i)})
	}
	s.Close()
	first, n, last := uint64(0), 0, uint64(0)
	for e := range slow {
		if first == 0 {
			first = e.Seq
		}
		if last != 0 && e.Seq != last+1 {
			t.Fatalf("event %d after %d, want no gap", e.Seq, last)
		}
		last = e.Seq
		n++
	}
	if first != 2*subscriberBuffer+1 || n != subscriberBuffer || last != 3*subscriberBuffer {
		t.Errorf("%d events, from %d to %d; want first = %v, n = %v, last = %v", n, first, last, 2*subscriberBuffer+1, subscriberBuffer, 3*subscriberBuffer)
	}
}

func TestStreamKeepsTheLatest(t *testing.T) {
	var s Stream
	for range 5*maxEvents + 7 {
		s.Publish(view.Event{})
	}
	kept := s.Events()
	if len(kept) != maxEvents || kept[len(kept)-1].Seq != 5*maxEvents+7 || kept[0].Seq != 4*maxEvents+8 {
		t.Errorf("%d events, from %d to %d; want len(kept) = %v, kept[len(kept)-1].Seq = %v, kept[0].Seq = %v", len(kept), kept[0].Seq, kept[len(kept)-1].Seq, maxEvents, 5*maxEvents+7, 4*maxEvents+8)
	}
}

func TestClosedStream(t *testing.T) {
	var s Stream
	before, cancel := s.Subscribe()
	s.Close()
	cancel()
	s.Publish(view.Event{})
	after, _ := s.Subscribe()
	for _, ch := range []<-chan view.Event{before, after} {
		if e, open := <-ch; open {
			t.Errorf("got %+v, want a closed channel", e)
		}
	}
	if n := len(s.Events()); n != 0 {
		t.Errorf("%d events, want 0", n)
	}
}

func TestEventsDoNotShareFields(t *testing.T) {
	var s Stream
	fields := map[string]string{"a": "1"}
	s.Publish(view.Event{Fields: fields})
	fields["a"] = "2"
	if got := s.Events()[0].Fields["a"]; got != "1" {
		t.Errorf("the event has changed to %q, want %q", got, "1")
	}
}
