package main

import (
	"math/rand/v2"
	"slices"
	"strconv"
	"strings"
	"testing"

	table "redislab/node/engine/command"
	"redislab/node/redis/version"
	"redislab/node/testkit/freeport"
)

// commandGenerator writes commands for a hostile client. Most are valid and follow what COMMAND DOCS says about their arguments; some are changed.
// The same seed gives the same commands.
type commandGenerator struct {
	r               *rand.Rand
	specs           []*table.Spec
	group           string // of the command that is being written: most keys are of its type
	keyCount        int    // number of keys after numkeys
	posesAsSentinel bool   // plays another sentinel
	avoidsOddWords  bool   // uses no odd words that only a real sentinel accepts
}

// excludedCommands are commands that the hostile client does not send, with the reason.
var excludedCommands = map[string]string{
	"bgrewriteaof":              "what is refused while it runs depends on the moment",
	"bgsave":                    "likewise",
	"client|kill":               "ends the test's own connections",
	"client|pause":              "stops the clients whose patience is measured",
	"config|rewrite":            "reconfigures for good",
	"config|set":                "likewise, but for what is in states",
	"debug":                     "can end the server, and is refused unless enable-debug-command says otherwise",
	"failover":                  "stops writes until somebody sends FAILOVER ABORT",
	"memory|malloc-stats":       "there is no malloc here",
	"migrate":                   "waits for hosts with random names",
	"psubscribe":                "a message that several patterns match comes in the order of a hash table",
	"replicaof":                 "gives up all data for those of another server",
	"script|debug":              "the next script would wait for commands to the debugger",
	"sentinel|debug":            "shortens the times after which a master is down",
	"sentinel|failover":         "goes on for minutes",
	"sentinel|simulate-failure": "ends the sentinel",
	"zlexcount":                 unequalScores, "zrangebylex": unequalScores, "zremrangebylex": unequalScores, "zrevrangebylex": unequalScores,
	"save":     "likewise",
	"shutdown": "ends the server",
	"slaveof":  "like replicaof",
	"spop":     "takes random members: the data would differ",
}

const unequalScores = "says nothing definite where scores are not equal"

// rareCommands are commands that are seldom sent, because they leave little to work on.
var rareCommands = []string{"flushall", "flushdb", "quit", "reset", "sync", "psync", "monitor", "swapdb"}

// newCommandGenerator gets the names of our server's commands, and the function that makes a table of them.
func newCommandGenerator(t *testing.T, seed uint64, names []string, newTable func(version.Version, ...map[string]table.Handler) (*table.Table, error)) *commandGenerator {
	t.Helper()
	handlers := map[string]table.Handler{}
	for _, name := range names {
		if !strings.HasPrefix(name, "command") { // these are part of every table
			handlers[name] = func(*table.Ctx) {}
		}
	}
	all, err := newTable(version.Redis70, handlers)
	if err != nil {
		t.Fatal(err)
	}
	a := &commandGenerator{r: rand.New(rand.NewPCG(seed, 7))}
	for id := range all.Len() {
		s := all.ByID(id)
		if !s.IsContainer() && excludedCommands[s.FullName()] == "" && excludedCommands[s.Parent] == "" {
			a.specs = append(a.specs, s)
		}
	}
	return a
}

func (a *commandGenerator) oneIn(one int) bool { return a.r.IntN(one) == 0 }

func pick[T any](a *commandGenerator, from []T) T { return from[a.r.IntN(len(from))] }

// command returns one command.
func (a *commandGenerator) command() []string {
	if a.posesAsSentinel && a.oneIn(4) {
		return []string{"PUBLISH", "__sentinel__:hello", a.hello()}
	}
	s := pick(a, a.specs)
	for slices.Contains(rareCommands, s.Name) && !a.oneIn(20) {
		s = pick(a, a.specs)
	}
	words := strings.Split(s.FullName(), "|")
	a.group, a.keyCount = s.Group, 1+a.r.IntN(3)
	for _, arg := range s.Args {
		words = a.arg(words, arg)
	}
	for len(s.Args) == 0 && !s.ArityOK(len(words)) {
		words = append(words, a.invalidWord())
	}
	if a.oneIn(8) {
		words = a.corruptCommand(words)
	}
	has := func(word string) bool { return slices.Contains(words, word) }
	if len(words) > 3 && words[1] == "monitor" && words[3] != "127.0.0.1" && mayBeAddress(words[3]) {
		return a.command()
	}
	if words[0] == "xadd" && has("*") { // the ID would depend on the time
		return a.command()
	}
	if has("BYLEX") || has("BY") && (has("STORE") || has("LIMIT")) { // as for ZRANGEBYLEX; and SORT keeps the order of a hash table where it finds nothing to compare
		return a.command()
	}
	if a.group == "geo" && has("COUNT") { // the order of places at equal distances depends on Redis's sorting algorithm
		return a.command()
	}
	if has("REDIRECT") { // it names a client by its ID, and the test's own connections get theirs in any order
		return a.command()
	}
	if prefixes := strings.Count(strings.ToUpper(strings.Join(words, " ")), "PREFIX"); prefixes > 2 { // Redis answers twice if the second overlaps the third
		return a.command()
	}
	return words
}

