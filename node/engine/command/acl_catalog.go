package command

import (
	"strings"
	"sync"

	"redislab/node/engine/acl"
	"redislab/node/redis/version"
)

// Catalog returns the commands that access rules can name: all of a version, served or not, or those of its sentinel mode.
func Catalog(v version.Version, sentinel bool) *acl.Catalog {
	if sentinel {
		return makeCatalog(v, servedBySentinel)
	}
	return serverCatalogs()[v]()
}

// serverCatalogs makes the catalog of a version when it is first needed. A catalog never changes, so all nodes of a process share it.
var serverCatalogs = sync.OnceValue(func() map[version.Version]func() *acl.Catalog {
	all := map[version.Version]func() *acl.Catalog{}
	for _, v := range version.Spoken() {
		all[v] = sync.OnceValue(func() *acl.Catalog { return makeCatalog(v, servedByServer) })
	}
	return all
})

// Prepare does the work that all servers of a version share. A program with other things to do at its start can call it beside those.
func Prepare(v version.Version) { Catalog(v, false) }

func makeCatalog(v version.Version, wanted func(name string) bool) *acl.Catalog {
	list := make([]acl.Command, 0, 512)
	unserved := unservedByParent(v)
	for _, s := range specsOfVersion(v) {
		if !wanted(s.Name) {
			continue
		}
		list = append(list, acl.Command{Name: s.Name, Categories: s.ACL})
		for _, sub := range s.Subs {
			list = append(list, acl.Command{Name: sub.FullName(), Categories: sub.ACL})
		}
		list = append(list, unserved[s.Name]...)
	}
	for _, c := range unserved[""] {
		if wanted(c.Name) {
			list = append(list, c)
			list = append(list, unserved[c.Name]...)
		}
	}
	return acl.NewCatalog(v, list)
}

// unservedCommands are those of real servers that no table has. Rules may name them, and nobody can run them.
var unservedCommands = []struct {
	since version.Version
	names string
}{
	{version.Redis80, "vadd vcard vdim vemb vgetattr vinfo vismember vlinks vrandmember vrem vsetattr vsim"},
	{version.Redis88, `arcount ardel ardelrange arget argetrange argrep arinfo arinsert arlastitems arlen armget armset
		arnext arop arring arscan arseek arset cluster|migration cluster|syncslots increx trimslots vrange xcfgset
		xidmprecord xnack hotkeys hotkeys|get hotkeys|help hotkeys|reset hotkeys|start hotkeys|stop`},
	{version.Valkey81, `client|import-source
		commandlog commandlog|get commandlog|help commandlog|len commandlog|reset`},
}

// unservedByParent returns a version's unserved commands under the key "", and its sub-commands under their parents.
func unservedByParent(v version.Version) map[string][]acl.Command {
	byParent := map[string][]acl.Command{}
	for _, group := range unservedCommands {
		if !v.Offers(group.since) {
			continue
		}
		for name := range strings.FieldsSeq(group.names) {
			if name == "cluster|syncslots" && v == version.All { // a default node serves Valkey's command of that name
				continue
			}
			parent, _, isSub := strings.Cut(name, "|")
			if !isSub {
				parent = ""
			}
			byParent[parent] = append(byParent[parent], acl.Command{Name: name})
		}
	}
	return byParent
}
