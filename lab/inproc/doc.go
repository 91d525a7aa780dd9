// Package inproc runs a lab's nodes in this process.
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
// Tests that use [Run] may be parallel.
//
// # In simulated time
//
// Time passes when every goroutine in the bubble is waiting for a timer, a channel or the lab's network. These rules follow:
//
//   - Clients must dial through the lab. The lab's own clients do, as do redis.NewClient(n.ClientOptions(lab.ClientEnd)) and clients with
//     the dialer l.Dialer(lab.ClientEnd). There are no sockets behind the addresses: a client that dials 127.0.0.1:47000 directly leaves
//     the lab, and finds nothing or an unrelated server. [Explore] and [Replay] hold the real ports.
//   - Servers must listen through the lab. An HTTP or gRPC server takes its listener from [lab.Lab.Listen]: httptest.NewServer opens a real
//     socket, which stops the clock.
//   - Don't hold a lock while you wait for the network or for time: a goroutine that blocks on a sync.Mutex stops the clock. A test that
//     hangs is aborted after a few seconds, with the goroutine's name, its line and the rule that it breaks.
//   - A loop that only polls the time never ends, because no time passes while it runs. Make it sleep. After 20 seconds, the test's output
//     names the loop. [Explore] and [Replay] end such a run after 10 seconds.
//   - A loop that writes nonstop never blocks, because the in-memory network takes no time. Sleep briefly between writes.
//   - A go-redis client with default options must connect once (Ping) before its links become slow or lossy, because it holds a lock
//     during its first handshake. It also holds one while it asks the sentinels, and while a subscriber reconnects. So the dial of a
//     PubSub.Channel to a node that is paused or cut off times out at once, and is repeated until the node answers.
//   - Every goroutine that the test starts must end with the test: loop while t.Context().Err() == nil. Otherwise you get the panic
//     "deadlock: main bubble goroutine has exited but blocked goroutines remain", which names the goroutine.
//   - t.Run and t.Parallel don't work inside the body. Put t.Run around Simulate, and simulate one test at a time.
//   - The clock starts at midnight of 1 January 2000, UTC.
//
// [Explore] and [Replay] also run code that breaks the rules on dialers, servers and locks: see [explore.InProcessTime].
package inproc