// corruptCommand changes one word, or the number of words.
func (a *commandGenerator) corruptCommand(words []string) []string {
	at := a.r.IntN(len(words))
	switch way := a.r.IntN(4); {
	case way == 0:
		return slices.Insert(words, at, a.invalidWord())
	case way == 1:
		return slices.Insert(words, at, words[at])
	case way == 2 && len(words) > 1:
		return slices.Delete(words, at, at+1)
	}
	words[at] = a.invalidWord()
	return words
}

func (a *commandGenerator) arg(words []string, arg table.Arg) []string {
	if arg.Flags&table.Optional != 0 && !a.oneIn(3) {
		return words
	}
	count := 1
	if arg.Flags&table.Multiple != 0 {
		count = a.r.IntN(4) + 1
		if arg.Type == table.KeyArg {
			count = a.keyCount
		}
	}
	for i := range count {
		if arg.Token != "" && (i == 0 || arg.Flags&table.MultipleToken != 0) {
			words = append(words, arg.Token)
		}
		switch arg.Type {
		case table.PureToken:
		case table.OneOf:
			words = a.arg(words, pick(a, arg.Args))
		case table.BlockArg:
			for _, part := range arg.Args {
				words = a.arg(words, part)
			}
		default:
			words = append(words, a.argValue(arg))
		}
	}
	return words
}

// argValue returns a valid value for an argument, and sometimes an invalid one.
func (a *commandGenerator) argValue(arg table.Arg) string {
	switch {
	case a.oneIn(25):
		return a.invalidWord()
	case arg.Name == "numkeys":
		return strconv.Itoa(a.keyCount)
	case arg.Type == table.KeyArg:
		group := a.group
		if group == "bitmap" {
			group = "string"
		}
		if keyed := []string{"string", "list", "hash", "set", "sorted-set", "stream", "geo", "hyperloglog"}; a.oneIn(8) || !slices.Contains(keyed, group) {
			group = pick(a, keyed)
		}
		return group + strconv.Itoa(a.r.IntN(6))
	case valuesByArgName[a.group+" "+arg.Name] != "":
		return pick(a, strings.Fields(valuesByArgName[a.group+" "+arg.Name]))
	case arg.Name == "port":
		return pick(a, append(unusedPorts(1, 2, 3, 7), "0", "65536", "-1", "x"))
	case valuesByArgName[arg.Name] != "":
		return pick(a, strings.Fields(valuesByArgName[arg.Name]))
	}
	return pick(a, strings.Fields(valuesByArgType[arg.Type]))
}

// valuesByArgName are valid values for arguments with certain names. No key expires and no client's waiting ends while the test runs, because that
// would happen earlier on one server than on the other.
var valuesByArgName = map[string]string{
	"seconds": timeValues, "milliseconds": timeValues, "unix-time-seconds": timeValues, "unix-time-milliseconds": timeValues, "ttl": timeValues, "timeout": "0 0 100000 -1 x",
	"index": "0 0 0 1 2 7 15 16 -1", "index1": "0 1 2", "index2": "0 1 2", "destination-db": "0 1 2 16",
	"username": "default default nobody", "password": "secret secret wrong", "protover": "2 3 3 4",
	"rule":     "+@all ~* &* on >secret >other <other +get -lolwut -@geo -echo +config|get -memory|usage +echo|a +select|1 ~a #x foo %R~list* (+get (+set)",
	"encoding": "u1 i8 u7 i64 u63 u64 i3", "offset": "0 1 #1 7 100 1000 9999999 -1", "bit": "0 1 2",
	"longitude": "13.361389 15.087269 2.35 -179.9 0 179.99999 181 nan", "latitude": "38.115556 37.502669 48.85 -85 0 85.06 x", "radius": "100 200.5 3000 0 20000000 -1 x",
	"width": "100 400.5 30000 0 -1", "height": "100 400.5 30000 0 -1",
	"operation": "AND OR XOR NOT", "min": rangeBoundValues, "max": rangeBoundValues,
	"channel": "c1 c2 __sentinel__:hello", "shardchannel": "c1 c2", "host": "127.0.0.1", "ip": "127.0.0.1",
	"numreplicas": "0 1 2 -1",                     // Redis keeps 32 bits of it
	"client-id":   "1 2 -1 x 9223372036854775807", // others belong to a client
	"quorum":      "1 2 3 0 -1 x", "current-epoch": "0 1 2 3 x", "runid": "* * " + someID, "name": "m1 m2 m3 mymaster",
	"option":      "failover-timeout auth-pass auth-user notification-script client-reconfig-script rename-command foo",
	"parameter":   "announce-ip announce-port announce-hostnames sentinel-user sentinel-pass * foo",
	"master-name": "mymaster mymaster m1 m2 m3",
	"stream id":   "1-1 2-1 3-1 4-1 5-1 1 3 7-* 9-* 12-* 0-0 $ > - x", "stream threshold": "1 3 5-1 9 x",
	"stream start": entryIDs, "stream end": entryIDs, "stream group": "g g g h x", "stream groupname": "g g h", "stream consumer": "c d", "stream consumername": "c d e",
	"stream min-idle-time": "0 0 0 100000000 -1 x", "stream ms": "0 100000000 x", "stream last-id": "0 5-1 99-99 x",
}

