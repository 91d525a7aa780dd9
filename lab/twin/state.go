package twin

import (
	"cmp"
	"fmt"
	"maps"
	"math/bits"
	"slices"
	"strings"

	"redislab/lab/base/bytesize"
	"redislab/lab/base/lists"
	"redislab/lab/evidence/carry"
	"redislab/lab/view"
)

// infoPart returns a number in a field of INFO such as "db0:keys=1,expires=0", or 0.
func infoPart(n *original, field, name string) int64 {
	return view.Number(view.ParseInfo(strings.NewReplacer(",", "\r\n", "=", ":").Replace(n.Info[field])), name, 0)
}

func infoNumber(n *original, field string) int64 { return view.Number(n.Info, field, 0) }

func hasDirective(n *original, name string) bool {
	return slices.ContainsFunc(n.File, func(d carry.Directive) bool { return d.Name == name })
}

// lastArg returns the last word of a node's directive, also of one that no twin takes, or "".
func lastArg(n *original, name string) (arg string) {
	directives := slices.Concat(n.File, n.Live)
	for _, d := range n.Settings {
		directives = append(directives, carry.Directive{Name: carry.Name(d.Name), Args: d.Args})
	}
	for _, d := range directives {
		if d.Name == name && len(d.Args) > 0 {
			arg = d.Args[len(d.Args)-1]
		}
	}
	return arg
}

// stateOf returns what a node's INFO shows. Broken links follow later, if the twin's settings don't break them by themselves.
func stateOf(n *original) State {
	keys := infoPart(n, "db0", "keys")
	return State{
		CannotSave:     n.Info["rdb_last_bgsave_status"] == "err" || n.Info["aof_last_write_status"] == "err",
		HasNoSnapshot:  keys > 0 && n.Info["rdb_saves"] == "0" && n.Info["rdb_last_load_keys_loaded"] == "0" && n.Info["aof_enabled"] == "0",
		HasOldSnapshot: keys > 0 && n.Role == view.Master && n.Info["aof_enabled"] == "0" && 5*infoNumber(n, "rdb_changes_since_last_save") > keys,
		IsEmpty:        n.Info["master_link_status"] == "down" && keys == 0 && view.Number(n.Info, "slave_repl_offset", 2) <= 1,
	}
}

// smallDataSet is the size below which saves, loads and syncs take no time worth modelling.
const smallDataSet = 16 << 20

// takeSizes makes each master stand for its data. Its replicas get the size with their copy.
func (b *builder) takeSizes() {
	for _, m := range b.masters() {
		shard := b.shardOf(m)
		from := lists.First(b.members, func(n *original) bool { return n.Info["used_memory"] != "" && slices.Contains(shard, b.twinOf(n)) })
		if from == nil {
			b.unseen("the size of the data, which slows restarts and fills maxmemory (add INFO, or --set dataset=20gb)",
				"数据量，它会拖慢重启、占满 maxmemory（请补上 INFO，或使用 --set dataset=20gb）")
			continue
		}
		size := min(infoNumber(from, "used_memory")-infoNumber(from, "mem_not_counted_for_evict"), bytesize.Max)
		if limit := m.size("maxmemory"); limit > 0 && m.value("maxmemory-policy") != "noeviction" {
			size = min(size, limit-min(limit/2, smallDataSet/4)) // a full cache makes room for the client's writes
		}
		if size >= smallDataSet || slices.ContainsFunc(shard, func(n *Node) bool {
			return n.size("maxmemory") > 0 && n.size("maxmemory") < size || n.State.Changed["maxmemory"] != ""
		}) {
			m.Settings[dataSet] = roundSize(size)
		}
	}
}

// roundSize rounds down by at most 3 %, so that similar shards share their trials.
func roundSize(size int64) string {
	shift := max(bits.Len64(uint64(size))-6, 10)
	if size = size >> shift << shift; shift >= 20 {
		return fmt.Sprint(size>>20, "mb")
	}
	return fmt.Sprint(size>>10, "kb")
}

// twinOf returns nil for a node that is not a member.
func (b *builder) twinOf(n *original) *Node {
	if i := slices.Index(b.members, n); i >= 0 {
		return b.Nodes[i]
	}
	return nil
}

// cuts returns the commands that break the links which are broken in the original.
func (t *Twin) cuts() (lines []string) {
	for _, n := range t.Nodes {
		if n.State.IsUnlinked {
			lines = append(lines, "isolate "+n.ID+" replication")
		}
		for _, id := range n.State.CutFrom {
			lines = append(lines, "cut "+n.ID+" "+id+map[bool]string{true: " bus"}[t.IsCluster])
		}
	}
	return lines
}

// stateLines returns the commands that take a twin from its start to the state of the original.
func (t *Twin) stateLines() []string {
	lines := t.cuts()
	for _, n := range running(t.Nodes) {
		s := n.State
		if s.IsUnlinked && s.IsEmpty {
			lines = append(lines, "kill "+n.ID, "wipe "+n.ID, "restart "+n.ID)
		} else if s.IsUnlinked {
			lines = append(lines, "@"+n.ID+" CLIENT KILL TYPE master")
		}
		if s.IsUnlinked && n.Master != "" {
			lines = append(lines, "@"+n.Master+" CLIENT KILL TYPE replica")
		}
		for _, name := range slices.Sorted(maps.Keys(s.Changed)) {
			command := map[bool]string{true: "SENTINEL SET " + t.MasterName, false: "CONFIG SET"}[n.isSentinel()]
			lines = append(lines, fmt.Sprintf("@%s %s %s %q", n.ID, command, name, s.Changed[name]))
		}
		if s.CannotSave && n.value("appendonly") == "yes" && n.value("replica-ignore-disk-write-errors") == "no" {
			lines = append(lines, "@"+n.ID+" CONFIG SET appendonly no") // the original runs, so only its new files fail
		}
		if s.CannotSave {
			lines = append(lines, "fill-disk "+n.ID, "@"+n.ID+" BGSAVE SCHEDULE")
		}
	}
	return lines
}

// IsWhole reports whether [Twin.Topology] has all that the input shows. Otherwise that lab may be healthier than the original.
func (t *Twin) IsWhole() bool {
	o := cmp.Or(t.original, &observation{})
	return len(t.stateLines())+len(o.Findings)+len(t.doubts())+len(t.origin.unmodelled) == 0 && len(running(t.Nodes)) == len(t.Nodes) && !t.DropsNames
}
