package command

import (
	"fmt"
	"regexp"
	"strconv"
	"strings"
	"testing"

	"redislab/node/redis/version"
	"redislab/node/testkit/recording"
)

// compareReply compares our reply with that of the real server, which ask gets, but for the sentences in them.
func (p *realServer) compareReply(what string, ours any, ask func() any) {
	p.t.Helper()
	var redis any
	ours = withoutProse(ours)
	want := p.recording.Answer(what, func() string {
		redis = withoutProse(ask())
		return typedText(redis)
	})
	switch got := typedText(ours); {
	case recording.Equal(want, got):
	case redis != nil:
		at := 0
		for at < min(len(want), len(got)) && want[at] == got[at] {
			at++
		}
		at = max(at-150, 0)
		p.t.Errorf("%s, from byte %d on:\nredis %.300s\nours  %.300s", what, at, want[at:], got[at:])
	default:
		p.t.Errorf("%s:\nredis %s\nours  %s", what, want, got)
	}
}

// sameReply sends the command to both.
func (p *realServer) sameReply(table *Table, argv ...string) {
	p.t.Helper()
	p.compareReply(fmt.Sprintf("%q", argv), run(p.t, table, 2, argv...), func() any { return p.doOne(argv...) })
}

// typedText is a reply as text that tells a status from a string.
func typedText(reply any) string {
	switch v := reply.(type) {
	case arrayReply:
		return "[" + joined(v) + "]"
	case setReply:
		return "{" + joined(v) + "}"
	case mapReply:
		return "(" + joined(v) + ")"
	case statusReply:
		return "+" + string(v)
	case errorReply:
		return "-" + string(v)
	}
	return fmt.Sprintf("%#v", reply)
}

func joined(items []any) string {
	var texts []string
	for _, item := range items {
		texts = append(texts, typedText(item))
	}
	return strings.Join(texts, " ")
}

// withoutProse returns a reply without its sentences, which are our own: those of COMMAND and COMMAND DOCS are made equal, the
// lines of HELP that explain are left out.
func withoutProse(reply any) any {
	switch v := reply.(type) {
	case arrayReply:
		own := arrayReply{}
		for i, item := range v {
			if line, ok := item.(statusReply); ok && strings.HasPrefix(string(line), " ") {
				continue
			}
			if i > 0 {
				item = blankProse(v[i-1], item)
			}
			own = append(own, withoutProse(item))
		}
		return own
	case setReply:
		return setReply(sorted(withoutProse(arrayReply(v)).(arrayReply)))
	case mapReply:
		return mapReply(sorted(withoutProse(arrayReply(v)).(arrayReply)))
	}
	return reply
}

// blankProse returns the value of a field with its sentences replaced.
func blankProse(field, value any) any {
	switch field {
	case bulkReply("summary"), bulkReply("complexity"), bulkReply("replaced_by"), bulkReply("notes"):
		return bulkReply("a sentence")
	case bulkReply("history"):
		changes, ok := value.(arrayReply)
		if !ok {
			changes = arrayReply(value.(setReply))
		}
		versions := arrayReply{}
		for _, change := range changes {
			versions = append(versions, change.(arrayReply)[0])
		}
		return versions
	}
	return value
}

// sortByName sorts the rows of COMMAND and their sub-commands, because Redis sends them in the order of its hash tables.
func sortByName(rows arrayReply) mapReply {
	var all []any
	for _, r := range rows {
		row, ok := r.(arrayReply)
		if !ok || len(row) != 10 {
			all = append(all, r)
			continue
		}
		if subs, ok := row[9].(arrayReply); ok {
			row[9] = sortByName(subs)
		}
		all = append(all, row)
	}
	return mapReply(sorted(all))
}

// pairsByName does the same for replies that are maps in RESP3 and flat lists in RESP2.
func pairsByName(v any) any {
	flat, ok := v.(arrayReply)
	if !ok {
		return v // a map of RESP3 is sorted by the parser
	}
	var all []any
	for i := 0; i+1 < len(flat); i += 2 {
		value := flat[i+1]
		if fields, ok := value.(arrayReply); ok {
			for j := 0; j+1 < len(fields); j += 2 {
				if fields[j] == bulkReply("subcommands") {
					fields[j+1] = pairsByName(fields[j+1])
				}
			}
		}
		all = append(all, arrayReply{flat[i], value})
	}
	return mapReply(sorted(all))
}

