package twin

import (
	"cmp"
	"math"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"redislab/lab/base/lists"
	"redislab/lab/evidence"
	"redislab/lab/view"
)

func hasNoAddress(n *original) bool { return len(n.Addrs)+len(n.IDs) == 0 }

// joinFiles joins files that lack their node's address with a member that has one. Otherwise the twin would have that node twice.
func (b *builder) joinFiles() {
	for _, fits := range []func(file, member *original) bool{isNamedAfter, b.hasSameRole} {
		for _, file := range lists.Filter(b.all, hasNoAddress) {
			member := lists.First(b.members, func(n *original) bool { return mayBeSame(file, n) && fits(file, n) })
			if member != nil {
				b.join(file, member)
			}
		}
	}
	b.members = lists.Filter(b.members, func(n *original) bool { return !hasNoAddress(n) || n.HasReplied || !b.areAllListed(n) })
}

func mayBeSame(file, n *original) bool {
	port := cmp.Or(portOf(file), file.Info["tcp_port"])
	switch {
	case hasNoAddress(n), n.IsDown && file.HasReplied, isSentinel(file) != isSentinel(n):
		return false
	case file.HasFile && n.HasFile, file.HasReplied && n.HasReplied:
		return false
	case isSentinel(file) && slices.ContainsFunc(file.Settings, func(d evidence.Setting) bool {
		return d.Name == "sentinel known-sentinel" && slices.Contains(n.IDs, d.Args[len(d.Args)-1])
	}):
		return false
	}
	_, isPeer := file.SeesDown[n.Name]
	return !isPeer && (port == "" || len(n.Addrs) == 0 || strings.HasSuffix(n.String(), ":"+port))
}

// isNamedAfter reports whether a file's path has the member's host.
func isNamedAfter(file, n *original) bool {
	pattern, err := regexp.Compile(`(^|[^a-zA-Z0-9])` + regexp.QuoteMeta(n.Host) + `($|[^a-zA-Z0-9])`)
	return err == nil && n.Host != "" && slices.ContainsFunc(file.Files, pattern.MatchString)
}

// hasSameRole is false in a cluster, whose files have no roles, and for a sentinel of other masters.
func (b *builder) hasSameRole(file, n *original) bool {
	return !b.IsCluster && !n.IsDown && n.Role == cmp.Or(file.Role, view.Master) && n.Master == file.Master &&
		(!isSentinel(file) || slices.Contains(b.members, file))
}

func (b *builder) join(file, n *original) {
	if file.HasReplied {
		n.HasReplied, n.LacksConfig, n.Info, n.Masters, n.SeesDown = true, file.LacksConfig, file.Info, file.Masters, file.SeesDown
	}
	if len(n.Watches) == 0 {
		n.Watches = file.Watches
	}
	if len(n.Files) == 0 {
		b.joined[n] = []string{file.Name}
	} else if b.joined[n] == nil {
		b.joined[n] = []string{n.Name}
	}
	n.File, n.Live, n.HasFile = slices.Concat(n.File, file.File), slices.Concat(n.Live, file.Live), n.HasFile || file.HasFile
	n.FileSettings, n.LiveSettings = slices.Concat(n.FileSettings, file.FileSettings), slices.Concat(n.LiveSettings, file.LiveSettings)
	n.Files, n.Settings, n.Version = slices.Concat(n.Files, file.Files), slices.Concat(file.Settings, n.Settings), cmp.Or(n.Version, file.Version)
	for _, o := range lists.Filter(b.all, func(o *original) bool { return o.Master == file.Name }) {
		o.Master = n.Name
	}
	isOther := func(o *original) bool { return o != file }
	b.members, b.all = lists.Filter(b.members, isOther), lists.Filter(b.all, isOther)
}

// areAllListed reports whether a reply counts the nodes in n's role, and each of them is a member with an address.
func (b *builder) areAllListed(n *original) bool {
	peers := lists.Filter(b.members, func(o *original) bool {
		return o.Role == n.Role && o.Master == n.Master && (!hasNoAddress(o) || o.HasReplied)
	})
	return slices.ContainsFunc(b.members, func(o *original) bool {
		if isSentinel(n) {
			return o.Masters[b.watched]["num-other-sentinels"] == strconv.Itoa(len(peers)-1)
		}
		return o.Name == n.Master && view.Number(o.Info, "connected_slaves", math.MaxInt64) <= int64(len(peers))
	})
}