const (
	someID           = "0123456789abcdef0123456789abcdef01234567"
	timeValues       = "100000000 100000000 33177117420 0 -1 9223372036854775807 x"
	entryIDs         = "- + - + 0 3 (2-1 5-1 $ x"
	rangeBoundValues = "-inf +inf 0 (1 5 - + [a (m nan"
)

// valuesByArgType are valid values for all other arguments.
var valuesByArgType = map[table.ArgType]string{
	table.StringArg:   "a b c m n 1 2 30 -7 3.5 hello field 9223372036854775807 xyzzyxabc",
	table.IntegerArg:  "0 1 2 3 5 10 100 -1 -2 -100 9223372036854775807 -9223372036854775808 4294967296",
	table.DoubleArg:   "0 1 -1 0.1 3e5 1e308 -1e-300 inf -inf nan 3.0000000000000001",
	table.UnixTimeArg: timeValues,
	table.PatternArg:  "* a* ?* [a-m]* *[ \\ list[0-3] ^",
}

// invalidWord returns a word that is wrong for most arguments. Words that can be a timeout are long timeouts.
func (a *commandGenerator) invalidWord() string {
	if a.avoidsOddWords {
		return pick(a, []string{"-0", "+100000", "0100000", "NaN", "18446744073709551616", "GET", "LIMIT", strings.Repeat("x", 300)})
	}
	return pick(a, []string{
		"",
		" ",
		"\r\n",
		"\n",
		"\x00",
		"\xff\xfe",
		"'",
		`"`,
		"*",
		"$-1\r\n",
		"-0",
		"+100000",
		"0100000",
		" 1",
		"1 ",
		"0x100000",
		"NaN",
		"-nan",
		"1e400",
		"18446744073709551616",
		"-9223372036854775809",
		"%s%n",
		"GET",
		"LIMIT",
		"COUNT",
		"STORE",
		"NX",
		"\r\nsentinel monitor evil 127.0.0.1 " + freeport.Unused(1) + " 1\r\n",
		strings.Repeat("long ", 1+a.r.IntN(4000)),
		strings.Repeat("\x80", 40),
	})
}

// hello returns what a sentinel says about itself and a master. Sometimes a field is missing, or there is one too many. Two of the four
// sentinels move, and two have the same address. If a sentinel did both, real ones would forget one of them at random.
func (a *commandGenerator) hello() string {
	who := a.r.IntN(4)
	ports := [][]string{unusedPorts(1, 4), unusedPorts(2, 5), unusedPorts(3), unusedPorts(3)}[who]
	fields := []string{"127.0.0.1", pick(a, ports), someID[who:] + strings.Repeat("f", who), pick(a, []string{"0", "1", "5"}),
		pick(a, []string{"mymaster", "mymaster", "m1"}), "127.0.0.1", pick(a, unusedPorts(1, 2, 6)), pick(a, []string{"0", "0", "1", "9"})}
	switch at := a.r.IntN(8); a.r.IntN(6) {
	case 0:
		fields = slices.Insert(fields, at, a.invalidWord())
	case 1:
		fields = slices.Delete(fields, at, at+1)
	}
	return strings.Join(fields, ",")
}

// poisonedHello returns a command that only our sentinel gets, because a real one believes it: it has an odd word that ends up in a file, an event
// or the next hello.
func (a *commandGenerator) poisonedHello() []string {
	name := pick(a, []string{"mymaster", a.invalidWord()})
	switch a.r.IntN(4) {
	case 0:
		return []string{"SENTINEL", "MONITOR", name, "127.0.0.1", freeport.Unused(1), "1"}
	case 1:
		return []string{"SENTINEL", "SET", name, pick(a, strings.Fields(valuesByArgName["option"])), a.invalidWord()}
	case 2:
		return []string{"SENTINEL", "CONFIG", "SET", pick(a, strings.Fields(valuesByArgName["parameter"])), a.invalidWord()}
	}
	fields := strings.Split(a.hello(), ",")
	at, word := a.r.IntN(len(fields)), a.invalidWord()
	if slices.Contains([]int{0, 1, 5, 6}, at) && mayBeAddress(word) { // the hosts and ports
		return a.poisonedHello()
	}
	fields[at] = word
	return []string{"PUBLISH", "__sentinel__:hello", strings.Join(fields, ",")}
}

// mayBeAddress reports whether a sentinel could read an odd word as a host or a port, and dial it: "0100000" is the host 0.0.128.0.
func mayBeAddress(word string) bool { return strings.ContainsAny(word, "0123456789") }

// unusedPorts returns reserved ports where nobody listens.
func unusedPorts(numbers ...int) (ports []string) {
	for _, n := range numbers {
		ports = append(ports, freeport.Unused(n))
	}
	return ports
}
