// Package repl makes all replication decisions, such as full or partial resyncs and FAILOVER. Follower is a replica's
// state machine: it connects, requests the stream, detects timeouts and performs the handover of FAILOVER. History and
// Backlog determine whether a replica can resume with a partial resync. The package does no I/O and reads no clock.
//
//	f := repl.NewFollower(node)
//	f.Step(now, repl.Follow{Host: "10.0.0.1", Port: 6379})
//	for _, out := range f.Drain() { … } // Dial: connect, then Step with LinkUp or LinkDown
//
//	if node.History().PsyncRefusal(id, offset, backlog) == "" { … } // +CONTINUE
//
// The manual doesn't show this package's names, so it promises nothing.
package repl
