package metrics

import (
	"maps"
	"slices"
)

// maxSamplesPerEvent is the number of spikes kept for each event.
const maxSamplesPerEvent = 160

// Sample is the worst latency of one second.
type Sample struct{ At, Ms int64 }

// Series holds the spikes of one kind of event, oldest sample first.
type Series struct {
	Samples    []Sample
	Worst      int64 // ms, of all time
	Sum, Count int64 // of all events, also those whose sample is gone
}

// Latency keeps the spikes of each kind of event. The zero value is empty and ready.
type Latency struct{ events map[string]*Series }

// Add records that an event took ms milliseconds. It keeps only the worst sample of each second.
func (l *Latency) Add(unixSeconds int64, event string, ms int64) {
	if l.events == nil {
		l.events = map[string]*Series{}
	}
	s := l.events[event]
	if s == nil {
		s = &Series{}
		l.events[event] = s
	}
	s.Worst, s.Sum, s.Count = max(s.Worst, ms), s.Sum+ms, s.Count+1
	if last := len(s.Samples) - 1; last >= 0 && s.Samples[last].At == unixSeconds {
		s.Samples[last].Ms = max(s.Samples[last].Ms, ms)
		return
	}
	if len(s.Samples) == maxSamplesPerEvent {
		s.Samples = slices.Delete(s.Samples, 0, 1)
	}
	s.Samples = append(s.Samples, Sample{unixSeconds, ms})
}

// Events returns the names of the recorded events, sorted.
func (l *Latency) Events() []string { return slices.Sorted(maps.Keys(l.events)) }

// Series returns the spikes of an event, nil if there are none.
func (l *Latency) Series(event string) *Series { return l.events[event] }

// Reset forgets the named events, or all of them if there are no names, and returns how many it has forgotten.
func (l *Latency) Reset(events ...string) int {
	before := len(l.events)
	if len(events) == 0 {
		clear(l.events)
	}
	for _, event := range events {
		delete(l.events, event)
	}
	return before - len(l.events)
}
