// Package inproc runs a lab's nodes in this process, in real or simulated time.
//
// [New] gives them loopback TCP, so that redis-cli and any other program can connect, and a clock that can be paused, stepped and sped
// up. [Sim] gives them an in-memory network, for use inside a testing/synctest bubble. There, waiting for minutes takes milliseconds:
//
//	func TestReplicaCatchesUp(t *testing.T) {
//		l := inproc.Run(t, lab.OneToMany(2))
//		checkMyService(t, l.MustNode("node-2").Addr())
//	}
//
//	func TestReplicaGivesUp(t *testing.T) {
//		inproc.Simulate(t, lab.OneToOne(), func(t *testing.T, l *lab.Lab) {
//			l.Cut("node-1", "node-2")
//			time.Sleep(65 * time.Second) // of simulated time: repl-timeout is a minute
//			info, err := l.MustNode("node-2").Info(t.Context(), "replication")
//			if err != nil || info["master_link_status"] != "down" {
//				t.Errorf("link = %q, %v; want down", info["master_link_status"], err)
//			}
//		})
//	}
//
// Tests that use [Run] may be parallel. Tests that use [Simulate] may not, and their code must follow the rules in its
// comment: it connects through the lab, holds no lock while it waits, and leaves no goroutine behind. [lab.Lab.Adopt]
// prepares a go-redis client for that. [Sweep] and [Explore] choose the faults themselves.
//
// The manual is lab/docs/TESTS.md. Commands and scenarios are in lab/docs/REFERENCE.md, and settings such as zones, host names
// and an orchestrator in lab/docs/DEPLOYMENTS.md.
package inproc
