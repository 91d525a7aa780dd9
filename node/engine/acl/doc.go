// Package acl implements Redis's access control lists. It holds users with their passwords and rules, checks commands against those rules, parses the
// ACL file and logs denials. It does no I/O, reads no clock and has no notion of connections. The caller supplies the list of commands.
//
//	catalog := acl.NewCatalog(version.All, []acl.Command{{Name: "get", Categories: []string{"read", "string"}}, …})
//	users := acl.NewUsers(catalog)
//	alice, _, err := users.Set("alice", []string{"on", ">secret", "~app:*", "+@read"})
//	…
//	denial := alice.Check(&acl.Call{Command: catalog.ID("get"), Args: argv, Keys: []acl.Key{{At: 1, Access: acl.Read}}})
//	if denial.Reason != acl.Allowed { … }
//
// A user's permissions are a list of selectors. The first holds the rules outside parentheses, and each "(…)" adds another. A command is allowed if a
// single selector permits all of it. A connection keeps the *User that it authenticated as, and that user's rules change in place.
//
// The manual doesn't show this package's names, so it promises nothing.
package acl
