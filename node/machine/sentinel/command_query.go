package sentinel

import (
	"fmt"
	"slices"
	"strings"
	"time"
)

func (m *Machine) cmdMyID(a *replyBuilder, _ []string) { a.BulkString(m.myID) }

func (m *Machine) cmdMasters(a *replyBuilder, _ []string) {
	a.Array(len(m.groups))
	for _, g := range m.groups {
		m.writeInstance(a, g.instance)
	}
}

func (m *Machine) cmdMaster(a *replyBuilder, args []string) {
	if g := m.lookupGroup(a, args[0]); g != nil {
		m.writeInstance(a, g.instance)
	}
}

// cmdReplicas lists a master's replicas, except those with replica-announced no.
func (m *Machine) cmdReplicas(a *replyBuilder, args []string) {
	g := m.lookupGroup(a, args[0])
	if g == nil {
		return
	}
	m.writeInstances(a, slices.DeleteFunc(slices.Clone(g.replicas), func(r *instance) bool { return !r.announced }))
}

func (m *Machine) cmdSentinels(a *replyBuilder, args []string) {
	if g := m.lookupGroup(a, args[0]); g != nil {
		m.writeInstances(a, g.peers)
	}
}

func (m *Machine) writeInstances(a *replyBuilder, list []*instance) {
	a.Array(len(list))
	for _, inst := range list {
		m.writeInstance(a, inst)
	}
}

func (m *Machine) writeInstance(a *replyBuilder, inst *instance) {
	v := m.instanceView(inst)
	fields := v.Fields(m.now)
	if inst.role == Master {
		fields = append(fields, masterFields(inst.group)...)
	}
	a.Map(len(fields))
	for _, f := range fields {
		a.StringField(f.Name, f.Value)
	}
}

func (m *Machine) cmdGetMasterAddr(a *replyBuilder, args []string) {
	g := m.groupByName(args[0])
	if g == nil {
		a.NullArray()
		return
	}
	addr := g.currentMasterAddr()
	a.Array(2)
	a.BulkString(m.options.announcedHost(addr))
	a.BulkInt(int64(addr.Port))
}

// countUsableSentinels returns the number of sentinels that are not down, including us.
func (g *masterGroup) countUsableSentinels() int {
	n := 1
	for _, p := range g.peers {
		if !p.sdown {
			n++
		}
	}
	return n
}

func (m *Machine) cmdCkQuorum(a *replyBuilder, args []string) {
	g := m.lookupGroup(a, args[0])
	if g == nil {
		return
	}
	var lacks []string
	usable := g.countUsableSentinels()
	if usable < g.Quorum {
		lacks = append(lacks, "Not enough available Sentinels to reach the specified quorum for this master")
	}
	if usable < g.majority() {
		lacks = append(lacks, "Not enough available Sentinels to reach the majority and authorize a failover")
	}
	if len(lacks) == 0 {
		a.Simple(fmt.Sprintf("OK %d usable Sentinels. Quorum and failover authorization can be reached", usable))
		return
	}
	a.err("NOQUORUM %d usable Sentinels. %s", usable, strings.Join(lacks, ". "))
}

// cmdInfoCache returns the last INFO of masters and their replicas, with its age.
func (m *Machine) cmdInfoCache(a *replyBuilder, args []string) {
	groups := slices.DeleteFunc(slices.Clone(m.groups), func(g *masterGroup) bool { return !slices.Contains(args, g.name) })
	a.Array(2 * len(groups))
	for _, g := range groups {
		a.BulkString(g.name)
		a.Array(1 + len(g.replicas))
		for _, inst := range slices.Concat([]*instance{g.instance}, g.replicas) {
			a.Array(2)
			a.Int(ageMillis(m.now, inst.lastInfoAt))
			if inst.lastInfoAt.IsZero() {
				a.Null()
			} else {
				a.BulkString(inst.lastInfoText)
			}
		}
	}
}

// ageMillis returns the age of t in milliseconds, or 0 if t is zero.
func ageMillis(now, t time.Time) int64 {
	if t.IsZero() {
		return 0
	}
	return now.Sub(t).Milliseconds()
}

func (m *Machine) cmdPendingScripts(a *replyBuilder, _ []string) {
	a.Array(len(m.scripts.list))
	for _, s := range m.scripts.list {
		flags, clock, value := "scheduled", "run-delay", max(0, -ageMillis(m.now, s.at))
		if s.running {
			flags, clock, value = "running", "run-time", ageMillis(m.now, s.at)
		}
		a.Map(5)
		a.BulkString("argv")
		a.StringArray(s.argv)
		a.StringField("flags", flags)
		a.BulkString("pid")
		a.BulkInt(int64(s.pid))
		a.BulkString(clock)
		a.BulkInt(value)
		a.BulkString("retry-num")
		a.BulkInt(int64(s.attempts))
	}
}
