package kit

import (
	"slices"
	"strings"

	"redislab/lab"
	"redislab/lab/backend"
	"redislab/lab/say"
	"redislab/node/redis/version"
)

// The values of Since and Before for a lesson about one family of servers.
const (
	OnlyValkey = version.Valkey72 // for Since: Valkey's first release
	OnlyRedis  = version.Valkey72 // for Before
)

// Version returns the version of the lab's servers, see [lab.Lab.Version]. Where servers differ, a check asks it: r.Version().Behaves(…).
func (r *Run) Version() version.Version { return r.Lab.Version() }

// supportsVersion reports whether the lesson is true for a version.
func (ex Exercise) supportsVersion(v version.Version) bool {
	return v.Offers(ex.Since) && (ex.Before == version.All || !v.Behaves(ex.Before))
}

// versionFor returns the version in which a backend's nodes take the lesson. Our own nodes, unless they are limited already, change to a
// version that the lesson is about.
func (ex Exercise) versionFor(c backend.Capabilities) version.Version {
	if c.RealRedis || c.Version != version.All || ex.supportsVersion(version.All.Like()) {
		return c.Version
	}
	if i := slices.IndexFunc(version.Spoken(), func(v version.Version) bool { return v != version.All && ex.supportsVersion(v) }); i >= 0 {
		return version.Spoken()[i]
	}
	return version.All
}

// withVersion returns the topology with that version for the nodes that name none.
func (ex Exercise) withVersion(t lab.Topology, c backend.Capabilities) lab.Topology {
	v := ex.versionFor(c)
	for _, s := range t.Nodes {
		if _, named := s.Speaks(); !named && v != c.Version {
			t = t.WithNode(s.ID, lab.Speaks(v.String()))
		}
	}
	return t
}

// needsRealVersion reports whether the lesson is about something that only real servers of some versions have.
func (ex Exercise) needsRealVersion() bool {
	return ex.Since != version.All && slices.Contains(ex.Needs, backend.CanRealRedis)
}

// WrongVersion returns why a backend's server is not one for the lesson, or nil. Use [say.In] to show the reason in Chinese.
func WrongVersion(ex Exercise, c backend.Capabilities) error {
	server, lacksReal := c.ServerName(), ex.needsRealVersion() && !c.RealRedis
	if lacksReal {
		server = T("the lab's own node", "实验环境自带的节点")
	}
	if lacksReal || !ex.supportsVersion(ex.versionFor(c)) {
		var because say.Text
		if ex.Because != (Text{}) {
			because = say.Textf(": %s", "：%s", ex.Because)
		}
		return say.Errorf("it needs %s, and the server is %s%s", "需要 %s，而服务器是 %s%s", ex.Servers(), server, because)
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
	for _, first := range []version.Version{version.Redis62, version.Valkey72} {
		name, oldest := first.Product(), first
		if !first.Offers(ex.Since) {
			oldest = InFamily(ex.Since, first)
		}
		since, before := versionNumber(oldest), InFamily(ex.Before, first)
		switch {
		case oldest == version.All || !ex.supportsVersion(oldest): // no release of this family fits
		case oldest != first && before != version.All:
			families = append(families, say.Textf("%s %s or later, but before %s", "%s %s 及以上、低于 %s 的版本", name, since, versionNumber(before)))
		case oldest != first:
			families = append(families, say.Textf("%s %s or later", "%s %s 及以上版本", name, since))
		case before != version.All:
			families = append(families, say.Textf("%s before %s", "%s %s 之前的版本", name, versionNumber(before)))
		default:
			families = append(families, say.Text{En: name})
		}
	}
	return say.Join(families, ", or ", " 或 ")
}

// InFamily returns the one of two joined releases that belongs to the same family as member, or [version.All] if there is none.
func InFamily(releases, member version.Version) version.Version {
	const redis = 1<<16 - 1 // the lower half
	if member.IsValkey() {
		return releases &^ redis
	}
	return releases & redis
}

func versionNumber(v version.Version) string { return strings.TrimPrefix(v.String(), "valkey-") }