// omittedCommands matches the commands of a real server that our node doesn't have.
var omittedCommands = map[version.Version]*regexp.Regexp{
	version.Redis88: regexp.MustCompile(`^(V(ADD|CARD|DIM|EMB|[GS]ETATTR|INFO|ISMEMBER|LINKS|RANDMEMBER|RANGE|REM|SIM)|` +
		`ar(count|del|delrange|m?[gs]et|getrange|grep|info|insert|lastitems|len|next|op|ring|scan|seek)|` +
		`cluster\|(migration|syncslots)|hotkeys.*|increx|trimslots|xcfgset|xidmprecord|xnack)$`),
	version.Valkey91: regexp.MustCompile(`^(client\|import-source|commandlog.*)$`),
}

// withoutOmitted removes the omitted commands from a list of names, rows or documents, and from their lists of sub-commands.
func withoutOmitted(table *Table, reply any) any {
	omitted := omittedCommands[table.version]
	filter := func(items []any) (kept []any) {
		for _, item := range items {
			first := item
			if row, ok := item.(arrayReply); ok && len(row) > 0 {
				first = row[0]
			}
			if name, ok := first.(bulkReply); !ok || omitted == nil || !omitted.MatchString(string(name)) {
				kept = append(kept, withoutOmitted(table, item))
			}
		}
		return kept
	}
	switch v := reply.(type) {
	case arrayReply:
		return arrayReply(filter(v))
	case mapReply:
		return mapReply(filter(v))
	}
	return reply
}

func TestCommandEqualsRedis(t *testing.T) { inEachVersion(t, compareAllCommands) }

func compareAllCommands(t *testing.T, p *realServer, table *Table) {
	for _, proto := range []int{2, 3} {
		for _, c := range []struct {
			argv  []string
			order func(any) any
		}{
			{[]string{"COMMAND"}, func(v any) any { return sortByName(v.(arrayReply)) }},
			{[]string{"COMMAND", "INFO"}, func(v any) any { return sortByName(v.(arrayReply)) }},
			{[]string{"COMMAND", "DOCS"}, pairsByName},
			{[]string{"COMMAND", "LIST"}, func(v any) any { return arrayReply(sorted(v.(arrayReply))) }},
		} {
			p.compareReply(fmt.Sprintf("RESP%d %q", proto, c.argv), c.order(run(t, table, proto, c.argv...)), func() any {
				return withoutOmitted(table, c.order(p.do([]string{"HELLO", strconv.Itoa(proto)}, c.argv)[1]))
			})
		}
	}
}

// Each command by its own name, so that order inside the rows (DOCS fields) counts too.
func TestEachCommandEqualsRedis(t *testing.T) { inEachVersion(t, compareEachCommand) }

func compareEachCommand(t *testing.T, p *realServer, table *Table) {
	for _, full := range fullNames(table, false) {
		for _, kind := range []string{"INFO", "DOCS"} {
			p.sameReply(table, "COMMAND", kind, strings.ToUpper(full))
		}
	}
}

// fullNames returns the names of all commands and sub-commands; those of containers only if asked for.
func fullNames(table *Table, containers bool) []string {
	var names []string
	for _, s := range table.specs {
		if containers || !s.IsContainer() {
			names = append(names, s.FullName())
		}
		for _, sub := range s.Subs {
			names = append(names, sub.FullName())
		}
	}
	return names
}

func TestCommandRepliesEqualRedis(t *testing.T) { inEachVersion(t, compareCommandReplies) }

