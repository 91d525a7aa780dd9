package lab_test

import (
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"

	"redislab/lab/base/lists"
	"redislab/lab/commands"
	"redislab/lab/internal/part/faults"
	"redislab/lab/view"
)

// The passwords that a lab may have at its start, and that may be set at the prompt.
const firstPassword, laterPassword = "first-secret", "later-secret"

const speaksValkey = "speaks=valkey-9.1"

// dice draws a seed's choices.
type dice struct{ *rand.Rand }

func (d dice) oneIn(n int) bool { return d.IntN(n) == 0 }

// pick returns "" if there is no choice.
func (d dice) pick(choices ...string) string {
	if len(choices) == 0 {
		return ""
	}
	return choices[d.IntN(len(choices))]
}

// drawTopology returns the text of a topology with its options.
func (d dice) drawTopology(isSimulated bool) string {
	timeout := "2000"
	if !isSimulated {
		timeout = "5000" // a busy machine must not cause a failover
	}
	text := d.pick("single", "one-to-one", "one-to-one", "one-to-many:2", "tree:1,1", "sentinel:3,1", "sentinel:3,1",
		"sentinel:3,2", "sentinel:1,1", "cluster:3,0", "cluster:3,0", "cluster:3,1")
	switch {
	case strings.HasPrefix(text, "sentinel"):
		text += " failover-timeout=10000 down-after-milliseconds=" + timeout
	case strings.HasPrefix(text, "cluster"):
		text += " cluster-node-timeout=" + timeout
	case d.oneIn(3):
		text += " replica-read-only=no"
	}
	if !strings.HasPrefix(text, "cluster") && d.oneIn(10) {
		text += " endpoint=master"
	}
	if isSimulated && d.oneIn(8) {
		text += d.pick(" names=yes", " ips=own")
	}
	if isSimulated && d.oneIn(4) {
		text += " " + speaksValkey
	}
	if d.oneIn(3) {
		text += " appendonly=yes"
	}
	if d.oneIn(5) {
		text += " tls=yes"
	}
	if d.oneIn(5) {
		text += " requirepass=" + firstPassword
	}
	return text
}

// situation is what a lab looks like when a command is drawn for it.
type situation struct {
	dice
	view.View
	topology string
}

func (s situation) ids(isWanted func(view.NodeView) bool) []string {
	return lists.Map(lists.Filter(s.Nodes, isWanted), func(n view.NodeView) string { return n.ID })
}

func (s situation) any(isWanted func(view.NodeView) bool) string { return s.pick(s.ids(isWanted)...) }

func isUp(n view.NodeView) bool       { return n.State == view.StateUp }
func hasEnded(n view.NodeView) bool   { return n.Ended() }
func keepsData(n view.NodeView) bool  { return n.Role != view.SentinelRole }
func servesData(n view.NodeView) bool { return isUp(n) && keepsData(n) }
func isReplica(n view.NodeView) bool  { return isUp(n) && n.Role == view.Replica }
func isSentinel(n view.NodeView) bool { return isUp(n) && !keepsData(n) }
func isDeadData(n view.NodeView) bool { return n.Ended() && keepsData(n) }

func isOutsider(n view.NodeView) bool {
	return isUp(n) && n.Cluster != nil && len(n.Cluster.Members) == 1
}

func isMaster(n view.NodeView) bool { return isUp(n) && n.Role == view.Master && !isOutsider(n) }

func (s situation) hasSlots(n view.NodeView) bool { return len(s.SlotsOf(n.ID)) > 0 }

func (s situation) takesWrites(n view.NodeView) bool {
	return isMaster(n) && (!s.IsCluster() || s.hasSlots(n))
}

func (s situation) has(setting string) bool { return strings.Contains(s.topology, setting) }

// missing stands in a command's arguments for something that the lab doesn't have now.
const missing = "?"

// words joins a command's arguments. An empty one makes the command impossible.
func words(args ...string) string {
	if slices.Contains(args, "") {
		return missing
	}
	return strings.Join(args, " ")
}

func onlyIf(isPossible bool, args string) string {
	if !isPossible {
		return missing
	}
	return args
}

// effect is what a command does to a healthy lab.
type effect int

const (
	staysHealthy effect = iota // it must succeed, and the lab must become ready again
	disturbs                   // it must succeed
	mayBeRefused               // it depends on more than the draw knows, and may disturb
)

// commandDraw says how a command is drawn.
type commandDraw struct {
	weight int
	effect effect
	args   func(situation) string
}

func undrawnCommands() map[string]string {
	return map[string]string{
		"reset":  "it is one of the endings",
		"create": "it needs nodes that have never formed a cluster, and every drawn lab begins ready",
	}
}

