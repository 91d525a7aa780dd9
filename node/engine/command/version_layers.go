package command

import (
	"cmp"
	"slices"
	"strings"
	"sync"

	"redislab/node/redis/version"
)

// A layer has the rows that a release added or changed. Its sub-commands stand alone, and its containers have no Subs.
// A row without a Group has only the fields that differ from Redis 7.0.
type versionLayer struct {
	since version.Version
	specs []Spec
}

// rowsByVersion makes the rows of a version when they are first needed.
var rowsByVersion = sync.OnceValue(func() map[version.Version]func() []*Spec {
	all := map[version.Version]func() []*Spec{}
	for _, v := range version.Spoken() {
		all[v] = sync.OnceValue(func() []*Spec { return applyVersionLayers(v) })
	}
	return all
})

// specsOfVersion returns the commands of a version and SENTINEL, group by group. They must not be changed.
func specsOfVersion(v version.Version) []*Spec { return rowsByVersion()[v]() }

// applyVersionLayers puts the layers of a version over the tables of Redis 7.0.
func applyVersionLayers(v version.Version) []*Spec {
	list := specList{indexByName: make(map[string]int, 320)}
	for _, group := range append(allGroups[:len(allGroups):len(allGroups)], sentinelTable) {
		for i := range group {
			list.put(&group[i])
		}
	}
	redis70 := specList{slices.Clone(list.rows), list.indexByName}
	for _, l := range versionLayers {
		for i := range l.specs {
			row := &l.specs[i]
			if row.Group == "" && (v == version.All || v.Behaves(l.since)) {
				row = completeRow(*row, redis70.find(row))
			}
			switch old := list.find(row); {
			case !v.Offers(row.Added()):
			case old == nil || v.Behaves(l.since):
				list.put(row)
			case v == version.All && slices.Contains(defaultOptionsFrom[l.since], row.FullName()):
				both := *old
				both.Arity, both.GetKeys, both.Args, both.History = row.Arity, row.GetKeys, row.Args, row.History
				both.Args = slices.DeleteFunc(slices.Clone(both.Args), func(a Arg) bool { return a.Name == "idmp" }) // XADD refuses it
				list.put(&both)
			}
		}
	}
	return list.rows
}

// completeRow fills the fields that a layer's row leaves out with those of base.
func completeRow(s Spec, base *Spec) *Spec {
	s.Arity, s.Flags = cmp.Or(s.Arity, base.Arity), cmp.Or(s.Flags, base.Flags)
	s.ACL, s.Tips = sliceOr(s.ACL, base.ACL), sliceOr(s.Tips, base.Tips)
	s.FirstKey, s.LastKey, s.Step = cmp.Or(s.FirstKey, base.FirstKey), cmp.Or(s.LastKey, base.LastKey), cmp.Or(s.Step, base.Step)
	s.KeySpecs, s.Args = sliceOr(s.KeySpecs, base.KeySpecs), sliceOr(s.Args, base.Args)
	s.Group, s.Since, s.Complexity = base.Group, cmp.Or(s.Since, base.Since), cmp.Or(s.Complexity, base.Complexity)
	s.History, s.DocFlags = sliceOr(s.History, base.History), sliceOr(s.DocFlags, base.DocFlags)
	s.Deprecated = cmp.Or(s.Deprecated, base.Deprecated)
	if s.GetKeys == nil {
		s.GetKeys = base.GetKeys
	}
	return &s
}

func sliceOr[T any](own, base []T) []T {
	if own == nil {
		return base
	}
	return own
}

// specList is the commands of a version while they are being collected. It never changes a row that it was given.
type specList struct {
	rows        []*Spec
	indexByName map[string]int // by name
}

// find returns the row with the same full name as like, or nil.
func (l *specList) find(like *Spec) *Spec {
	if like.Parent != "" {
		return findSpec(l.rows[l.indexByName[like.Parent]].Subs, like.Name)
	}
	if i, found := l.indexByName[like.Name]; found {
		return l.rows[i]
	}
	return nil
}

// put adds a row, or replaces the one of its name. A container keeps its sub-commands.
func (l *specList) put(row *Spec) {
	switch i, found := l.indexByName[cmp.Or(row.Parent, row.Name)]; {
	case !found:
		l.indexByName[row.Name], l.rows = len(l.rows), append(l.rows, row)
	case row.Parent != "":
		subs := slices.Clone(l.rows[i].Subs)
		if j, found := slices.BinarySearchFunc(subs, row, compareByName); found {
			subs[j] = row
		} else {
			subs = slices.Insert(subs, j, row)
		}
		l.rows[i] = withSubcommands(l.rows[i], subs)
	case l.rows[i].IsContainer():
		l.rows[i] = withSubcommands(row, l.rows[i].Subs)
	default:
		l.rows[i] = row
	}
}

func withSubcommands(row *Spec, subs []*Spec) *Spec {
	own := *row
	own.Subs = subs
	return &own
}

// findSpec returns the row with a name, or nil.
func findSpec(rows []*Spec, name string) *Spec {
	if i := slices.IndexFunc(rows, func(s *Spec) bool { return s.Name == name }); i >= 0 {
		return rows[i]
	}
	return nil
}

func compareByName(a, b *Spec) int { return strings.Compare(a.Name, b.Name) }

// Documented returns the commands of a version, served or not, sorted by name and without handlers. Do not change what they point to.
func Documented(v version.Version) (list []Spec) {
	for _, row := range slices.SortedFunc(slices.Values(specsOfVersion(v)), compareByName) {
		if servedByServer(row.Name) {
			list = append(list, *row)
		}
	}
	return list
}
