package fault

import (
	"context"
	"fmt"
	"regexp"
	"slices"
	"strings"
	"time"

	"redislab/lab/backend/netfault"
	"redislab/lab/base/lists"
	"redislab/lab/internal/nodes/adminconn"
	"redislab/node/resp"
)

var (
	settingPattern = regexp.MustCompile(`(?i)^(config +set|acl +(setuser|load)|sentinel +(set|config +set|debug))( |$)`)
	noTimePattern  = regexp.MustCompile(`(?i)^((client +pause|debug +sleep) +0(\.0*)?( +\w+)?|swapdb +0 +0)$`)
	countsPattern  = regexp.MustCompile(`(?i)^(client +(kill|unblock)|acl +deluser|sentinel +reset|migrate|cluster +bumpepoch)( |$)`)
	killPattern    = regexp.MustCompile(`(?i)^client +kill `)
	nothingPattern = regexp.MustCompile(`^"?((\(integer\) |\S+:\d+: )?0|NOKEY|STILL \d+)"?$`)
)

// IsSetting reports whether a Redis command sets an option, which a scenario often does only to prepare its faults.
func IsSetting(command string) bool { return settingPattern.MatchString(command) }

// Server is a node that may get a command.
type Server struct {
	IsSentinel, IsUp bool
	Connect          func() *adminconn.Conn
	ExtraTime        time.Duration // that an answer may take, because the machine is overloaded
}

// askTimeout is how long a blocked server can delay a scenario.
const askTimeout = 500 * time.Millisecond

func (s Server) ask(ctx context.Context, commands ...[]string) ([]resp.Value, error) {
	conn := s.Connect()
	defer conn.Close()
	ctx, cancel := context.WithTimeout(ctx, askTimeout+s.ExtraTime)
	defer cancel()
	return conn.Do(ctx, commands...)
}

// LogLevel returns the server's present loglevel, or "" if it doesn't tell.
func (s Server) LogLevel(ctx context.Context) string {
	if !s.IsUp {
		return ""
	}
	query := []string{"CONFIG", "GET", "loglevel"}
	if s.IsSentinel {
		query = slices.Insert(query, 0, "SENTINEL")
	}
	replies, err := s.ask(ctx, query)
	if err != nil || len(replies[0].Strings()) != 2 {
		return ""
	}
	return replies[0].Strings()[1]
}

// Effect finds out whether Redis commands change anything.
//
//	effect := fault.Watch(ctx, [][]string{{"CONFIG SET maxmemory 1mb"}}, servers)
//	… send the command …
//	isIdle := effect.ChangedNothing(ctx, reply)
type Effect struct {
	servers   []Server
	witnesses []witness  // one for each connection; nil if the effect can't be told
	before    [][]string // like witnesses

	clients []string // before a CLIENT KILL; see clientsOf
	isKill  bool
}

// Watch begins to watch the commands of some connections, just before they are sent to any of the servers.
func Watch(ctx context.Context, connections [][]string, servers []Server) Effect {
	e := Effect{servers: servers}
	for _, commands := range connections {
		if commands = lists.Filter(commands, IsRedisCommand); len(commands) != 1 { // one of several may undo another
			return Effect{}
		}
		w := witnessOf(commands[0])
		e.witnesses, e.before = append(e.witnesses, w), append(e.before, w.states(ctx, servers))
	}
	if len(e.witnesses) == 1 && killPattern.MatchString(e.witnesses[0].command) {
		e.clients, e.isKill = clientsOf(ctx, servers)
	}
	return e
}

// MetOnlyTheLab reports whether the command was a CLIENT KILL that has ended no connection but the lab's own.
func (e Effect) MetOnlyTheLab(ctx context.Context) bool {
	if !e.isKill {
		return false
	}
	left, ok := clientsOf(ctx, e.servers)
	return ok && !slices.ContainsFunc(e.clients, func(client string) bool { return !slices.Contains(left, client) })
}

// clientsOf lists the servers' connections, except those of the lab. It reports false if a server doesn't tell.
func clientsOf(ctx context.Context, servers []Server) (clients []string, ok bool) {
	for i, s := range servers {
		if !s.IsUp {
			continue
		}
		replies, err := s.ask(ctx, []string{"CLIENT", "LIST"})
		if err != nil || replies[0].Err() != nil {
			return nil, false
		}
		for line := range strings.Lines(replies[0].Text) {
			if id, _, _ := strings.Cut(line, " "); !strings.Contains(line, " name="+netfault.LabEnd+" ") {
				clients = append(clients, fmt.Sprint(i, " ", id))
			}
		}
	}
	return clients, true
}

