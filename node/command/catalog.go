package command

import (
	"redislab/node/acl"
	"redislab/node/version"
)

// Catalog returns the commands that access rules can name: all of a version, served or not, or those of its sentinel mode.
func Catalog(v version.Version, sentinel bool) *acl.Catalog {
	wanted := inServer
	if sentinel {
		wanted = inSentinel
	}
	var list []acl.Command
	for _, s := range rowsOf(v) {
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
