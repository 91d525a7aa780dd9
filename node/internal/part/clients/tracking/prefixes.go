package tracking

import (
	"cmp"
	"slices"
)

// Prefixes holds the prefixes that clients track (CLIENT TRACKING … BCAST). The zero value is empty and ready to use.
type Prefixes struct {
	byName          map[string]prefix
	clientsByPrefix map[string][]uint64 // the clients of the prefixes that have several, sorted
	countsByLength  []lengthCount       // lengths of the names, the shortest first
	changed         []*changedKeys      // since the last TakeInvalidations
}

// prefix is small, because one client may have very many.
type prefix struct {
	client  uint64       // the only client, or several if the clients are in shared
	changes *changedKeys // nil for none
}

// multipleClients stands for more than one client. No client has this ID.
const multipleClients = 0

// changedKeys holds the keys that have changed under a prefix, each with the client that changed it last.
type changedKeys struct {
	name string
	keys map[string]uint64
}

// lengthCount says how many names have a length.
type lengthCount struct{ length, count int }

// Invalidation is what has changed under one prefix.
type Invalidation struct {
	Clients []uint64 // those to tell
	Keys    []Change // sorted by name
}

// Change is a key and the client that changed it last, 0 for none.
type Change struct {
	Key string
	By  uint64
}

// adjustLengthCount adds more, which may be negative, to the number of names of a length.
func (p *Prefixes) adjustLengthCount(bytes, more int) {
	at, found := slices.BinarySearchFunc(p.countsByLength, bytes, func(l lengthCount, bytes int) int { return cmp.Compare(l.length, bytes) })
	if !found {
		p.countsByLength = slices.Insert(p.countsByLength, at, lengthCount{length: bytes})
	}
	if p.countsByLength[at].count += more; p.countsByLength[at].count == 0 {
		p.countsByLength = slices.Delete(p.countsByLength, at, at+1)
	}
}

// Add starts to track all keys that begin with name for a client.
func (p *Prefixes) Add(name string, client uint64) {
	p1, known := p.byName[name]
	switch {
	case !known:
		if p.byName == nil {
			p.byName = map[string]prefix{}
		}
		p.byName[name] = prefix{client: client}
		p.adjustLengthCount(len(name), 1)
	case p1.client == multipleClients:
		if place, found := slices.BinarySearch(p.clientsByPrefix[name], client); !found {
			p.clientsByPrefix[name] = slices.Insert(p.clientsByPrefix[name], place, client)
		}
	case p1.client != client:
		if p.clientsByPrefix == nil {
			p.clientsByPrefix = map[string][]uint64{}
		}
		p.clientsByPrefix[name] = []uint64{min(p1.client, client), max(p1.client, client)}
		p1.client = multipleClients
		p.byName[name] = p1
	}
}

// Remove undoes Add. Changes of which the client was not notified yet are dropped.
func (p *Prefixes) Remove(name string, client uint64) {
	p1, known := p.byName[name]
	switch {
	case !known:
	case p1.client == multipleClients:
		list := p.clientsByPrefix[name]
		if place, found := slices.BinarySearch(list, client); found {
			list = slices.Delete(list, place, place+1)
		}
		if p.clientsByPrefix[name] = list; len(list) == 1 {
			delete(p.clientsByPrefix, name)
			p1.client = list[0]
			p.byName[name] = p1
		}
	case p1.client == client:
		p.adjustLengthCount(len(name), -1)
		if delete(p.byName, name); len(p.byName) == 0 {
			p.byName, p.clientsByPrefix = nil, nil // a map keeps the memory of all that it ever held
		}
	}
}

// RecordChange records that a client, 0 for none, has changed key.
func (p *Prefixes) RecordChange(key []byte, by uint64) {
	for _, l := range p.countsByLength {
		if l.length > len(key) {
			return
		}
		p1, known := p.byName[string(key[:l.length])]
		if !known {
			continue
		}
		if p1.changes == nil {
			name := string(key[:l.length])
			p1.changes = &changedKeys{name, map[string]uint64{}}
			p.byName[name] = p1
			p.changed = append(p.changed, p1.changes)
		}
		p1.changes.keys[string(key)] = by
	}
}

// TakeInvalidations returns what has changed since the last call, in the order of the prefixes.
func (p *Prefixes) TakeInvalidations() (all []Invalidation) {
	if len(p.changed) == 0 {
		return nil
	}
	slices.SortFunc(p.changed, func(a, b *changedKeys) int { return cmp.Compare(a.name, b.name) })
	for _, c := range p.changed {
		p1 := p.byName[c.name]
		if p1.changes != c {
			continue // the prefix was removed meanwhile
		}
		p1.changes = nil
		p.byName[c.name] = p1
		news := Invalidation{Clients: []uint64{p1.client}, Keys: make([]Change, 0, len(c.keys))}
		if p1.client == multipleClients {
			news.Clients = slices.Clone(p.clientsByPrefix[c.name])
		}
		for key, by := range c.keys {
			news.Keys = append(news.Keys, Change{key, by})
		}
		slices.SortFunc(news.Keys, func(a, b Change) int { return cmp.Compare(a.Key, b.Key) })
		all = append(all, news)
	}
	clear(p.changed)
	p.changed = p.changed[:0]
	return all
}

// Len returns the number of prefixes.
func (p *Prefixes) Len() int { return len(p.byName) }
