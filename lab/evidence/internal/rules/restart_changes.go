package rules

import (
	"cmp"
	"net/netip"
	"path"
	"slices"
	"strings"

	"redislab/lab/base/bytesize"
	"redislab/lab/base/lists"
	"redislab/lab/base/secret"
	"redislab/lab/evidence/carry"
	"redislab/lab/evidence/internal/address"
	"redislab/lab/evidence/internal/state"
	"redislab/lab/say"
)

// lasting is a setting that a server must keep through a restart.
type lasting struct {
	name  string
	usual string // what a server takes if its file lacks the directive; "" if a missing line is no matter

	// running returns the server's value, and a line that shows it, or the zero Quote. If it is nil, CONFIG GET has it.
	running func(state.Reply) (string, state.Quote)

	// hurts reports whether the change from one value to the other does harm. If it is nil, every change does.
	hurts func(s state.Reply, running, inFile string) bool

	setters     string // the commands that change it at run time, if that isn't CONFIG SET
	decidesData bool   // a line that differs is a finding, whether or not a command has changed the server
}

// The values of settings that no reply gives.
const (
	noMaster = "no one"
	isUnset  = `""`
)

var lastingSettings = []lasting{
	{name: "appendonly", usual: "no", running: yesIfOne("aof_enabled"), decidesData: true},
	{name: "dir", hurts: isAnotherFolder, decidesData: true},
	{name: "dbfilename", usual: "dump.rdb", decidesData: true},
	{name: "appenddirname", decidesData: true},
	{name: "appendfilename", decidesData: true},
	{name: "maxmemory", running: inInfo("maxmemory"), hurts: isTooLittleMemory, decidesData: true},
	{name: "replicaof", usual: noMaster, running: runningMaster, hurts: staysMisled, decidesData: true,
		setters: "replicaof slaveof failover"},
	{name: "cluster-enabled", usual: "no", running: yesIfOne("cluster_enabled")},
	{name: "cluster-config-file", usual: "nodes.conf"},
	{name: "requirepass", usual: isUnset, running: runningPassword, hurts: changesLogin},
	{name: "save", hurts: func(s state.Reply, _, inFile string) bool {
		return inFile == isUnset && s.Get("aof_enabled") == 0
	}},
	{name: "maxmemory-policy", usual: "noeviction", hurts: func(s state.Reply, running, inFile string) bool {
		return s.Get("maxmemory") > 0 && (running == "noeviction" || inFile == "noeviction")
	}},
	{name: "bind", hurts: func(s state.Reply, _, inFile string) bool { return !binds(inFile, s.Node.Host) }},
	{name: "protected-mode", hurts: func(s state.Reply, _, inFile string) bool {
		return inFile == "yes" && !hasLogins(s.Node) && !address.IsLoopback(s.Node.String())
	}},
	{name: "replica-priority", hurts: func(_ state.Reply, running, inFile string) bool {
		return running == "0" || inFile == "0"
	}},
	{name: "replica-read-only"},
	{name: "replica-announce-ip"},
	{name: "min-replicas-to-write"},
	{name: "cluster-replica-no-failover"},
	{name: "cluster-announce-ip"},
}

// inRestartChange is the test for a file by which a restart would change a running server for the worse. No reply
// shows the command line, which may override the file. So a change is certain only if something else speaks for it.
type inRestartChange int

const (
	noChange inRestartChange = iota
	possibleChange
	certainChange
)

func (t inRestartChange) matches(st *state.State, _ *rule) (all []match) {
	servers := lists.Filter(st.Replies(), restartsFromItsFile)
	isSaid := map[*state.Node]bool{} // the first change of a server speaks for the others
	for _, setting := range lastingSettings {
		all = append(all, t.matchesOf(setting.compareAll(servers), isSaid)...)
	}
	return all
}

