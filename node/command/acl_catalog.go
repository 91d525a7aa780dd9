package command

import (
	"sync"

	"redislab/node/acl"
	"redislab/node/version"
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
	for _, s := range specsOfVersion(v) {
		if !wanted(s.Name) {
			continue
		}
		list = append(list, acl.Command{Name: s.Name, Categories: s.ACL})
		for _, sub := range s.Subs {
			list = append(list, acl.Command{Name: sub.FullName(), Categories: sub.ACL})
		}
	}
	return acl.NewCatalog(v, list)
}