// ChangedNothing reports whether the commands certainly had no effect. reply is as redis-cli prints it, with a line for each node or run.
func (e Effect) ChangedNothing(ctx context.Context, reply string) bool {
	for i, w := range e.witnesses {
		switch {
		case strings.Contains(reply, "QUEUED"):
			return false
		case noTimePattern.MatchString(w.command):
		case countsPattern.MatchString(w.command) && countsNothing(reply):
		case e.before[i] == nil || !slices.Equal(e.before[i], w.states(ctx, e.servers)):
			return false
		}
	}
	return e.witnesses != nil
}

func countsNothing(reply string) bool {
	lines := slices.DeleteFunc(strings.Split(reply, "\n"), func(line string) bool {
		return line == "" || strings.Contains(line, ">>> Calling") || strings.HasPrefix(line, "Warning:")
	})
	return len(lines) > 0 && !slices.ContainsFunc(lines, func(line string) bool { return !nothingPattern.MatchString(line) })
}

// witness knows where the effect of a command shows.
type witness struct {
	queries     [][]string // what to ask before and after the command; nil if its reply is enough
	ofSentinels bool       // they answer the queries, and data nodes don't

	command string
	lines   *regexp.Regexp // the parts of the replies that only the command changes; nil for all
	fields  []string       // of a reply with names and values, likewise
}

func witnessOf(command string) witness {
	w := witness{command: command}
	words, _ := resp.SplitArgs(strings.ToLower(command))
	begins := func(prefix string) bool { return strings.HasPrefix(strings.Join(words, " ")+" ", prefix+" ") }
	namesFrom := func(first int) (names []string) {
		for i := first; i < len(words); i += 2 {
			names = append(names, words[i])
		}
		return names
	}
	switch {
	case begins("config set"):
		for _, name := range namesFrom(2) {
			w.queries = append(w.queries, []string{"CONFIG", "GET", name})
		}
	case begins("sentinel config set"):
		w.ofSentinels = true
		for _, name := range namesFrom(3) {
			w.queries = append(w.queries, []string{"SENTINEL", "CONFIG", "GET", name})
		}
	case begins("sentinel set") && len(words) > 3:
		written, _ := resp.SplitArgs(command) // the case of a master's name matters
		w.queries, w.ofSentinels, w.fields = [][]string{{"SENTINEL", "MASTER", written[2]}}, true, namesFrom(3)
	case begins("acl setuser"), begins("acl load"):
		w.queries = [][]string{{"ACL", "LIST"}}
	case begins("replicaof"), begins("slaveof"), begins("cluster replicate"):
		w.queries, w.lines = [][]string{{"INFO", "replication"}}, regexp.MustCompile(`(?m)^(role|master_host|master_port):.*`)
	case begins("cluster setslot"):
		w.queries, w.lines = [][]string{{"CLUSTER", "NODES"}}, regexp.MustCompile(`(?m)connected .*$`)
	case begins("flushall"), begins("flushdb"), begins("swapdb"):
		w.queries, w.lines = [][]string{{"INFO", "keyspace"}}, regexp.MustCompile(`db\d+:keys`)
	}
	return w
}

// state returns what the replies to queries say. It reports false if they don't show what the command changes.
func (w witness) state(replies []resp.Value) (state string, ok bool) {
	var parts []string
	for _, reply := range replies {
		items := reply.Strings()
		switch {
		case reply.Err() != nil, w.lines == nil && len(items) == 0:
			return "", false
		case w.lines != nil:
			parts = append(parts, slices.Sorted(slices.Values(w.lines.FindAllString(reply.Text, -1)))...)
		case w.fields == nil:
			parts = append(parts, items...)
		}
		for _, field := range w.fields {
			i := slices.Index(items, field)
			if i < 0 || i+1 == len(items) {
				return "", false
			}
			parts = append(parts, items[i+1])
		}
	}
	if w.queries[0][1] == "keyspace" && parts != nil { // a load may fill a flushed database again at once
		return "", false
	}
	return strings.Join(parts, "\n"), true
}

// states returns the state of each server that is up, or nil if one doesn't tell.
func (w witness) states(ctx context.Context, servers []Server) (states []string) {
	for _, s := range servers {
		if w.queries == nil || !s.IsUp || s.IsSentinel != w.ofSentinels {
			continue
		}
		replies, err := s.ask(ctx, w.queries...)
		state, ok := w.state(replies)
		if err != nil || !ok {
			return nil
		}
		states = append(states, state)
	}
	return states
}
