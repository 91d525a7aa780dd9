package topo

import (
	"fmt"
	"time"

	"redislab/lab/view"
)

// pulseSymbol is the sign for something that travels along a link.
const pulseSymbol = '◆'

// traffic records what moves along the links from one view of the lab to the next. The zero value shows no movement.
type traffic struct{ links map[string]pulse }

// pulse is the moving sign on a link. It moves one step with each view in which the count has grown.
type pulse struct {
	count int64     // number of commands or writes so far
	at    time.Time // when the count last grew, on the lab's clock
	step  int
	shown bool
}

// pulseDuration is how long a sign stays if nothing follows. Without it, a second view right after the first would remove the sign.
const pulseDuration = 300 * time.Millisecond

// add evaluates the next view: the commands that nodes answered to clients, and the writes that replicas received.
func (t *traffic) add(v view.View) {
	next := map[string]pulse{}
	for i, c := range v.Clients {
		next[clientLink(i, c)] = t.links[clientLink(i, c)].to(int64(c.Sent-c.Failed), v.At)
	}
	for _, n := range v.Nodes {
		if linkOf(n) == linkUp {
			next[n.ID] = t.links[n.ID].to(n.Changes, v.At)
		}
	}
	t.links = next
}

func clientLink(i int, c view.ClientView) string { return fmt.Sprint(i, " ", c.Name) }

// to returns the pulse for a new count. The first count shows no movement. Neither does a lower one: the count restarts when a
// node saves its data.
func (p pulse) to(count int64, now time.Time) pulse {
	switch {
	case !p.at.IsZero() && count > p.count:
		p.step++
		if !p.shown {
			p.step = 0
		}
		p.at, p.shown = now, true
	case now.Sub(p.at) >= pulseDuration:
		p.at, p.shown = now, false
	}
	p.count = count
	return p
}

// on puts the sign on a link's cells, at one of up to four positions. On a single cell it blinks.
func (p pulse) on(cells string) string {
	symbols := []rune(cells)
	places := max(2, min(4, len(symbols)))
	if at := (p.step%places*len(symbols) + places - 1) / places; p.shown && at < len(symbols) {
		symbols[at] = pulseSymbol
	}
	return string(symbols)
}

// progress returns how far along its link the sign is, from 0 to 1; less than 0 if there is no sign.
func (p pulse) progress() float64 {
	if !p.shown {
		return -1
	}
	return float64(p.step%5+1) / 6
}
