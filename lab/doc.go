// Package lab runs topologies of Redis nodes on one machine, breaks them on purpose and reports what happened. The lessons are built on
// it, and any Go test can use it:
//
//	l := inproc.Run(t, lab.Sentinel(3, 2, lab.Set("down-after-milliseconds", "1500")))
//	old := l.Master(t)
//	old.Kill()
//	master, err := l.WaitFailover(t.Context(), lab.MyMaster, old.Addr())
//
// # What a test needs
//
//   - A topology: [Single], [OneToMany], [Sentinel] or [Cluster], with settings ([Set]), a password ([WithPassword]) or TLS ([WithTLS]).
//   - A running lab: [Run] with a backend from lab/inproc, lab/proc or docker; or inproc.Run and inproc.Simulate, which
//     choose the backend.
//   - A node: [Lab.Master], [Lab.MasterOf], [Lab.MustNode].
//   - A client: your own, [Node.Client], [Lab.NamedClient], [Lab.FailoverClient] or [Lab.ClusterClient].
//   - A fault: [Node.Kill], [Node.Pause], [Node.Restart], [Lab.Cut], [Lab.Partition], [Lab.Delay], [Lab.Answer] and
//     [Lab.Heal].
//   - A wait: [Lab.WaitReady], [Lab.WaitFailover], [Lab.WaitMasterOf], [Lab.Settle].
//   - The data: [Node.Get], [Node.Check], [Node.Dump], and [Lab.Ledger] for lost writes.
//   - Leaks: [Node.Connections].
//   - Time: [Lab.Advance] and [Lab.SetTime] age all keys at once. [Lab.ControlClock] pauses, steps and speeds up the
//     nodes' clock.
//
// The types that a test meets most often in packages [view] and [backend] also have a name here. A fault without a
// method of its own is a line for [Lab.Do], such as "cut-one-way node-1 node-2" or "rollout": see [Usage].
//
// # Clients
//
// The lab closes the clients that it creates. Except for cluster clients, they don't retry, so a test sees every reply. On loopback TCP, any
// client can dial [Node.Addr]. For simulated time, build your go-redis client as in production, and pass it to
// [Lab.Adopt]. [Lab.NewObserver] records the errors and outages that clients see.
//
// To aim a fault at some clients only, give them names that start with "client-". Your own client gets one from l.Dialer("client-near").
//
//	near, far := l.NamedClient("client-near", master), l.NamedClient("client-far", master)
//	l.Partition([]string{"client-near", "node-1"}, []string{"client-far", "node-2", "node-3"})
//
// # Faults
//
// A link fault names two ends and lasts until [Lab.Heal]. An end is a node's ID, "master" for the current master, "*" for every node, or
// [ClientEnd]. If the backend cannot apply a fault, the method's error wraps [ErrUnsupported].
//
//	l.Cut("node-1", "node-2", lab.ReplicationLink) // only this class of link
//	l.Cut("master", lab.ClientEnd)                 // from all clients
//	l.Delay("node-1", "*", 50*time.Millisecond)    // each way, so a round trip takes 100 ms longer
//
// [Lab.FaultRecord] says what each fault has met. With [Strict], a test fails if one of its faults has met nothing.
//
// # Clusters
//
// The nodes of a [Cluster] know each other from the start. With [Topology.Unassembled] they don't, and you join them by hand or with
// [Lab.CreateCluster]. [Topology.Planned] picks masters and replicas by host, as redis-cli --cluster create does.
// [Lab.MoveSlots] reshards. [Lab.HearMessages] decodes what nodes send each other. [Lab.RecordBus] records the cluster
// bus, and [Lab.View] shows who owns which slots and what each node believes.
//
// # Going back
//
// [Lab.Reset] returns a lab to its start. With [From], a new lab begins at a [Moment] of a closed one.
//
// # Afterwards
//
// [Failovers] returns the stages of each failover with their times, and [Lab.WhyNoFailover] the rules that prevent one. For a cluster, use
// [Elections] and [Lab.WhyNoElection]. [view.View.Suspects] separates masters that are really lost from those that are only suspected. The
// log of a failed test shows what happened (see [Lab.Bind]), and says if an [Overload] may be the cause.
//
// Closing a lab deletes its files, unless you gave [Dir]. [Run] closes the lab in a test cleanup.
//
// The manual is lab/docs/TESTS.md. The names that it shows keep working, as tui/UPGRADING.md#what-stays-compatible
// promises.
//
// # Sub-packages for your tests
//
//	inproc        runs nodes in this process, in real or simulated time
//	proc          runs nodes as child processes, ours or real Redis
//	sweep         tries every fault at every command
//	explore       the fault search
//	check         checks for lost writes, repeated jobs, locks and stale reads
//	check/linear  checks that a history is linearizable
//	miniredis     miniredis's API on our node
//	view          views and events, as plain data and pure functions
//	message       what nodes send each other, as plain data
//	examples      a plain test file for each topology
package lab
