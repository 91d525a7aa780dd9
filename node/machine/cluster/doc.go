// Package cluster makes all the decisions of a Redis Cluster node: membership, failure detection, slot ownership and elections. It is a pure state
// machine that opens no connections, writes no files and reads no clock; the caller (the "shell") does all that. It follows the pattern of etcd's
// raft: each step takes the current time and an input, and the caller then drains the outputs and executes them in order.
//
//	state, err := cluster.Load(text)                 // of nodes.conf, nil for a node without one
//	m := cluster.New(cfg, state, rand)
//	for {
//		select {
//		case <-time.After(cluster.TickEvery):
//			m.Tick(time.Now())
//		case in := <-inputs:                          // Accepted, LinkUp, LinkDown, Received, Command …
//			m.Step(time.Now(), in)
//		}
//		for _, out := range m.Drain() {
//			switch out := out.(type) {
//			case cluster.Save:    // write nodes.conf before anything that follows
//			case cluster.Dial:    // connect; queue packets until the connection is up
//			case cluster.Send:    // a packet for a connection that either side has opened
//			case cluster.Close:   // nothing more about this connection is expected
//			case cluster.Follow:  // replicate that master; Promote: become a master with the node's current data
//			case cluster.Answer:  // the RESP reply to a Command
//			}
//		}
//	}
//
// Route decides whether this node serves a command's keys. View returns what the node believes about every other node, and why no replica of a failed
// master has been elected. version_differences.go lists the differences between the versions that a node can speak.
//
// A Machine has a part for each subject with its own state: members, slots, links, health, failures, the election and the manual failover.
// core.go has what they share.
//
// The manual doesn't show this package's names, so it promises nothing.
package cluster