// restartsFromItsFile reports whether the evidence has the configuration that a node would restart with.
func restartsFromItsFile(s state.Reply) bool {
	isFile := func(s *state.Source) bool { return s.Kind == state.ConfigSource && len(s.Settings) > 0 }
	return s.Source != nil && s.Info["config_file"] != "" && slices.ContainsFunc(s.Node.Sources, isFile) &&
		!s.Node.HasSetting("include")
}

// unsavedUsers finds a server whose users were changed by commands, and never written to a file.
func unsavedUsers(_ *state.State, n *state.Node) (match, bool) {
	s := n.Reply()
	if !restartsFromItsFile(s) || n.IsSentinel {
		return match{}, false
	}
	isUnsaved := s.Calls("calls", "acl|setuser acl|deluser") > 0 &&
		s.Calls("calls", "acl|save acl|load config|rewrite") == 0
	return saying(n).about(n).quoting(s.Quotes("cmdstat_acl|setuser cmdstat_acl|deluser")...), isUnsaved
}

// staleSentinelFile finds a sentinel whose file lacks its master's address. A sentinel writes each change there itself.
func staleSentinelFile(st *state.State, n *state.Node) (match, bool) {
	if !n.IsSentinel || !restartsFromItsFile(n.Reply()) {
		return match{}, false
	}
	for _, w := range n.SortedWatches() {
		namesMaster := func(d state.Setting) bool {
			return d.Name == "sentinel monitor" && d.Args[0] == w.Name &&
				st.ByKey[address.Join(d.Args[1], d.Args[2])] == w.Master
		}
		if line, ok := n.FileSetting("sentinel monitor"); ok && w.IsCollected() &&
			!slices.ContainsFunc(n.Settings, namesMaster) {
			return saying(n, w.Name, w.Addr).about(n).quoting(w.AddrQuote, line.Quote), true
		}
	}
	return match{}, false
}

func (t inRestartChange) matchesOf(c comparisons, isSaid map[*state.Node]bool) (all []match) {
	for _, own := range c.all {
		n := own.server.Node
		if isSaid[n] || c.judge(own) != t {
			continue
		}
		isSaid[n] = true
		inFile := say.Textf("has `%s %s`", "是 `%s %s`", own.line.Name, own.inFile)
		if own.isMissing() {
			inFile = say.Textf("has no such line", "没有这一行")
		}
		name := cmp.Or(own.line.Name, c.setting.name)
		all = append(all, saying(n, name, own.running, inFile).about(n).quoting(own.quote, own.line.Quote))
	}
	return all
}

// comparison is one setting of a server, as it runs and in its file.
type comparison struct {
	server          state.Reply
	running, inFile string
	quote           state.Quote   // of the running value
	line            state.Setting // zero if the file lacks it
}

func (c comparison) isMissing() bool { return c.line.Name == "" }

func (c comparison) differs() bool { return !strings.EqualFold(c.running, c.inFile) }

// comparisons is one setting of all servers for which both values are known.
type comparisons struct {
	setting lasting
	all     []comparison
	kept    int // how many have a line in their file, and run with it
	changed int // how many run with another value than their file gives
}

func (l lasting) compareAll(servers []state.Reply) comparisons {
	c := comparisons{setting: l}
	for _, s := range servers {
		own := comparison{server: s, inFile: l.usual, line: fileLine(s.Node, l.name)}
		own.running, own.quote = l.runningOn(s)
		if !own.isMissing() {
			own.inFile = valueOf(own.line)
		}
		isWhole := slices.ContainsFunc(s.Node.Sources, func(s *state.Source) bool { return s.IsWholeConfig })
		if own.quote.Line == 0 || own.isMissing() && (l.usual == "" || !isWhole) {
			continue
		}
		c.all = append(c.all, own)
		if own.differs() {
			c.changed++
		} else if !own.isMissing() {
			c.kept++
		}
	}
	return c
}

