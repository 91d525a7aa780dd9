// Package acl decides who may do what. It holds users with their passwords and rules, checks commands against them, reads the ACL file and
// logs what was refused. It does no I/O, reads no clock and knows no connections. The caller tells it which commands there are.
//
//	catalog := acl.NewCatalog(version.All, []acl.Command{{Name: "get", Categories: []string{"read", "string"}}, …})
//	users := acl.NewUsers(catalog)
//	alice, _, err := users.Set("alice", []string{"on", ">secret", "~app:*", "+@read"})
//	…
//	denial := alice.Check(&acl.Call{Command: catalog.ID("get"), Args: argv, Keys: []acl.Key{{At: 1, Access: acl.Read}}})
//	if denial.Reason != acl.Allowed { … }
//
// A user's rights are selectors. The first one holds the rules outside parentheses, and each "(…)" is another one. A command is allowed if
// one selector allows all of it. A connection keeps the *User that it is logged in as, whose rules change in place.
package acl
