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
// The lab breaks links with a proxy in front of each process. That needs several loopback addresses. On a machine that
// has only 127.0.0.1, link faults are unavailable, and Capabilities reports that.
//
// Programs can also run somewhere else: [On] takes a [Machine] that starts them. Package docker provides one.
//
// The manual has the limits of real servers (lab/docs/REFERENCE.md#real-servers), and says where a test can see the proxy
// (lab/docs/REFERENCE.md#child-processes-and-the-labs-proxy).
package proc
