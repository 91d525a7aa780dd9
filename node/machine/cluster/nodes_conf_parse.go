package cluster

import (
	"errors"
	"slices"
	"strconv"
	"strings"

	"redislab/node/redis/bus"
	"redislab/node/redis/slot"
	"redislab/node/redis/version"
	"redislab/node/resp"
)

// The reasons for rejecting a nodes.conf, in Redis's words.
var (
	errCorrupted   = errors.New("Unrecoverable error: corrupted cluster config file.")
	errUnknownFlag = errors.New("Unknown flag in redis cluster config file")
	errValkeyFlag  = errors.New("Unknown flag in Valkey cluster config file")
)

// busPortOffset is the distance from the port for clients to the bus port, if no bus port is given.
const busPortOffset = 10000

// corruptedLineError is errCorrupted since Redis 7.2, which quotes the line that it has read last.
type corruptedLineError string

func (line corruptedLineError) Error() string {
	return `Unrecoverable error: corrupted cluster config file "` + string(line) + `".`
}

func (corruptedLineError) Unwrap() error { return errCorrupted }

// Load parses the nodes.conf of any version. An empty text is valid: it is that of a new node. Errors are in Redis's words.
func Load(text []byte) (State, error) { return LoadAs(version.All, text) }

// LoadAs is Load for a node that speaks a version.
func LoadAs(v version.Version, text []byte) (State, error) {
	s := State{Speaks: v}
	line, err := s.load(text)
	switch {
	case errors.Is(err, errCorrupted) && v.Behaves(auxFieldsSince):
		return State{}, corruptedLineError(line)
	case errors.Is(err, errUnknownFlag) && v.Behaves(valkeyLogsSince):
		return State{}, errValkeyFlag
	case err != nil:
		return State{}, err
	}
	s.loadShards(s.shards)
	return s, nil
}

// load returns the last line that it has read.
func (s *State) load(text []byte) (line string, err error) {
	if len(text) == 0 {
		return "", nil
	}
	for line = range strings.Lines(string(text)) {
		if line[0] == '\n' || line[0] == 0 {
			continue
		}
		if err := s.loadLine(line); err != nil {
			return line, err
		}
	}
	own := 0
	for _, n := range s.Nodes {
		if n.Flags&bus.Myself != 0 {
			own++
		}
	}
	if own != 1 {
		return line, errCorrupted // Redis also stops if there is no such line, and crashes if there are two
	}
	return line, nil
}

func (s *State) loadLine(line string) error {
	words, ok := resp.SplitArgs(line)
	if !ok || len(words) == 0 {
		return errCorrupted
	}
	if strings.EqualFold(words[0], "vars") {
		return s.loadVars(words[1:])
	}
	if len(words) < 8 {
		return errCorrupted
	}
	n, err := loadNode(words, s.Speaks)
	if s.Speaks.Behaves(valkey9RepliesSince) && slices.ContainsFunc(s.Nodes, func(o NodeState) bool { return o.ID == n.ID }) {
		return errCorrupted
	}
	if err == nil {
		s.Nodes = append(s.Nodes, n)
	}
	return err
}

func (s *State) loadVars(words []string) error {
	if len(words)%2 != 0 {
		return errCorrupted
	}
	for i := 0; i < len(words); i += 2 {
		switch name, value := words[i], parseEpoch(words[i+1]); {
		case name == shardIDsVarName && s.Speaks.Offers(shardIDsSince):
			s.shards = words[i+1]
		case strings.EqualFold(name, "currentEpoch"):
			s.CurrentEpoch = value
		case strings.EqualFold(name, "lastVoteEpoch"):
			s.LastVoteEpoch = value
		default:
			s.unknownVars = append(s.unknownVars, name)
		}
	}
	return nil
}

// loadNode parses: id ip:port@busport[,hostname[,name=value…]] flags master ping pong epoch link slots…
func loadNode(f []string, v version.Version) (n NodeState, err error) {
	n.ID = f[0]
	addr, hostname, _ := strings.Cut(f[1], ",")
	if name, fields, found := strings.Cut(hostname, ","); found && v.Offers(auxFieldsSince) {
		if hostname = name; !n.Aux.load(fields, v) {
			return n, errCorrupted
		}
	}
	colon := strings.LastIndexByte(addr, ':')
	if !validID(n.ID) || colon < 0 {
		return n, errCorrupted
	}
	n.IP, n.Hostname = addr[:colon], hostname
	port, busPort, given := strings.Cut(addr[colon+1:], "@")
	n.Port = atoi(port)
	n.BusPort = n.Port + busPortOffset
	if given {
		n.BusPort = atoi(busPort)
	}
	if n.Flags, err = loadFlags(f[2]); err != nil {
		return n, err
	}
	if !strings.HasPrefix(f[3], "-") {
		if n.Master = f[3]; !validID(n.Master) {
			return n, errCorrupted
		}
	}
	n.PingSent, n.PongReceived = int64(atoi(f[4])), int64(atoi(f[5]))
	n.ConfigEpoch = parseEpoch(f[6])
	n.Connected = f[7] == "connected"
	for _, word := range f[8:] {
		if err := n.loadSlots(word); err != nil {
			return n, err
		}
	}
	return n, nil
}

func loadFlags(words string) (flags bus.Flags, err error) {
	names := bus.FlagNames()
	for word := range strings.SplitSeq(words, ",") {
		i := slices.IndexFunc(names, func(n bus.FlagName) bool { return strings.EqualFold(n.Name, word) })
		switch {
		case i >= 0:
			flags |= names[i].Flag
		case !strings.EqualFold(word, "noflags"):
			return 0, errUnknownFlag
		}
	}
	return flags, nil
}

// loadSlots parses "5", "0-5460", "[7->-node]" or "[7-<-node]".
func (n *NodeState) loadSlots(word string) error {
	if open, ok := strings.CutPrefix(word, "["); ok {
		number, rest, _ := strings.Cut(open, "-")
		o := OpenSlot{Slot: atoi(number), Importing: !strings.HasPrefix(rest, ">")}
		if len(rest) < 2 || o.Slot < 0 || o.Slot >= slot.Count {
			return errCorrupted
		}
		var closed bool
		if o.Node, _, closed = strings.Cut(rest[2:], "]"); !closed || !validID(o.Node) {
			return errCorrupted
		}
		n.Open = append(n.Open, o)
		return nil
	}
	from, to, isRange := strings.Cut(word, "-")
	if !isRange {
		to = from
	}
	first, last := atoi(from), atoi(to)
	if first < 0 || first >= slot.Count || last < 0 || last >= slot.Count {
		return errCorrupted
	}
	if n.Slots == nil {
		n.Slots = new(slot.Set)
	}
	n.Slots.Add(first, last)
	return nil
}

// atoi parses the number at the beginning of a word, as C's atoi does. It returns 0 if there is none.
func atoi(s string) int {
	n, _ := strconv.ParseInt(leadingDigits(s), 10, 64)
	return int(n)
}

func parseEpoch(s string) uint64 {
	n, _ := strconv.ParseUint(leadingDigits(s), 10, 64)
	return n
}

func leadingDigits(s string) string {
	end := 0
	for end < len(s) && (s[end] >= '0' && s[end] <= '9' || end == 0 && s[end] == '-') {
		end++
	}
	return s[:end]
}
