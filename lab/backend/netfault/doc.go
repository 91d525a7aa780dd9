// Package netfault is the network of a lab: it carries the connections between nodes and clients, and breaks them on demand.
//
// A [rule.Rule] breaks the links between two ends: it cuts them, delays bytes, drops packets or limits the bandwidth;
// in both directions or one; for all traffic or for one [rule.Class]. Both ends see what they would on a broken TCP
// network.
// After a cut, bytes stop but the connection stays open, and new dials hang until they time out. After healing, traffic resumes.
//
// On loopback TCP, the kernel always accepts connections, so a program outside the lab that dials over a cut link gets a
// connection that stays silent. Dials by nodes and by the lab's clients do hang.
//
//	f := netfault.New(clock.Wall{}, 1)
//	r, err := rule.ParseRule("cut m r replication")
//	err = f.Apply(r)
//	f.Heal()
//
// The manual doesn't show this package's names, so it promises nothing.
package netfault
