// Package proc runs a lab's nodes as child processes: a real redis-server or valkey-server, or the lab's own node program.
//
//	func TestOnRealRedis(t *testing.T) {
//		b, err := proc.Redis() // $REDISLAB_SERVER, or one from PATH; proc.NodeAt("bin/redislab-node") runs the result of make build
//		if err != nil {
//			t.Skip(err)
//		}
//		l := lab.Run(t, lab.OneToMany(2), b)
//		checkMyService(t, l.MustNode("node-1").Addr())
//	}
//
// Kill sends SIGKILL, Stop sends SIGTERM and Pause sends SIGSTOP. On Linux, the children die with this process, however it ends. Events
// arrive a little late, since they are read from files: our own program writes its events to one, and real Redis's events are parsed from
// its log.
//
// Every process listens on its own loopback address (127.0.1.1, 127.0.1.2 …) and dials from it. Clients and other nodes use an
// address that belongs to the lab. The lab proxies these connections, which is how it breaks links. It proxies a cluster's bus ports too,
// so that the bus between any two nodes can be cut, even in just one direction. On a machine whose only loopback address is 127.0.0.1
// link faults are unavailable, and Capabilities reports that.
//
// A node with the setting ips=own listens and dials on its own IP, so that Redis finds out addresses as in any network. The proxy has
// the public port on that IP. The process listens on another port, and announces the public one.
//
// The proxy is visible in four places:
//
//   - CONFIG GET bind returns the process's own address; with ips=own, CONFIG GET port returns its own port.
//   - CLIENT LIST shows the proxy's address.
//   - Over a cut link, a program outside the lab can still connect, but gets no reply. A dial by the lab's clients
//     hangs, as it would on a broken network.
//   - Real Redis dials from 127.0.0.1 for MIGRATE, so client faults affect that command.
//
// Programs can also run somewhere else: [On] takes a [Machine] that starts them. Package docker provides one.
//
// # Limits of real servers
//
// lab/REFERENCE.md has the main limits, and leaves out these:
//
//   - The lab checks settings in advance only for Redis 7.0. Other versions check their own settings when they start.
//   - The lab warns if the events from a server's log contradict INFO. [lab.Lab.CheckEvents] returns that as an error.
//   - The lab also warns if the server is unknown, a development build, or newer than Redis 8.8 or Valkey 9.1. go test -v shows
//     these warnings.
//   - A full sync over two connections counts as one sync. Faults on replication links affect both connections.
package proc
