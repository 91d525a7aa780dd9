package kit

import (
	"slices"
	"strings"

	"redislab/lab"
	"redislab/lab/say"
	"redislab/node/version"
)

// The values of Since and Before for a lesson about one family of servers.
const (
	OnlyValkey = version.Valkey72 // for Since: Valkey's first release
	OnlyRedis  = version.Valkey72 // for Before
)

// Version returns the version of the lab's servers, see [lab.Lab.Version]. Where servers differ, a check asks it: r.Version().Behaves(…).
func (r *Run) Version() version.Version { return r.Lab.Version() }

// fits reports whether the lesson is true for a version.
func (ex Exercise) fits(v version.Version) bool {
	return v.Offers(ex.Since) && (ex.Before == version.All || !v.Behaves(ex.Before))
}

// spoken returns the version in which a backend's nodes take the lesson. Our own nodes, unless they are limited already, change to a
// version that the lesson is about.
func (ex Exercise) spoken(c lab.Capabilities) version.Version {
	if c.RealRedis || c.Version != version.All || ex.fits(version.All.Like()) {
		return c.Version
	}
	if i := slices.IndexFunc(version.Spoken(), func(v version.Version) bool { return v != version.All && ex.fits(v) }); i >= 0 {
		return version.Spoken()[i]
	}
	return version.All
}

// speaking returns the topology with that version for the nodes that name none.
func (ex Exercise) speaking(t lab.Topology, c lab.Capabilities) lab.Topology {
	v := ex.spoken(c)
	for _, s := range t.Nodes {
		if _, named := s.Speaks(); !named && v != c.Version {
			t = t.WithNode(s.ID, lab.Speaks(v.String()))
		}
	}
	return t
}

// WrongVersion returns why a backend's server is not one for the lesson, or nil. Use [say.In] to show the reason in Chinese.
func WrongVersion(ex Exercise, c lab.Capabilities) error {
	if !ex.fits(ex.spoken(c)) {
		return say.Errorf("it needs %s, and the server is %s", "需要 %s，而服务器是 %s", ex.Servers(), c.ServerName())
	}
	if !c.RealRedis || ex.Topology == nil {
		return nil
	}
	return c.CheckVersions(ex.Topology().Nodes...)
}

// Servers says in words which servers the lesson needs. The text is empty if any will do.
func (ex Exercise) Servers() say.Text {
	if ex.Since == version.All && ex.Before == version.All {
		return say.Text{}
	}
	var families []say.Text
	for _, f := range []struct{ first, last version.Version }{{version.Redis62, 9999}, {version.Valkey72, 9999 << 16}} {
		name := f.first.Product()
		since, before := releaseOf(ex.Since, name), releaseOf(ex.Before, name)
		switch {
		case !f.last.Offers(ex.Since), ex.Before != version.All && f.first.Offers(ex.Before): // no release of this family fits
		case !f.first.Offers(ex.Since) && before != "":
			families = append(families, say.Textf("%s %s or later, but before %s", "%s %s 及以上、低于 %s 的版本", name, since, before))
		case !f.first.Offers(ex.Since):
			families = append(families, say.Textf("%s %s or later", "%s %s 及以上版本", name, since))
		case before != "":
			families = append(families, say.Textf("%s before %s", "%s %s 之前的版本", name, before))
		default:
			families = append(families, say.Text{En: name})
		}
	}
	return say.Join(families, ", or ", " 或 ")
}

// releaseOf returns the number that v has for a family: "7.2", or "" if it has none.
func releaseOf(v version.Version, family string) string {
	for title := range strings.SplitSeq(v.Title(), ", ") {
		if number, ok := strings.CutPrefix(title, family+" "); ok {
			return number
		}
	}
	return ""
}
