package sweep

import (
	"strings"
	"time"

	"redislab/lab"
	"redislab/lab/internal/tap"
	"redislab/lab/view"
)

// hit is a case at the moment when its fault strikes. Its methods are the faults.
type hit struct {
	*Case
	conn *tap.Conn
	at   point
}

func (h hit) breakConnection() error {
	h.conn.Break()
	return nil
}

// loseRetries lets an operation see one command fail for good, and go on with the next.
func (h hit) loseRetries() error {
	h.client.setLostCommand(h.at.text)
	h.later(h.settings.outage, func() error {
		h.client.setLostCommand("")
		return nil
	})
	return h.breakConnection()
}

// staySilent has nothing to do, since the tap withholds the reply.
func (hit) staySilent() error { return nil }

func (h hit) killClient() error {
	h.client.kill()
	return nil
}

// maxRivalWait is how long the operation waits for a rival that blocks.
const maxRivalWait = time.Second

func (h hit) runRival() error {
	select {
	case <-h.rival():
	case <-time.After(maxRivalWait):
		letOthersRun() // the rival may have a timer for the same instant
	}
	return nil
}

func (h hit) startRival() error {
	h.rival()
	letOthersRun()
	return nil
}

func (h hit) runRivalAndLoseReply() error {
	defer h.conn.Break()
	return h.runRival()
}

// maxStall is the longest time to live that a stalled client outlasts. Leases are shorter, and records of finished
// work are longer.
const maxStall = 5 * time.Minute

// runRivalAfterExpiry lets real simulated time pass, so that a client can notice on its own clock that a lease is over.
func (h hit) runRivalAfterExpiry() error {
	defer h.client.stall()()
	var longest time.Duration
	for _, n := range h.masters() {
		ttls, err := h.timesToLive(n)
		if err != nil {
			return err
		}
		for _, ttl := range ttls {
			if ttl <= maxStall {
				longest = max(longest, ttl)
			}
		}
	}
	if longest == 0 {
		return errUnfit
	}
	time.Sleep(longest + 2*time.Millisecond) // a key lives until its last millisecond is over
	return h.runRival()
}

// timesToLive returns those of the keys in all of a node's databases. They are negative for keys that don't expire.
func (h hit) timesToLive(n *lab.Node) (ttls []time.Duration, err error) {
	info, err := h.do(n, "INFO", "keyspace")
	if err != nil {
		return nil, err
	}
	reset := []string{"SELECT", "0"} // the lab shares this connection
	for name := range view.ParseInfo(info.Text) {
		commands := [][]string{{"SELECT", strings.TrimPrefix(name, "db")}}
		replies, err := n.Probe(h.aborted, commands[0], []string{"KEYS", "*"}, reset)
		if err != nil {
			return nil, err
		}
		for _, key := range replies[1].Strings() {
			commands = append(commands, []string{"PTTL", key})
		}
		replies, err = n.Probe(h.aborted, append(commands, reset)...)
		if err != nil {
			return nil, err
		}
		for _, ttl := range replies[1:len(commands)] {
			ttls = append(ttls, time.Duration(ttl.Int)*time.Millisecond)
		}
	}
	return ttls, nil
}
