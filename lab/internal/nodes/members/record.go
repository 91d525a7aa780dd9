package members

import (
	"maps"
	"os"
	"path/filepath"
	"slices"
	"sync"

	"redislab/lab/backend"
	"redislab/lab/base/lists"
	"redislab/lab/base/seal"
	"redislab/lab/base/textfile"
	"redislab/lab/internal/nodes/holdings"
	"redislab/lab/internal/nodes/nodeconf"
	"redislab/lab/internal/nodes/topology"
	"redislab/lab/say"
	"redislab/lab/view"
)

// Record is what new-node and remove-node have changed in a kept folder, in this lab and in earlier ones. Until Open,
// it records nothing. It is safe for concurrent use.
type Record struct {
	mu         sync.Mutex
	dir        string
	asked      topology.Plan
	now        changes
	isUnusable bool            // the file, until it is replaced
	past       map[Change]bool // of earlier labs, until this lab asks for them again
}

// changes are the members as they are recorded. They lack what AddNode and RemoveNode have done.
type changes struct {
	plan    topology.Plan
	addedAs map[string]view.Role
	removed []string
}

// Change is a command for one node.
type Change struct {
	Kind ChangeKind
	ID   string
}

// ChangeKind is what a command does to a node.
type ChangeKind int

// The kinds of changes.
const (
	Started ChangeKind = iota // by new-node
	Joined                    // by add-node
	Removed                   // by remove-node
)

// Notice is something that a start should say. Node is "" if it is about the whole folder.
type Notice struct {
	Node string
	Text say.Text
}

// Open begins to record in dir. It returns the nodes to start: those that are asked for, as earlier labs that asked
// for the same ones have changed them. It changes no file.
func (r *Record) Open(dir string, asked topology.Plan) (plan topology.Plan, notices []Notice) {
	r.mu.Lock()
	defer r.mu.Unlock()
	r.dir, r.asked, r.past = dir, asked.Clone(), map[Change]bool{}
	r.now = changes{plan: asked.Clone(), addedAs: map[string]view.Role{}}
	if err := r.load(); err != nil {
		r.isUnusable = true
		text := say.Textf("the lab starts without the changes in %s, which it can't use: %s",
			"无法使用 %s，实验环境启动时不会应用其中记录的节点增减：%s", filepath.Join(dir, FileName), err)
		notices = append(notices, Notice{Text: text})
	}
	for _, id := range r.unstartedFolders() {
		text := say.Textf("%s has data, but this lab doesn't start %s: its topology has no such node",
			"%s 中有数据，但本次不会启动 %s：拓扑中没有这个节点", filepath.Join(dir, id), id)
		notices = append(notices, Notice{id, text})
	}
	return r.now.plan.Clone(), notices
}

func (r *Record) load() error {
	f, err := readFile(r.dir)
	i := slices.IndexFunc(f.Starts, func(s start) bool { return s.isFor(r.asked) })
	if i < 0 {
		return err
	}
	s := f.Starts[i]
	plan, err := s.planFor(r.asked)
	if err != nil {
		return err
	}
	r.now.plan, r.now.removed = plan, s.Removed
	for _, id := range slices.Concat(s.Removed, lists.Map(s.Asked, func(m member) string { return m.ID })) {
		r.past[Change{Removed, id}] = specOf(plan.Nodes, id).ID == ""
	}
	for _, m := range s.Members {
		if m.AddedAs != "" {
			r.now.addedAs[m.ID] = m.AddedAs
			r.past[Change{Started, m.ID}], r.past[Change{Joined, m.ID}] = true, true
		}
	}
	return nil
}

// unstartedFolders returns the nodes' folders with data that are neither a member's, nor left by remove-node.
func (r *Record) unstartedFolders() (ids []string) {
	entries, _ := os.ReadDir(r.dir) // without them, the start fails anyway
	for _, e := range entries {
		id, folder := e.Name(), filepath.Join(r.dir, e.Name())
		if specOf(r.now.plan.Nodes, id).ID != "" || slices.Contains(r.now.removed, id) {
			continue
		}
		if !mayBeNodeFolder(folder) {
			continue
		}
		if found, err := holdings.Files(os.DirFS(folder)); err != nil || len(found) > 0 {
			ids = append(ids, id)
		}
	}
	return ids
}

// mayBeNodeFolder reports whether a folder has a configuration file that a lab has written, or one that can't be read.
func mayBeNodeFolder(folder string) bool {
	path := filepath.Join(folder, nodeconf.ConfigName)
	if info, err := os.Stat(path); err != nil || !info.Mode().IsRegular() {
		return false
	}
	config, err := textfile.ReadBytes(path, textfile.MaxLogSize)
	return err != nil || nodeconf.IsOwn(string(config))
}

