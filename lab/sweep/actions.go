package sweep

import (
	"errors"
	"fmt"
	"time"

	"redislab/lab"
	"redislab/lab/internal/clients/story"
	"redislab/lab/internal/clients/tap"
	"redislab/node/resp"
)

var errUnreadable = errors.New("the sweep can't follow the client's commands after CLIENT REPLY or MONITOR, " +
	"or under TLS of its own. For TLS, use sweep.Lab(lab.WithTLS())")

// watch shows the trigger the commands of a connection, and plays the fault at its moment.
func (c *Case) watch(conn *tap.Conn, reader pointReader) {
	node := c.lab.Node(conn.Node) // nil for the endpoint
	reader.route, reader.inCluster = conn.Route, node != nil && node.Spec().Cluster
	conn.Observe(tap.Observer{Unreadable: func() { c.abort(errUnreadable) }})
	c.watchMessages(conn, reader)
	conn.Act(func(command tap.Command) (action tap.Action) {
		p, strikes, err := c.trigger.noteCommand(&reader, command)
		c.checks.noteCommand(command, p)
		apply := func() { c.applyFault(conn, p) }
		switch {
		case err != nil:
			c.abort(err)
		case p != nil && c.client.loses(p.fingerprint):
			action.Before = func() {
				time.Sleep(time.Millisecond) // so that the outage ends, even for a client that retries at once
				c.awaitEarlierReplies(conn)
				conn.Break()
			}
		case strikes:
			action = c.strike.kind.moment.atCommand(apply)
		}
		action.AtReply = func(reply resp.Value) tap.ReplyAction {
			if c.trigger.noteReply(p, reply) || strikes {
				return c.strike.kind.moment.atReply(apply)
			}
			return tap.ReplyAction{}
		}
		c.client.awaitTurn(conn, !isHandshake(conn.Route, command) && !command.IsSubscription())
		return action
	})
}

// atCommand plays a fault now, or returns the action that will.
func (m moment) atCommand(apply func()) tap.Action {
	switch m {
	case onTheWay:
		return tap.Action{Before: apply}
	case afterEarlier:
		return tap.Action{Before: apply, Stalls: true}
	case beforeReply:
		return tap.Action{After: apply}
	case inClient:
		apply()
	}
	return tap.Action{}
}

func (m moment) atReply(apply func()) tap.ReplyAction {
	switch m {
	case beforeReply:
		return tap.ReplyAction{Instead: apply}
	case afterReply:
		return tap.ReplyAction{Pause: apply}
	}
	return tap.ReplyAction{}
}

func (c *Case) applyFault(conn *tap.Conn, p *point) {
	moment := c.strike.kind.moment
	at, ok := c.trigger.begin(p, &c.faults)
	if !ok {
		if moment == beforeReply || moment == beforeMessage {
			conn.Break() // the tap has withheld it already
		}
		return
	}
	defer c.faults.Done()
	defer close(c.applied)
	if moment == onTheWay {
		c.awaitEarlierReplies(conn)
	} else {
		c.letOthersRun()
	}
	c.lab.Parts().Fleet.Publish("", lab.EventFault, c.trigger.result().text, story.SweepFaultFields(ClientName, at.node))
	c.noteResult(c.strike.kind.apply(hit{c, conn, at}))
}

// noteResult handles the error of a fault, or of its repair.
func (c *Case) noteResult(err error) {
	var reason miss
	switch {
	case errors.As(err, &reason):
		c.trigger.noteMiss(reason)
	case errors.Is(err, lab.ErrUnsupported):
		c.trigger.noteMiss(unsupported)
	case err != nil:
		c.abort(fmt.Errorf("the lab could not play the fault %s: %w", c.fault(), err))
	}
}
