package sweep

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"sync"
	"time"

	"redislab/lab/base/lists"
	"redislab/lab/internal/clients/tap"
	"redislab/lab/internal/clients/traffic"
	"redislab/lab/internal/runtime/simtime"
	"redislab/lab/say"
	"redislab/node/resp"
)

// maxCommandsAtOnce is how many commands an operation may send, beyond its limit, while no simulated time passes.
const maxCommandsAtOnce = 10_000

// trigger counts the commands of an operation on all its connections, and picks the one to strike. Its lock also guards
// the points.
type trigger struct {
	strike          *strike // nil without faults
	maxCommands     int
	strikesMessages bool

	mu          sync.Mutex
	isArmed     bool
	seen        []*point // only without faults
	occurrences int      // of the strike's trait
	lastAt      time.Time
	sinceLastAt int    // commands
	hasMessages bool   // the client has got one during the operation
	loginError  string // the latest one
	fault       playedFault
}

// playedFault is what has become of a case's fault.
type playedFault struct {
	hasStruck, hasSymptom bool
	node                  string
	text                  say.Text
	miss                  miss
	namesakes             int // see outcome
}

func (g *trigger) setArmed(isArmed bool) {
	g.mu.Lock()
	defer g.mu.Unlock()
	g.isArmed = isArmed
}

// noteCommand returns the command's point, or nil if it has none. It returns an error if the operation exceeds a limit.
func (g *trigger) noteCommand(r *pointReader, command tap.Command) (p *point, strikes bool, err error) {
	g.mu.Lock()
	defer g.mu.Unlock()
	p = r.read(command)
	if p == nil {
		return nil, false, nil
	}
	if !g.isArmed {
		p.wasWaiting = p.kind == traffic.Blocking
		return p, false, nil
	}
	if time.Now().After(g.lastAt) {
		g.lastAt, g.sinceLastAt = time.Now(), 0
	}
	g.sinceLastAt++
	switch {
	case g.sinceLastAt > g.maxCommands+maxCommandsAtOnce:
		return p, false, fmt.Errorf("the operation repeats %s without a pause, which stops the clock. Sleep between tries.\n"+
			"If you can't change that, %s", p.text, simtime.SweepInRealTime)
	case len(g.seen) >= g.maxCommands:
		return p, false, fmt.Errorf("the operation sends more than %d commands. "+
			"Sweep a smaller input, or raise sweep.MaxCommands", g.maxCommands)
	}
	return p, g.count(p), nil
}

// noteMessage reports whether the fault strikes at a message. It returns an error if the operation exceeds its limit.
func (g *trigger) noteMessage(p *point) (strikes bool, err error) {
	g.mu.Lock()
	defer g.mu.Unlock()
	g.hasMessages = g.hasMessages || g.isArmed
	if !g.isArmed || !g.strikesMessages {
		return false, nil
	}
	if len(g.seen) >= g.maxCommands {
		return false, fmt.Errorf("the operation has more than %d commands and messages. "+
			"Sweep a smaller input, or raise sweep.MaxCommands", g.maxCommands)
	}
	return g.count(p), nil
}

func (g *trigger) sawMessages() bool {
	g.mu.Lock()
	defer g.mu.Unlock()
	return g.hasMessages
}

// noteReply reports whether the fault strikes at a command that has been waiting. p may be nil.
func (g *trigger) noteReply(p *point, reply resp.Value) (strikes bool) {
	g.mu.Lock()
	defer g.mu.Unlock()
	refusal := ""
	if reply.Err() != nil {
		refusal = reply.Text
	}
	if isLoginError(refusal) {
		g.loginError = refusal
	}
	if g.isArmed && g.fault.hasStruck && hasError(reply, g.strike.kind.name.symptoms()) {
		g.fault.hasSymptom = true
	}
	if p == nil || !g.isArmed {
		return false
	}
	p.isAnswered, p.refusal = true, refusal
	if !p.wasWaiting {
		return false
	}
	p.command = "waiting " + p.command // so the operation's own commands keep their numbers
	return g.count(p)
}

func isLoginError(text string) bool {
	code, _, _ := strings.Cut(text, " ")
	return code == "NOAUTH" || code == "WRONGPASS"
}

// hasError also finds the errors inside a transaction's reply, and those that a script's error quotes.
func hasError(reply resp.Value, codes []string) bool {
	if reply.Err() != nil {
		return slices.ContainsFunc(codes, func(code string) bool { return strings.Contains(reply.Text, code) })
	}
	return slices.ContainsFunc(reply.Items, func(item resp.Value) bool { return hasError(item, codes) })
}

// count reports whether the fault strikes at a command. The caller holds g.mu.
func (g *trigger) count(p *point) bool {
	if g.strike == nil {
		p.isFirst = len(g.seen) == 0
		g.seen = append(g.seen, p)
		return false
	}
	if p.command != g.strike.command {
		return false
	}
	g.fault.namesakes++
	if g.fault.hasStruck || g.strike.stable.of(*p) != g.strike.trait {
		return false
	}
	g.occurrences++
	return g.occurrences == g.strike.occurrence
}

// begin records that the fault strikes, and adds it to faults. It reports false if the operation is over already.
// It returns the point as it is now: MULTI has got its key meanwhile.
func (g *trigger) begin(p *point, faults *sync.WaitGroup) (point, bool) {
	g.mu.Lock()
	defer g.mu.Unlock()
	if g.isArmed {
		format := g.strike.kind.text
		g.fault.hasStruck, g.fault.node, g.fault.text = true, p.node, say.Textf(format.En, format.Zh, p.text)
		faults.Add(1)
	}
	return *p, g.isArmed
}

func (g *trigger) noteMiss(m miss) {
	g.mu.Lock()
	defer g.mu.Unlock()
	g.fault.miss = m
}

func (g *trigger) result() playedFault {
	g.mu.Lock()
	defer g.mu.Unlock()
	fault := g.fault
	if !fault.hasStruck {
		fault.miss = notReached
	} else if !fault.hasSymptom && g.strike.kind.name.symptoms() != nil {
		fault.miss = cmp.Or(fault.miss, noSymptom)
	}
	return fault
}

func (g *trigger) commands() []point {
	g.mu.Lock()
	defer g.mu.Unlock()
	return lists.Map(g.seen, func(p *point) point { return *p })
}

func (g *trigger) loginRefusal() string {
	g.mu.Lock()
	defer g.mu.Unlock()
	return g.loginError
}
