package keptdir

import (
	"bytes"
	"errors"
	"io/fs"
	"maps"
	"path"
	"slices"

	"redislab/lab/internal/nodes/holdings"
	"redislab/node/redis/aof"
)

// starter is a node with the data that it would start with.
type starter struct {
	Node
	data *dataSet // in the copy of its files; nil if it would start empty
}

func (s *starter) loads() holdings.Copy {
	if s.data == nil {
		return holdings.Copy{}
	}
	return s.data.Copy
}

// donation is a replica that has all the writes of its master, and more.
type donation struct{ replica, master *starter }

// census is what all nodes would start with.
type census struct {
	starters []*starter
	masters  map[string]holdings.Copy // by ID, after they have got a replica's data
	emptied  []holdings.Copy          // see Backup.emptied
}

func findDonations(starters []*starter, emptied []holdings.Copy) (all []donation) {
	c := census{starters, map[string]holdings.Copy{}, emptied}
	for _, s := range starters {
		if s.Master == "" {
			c.masters[s.ID] = s.loads()
		}
	}
	for _, master := range starters {
		if donor := c.donorFor(master); donor != nil {
			all = append(all, donation{donor, master})
			c.masters[master.ID] = donor.loads()
		}
	}
	return all
}

// donorFor returns the replica that is furthest ahead of a master, or nil. A master with a restored backup gets none.
func (c census) donorFor(master *starter) (donor *starter) {
	if master.data != nil && master.data.isRestored {
		return nil
	}
	best := master.loads()
	for _, s := range c.starters {
		if s.Master == master.ID && master.canLoadDataOf(s) && c.isAhead(s.loads(), best) {
			donor, best = s, s.loads()
		}
	}
	return donor
}

func (s *starter) canLoadDataOf(replica *starter) bool {
	canReadFormat := replica.Version == s.Version && (s.UsesAOF || !replica.UsesAOF)
	return canReadFormat && replica.data != nil
}

// isAhead reports whether a master gains writes, and loses none, by taking a replica's data instead of other data.
func (c census) isAhead(data, other holdings.Copy) bool {
	if data.IsWritable && !other.IsEmpty() {
		return false
	}
	if data.IsEmpty() { // it may have seen a FLUSHALL that the master hasn't saved
		return data.Offset > 0 && holdings.Has(other, data) == holdings.No && includes(data, other)
	}
	return !c.isHeld(data) && holdings.Has(other, data) != holdings.Yes && includes(data, other)
}

// isHeld reports whether a master has the writes of a copy, or its keys were deleted since.
func (c census) isHeld(data holdings.Copy) bool {
	return holdings.AnyHas(slices.Collect(maps.Values(c.masters)), data) ||
		(data.Libraries == 0 && holdings.AnyHas(c.emptied, data))
}

// includes ignores whether the older data is writable: a master's own writes are in its history.
func includes(newer, older holdings.Copy) bool {
	older.IsWritable = false
	return holdings.Has(newer, older) == holdings.Yes
}

// carryOut makes the master load the replica's data. Until its last step, the master still has its own.
func (d donation) carryOut() error {
	to, parts := d.master.Folder, d.replica.data.Files
	if !to.UsesAOF {
		return copyFile(d.replica.join(parts[0].Name), to.join(to.Snapshot))
	}
	manifest, err := to.emptyManifest()
	if err != nil {
		return err
	}
	for i, part := range parts {
		var target aof.File
		if i == 0 {
			target = manifest.AddBase(to.AOFPrefix, part.IsSnapshot)
		} else {
			target = manifest.AddIncr(to.AOFPrefix)
		}
		if err := copyFile(d.replica.join(part.Name), to.join(path.Join(to.AOFDir, target.Name))); err != nil {
			return err
		}
	}
	return writeFile(to.join(to.Manifest()), bytes.NewReader(manifest.Append(nil)), 0)
}

// emptyManifest returns a manifest whose new files get other names than the present ones. The node deletes those when
// it starts.
func (f Folder) emptyManifest() (*aof.Manifest, error) {
	manifest, err := f.ReadManifest(f.fs())
	if errors.Is(err, fs.ErrNotExist) {
		return new(aof.Manifest), nil
	}
	if err == nil {
		manifest.RetireIncr(0)
	}
	return manifest, err
}
