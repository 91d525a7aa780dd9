// Package proc runs a lab's nodes as child processes: a real redis-server or valkey-server, or the lab's own node program.
//
//	func TestOnRealRedis(t *testing.T) {
//		b, err := proc.Redis() // $REDISLAB_SERVER, or one from PATH; proc.NodeAt("bin/redislab-node") is what make build makes
//		if err != nil {
//			t.Skip(err)
//		}
//		l := lab.Run(t, lab.OneToMany(2), b)
//		checkMyService(t, l.MustNode("node-1").Addr())
//	}
//
// Kill sends SIGKILL, Stop sends SIGTERM and Pause sends SIGSTOP. On Linux all processes end with this one, however it ends. Events
// arrive a little late, since they are read from files: our own program writes its events to one, and those of real Redis are found in
// its log.
//
// Every process listens on a loopback address of its own (127.0.1.1, 127.0.1.2 …) and dials from it. Clients and other nodes use an
// address that belongs to the lab. The lab forwards these connections, and so it can break links. It forwards a cluster's bus ports too,
// so that the bus between any two nodes can be cut, also in one direction only. On a machine whose only loopback address is 127.0.0.1
// there are no faults, and Capabilities says so.
//
// The forwarding is visible in four places:
//
//   - CONFIG GET bind returns the process's own address.
//   - CLIENT LIST shows the address of the forwarder.
//   - Over a cut link, a program outside the lab finds its connection accepted, though nothing comes back. A dial by the lab's clients
//     hangs, as it would on a broken network.
//   - MIGRATE of real Redis dials from 127.0.0.1, so the faults of clients affect it.
//
// Programs can also run elsewhere than on this computer: [On] takes a [Machine] that starts them. Package docker has one.
package proc
