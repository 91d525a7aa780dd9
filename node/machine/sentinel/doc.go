// Package sentinel makes all the decisions of Redis 7.0 Sentinel: failure detection, queries to other sentinels, voting, choosing the replica to
// promote and reconfiguring the rest. It is a pure state machine that opens no connections, writes no files and reads no clock; the caller (the
// "shell") does all that. It follows the pattern of etcd's raft: each step takes the current time and an input, and the caller then drains the
// outputs and executes them in order.
//
//	state, err := sentinel.Load(directives, cfg)          // the "sentinel …" lines of sentinel.conf
//	m := sentinel.New(cfg, state, rand)
//	for {
//		select {
//		case <-time.After(m.TickEvery()):                 // 50 to 100 ms, never the same twice
//			m.Tick(time.Now())
//		case in := <-inputs:                              // LinkUp, LinkDown, Reply, Hello, Command, ScriptDone …
//			m.Step(time.Now(), in)
//		}
//		for _, out := range m.Drain() {
//			switch out := out.(type) {
//			case sentinel.Save:   // write out.Lines to sentinel.conf and sync it, before anything that follows
//			case sentinel.Dial:   // connect; queue commands until the connection is up
//			case sentinel.Send:   // write the command to the connection
//			case sentinel.Close:  // close the connection; nothing more about it is expected
//			case sentinel.Event:  // log; publish unless it is of level Debug
//			case sentinel.Log:    // log only
//			case sentinel.Script: // start a program; KillScript kills it
//			case sentinel.Answer: // the RESP reply to a Command
//			case sentinel.Crash:  // exit with status 99
//			}
//		}
//	}
//
// The first Step or Tick starts the machine. It chooses an ID if the state has none, and reports what it monitors.
//
// A ConnID identifies a connection. Everything that arrives on a connection must be passed in as a Reply, in order. That includes messages pushed on
// subscriber connections, because the machine keeps track of what it expects. It ignores inputs for connections that it has closed.
//
// View returns everything that the machine knows, including why no failover is currently happening for each master.
//
// The manual doesn't show this package's names, so it promises nothing.
package sentinel
