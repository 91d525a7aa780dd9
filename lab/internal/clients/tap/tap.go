// Package tap reads what a client and a node say on a connection. It matches replies with commands, shows both to
// observers, and can act before or after a command. It reads the bytes, so it works for any client:
//
//	tapped := tap.On(conn, tap.Route{Client: "client", Node: "node-1"})
//	tapped.Observe(tap.Observer{Sent: func(c tap.Command) func(resp.Value) {
//		return func(reply resp.Value) { fmt.Println(c.Name, reply) }
//	}})
//
// Some proxies also parse that traffic: package gateway translates addresses, and package netfault drops replies.
package tap

import (
	"strings"
	"time"

	"redislab/node/resp"
)

// Route names the ends of a connection.
type Route struct {
	Client, Node string
	ToSentinel   bool
	IsLabs       bool // the lab has made the client, and not the test
}

// Command is a request of a client.
type Command struct {
	Name string   // in upper case
	Args [][]byte // with the name first; for reading only
}

// Arg returns an argument, or "" if the command has too few. The name is argument 0.
func (c Command) Arg(i int) string {
	if i >= len(c.Args) {
		return ""
	}
	return string(c.Args[i])
}

// IsUnsubscribe reports whether the command ends subscriptions. A node answers it only with a [Push].
func (c Command) IsUnsubscribe() bool { return strings.HasSuffix(c.Name, "UNSUBSCRIBE") }

// IsSubscription reports whether the command begins or ends subscriptions.
func (c Command) IsSubscription() bool { return strings.HasSuffix(c.Name, "SUBSCRIBE") }

// endsDialogue reports whether replies no longer match commands after this one.
func (c Command) endsDialogue() bool {
	isReplyMode := c.Name == "CLIENT" && strings.EqualFold(c.Arg(1), "reply")
	return isReplyMode || c.Name == "SYNC" || c.Name == "PSYNC" || c.Name == "MONITOR"
}

// Push is a message for a subscriber, or the confirmation that a subscription has begun or ended.
type Push struct {
	Name         string // in lower case: "message", "psubscribe"
	Subscription string // the channel or pattern that the client has asked for
	Channel      string
	Payload      resp.Value
}

// IsMessage reports whether somebody has published the push.
func (p Push) IsMessage() bool { return strings.HasSuffix(p.Name, "message") }

// Observer follows one connection. Any of its functions may be nil. They are called one at a time, and must neither
// wait nor use the connection.
type Observer struct {
	// Sent is called when a command leaves for the node. Its result, unless nil, is called with the reply. The reply to
	// a subscription is its first confirmation.
	Sent func(Command) (replied func(resp.Value))

	Pushed     func(Push)
	Read       func(n int, err error) // after each read
	Unreadable func()                 // bytes have passed that can't be matched, as after MONITOR or under TLS
	Ended      func(byNode bool)      // once; byNode is also true if the network has ended the connection
	Closed     func()                 // the owner has called Close

	// Delay returns how long a write that begins with the command takes to arrive. Only the network in memory has that.
	Delay func(Command) time.Duration
}
