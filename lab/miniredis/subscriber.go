package miniredis

import (
	"bufio"
	"cmp"
	"maps"
	"net"
	"slices"
	"sync"

	"redislab/node"
	"redislab/node/redis/glob"
	"redislab/node/resp"
)

// PubsubMessage is a message on a channel that a [Subscriber] has subscribed to.
type PubsubMessage struct {
	Channel string
	Message string
}

// PubsubPmessage is a message on a channel that matches a pattern of a [Subscriber].
type PubsubPmessage struct {
	Pattern string
	Channel string
	Message string
}

// Publish sends a message, and returns how many subscriptions get it.
func (m *Miniredis) Publish(channel, message string) int {
	return int(m.must("PUBLISH", channel, message).Int)
}

// PubSubChannels returns the sorted channels that have subscribers and match a pattern. "" matches all.
func (m *Miniredis) PubSubChannels(pattern string) []string {
	return slices.Sorted(slices.Values(m.must("PUBSUB", "CHANNELS", cmp.Or(pattern, "*")).Strings()))
}

// PubSubNumPat returns how many patterns have subscribers.
func (m *Miniredis) PubSubNumPat() int { return int(m.must("PUBSUB", "NUMPAT").Int) }

// PubSubNumSub returns how many subscribers each of the channels has.
func (m *Miniredis) PubSubNumSub(channels ...string) map[string]int {
	counts := map[string]int{}
	for _, channel := range channels {
		counts[channel] = int(m.must("PUBSUB", "NUMSUB", channel).Items[1].Int)
	}
	return counts
}

// Subscriber receives published messages without a client. Messages wait until they are read, in the order in which they were published.
type Subscriber struct {
	mu                 sync.Mutex
	channels, patterns map[string]bool

	session   *node.Session // nil if the server was closed
	messages  chan PubsubMessage
	pmessages chan PubsubPmessage
	ended     chan struct{} // closed by Close and by the end of the connection
	conn      net.Conn
	sending   sync.RWMutex // read-locked by Publish, so that the channels stay open
}

// NewSubscriber returns a subscriber without subscriptions. It lasts until its own Close or that of the server.
func (m *Miniredis) NewSubscriber() *Subscriber {
	conn, served := net.Pipe()
	s := &Subscriber{
		conn: conn, messages: make(chan PubsubMessage), pmessages: make(chan PubsubPmessage), ended: make(chan struct{}),
		channels: map[string]bool{}, patterns: map[string]bool{}, session: m.Server().ServeOwn(served),
	}
	go func() {
		if s.session != nil {
			s.session.Wait()
		}
		close(s.ended)
	}()
	go s.receive()
	return s
}

func (s *Subscriber) receive() {
	r := bufio.NewReader(s.conn)
	for v, err := resp.ReadValue(r); err == nil; v, err = resp.ReadValue(r) {
		if words := v.Strings(); words[0] == "message" {
			send(s, s.messages, PubsubMessage{words[1], words[2]})
		} else {
			send(s, s.pmessages, PubsubPmessage{words[1], words[2], words[3]})
		}
	}
	s.sending.Lock()
	defer s.sending.Unlock()
	<-s.ended
	close(s.messages)
	close(s.pmessages)
}

// send waits until a message is read, and returns 1. It returns 0 if the subscriber ends first.
func send[M any](s *Subscriber, to chan<- M, message M) int {
	s.sending.RLock()
	defer s.sending.RUnlock()
	select {
	case <-s.ended: // to may be closed
		return 0
	default:
	}
	select {
	case to <- message:
		return 1
	case <-s.ended:
		return 0
	}
}

// Close ends all subscriptions, and closes the channels of Messages and Pmessages.
func (s *Subscriber) Close() {
	s.conn.Close()
	<-s.ended
}

// Messages returns the messages for Subscribe.
func (s *Subscriber) Messages() <-chan PubsubMessage { return s.messages }

// Pmessages returns the messages for Psubscribe.
func (s *Subscriber) Pmessages() <-chan PubsubPmessage { return s.pmessages }

// Subscribe adds a channel, and returns Count.
func (s *Subscriber) Subscribe(c string) int { return s.change("SUBSCRIBE", s.channels, c, true) }

// Unsubscribe removes a channel, and returns Count.
func (s *Subscriber) Unsubscribe(c string) int { return s.change("UNSUBSCRIBE", s.channels, c, false) }

// Psubscribe adds a pattern, and returns Count.
func (s *Subscriber) Psubscribe(pat string) int { return s.change("PSUBSCRIBE", s.patterns, pat, true) }

// Punsubscribe removes a pattern, and returns Count.
func (s *Subscriber) Punsubscribe(pat string) int {
	return s.change("PUNSUBSCRIBE", s.patterns, pat, false)
}

func (s *Subscriber) change(command string, names map[string]bool, name string, add bool) int {
	s.mu.Lock()
	defer s.mu.Unlock()
	if names[name] = true; !add {
		delete(names, name)
	}
	select {
	case <-s.ended:
	default:
		if s.session != nil {
			s.session.Do(0, command, name)
		}
	}
	return len(s.channels) + len(s.patterns)
}

// Count returns the number of channels and patterns.
func (s *Subscriber) Count() int { return len(s.Channels()) + len(s.Patterns()) }

// Channels returns the subscribed channels, sorted.
func (s *Subscriber) Channels() []string { return s.sorted(s.channels) }

// Patterns returns the subscribed patterns, sorted.
func (s *Subscriber) Patterns() []string { return s.sorted(s.patterns) }

func (s *Subscriber) sorted(names map[string]bool) []string {
	s.mu.Lock()
	defer s.mu.Unlock()
	return slices.Sorted(maps.Keys(names))
}

// Publish sends a message to this subscriber only, and waits until it is read. It returns how many subscriptions have matched.
func (s *Subscriber) Publish(c, msg string) (count int) {
	if slices.Contains(s.Channels(), c) {
		count += send(s, s.messages, PubsubMessage{c, msg})
	}
	for _, pattern := range s.Patterns() {
		if glob.Match(pattern, c, false) {
			count += send(s, s.pmessages, PubsubPmessage{pattern, c, msg})
		}
	}
	return count
}
