package sweep

import (
	"errors"
	"fmt"
	"sync"
	"time"

	"redislab/lab"
	"redislab/lab/internal/lists"
	"redislab/lab/internal/tap"
	"redislab/lab/say"
)

// maxCommandsAtOnce is how many commands an operation may send, beyond its limit, while no simulated time passes.
const maxCommandsAtOnce = 10_000

// trigger counts the commands of an operation on all its connections, and picks the one to strike.
type trigger struct {
	strike      *strike // nil without faults
	maxCommands int

	mu          sync.Mutex
	isArmed     bool
	seen        []*point // only without faults
	occurrences int      // of the strike's command
	lastAt      time.Time
	sinceLastAt int // commands
	progress    progress
	text        say.Text // of the fault, once it has struck
}

func (g *trigger) setArmed(isArmed bool) {
	g.mu.Lock()
	defer g.mu.Unlock()
	g.isArmed = isArmed
}

// count returns the command's point if the fault strikes there. It returns an error if the operation exceeds a limit.
func (g *trigger) count(r *pointReader, command tap.Command) (*point, error) {
	g.mu.Lock()
	defer g.mu.Unlock()
	p := r.read(command)
	if p == nil || !g.isArmed {
		return nil, nil
	}
	if time.Now().After(g.lastAt) {
		g.lastAt, g.sinceLastAt = time.Now(), 0
	}
	g.sinceLastAt++
	switch {
	case g.sinceLastAt > g.maxCommands+maxCommandsAtOnce:
		return nil, fmt.Errorf("the operation repeats %s without a pause, which stops the clock. Sleep between tries", p.text)
	case len(g.seen) == g.maxCommands:
		return nil, fmt.Errorf("the operation sends more than %d commands. Sweep a smaller input, or raise sweep.MaxCommands",
			g.maxCommands)
	case g.strike == nil:
		g.seen = append(g.seen, p)
	case g.strike.matches(*p):
		g.occurrences++
		if g.occurrences == g.strike.occurrence {
			return p, nil
		}
	}
	return nil, nil
}

// begin records that the fault strikes, and adds it to faults. It reports false if the operation is over already.
// It returns the point as it is now: MULTI has got its key meanwhile.
func (g *trigger) begin(p *point, faults *sync.WaitGroup) (point, bool) {
	g.mu.Lock()
	defer g.mu.Unlock()
	if g.isArmed {
		format := g.strike.kind.text
		g.progress, g.text = struck, say.Textf(format.En, format.Zh, p.text)
		faults.Add(1)
	}
	return *p, g.isArmed
}

func (g *trigger) noteUnfit() {
	g.mu.Lock()
	defer g.mu.Unlock()
	g.progress = unfit
}

func (g *trigger) result() (progress, say.Text) {
	g.mu.Lock()
	defer g.mu.Unlock()
	return g.progress, g.text
}

func (g *trigger) commands() []point {
	g.mu.Lock()
	defer g.mu.Unlock()
	return lists.Map(g.seen, func(p *point) point { return *p })
}

var errUnreadable = errors.New("the sweep can't follow the client's commands after CLIENT REPLY or MONITOR, " +
	"or under TLS of its own. For TLS, use sweep.Lab(lab.WithTLS())")

// watch shows the trigger the commands of a connection.
func (c *Case) watch(conn *tap.Conn) {
	node := c.lab.Node(conn.Node) // nil for the endpoint
	reader := &pointReader{route: conn.Route, inCluster: node != nil && node.Spec().Cluster}
	conn.Observe(tap.Observer{Unreadable: func() { c.abort(errUnreadable) }})
	conn.Act(func(command tap.Command) (action tap.Action) {
		p, err := c.trigger.count(reader, command)
		apply := func() { c.applyFault(conn, p) }
		switch {
		case err != nil:
			c.abort(err)
		case c.client.loses(command):
			action.Before = func() {
				time.Sleep(time.Millisecond) // so that the outage ends, even for a client that retries at once
				conn.Break()
			}
		case p == nil:
		case c.strike.kind.moment == onTheWay:
			action.Before = apply
		case c.strike.kind.moment == beforeReply:
			action.After = apply
		default:
			apply()
		}
		c.client.awaitTurn(conn, !isHandshake(conn.Route, command) && !command.IsSubscription())
		return action
	})
}

// errUnfit is the error of a fault that would change nothing at its command.
var errUnfit = errors.New("the fault doesn't fit")

func (c *Case) applyFault(conn *tap.Conn, p *point) {
	at, ok := c.trigger.begin(p, &c.faults)
	if !ok {
		if c.strike.kind.moment == beforeReply {
			conn.Break() // the tap has withheld the reply already
		}
		return
	}
	defer c.faults.Done()
	letOthersRun() // the earlier commands of a pipeline get their replies
	_, text := c.trigger.result()
	c.lab.NoteText("", lab.EventFault, text, map[string]string{"kind": "sweep", "from": ClientName, "to": at.node})
	c.noteResult(c.strike.kind.apply(hit{c, conn, at}))
}

// noteResult handles the error of a fault, or of its repair.
func (c *Case) noteResult(err error) {
	if errors.Is(err, errUnfit) {
		c.trigger.noteUnfit()
	} else if err != nil {
		c.abort(fmt.Errorf("the lab could not play the fault %s: %w", c.Fault(), err))
	}
}

// letOthersRun returns when all other goroutines wait, since only then simulated time passes.
func letOthersRun() { time.Sleep(time.Nanosecond) }