func (c comparisons) judge(own comparison) inRestartChange {
	l := c.setting
	wasSet := own.server.Calls("calls", cmp.Or(l.setters, "config|set")) > 0
	isOverriddenOnAll := len(c.all) > 1 && c.changed == len(c.all)
	switch {
	case !own.differs(), l.hurts != nil && !l.hurts(own.server, own.running, own.inFile):
		return noChange
	case own.isMissing() && c.kept > 0: // the other servers have it from their files
		return certainChange
	case own.isMissing() && wasSet:
		return possibleChange
	case own.isMissing():
		return noChange
	case wasSet && !isOverriddenOnAll, l.decidesData:
		return certainChange
	case !wasSet && isOverriddenOnAll:
		return noChange
	}
	return possibleChange
}

func (l lasting) runningOn(s state.Reply) (string, state.Quote) {
	if l.running != nil {
		return l.running(s)
	}
	d, _ := s.Setting(l.name)
	return valueOf(d), d.Quote
}

// fileLine returns the last directive in a node's files that has a name or one of its aliases, or the zero value.
func fileLine(n *state.Node, name string) (last state.Setting) {
	for _, s := range n.Sources {
		for _, d := range s.Settings {
			if s.Kind == state.ConfigSource && carry.Name(d.Name) == name {
				last = d
			}
		}
	}
	return last
}

func valueOf(d state.Setting) string { return cmp.Or(strings.Join(d.Args, " "), isUnset) }

func inInfo(field string) func(state.Reply) (string, state.Quote) {
	return func(s state.Reply) (string, state.Quote) { return s.Info[field], s.InfoQuotes[field] }
}

func yesIfOne(field string) func(state.Reply) (string, state.Quote) {
	return func(s state.Reply) (string, state.Quote) {
		if s.Info[field] == "1" {
			return "yes", s.InfoQuotes[field]
		}
		return "no", s.InfoQuotes[field]
	}
}

func runningMaster(s state.Reply) (string, state.Quote) {
	if s.IsMaster() {
		return noMaster, s.InfoQuotes["role"]
	}
	return s.Info["master_host"] + " " + s.Info["master_port"], s.InfoQuotes["master_host"]
}

// staysMisled is false where a cluster gives a node its role, and for a replica that sentinels would correct.
func staysMisled(s state.Reply, _, _ string) bool {
	return s.Info["cluster_enabled"] != "1" && (s.IsMaster() || len(s.Node.Sentinels) == 0)
}

// runningPassword goes by the logins, since collect asks for no password.
func runningPassword(s state.Reply) (string, state.Quote) {
	if s.Calls("calls", "auth") > s.Calls("failed_calls", "auth") {
		return secret.Hidden, s.InfoQuotes["cmdstat_auth"]
	}
	return "", state.Quote{}
}

// changesLogin is false if the logins may be those of users in the node's files.
func changesLogin(s state.Reply, _, _ string) bool {
	own := s.Node.FileDirectives()
	return !hasDirective(own, "user") && !hasDirective(own, "aclfile")
}

func hasLogins(n *state.Node) bool {
	return n.HasSetting("requirepass") || hasDirective(n.FileDirectives(), "user") ||
		hasDirective(n.FileDirectives(), "aclfile")
}

// isAnotherFolder compares only the last parts, since a path may lead through links.
func isAnotherFolder(_ state.Reply, running, inFile string) bool {
	return path.IsAbs(inFile) && path.Base(inFile) != path.Base(running)
}

func isTooLittleMemory(s state.Reply, running, inFile string) bool {
	limit, _ := bytesize.Parse(inFile)
	isLower := running == "0" || limit < s.Get("maxmemory")
	return limit > 0 && isLower && limit < s.CountedMemory()
}

// binds reports whether the value of bind may cover a host. Names and "*" may, and any value may cover a name.
func binds(value, host string) bool {
	if _, err := netip.ParseAddr(host); err != nil {
		return true
	}
	return slices.ContainsFunc(strings.Fields(value), func(word string) bool {
		ip, err := netip.ParseAddr(strings.TrimPrefix(word, "-"))
		return err != nil || ip.IsUnspecified() || ip.String() == host
	})
}
