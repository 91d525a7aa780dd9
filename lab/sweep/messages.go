package sweep

import (
	"slices"
	"sync"
	"time"

	"redislab/lab/internal/clients/story"
	"redislab/lab/internal/clients/tap"
	"redislab/lab/internal/clients/traffic"
)

// messageCommand stands for the command in a point that is a message for a subscriber.
const messageCommand = "message"

func (p point) isMessage() bool { return p.command == messageCommand }

// readMessage returns the point at which a message can be lost.
func (r pointReader) readMessage(message tap.Push) *point {
	return &point{
		node: r.route.Node, command: messageCommand, key: message.Channel, text: story.MessageText(message),
		kind: traffic.Subscribed, inCluster: r.inCluster, viaAddress: r.viaAddress,
	}
}

// watchMessages shows the trigger the messages of a connection, and withholds the one to strike.
func (c *Case) watchMessages(conn *tap.Conn, reader pointReader) {
	if conn.ToSentinel {
		return
	}
	conn.Observe(tap.Observer{Pushed: c.subscriptions.notePush})
	conn.ActOnMessages(func(message tap.Push) (instead func()) {
		p := reader.readMessage(message)
		strikes, err := c.trigger.noteMessage(p)
		if err != nil {
			c.abort(err)
		}
		if !strikes {
			return nil
		}
		return func() { c.applyFault(conn, p) }
	})
}

// deliveryTime is enough for a subscription or a message to arrive, also over the cluster bus.
const deliveryTime = 100 * time.Millisecond

// awaitDeliveries keeps the set-up's messages out of the operation, and the operation's in it. No reply says that a
// message is under way.
func (c *Case) awaitDeliveries() {
	if c.trigger.strikesMessages {
		time.Sleep(deliveryTime)
	}
}

// catchUpTime is how long a service has to read what it has missed, once it has subscribed again.
const catchUpTime = time.Second

// loseMessage breaks the connection whose message the tap has withheld. The checks then wait for the client's return.
func (h hit) loseMessage() error {
	renewed := h.subscriptions.next()
	h.faults.Go(func() {
		select {
		case <-renewed:
			_ = h.lab.Clock().Sleep(h.aborted, catchUpTime) // Case.Run reports an abort
		case <-time.After(h.settings.outage):
		case <-h.aborted.Done():
		}
	})
	return h.breakConnection()
}

// subscriptions follows what Redis confirms to the swept client.
type subscriptions struct {
	mu      sync.Mutex
	awaited chan struct{} // nil if nobody waits
}

// next returns a channel that is closed when the next subscription begins.
func (s *subscriptions) next() <-chan struct{} {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.awaited = make(chan struct{})
	return s.awaited
}

func (s *subscriptions) notePush(p tap.Push) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.awaited != nil && slices.Contains([]string{"subscribe", "psubscribe", "ssubscribe"}, p.Name) {
		close(s.awaited)
		s.awaited = nil
	}
}

const noMessages = "no message has reached the swept client during the operation. " +
	"Give the subscriber c.Dialer() or c.Addresses(), and publish inside c.Run.\n" +
	`Keyspace notifications also need a setting such as lab.Set("notify-keyspace-events", "KEA")`