// commandDraws draws any other fault of one node as in its example, on a node that serves data.
func commandDraws() map[string]commandDraw {
	draws := specialDraws()
	for _, f := range faults.All() {
		ending, isOnNode := strings.CutPrefix(f.Example.Args, "node-1")
		if _, isSpecial := draws[f.Name]; isOnNode && !isSpecial {
			args := func(s situation) string { return words(s.any(servesData)) + ending }
			draws[f.Name] = commandDraw{1, mayBeRefused, args}
		}
	}
	return draws
}

func specialDraws() map[string]commandDraw {
	always := func(args string) func(situation) string { return func(situation) string { return args } }
	node := func(isWanted func(view.NodeView) bool, more ...string) func(situation) string {
		return func(s situation) string { return words(append([]string{s.any(isWanted)}, more...)...) }
	}
	link := func(more ...string) func(situation) string {
		return func(s situation) string { return words(append(s.twoOf(isUp, isUp), more...)...) }
	}
	isPaused := func(n view.NodeView) bool { return n.State == view.StatePaused }
	return map[string]commandDraw{
		"kill":      {12, disturbs, node(isUp)},
		"stop":      {8, disturbs, node(isUp)},
		"restart":   {8, disturbs, node(keepsData)},
		"pause":     {4, disturbs, node(isUp)},
		"resume":    {8, disturbs, node(isPaused)},
		"power-off": {3, disturbs, node(isUp)},
		"power-on":  {4, mayBeRefused, node(hasEnded)},
		"rollout":   {1, disturbs, node(servesData)},
		"repair":    {6, disturbs, node(hasEnded)},

		"fill-memory": {1, disturbs, node(servesData)},
		"fill-disk":   {3, disturbs, node(servesData)},
		"slow-disk":   {1, disturbs, node(servesData, "100ms")},
		"wipe":        {12, disturbs, node(isDeadData)},
		"check-aof":   {2, mayBeRefused, node(isDeadData, "--fix")},

		"cut":               {4, disturbs, link()},
		"cut-one-way":       {1, disturbs, link()},
		"delay":             {1, disturbs, link("50ms")},
		"delay-one-way":     {1, disturbs, link("50ms")},
		"drop":              {1, disturbs, link("0.1")},
		"drop-one-way":      {1, disturbs, link("0.1")},
		"bandwidth":         {1, disturbs, link("1mb")},
		"bandwidth-one-way": {1, disturbs, link("1mb")},
		"isolate":           {4, disturbs, func(s situation) string { return words(s.twoOf(isUp, isUp)[1]) }},
		"partition":         {2, disturbs, link()},
		"lose-reply":        {1, disturbs, node(servesData)},
		"heal":              {6, disturbs, func(s situation) string { return onlyIf(len(s.Faults) > 0, "") }},

		"new-ip":   {3, disturbs, func(s situation) string { return onlyIf(s.has("names="), node(isUp)(s)) }},
		"take-ip":  {6, mayBeRefused, situation.takeIP},
		"dns":      {3, disturbs, func(s situation) string { return onlyIf(s.has("names="), node(isUp, "missing")(s)) }},
		"endpoint": {3, staysHealthy, func(s situation) string { return onlyIf(s.has("endpoint="), "delay=1s") }},

		"new-node":    {20, staysHealthy, situation.newNode},
		"remove-node": {24, staysHealthy, situation.removeNode},

		"load":    {2, staysHealthy, func(s situation) string { return s.pick("writes 3", "reads 3", "messages 3") }},
		"write":   {2, staysHealthy, func(s situation) string { return onlyIf(!s.IsCluster(), node(isMaster, "500")(s)) }},
		"dataset": {1, staysHealthy, node(servesData, "1mb")},

		"plan":       {1, staysHealthy, always("0 a b c")},
		"add-node":   {30, staysHealthy, situation.addNode},
		"del-node":   {5, disturbs, func(s situation) string { return onlyIf(s.IsCluster(), node(isReplica)(s)) }},
		"reshard":    {16, staysHealthy, situation.reshard},
		"open-slot":  {6, disturbs, situation.openSlot},
		"move-keys":  {30, mayBeRefused, func(s situation) string { return words(s.openSlotNumber(), "1") }},
		"close-slot": {15, mayBeRefused, situation.closeSlot},
		"fix-slots":  {4, staysHealthy, func(s situation) string { return onlyIf(s.IsCluster(), "") }},

		"speed":          {1, staysHealthy, always("")},
		"advance":        {1, staysHealthy, always("1h")},
		"wait":           {2, staysHealthy, always("3s")},
		"wait-failover":  {3, mayBeRefused, func(s situation) string { return onlyIf(s.any(isDeadData) != "", "8s") }},
		"wait-recovered": {1, staysHealthy, always("20s")},
		"wait-ready":     {1, staysHealthy, always("20s")},
		"settle":         {2, staysHealthy, always("20s")},
		"find":           {1, staysHealthy, func(s situation) string { return onlyIf(!s.IsCluster(), "master") }},
		"help":           {1, staysHealthy, always("")},
	}
}

