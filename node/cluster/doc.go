// Package cluster makes all decisions of a Redis Cluster node: who is a member, who is down, who owns which slot and who is elected. It
// is a pure state machine: it opens no connection, writes no file and reads no clock. A shell around it does that. The pattern is that of
// etcd's raft: each step takes the time and what happened, and then the caller drains the outputs and carries them out in order.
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
//			case cluster.Follow:  // replicate that master; Promote: become a master with the node's present data
//			case cluster.Answer:  // the RESP reply to a Command
//			}
//		}
//	}
//
// Route says whether a command on keys is served here. View returns what the node believes about every other node, and why no replica of a
// failed master is elected. versions.go lists what differs between the versions that a node can speak.
package cluster
