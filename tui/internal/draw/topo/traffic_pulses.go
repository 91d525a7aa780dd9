package topo

import (
	"fmt"
	"time"

	"redislab/lab/view"
)

// pulseSymbol is the sign for something that travels along a link.
const pulseSymbol = '◆'

// traffic records what moves along the links from one view of the lab to the next. The zero value shows no movement.
type traffic struct{ pulseByLink map[string]pulse }

// pulse is the moving sign on a link. It moves one step with each view in which the count has grown.
type pulse struct {
	commandCount int64     // number of commands or writes so far
	lastGrewAt   time.Time // when the count last grew, on the lab's clock
	step         int
	visible      bool
}

// pulseDuration is how long a sign stays if nothing follows. Without it, a second view right after the first would remove the sign.
const pulseDuration = 300 * time.Millisecond

// add evaluates the next view: the commands that nodes answered to clients, and the writes that replicas received.
func (t *traffic) add(v view.View) {
	next := map[string]pulse{}
	for i, c := range v.Clients {
		next[clientLinkKey(i, c)] = t.pulseByLink[clientLinkKey(i, c)].withCount(int64(c.Sent-c.Failed), v.At)
	}
	for _, n := range v.Nodes {
		if master := v.Node(n.MasterID); linkStateOf(n) == linkUp && n.Answers() && (master.ID == "" || master.Answers()) {
			next[n.ID] = t.pulseByLink[n.ID].withCount(n.Changes, v.At)
		}
	}
	t.pulseByLink = next
}

func clientLinkKey(i int, c view.ClientView) string { return fmt.Sprint(i, " ", c.Name) }

// withCount returns the pulse for a new count. The first count shows no movement. Neither does a lower one: the count restarts when a
// node saves its data.
func (p pulse) withCount(count int64, now time.Time) pulse {
	switch {
	case !p.lastGrewAt.IsZero() && count > p.commandCount:
		p.step++
		if !p.visible {
			p.step = 0
		}
		p.lastGrewAt, p.visible = now, true
	case now.Sub(p.lastGrewAt) >= pulseDuration:
		p.lastGrewAt, p.visible = now, false
	}
	p.commandCount = count
	return p
}

// arrow returns the arrow of a client's link, with the sign on one of the four cells before its head.
func (p pulse) arrow() string {
	symbols := []rune("────▶")
	if p.visible {
		symbols[p.step%4] = pulseSymbol
	}
	return string(symbols)
}

// progress returns how far along its link the sign is, from 0 to 1; less than 0 if there is no sign.
func (p pulse) progress() float64 {
	if !p.visible {
		return -1
	}
	return float64(p.step%5+1) / 6
}