func compareCommandReplies(t *testing.T, p *realServer, table *Table) {
	for _, line := range []string{
		"COMMAND COUNT", "COMMAND HELP", "COMMAND COUNT x", "COMMAND HELP x", "COMMAND nosuch", "COMMAND NoSuch a b",
		"COMMAND INFO nosuch CONFIG|GET config|nosuch get|x get|get|x config| |get GET GET",
		"COMMAND DOCS nosuch CONFIG|GET config|nosuch GET GET", "COMMAND DOCS nosuch",
		"COMMAND LIST x", "COMMAND LIST FILTERBY", "COMMAND LIST FILTERBY PATTERN", "COMMAND LIST FILTERBY PATTERN a b",
		"COMMAND LIST FILTERBY nosuch a", "COMMAND LIST nosuch PATTERN a", "COMMAND LIST filterby module m",
		"COMMAND LIST FILTERBY PATTERN nosuch*", "COMMAND LIST FILTERBY ACLCAT nosuch", "COMMAND LIST FILTERBY ACLCAT @hash",
		"COMMAND GETKEYS", "COMMAND GETKEYS ping", "COMMAND GETKEYS ping x", "COMMAND GETKEYS nosuch x",
		"COMMAND GETKEYS config nosuch", "COMMAND GETKEYS config get x", "COMMAND GETKEYS get a b",
		"COMMAND GETKEYSANDFLAGS object encoding k", "COMMAND GETKEYSANDFLAGS OBJECT HELP x",
	} {
		if line != "COMMAND COUNT" || omittedCommands[table.version] == nil {
			p.sameReply(table, strings.Fields(line)...)
		}
	}
	filters := []string{"PATTERN *", "PATTERN z*store", "PATTERN CONFIG|*", "PATTERN [ab]?t*", "pattern *|help"}
	for _, category := range categories(table) {
		filters = append(filters, "ACLCAT "+category, "aclcat "+strings.ToUpper(category))
	}
	for _, filter := range filters {
		argv := append([]string{"COMMAND", "LIST", "FILTERBY"}, strings.Fields(filter)...)
		got := arrayReply(sorted(run(t, table, 2, argv...).(arrayReply)))
		p.compareReply(fmt.Sprintf("%q", argv), got, func() any { return withoutOmitted(table, arrayReply(sorted(p.doOne(argv...).(arrayReply)))) })
	}
}

func categories(table *Table) []string {
	seen := map[string]bool{}
	var names []string
	for _, s := range table.byID {
		for _, c := range s.ACL {
			if !seen[c] {
				seen[c] = true
				names = append(names, c)
			}
		}
	}
	return names
}

func TestHelpEqualsRedis(t *testing.T) {
	p := startPeer(t, version.Redis70)
	table := newTable(t, allHandlers(), nil)
	for _, s := range table.specs {
		name := s.Name
		if helpLines(s, version.Redis70) == nil {
			if s.IsContainer() {
				t.Errorf("%s has sub-commands and no help", name)
			}
			continue
		}
		if name == "cluster" {
			continue // has no HELP without cluster mode
		}
		lines := arrayReply{}
		for _, l := range helpLines(s, version.Redis70) {
			lines = append(lines, statusReply(l))
		}
		p.compareReply(name+" HELP", lines, func() any { return p.doOne(name, "help") })
	}
}

func TestLookupErrorsEqualRedis(t *testing.T) {
	p := startPeer(t, version.Redis70)
	// Handlers that answer nothing are never called: each of these is refused.
	table := newTable(t, allHandlers())
	long := strings.Repeat("x", 100)
	cases := [][]string{
		{"nosuch"}, {"nosuch", "a", "b"}, {"NoSuch", ""}, {"", "a"}, {"a\r\nb", "c\nd"}, {"a\x00b", "c\x00d"},
		{long + long, "a"}, {"f", long, long, long}, {"f", long + long, "b"}, {"f", strings.Repeat("y", 128), "b"},
		{"f", strings.Repeat("y", 124), "b"}, {"f", strings.Repeat("y", 125), "b"}, {"f", strings.Repeat("y", 123), "bcd", "e"},
		{"config|get", "a"}, {"get"}, {"GET", "a", "b"}, {"Config"}, {"config", "get"}, {"CONFIG", "NoSuch"},
		{"CoNfIg", long + long}, {"config", "a\x00b"}, {"config", "a\r\nb"}, {"config", ""}, {"object", "encoding"},
		{"mset", "a"}, {"xgroup", "help", "x"}, {"client", "nosuch", "a"}, {"command", "getkeys"},
		{"zadd", "k"}, {"debug"}, {"memory"}, {"set", "a"}, {"eval", "x"},
	}
	for _, argv := range cases {
		p.sameReply(table, argv...)
	}
}