// ClaimFolders notes that this lab starts its members. If another topology has removed one of them, that node's
// folder may now get data of its own.
func (r *Record) ClaimFolders() error {
	r.mu.Lock()
	defer r.mu.Unlock()
	f, _ := readFile(r.dir) // Open has reported that
	if !f.claim(r.now.plan) {
		return nil
	}
	return recordingError(r.dir, f.write(r.dir))
}

// claim takes a plan's nodes off the lists of removed nodes, and reports whether there was any.
func (f recordFile) claim(plan topology.Plan) (hasChanged bool) {
	for i, s := range f.Starts {
		f.Starts[i].Removed = lists.Filter(s.Removed, func(id string) bool { return specOf(plan.Nodes, id).ID == "" })
		hasChanged = hasChanged || len(f.Starts[i].Removed) < len(s.Removed)
	}
	return hasChanged
}

// AddedAs returns the role with which new-node has added a recorded member; "" for other nodes.
func (r *Record) AddedAs(id string) view.Role {
	r.mu.Lock()
	defer r.mu.Unlock()
	return r.now.addedAs[id]
}

// Repeats reports whether an earlier lab has made a change, so that a job which makes it in every run can go on. It
// reports true only once.
func (r *Record) Repeats(c Change) bool {
	r.mu.Lock()
	defer r.mu.Unlock()
	wasMade := r.past[c]
	delete(r.past, c)
	return wasMade
}

// HasRemoved reports whether a node's folder is left over from remove-node, which has found its data on other nodes.
func (r *Record) HasRemoved(id string) bool {
	r.mu.Lock()
	defer r.mu.Unlock()
	return slices.Contains(r.now.removed, id)
}

// Add records a node of new-node. master is the present master of its group, if it has one.
func (r *Record) Add(s backend.NodeSpec, master string) error {
	return r.change(s.ID, func(c *changes) {
		c.plan = c.plan.WithMaster(master)
		c.plan.Nodes = append(c.plan.Nodes, s)
		c.plan = c.plan.WithoutRemovedMasters() // AddNode may have added its master
		c.addedAs[s.ID], c.removed = s.Role(), without(c.removed, s.ID)
	})
}

// Remove records what remove-node does. master is the present master of the node's group, if it has one.
func (r *Record) Remove(id, master string) error {
	return r.change(id, func(c *changes) {
		s := specOf(c.plan.Nodes, id)
		if s.ID == "" { // AddNode has added it
			return
		}
		c.plan = c.plan.WithMaster(master)
		heir := ""
		if !s.Cluster && !s.Sentinel { // it matters only if AddNode has added the present master
			heir = lists.First(c.plan.Nodes, func(o backend.NodeSpec) bool { return o.Follows == id }).ID
		}
		c.plan, c.removed = c.plan.Without(id, heir), append(c.removed, id)
		delete(c.addedAs, id)
	})
}

// change makes a change to a node, unless the file can't be written.
func (r *Record) change(id string, edit func(*changes)) error {
	r.mu.Lock()
	defer r.mu.Unlock()
	if r.dir == "" {
		return nil
	}
	c := changes{r.now.plan.Clone(), maps.Clone(r.now.addedAs), slices.Clone(r.now.removed)}
	edit(&c)
	if err := r.save(r.dir, c); err != nil {
		return err
	}
	r.now, r.isUnusable = c, false
	maps.DeleteFunc(r.past, func(earlier Change, _ bool) bool { return earlier.ID == id })
	return nil
}

// save replaces this start's part of the file in dir. It keeps a copy of a file that it can't use.
func (r *Record) save(dir string, c changes) error {
	f, err := readFile(dir)
	if err != nil || r.isUnusable {
		if err := seal.BackUp(filepath.Join(dir, FileName)); err != nil {
			return recordingError(dir, err)
		}
	}
	own := start{Asked: lists.Map(r.asked.Nodes, memberOf), Members: lists.Map(c.plan.Nodes, memberOf), Removed: c.removed}
	for i, m := range own.Members {
		own.Members[i].AddedAs = c.addedAs[m.ID]
	}
	f.Starts = append(lists.Filter(f.Starts, func(s start) bool { return !s.isFor(r.asked) }), own)
	f.claim(c.plan)
	return recordingError(dir, f.write(dir))
}

// CopyTo writes the record into a folder with copies of the nodes' folders, if there is anything to record.
func (r *Record) CopyTo(dir string) error {
	r.mu.Lock()
	defer r.mu.Unlock()
	if len(r.now.addedAs) == 0 && len(r.now.plan.Nodes) == len(r.asked.Nodes) {
		return nil
	}
	return r.save(dir, r.now)
}

func recordingError(dir string, err error) error {
	if err == nil {
		return nil
	}
	return say.Errorf("recording the lab's nodes in %s: %w", "把节点列表写入 %s：%w", filepath.Join(dir, FileName), err)
}
