// Package lab runs topologies of Redis nodes on one machine, breaks them on purpose and reports what happened. The lessons are built on
// it, and any go test can use it.
//
// A [Topology] says which nodes there are, and a [Backend] says where they run: in this process (lab/inproc), as child processes
// (lab/proc), or in containers (docker). The last two can also run the real redis-server. A [Node] can be killed, stopped, restarted and
// paused. The lab's fault methods cut, delay and drop links. Readiness is a list of named predicates, and all that happens goes into one
// stream of events. In a test:
//
//	func TestReplicaCatchesUp(t *testing.T) {
//		l := lab.Run(t, lab.OneToMany(2), inproc.New())
//		master, replica := l.Master(t), l.MustNode("node-2")
//
//		replica.Kill()
//		master.Client().Set(t.Context(), "k", "v", 0)
//		replica.Restart(t.Context())
//		if err := l.WaitReady(t.Context()); err != nil { // until the replica has all that the master had
//			t.Fatal(err)
//		}
//		if got := replica.Client().Get(t.Context(), "k").Val(); got != "v" {
//			t.Errorf("the replica has %q", got)
//		}
//	}
//
// # What a test needs
//
//   - a topology: [Single], [OneToMany], [Sentinel] or [Cluster], with settings ([Set]), a password ([WithPassword]) and TLS ([WithTLS])
//   - a running lab: [Run], or inproc.Run and inproc.Simulate, which need no backend
//   - a node: [Lab.Master], [Lab.MasterOf], [Lab.MustNode]
//   - a client: the program's own, [Node.Client], [Lab.FailoverClient] or [Lab.ClusterClient]
//   - something that fails: [Node.Kill], [Node.Pause], [Node.Restart], [Lab.Cut], [Lab.Partition], [Lab.Delay], [Lab.Answer], [Lab.Heal];
//     or whatever inproc.Explore finds
//   - the moment when it is over: [Lab.WaitReady], [Lab.WaitFailover], [Lab.WaitMasterOf], [Lab.Settle]
//   - the data: [Node.Get], [Node.Check], [Node.Dump], and [Lab.Ledger] for lost writes
//   - time that passes: [Lab.Advance], [Lab.SetTime]
//
// All other names are for programs that show what happens in a lab, and for backends.
//
// # Clients
//
// The lab closes the clients that it makes ([Node.Client], [Lab.FailoverClient], those of [Lab.NewObserver]). Except for cluster clients,
// they don't retry, so that a test sees each answer. A program under test brings its own client. Any client that dials [Node.Addr] works
// on loopback TCP. A client made from [Node.ClientOptions] or [Lab.FailoverOptions], or with [Lab.Dialer], works everywhere, simulated
// time included.
//
// For faults that affect only some clients, give these clients a name that begins with "client-":
//
//	near, far := l.NewObserver("client-near").Client(master), l.NewObserver("client-far").Client(master)
//	l.Partition([]string{"client-near", "node-1"}, []string{"client-far", "node-2", "node-3"})
//
// A program's own client gets such a name from its Dialer: l.Dialer("client-near"). A go-redis client that asks sentinels keeps using the
// first one that answered. If a fault cuts it off from that sentinel, it may take minutes to find a new master. So tell it only the
// sentinels on its own side.
//
// # Faults
//
// A fault names two ends. An end is the ID of a node, "master" for the node that is master now, "*" for every node, or [ClientEnd]. The
// fault lasts until [Lab.Heal]. Each method says what its faults do. Its error names unknown ends, and wraps [ErrUnsupported] if the
// backend cannot do it.
//
//	l.Cut("node-1", "node-2", lab.ReplicationLink) // the link of that kind only
//	l.Cut("master", lab.ClientEnd)                 // from the clients
//	l.Partition([]string{"node-1", "sentinel-1"}, []string{"node-2", "sentinel-2", "sentinel-3"})
//	l.Delay("node-1", "*", 50*time.Millisecond)    // each way: a round trip takes 100 ms longer
//
// [Lab.Answer] needs no second node: it makes a node answer some commands with an error, late, or by closing the connection.
//
//	l.Answer("master", lab.Answer{To: "get", Error: "LOADING Redis is loading the dataset in memory", Times: 2})
//
// # Data and time
//
// A node loads the dump.rdb that it finds in its own folder, which is named after the node and lies in the folder of [Dir]. Copy a
// fixture to DIR/node-1/dump.rdb before the lab starts; replicas get the data from their master. [Lab.Advance] lets a day pass for all
// keys at once. A lab's [ControlClock] can be paused, stepped and sped up.
//
// # Clusters
//
// [Cluster] returns a topology whose nodes share the hash slots. The nodes know each other from the start. With [Topology.Unassembled]
// they don't: [Lab.CreateCluster] then makes a cluster of them, or you do it by hand. [Lab.MasterOf] finds a node by a key,
// [View.SlotMap] shows which master has which slots, and [NodeView.Cluster] shows what each node believes about the others.
// [Topology.Planned] chooses masters and replicas by the hosts of the nodes, as redis-cli --cluster create does.
//
//	l := lab.Run(t, lab.Cluster(3, 1), inproc.New())
//	moved, err := l.MoveSlots(ctx, lab.Move{To: "node-2", From: "node-1", Count: 1000})
//	err = l.Cut("node-1", "*", lab.BusLink) // clients and replicas still reach it
//
// [Lab.RecordBus] records what the nodes say to each other meanwhile, packet by packet.
//
// # Afterwards
//
// [Ledger] knows which acknowledged writes were lost. [Failovers] returns the stages of each failover and how long they took, and
// [Lab.WhyNoFailover] the rules that prevent one. For a cluster, use [Elections] and [Lab.WhyNoElection].
// [View.Suspects] tells the masters that are really lost from those that some nodes only suspect.
//
// A check for leaked goroutines must run after the lab has closed. Run closes the lab in a clean-up of the test, so either call
// t.Cleanup(func() { goleak.VerifyNone(t) }) before Run, or use goleak.VerifyTestMain.
//
// The log of a failed test shows the lab's last events and the end of each node's log.
//
// A closed lab leaves nothing behind. If its process is killed, folders may remain and, on Linux, processes that still run for the lab.
// The next lab to start removes them: see [Owner].
//
// # Compatibility
//
// The names that a test needs keep their meaning, in this package and in lab/inproc, lab/proc and docker: topologies, nodes, clients,
// faults, waits, the ledger and views. So do the options of lab/explore, and lab/check. Structs may get new fields, so write struct literals with field names. Everything else may change
// with any version: what only backends need (Backend, Instance, LaunchSpec, Place and the interfaces around them), the texts of events,
// logs and errors, and all other packages of the module.
package lab