// drawCommand returns a line that is possible now.
func (s situation) drawCommand(isSupported func(line string) bool) (string, effect) {
	draws := commandDraws()
	var names []string
	for _, c := range commands.All() {
		names = append(names, slices.Repeat([]string{c.Name}, draws[c.Name].weight)...)
	}
	for {
		name := s.pick(names...)
		line := strings.TrimSpace(name + " " + draws[name].args(s))
		if !strings.Contains(line, missing) && isSupported(line) {
			return line, draws[name].effect
		}
	}
}

// twoOf returns two different nodes.
func (s situation) twoOf(isFirst, isSecond func(view.NodeView) bool) []string {
	first := s.any(isFirst)
	return []string{first, s.any(func(n view.NodeView) bool { return n.ID != first && isSecond(n) })}
}

func (s situation) takeIP() string { return onlyIf(s.has("ips="), words(s.twoOf(isUp, hasEnded)...)) }

func (s situation) newNode() string {
	role := "replica-of"
	switch {
	case s.IsCluster() && s.oneIn(2):
		return ""
	case !s.IsCluster() && s.oneIn(4):
		role = "sentinel-of"
	}
	return words(role, s.any(s.takesWrites))
}

// addNode needs a cluster to join: its last node knows no others either.
func (s situation) addNode() string {
	return onlyIf(s.any(s.takesWrites) != "", words(s.any(isOutsider)))
}

func (s situation) removeNode() string {
	if dead := s.any(hasEnded); dead != "" && !s.oneIn(3) {
		return dead
	}
	return s.any(func(view.NodeView) bool { return true })
}

// isRemovable reports whether the manual promises that a healthy lab removes a node.
func (s situation) isRemovable(id string) bool {
	n := s.Node(id)
	hasReplicas := s.any(func(o view.NodeView) bool { return o.MasterID == id }) != ""
	switch {
	case s.IsCluster():
		return !s.hasSlots(n) || len(s.ids(s.hasSlots)) > 1
	case n.Role == view.SentinelRole:
		return len(s.ids(isSentinel)) > 1
	}
	return n.Role == view.Replica && !hasReplicas && !s.has("replica-read-only=no")
}

// canFailOver reports whether the sentinels, if there are any, have their quorum and a replica to promote.
// Otherwise the lab doesn't count as ready.
func (s situation) canFailOver() bool {
	sentinels := s.ids(isSentinel)
	for _, id := range sentinels {
		seen := s.Node(id).Sentinel
		if seen == nil || len(seen.Masters) == 0 || seen.Masters[0].Quorum > len(sentinels) {
			return false
		}
	}
	return len(sentinels) == 0 || len(s.ids(isReplica)) > 0
}

func (s situation) hasManySlots(n view.NodeView) bool {
	return isMaster(n) && slices.ContainsFunc(s.SlotsOf(n.ID), func(r view.Slots) bool { return r.Last-r.First > 200 })
}

// slotEnds returns the source and the target of a move. A master without slots is the favourite target.
func (s situation) slotEnds() (from, to string) {
	ends := s.twoOf(s.hasManySlots, isMaster)
	if empty := s.any(func(n view.NodeView) bool { return isMaster(n) && !s.hasSlots(n) }); empty != "" {
		ends[1] = empty
	}
	return ends[0], ends[1]
}

func (s situation) reshard() string {
	from, to := s.slotEnds()
	return words(s.pick("3", "20"), from, to) + s.pick("", " over 2s")
}

func (s situation) openSlot() string {
	from, to := s.slotEnds()
	if from == "" {
		return missing
	}
	return words(fmt.Sprint(s.SlotsOf(from)[0].First), to)
}

func (s situation) openSlotNumber() string {
	if len(s.Moving()) == 0 {
		return ""
	}
	return fmt.Sprint(s.Moving()[0].First)
}

func (s situation) closeSlot() string {
	if len(s.Moving()) == 0 {
		return missing
	}
	return words(s.openSlotNumber(), s.pick(s.Moving()[0].From, s.Moving()[0].To))
}
