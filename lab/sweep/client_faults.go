package sweep

import (
	"strings"
	"time"

	"redislab/lab"
	"redislab/lab/internal/clients/tap"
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
	h.client.setLostCommand(h.at.fingerprint)
	h.later(h.settings.outage, func() error {
		h.client.setLostCommand(nil)
		return nil
	})
	return h.breakConnection()
}

// staySilent leaves it to the tap to withhold the reply.
func (h hit) staySilent() error {
	h.limitSilence(h.breakConnection)
	return nil
}

func (h hit) killClient() error {
	h.client.kill()
	return nil
}

func (h hit) cancelContext() error {
	h.client.cancel()
	return nil
}

// maxRivalWait is how long the operation waits for a rival that blocks.
const maxRivalWait = time.Second

func (h hit) runRival() error {
	h.awaitRivalStart()
	select {
	case <-h.rival():
	case <-time.After(maxRivalWait):
		h.letOthersRun() // the rival may have a timer for the same instant
	}
	return nil
}

func (h hit) startRival() error {
	h.awaitRivalStart()
	h.letOthersRun()
	return nil
}

func (h hit) runRivalAndLoseReply() error {
	defer h.conn.Break()
	return h.runRival()
}

// maxStall is the longest time to live that a stalled client outlasts. Leases are shorter, and records of finished
// work are longer.
const maxStall = 5 * time.Minute

func (h hit) expireKeys() error {
	defer h.client.stall()()
	return h.awaitExpiry()
}

func (h hit) runRivalAfterExpiry() error {
	defer h.client.stall()()
	if err := h.awaitExpiry(); err != nil {
		return err
	}
	return h.runRival()
}

// awaitExpiry lets the time really pass, so that a client can notice on its own clock that a lease is over.
func (h hit) awaitExpiry() error {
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
		return nothingExpires
	}
	if h.settings.isShort && longest > h.settings.maxShortWait() {
		return expiresTooLate
	}
	return h.lab.Clock().Sleep(h.aborted, longest+2*time.Millisecond) // a key lives until its last millisecond is over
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
		replies, err := n.Part().Probe(h.aborted, commands[0], []string{"KEYS", "*"}, reset)
		if err != nil {
			return nil, err
		}
		for _, key := range replies[1].Strings() {
			commands = append(commands, []string{"PTTL", key})
		}
		replies, err = n.Part().Probe(h.aborted, append(commands, reset)...)
		if err != nil {
			return nil, err
		}
		for _, ttl := range replies[1:len(commands)] {
			ttls = append(ttls, time.Duration(ttl.Int)*time.Millisecond)
		}
	}
	return ttls, nil
}
