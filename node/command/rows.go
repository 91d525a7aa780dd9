package command

import (
	"slices"
	"strings"
	"sync"

	"redislab/node/version"
)

// A layer has the rows that a release added or changed. Its sub-commands stand alone, and its containers have no Subs.
type layer struct {
	since version.Version
	rows  []Spec
}

// rowsByVersion makes the rows of a version when they are first needed.
var rowsByVersion = sync.OnceValue(func() map[version.Version]func() []*Spec {
	all := map[version.Version]func() []*Spec{}
	for _, v := range version.Spoken() {
		all[v] = sync.OnceValue(func() []*Spec { return makeRows(v) })
	}
	return all
})

// rowsOf returns the commands of a version and SENTINEL, group by group. They must not be changed.
func rowsOf(v version.Version) []*Spec { return rowsByVersion()[v]() }

// makeRows puts the layers of a version over the tables of Redis 7.0.
func makeRows(v version.Version) (rows []*Spec) {
	for _, group := range append(allGroups[:len(allGroups):len(allGroups)], sentinelTable) {
		for i := range group {
			rows = append(rows, &group[i])
		}
	}
	for _, l := range append(laterLayers[:len(laterLayers):len(laterLayers)], layer{version.Redis80, documentedRows()}) {
		for i := range l.rows {
			row := &l.rows[i]
			switch old := find(rows, row); {
			case !v.Offers(row.Added()):
			case old == nil || v.Behaves(l.since):
				rows = put(rows, row)
			case v == version.All && len(row.History) > len(old.History): // the other family has added an option
				both := *old
				both.Args, both.History = row.Args, row.History
				rows = put(rows, &both)
			}
		}
	}
	for _, o := range documentedOptions() {
		if v.Offers(o.since) {
			row := *find(rows, &Spec{Name: o.command})
			o.add(&row)
			rows = put(rows, &row)
		}
	}
	return rows
}

func indexOf(rows []*Spec, name string) int {
	return slices.IndexFunc(rows, func(s *Spec) bool { return s.Name == name })
}

// find returns the row with the same full name as like, or nil.
func find(rows []*Spec, like *Spec) *Spec {
	if like.Parent != "" {
		rows = rows[indexOf(rows, like.Parent)].Subs
	}
	if i := indexOf(rows, like.Name); i >= 0 {
		return rows[i]
	}
	return nil
}

// put adds a row to the list, or replaces the one of its name. It changes the list, but none of the rows in it.
func put(rows []*Spec, row *Spec) []*Spec {
	if row.Parent == "" {
		return replace(rows, row)
	}
	i := indexOf(rows, row.Parent)
	parent := *rows[i]
	parent.Subs = replace(slices.Clone(parent.Subs), row)
	slices.SortFunc(parent.Subs, nameOrder)
	rows[i] = &parent
	return rows
}

func replace(rows []*Spec, row *Spec) []*Spec {
	i := indexOf(rows, row.Name)
	if i < 0 {
		return append(rows, row)
	}
	own := *row
	own.Subs = rows[i].Subs
	rows[i] = &own
	return rows
}

func nameOrder(a, b *Spec) int { return strings.Compare(a.Name, b.Name) }

// Documented returns the commands of a version, served or not, sorted by name and without handlers. Do not change what they point to.
func Documented(v version.Version) (list []Spec) {
	for _, row := range slices.SortedFunc(slices.Values(rowsOf(v)), nameOrder) {
		if inServer(row.Name) {
			list = append(list, *row)
		}
	}
	return list
}
