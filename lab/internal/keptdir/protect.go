package keptdir

import (
	"maps"
	"path/filepath"
	"slices"

	"redislab/lab/internal/holdings"
	"redislab/lab/internal/lists"
	"redislab/lab/say"
	"redislab/node/version"
)

// BackupName is the subfolder that gets the files which a start may overwrite.
const BackupName = "before-start"

// Node is a data node that is about to start.
type Node struct {
	ID string
	Folder
	Version     version.Version
	Master      string // the node at the top of the chain that it will replicate; "" for a master
	WasWritable bool   // as a replica, by its last configuration
}

// Notice tells the user what Protect has done for a node.
type Notice struct {
	Node string
	Text say.Text
}

// Protect prepares the nodes' files for a start. If a replica has all the writes of its master and more, the master
// gets that replica's data. Files that the start may still overwrite are first copied to a new subfolder of dir.
// Where nothing is at risk, Protect changes nothing and returns no notice.
func Protect(dir string, nodes []Node) ([]Notice, error) {
	risks := findRisks(nodes)
	if len(risks) == 0 {
		return nil, nil
	}
	backup, err := makeNumbered(dir, BackupName)
	if err == nil {
		err = backUpAll(risks, backup)
	}
	if err != nil {
		return nil, say.Errorf("the start may erase data of %s, and copying its files to %s has failed: %w",
			"这次启动可能清除 %s 的数据，而把它的文件复制到 %s 时出错：%w", risks[0].node.ID, backup, err)
	}
	var notices []Notice
	for _, r := range risks {
		if r.kind == masterIsBehind {
			if err := r.master.replaceData(r.node); err != nil {
				return nil, say.Errorf("giving %s the data of %s: %w; their earlier files are in %s",
					"让 %s 改用 %s 的数据：%w；它们原来的文件在 %s", r.master.ID, r.node.ID, err, backup)
			}
		}
		notices = append(notices, Notice{r.node.ID, r.describe(backup)})
	}
	return notices, nil
}

// starter is a node with the data that it would start with.
type starter struct {
	Node
	data keptData
}

type riskKind int

const (
	masterIsBehind  riskKind = iota // the node's data can replace its master's
	syncErases                      // its master lacks some of its writes, and has others
	syncMayErase                    // nobody knows
	snapshotSkipped                 // its next save overwrites a snapshot that it hasn't loaded
)

// risk is a node whose writes a start would lose.
type risk struct {
	kind         riskKind
	node, master *starter
}

// census is what all nodes would start with.
type census struct {
	starters []*starter
	masters  map[string]holdings.Copy // by ID, after they have got a replica's data
	emptied  []holdings.Copy          // the memory of the nodes that had no keys at the end
}

func findRisks(nodes []Node) (risks []risk) {
	c := takeCensus(nodes)
	for _, master := range c.starters {
		if donor := c.donorFor(master); donor != nil {
			risks = append(risks, risk{masterIsBehind, donor, master})
			c.masters[master.ID] = donor.data.Copy
		}
	}
	for _, s := range c.starters {
		isDonor := slices.ContainsFunc(risks, func(r risk) bool { return r.node == s })
		master := c.starter(s.Master)
		switch {
		case isDonor:
		case s.data.skipped != nil && !c.isSafe(*s.data.skipped):
			risks = append(risks, risk{snapshotSkipped, s, master})
		case master == nil || c.isSafe(s.data.Copy):
		case holdings.Has(c.masters[master.ID], s.data.Copy) == holdings.No:
			risks = append(risks, risk{syncErases, s, master})
		default:
			risks = append(risks, risk{syncMayErase, s, master})
		}
	}
	return risks
}

func takeCensus(nodes []Node) *census {
	c := &census{masters: map[string]holdings.Copy{}}
	hasReplicas := slices.ContainsFunc(nodes, func(n Node) bool { return n.Master != "" })
	for _, n := range nodes {
		if !hasReplicas && !n.UsesAOF { // it loads its snapshot, and nobody overwrites that
			continue
		}
		s := &starter{n, n.read()}
		s.data.IsWritable = s.data.IsWritable || n.WasWritable
		c.starters = append(c.starters, s)
		if n.Master == "" {
			c.masters[n.ID] = s.data.Copy
		}
		if s.data.note != nil && s.data.note.Memory.IsEmpty() {
			c.emptied = append(c.emptied, s.data.note.Memory)
		}
	}
	return c
}

// starter returns nil if there is no such node.
func (c *census) starter(id string) *starter {
	return lists.First(c.starters, func(s *starter) bool { return s.ID == id })
}

// isSafe reports whether overwriting a copy loses no key: a master has its writes, or its keys were deleted since.
func (c *census) isSafe(data holdings.Copy) bool {
	return data.IsEmpty() || c.isOnAMaster(data) || holdings.AnyHas(c.emptied, data)
}

func (c *census) isOnAMaster(data holdings.Copy) bool {
	return holdings.AnyHas(slices.Collect(maps.Values(c.masters)), data)
}

// donorFor returns the replica that is furthest ahead of a master, or nil.
func (c *census) donorFor(master *starter) (donor *starter) {
	best := master.data
	for _, s := range c.starters {
		if s.Master == master.ID && c.canReplace(s, master, best) {
			donor, best = s, s.data
		}
	}
	return donor
}

// canReplace reports whether a master can load a replica's data, and gains writes by taking it instead of other data.
func (c *census) canReplace(replica, master *starter, other keptData) bool {
	data := replica.data
	canLoad := replica.Version == master.Version && (master.UsesAOF || !replica.UsesAOF)
	if !canLoad || len(data.Files) == 0 {
		return false
	}
	isCertain := !data.isGuess && !other.isGuess && !data.IsWritable
	if !isCertain && !other.IsEmpty() {
		return false
	}
	if data.IsEmpty() { // it may have seen a FLUSHALL that the master hasn't saved
		return data.Offset > 0 && holdings.Has(other.Copy, data.Copy) == holdings.No && includes(data, other)
	}
	return !c.isSafe(data.Copy) && holdings.Has(other.Copy, data.Copy) != holdings.Yes && includes(data, other)
}

// includes ignores whether the older data is writable: a master's own writes are in its history.
func includes(newer, older keptData) bool {
	older.IsWritable = false
	return holdings.Has(newer.Copy, older.Copy) == holdings.Yes
}

func (r risk) describe(backup string) say.Text {
	folder := filepath.Join(backup, r.node.ID)
	switch r.kind {
	case masterIsBehind:
		return say.Textf("%s has writes that its master %s lacks, so the master starts with that data; "+
			"their earlier files are in %s",
			"%s 有其主节点 %s 缺少的写入，因此主节点改用这些数据启动；它们原来的文件在 %s", r.node.ID, r.master.ID, backup)
	case syncErases:
		return say.Textf("%s has writes that its master %s lacks, and a full resync erases them; its files are saved in %s",
			"%s 有其主节点 %s 缺少的写入，全量复制会清除它们；它的文件已保存到 %s", r.node.ID, r.master.ID, folder)
	case snapshotSkipped:
		return say.Textf("%s starts from its append-only file, and ignores the keys in %s; its files are saved in %s",
			"%s 从 AOF 启动，不会加载 %s 中的键；它的文件已保存到 %s", r.node.ID, r.node.Snapshot, folder)
	}
	return say.Textf("%s may have writes that its master %s lacks; its files are saved in %s",
		"%s 可能有其主节点 %s 缺少的写入；它的文件已保存到 %s", r.node.ID, r.master.ID, folder)
}
