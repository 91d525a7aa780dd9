package pubsub

import (
	"iter"
	"maps"
	"slices"
)

// Hub holds all subscriptions of a node. S identifies a subscriber.
type Hub[S comparable] struct {
	Channels Topics[S] // SUBSCRIBE
	Patterns Topics[S] // PSUBSCRIBE
	Shard    Topics[S] // SSUBSCRIBE
}

// New returns an empty hub.
func New[S comparable]() *Hub[S] { return &Hub[S]{} }

// Count returns the number of all subscriptions of s. While it is above 0, a client is in the subscribed state.
func (h *Hub[S]) Count(s S) int { return h.Channels.Count(s) + h.Patterns.Count(s) + h.Shard.Count(s) }

// ConfirmationCount returns the count that confirms a change of a subscription in t: shard channels are counted separately.
func (h *Hub[S]) ConfirmationCount(t *Topics[S], s S) int {
	if t == &h.Shard {
		return h.Shard.Count(s)
	}
	return h.Channels.Count(s) + h.Patterns.Count(s)
}

// UnsubscribeAll ends all subscriptions of s.
func (h *Hub[S]) UnsubscribeAll(s S) {
	for _, t := range []*Topics[S]{&h.Channels, &h.Patterns, &h.Shard} {
		for _, name := range t.NamesOf(s) {
			t.Remove(name, s)
		}
	}
}

// Topics maps names to subscribers and back. The zero value is empty and ready.
type Topics[S comparable] struct {
	byName       map[string][]S // in the order in which they subscribed
	bySubscriber map[S]map[string]struct{}
	cachedNames  []string // the last result of Names, nil when it is out of date
}

// Add subscribes s to name and reports whether that is new.
func (t *Topics[S]) Add(name string, s S) bool {
	if _, ok := t.bySubscriber[s][name]; ok {
		return false
	}
	if t.byName == nil {
		t.byName, t.bySubscriber = map[string][]S{}, map[S]map[string]struct{}{}
	}
	if len(t.byName[name]) == 0 {
		t.cachedNames = nil
	}
	t.byName[name] = append(t.byName[name], s)
	if t.bySubscriber[s] == nil {
		t.bySubscriber[s] = map[string]struct{}{}
	}
	t.bySubscriber[s][name] = struct{}{}
	return true
}

// Remove ends the subscription of s to name and reports whether there was one.
func (t *Topics[S]) Remove(name string, s S) bool {
	if _, ok := t.bySubscriber[s][name]; !ok {
		return false
	}
	delete(t.bySubscriber[s], name)
	if len(t.bySubscriber[s]) == 0 {
		delete(t.bySubscriber, s)
	}
	members := t.byName[name]
	if len(members) == 1 {
		t.cachedNames = nil
		delete(t.byName, name)
		return true
	}
	at := slices.Index(members, s)
	t.byName[name] = slices.Delete(members, at, at+1)
	return true
}

// NamesOf returns the names s is subscribed to, sorted.
func (t *Topics[S]) NamesOf(s S) []string { return slices.Sorted(maps.Keys(t.bySubscriber[s])) }

// Count returns the number of subscriptions of s.
func (t *Topics[S]) Count(s S) int {
	if len(t.bySubscriber) == 0 {
		return 0
	}
	return len(t.bySubscriber[s])
}

// Names returns all names with at least one subscriber, sorted. The caller must not change the slice: it is kept, because each published
// message needs the names of the patterns.
func (t *Topics[S]) Names() []string {
	if t.cachedNames == nil && len(t.byName) > 0 {
		t.cachedNames = slices.Sorted(maps.Keys(t.byName))
	}
	return t.cachedNames
}

// Len returns the number of names with subscribers.
func (t *Topics[S]) Len() int { return len(t.byName) }

// NumSub returns the number of subscribers of name.
func (t *Topics[S]) NumSub(name string) int { return len(t.byName[name]) }

// Subscribers visits the subscribers of name in the order in which they subscribed.
func (t *Topics[S]) Subscribers(name string) iter.Seq[S] {
	return func(yield func(S) bool) {
		for _, s := range t.byName[name] {
			if !yield(s) {
				return
			}
		}
	}
}
