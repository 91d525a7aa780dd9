// Package inproc runs a lab's nodes in this process.
//
// [New] gives them loopback TCP, so that redis-cli and any other program can connect, and a clock that can be paused, stepped and sped
// up. [Sim] gives them an in-memory network, for use inside a testing/synctest bubble. There, waiting for minutes takes milliseconds:
//
//	func TestReplicaCatchesUp(t *testing.T) {
//		l := inproc.Run(t, lab.OneToMany(2), lab.Strict())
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
//		}, lab.Strict())
//	}
//
// Tests that use [Run] may be parallel.
//
// # In simulated time
//
// Time passes when every goroutine in the bubble is waiting for a timer, a channel or the lab's network. These rules follow:
//
//   - Clients must dial through the lab. The lab's own clients do, as do those with the dialer l.Dialer(lab.ClientEnd).
//     [lab.Lab.Adopt] connects a plain, ring or cluster client of go-redis that has no Dialer. There are no sockets
//     behind the addresses: a client that dials 127.0.0.1:47000 directly leaves the lab, and finds nothing or an
//     unrelated server. [Explore] and [Replay] hold the real ports.
//   - Servers must listen through the lab. An HTTP or gRPC server takes its listener from [lab.Lab.Listen]: httptest.NewServer opens a real
//     socket, which stops the clock.
//   - Don't hold a lock while you wait for the network or for time: a goroutine that blocks on a sync.Mutex stops the clock. A test that
//     hangs is aborted after a few seconds, with the goroutine's name, its line and the rule that it breaks.
//   - A loop that only polls the time never ends, because no time passes while it runs. Make it sleep. After 20 seconds, the test's output
//     names the loop. [Explore] and [Replay] end such a run after 10 seconds.
//   - A loop that retries a failing command must sleep too. Otherwise the test is aborted after five seconds.
//     If the loop is in a library, make its tries take time with the fault "delay client * 1ms".
//   - If a test only waits for replies without a deadline, it is aborted after a simulated hour and five real seconds.
//   - A loop that writes nonstop never blocks, because the in-memory network takes no time. Sleep briefly between writes.
//   - go-redis holds locks while it connects. Pass each client of your own to [lab.Lab.Adopt] before its first command.
//   - Every goroutine that the test starts must end with the test: loop while t.Context().Err() == nil. Otherwise
//     the test fails, and names the goroutine or the client that is still open.
//   - t.Run inside the body fails the test: put it around Simulate. So does t.Parallel, wherever it is.
//   - A Lua script takes no time for its first ten million steps. Then it slows down more and more, so an endless
//     script soon makes its node answer BUSY. Beyond about 50 million steps, a script takes far longer than in Redis.
//   - The clock starts at midnight of 1 January 2000, UTC.
//
// [Explore] and [Replay] also run code that breaks the rules on dialers, servers and locks: see [explore.InProcessTime].
//
// go-redis's client-side cache gets its invalidations as on a real network. It looks for them every few milliseconds,
// so sleep after a write before you expect the new value. A client with ClientSideCacheCoalesceMisses must be adopted,
// and then stays in memory with its lab. Otherwise go-redis crashes the process when the client is garbage collected:
// "receive on synctest channel from outside bubble".
//
// # Adopted clients
//
// In simulated time, an adopted client waits for slow links and silent nodes as it would on a real network. These
// details differ:
//
//   - Of the sentinels that answer in the same instant, it chooses the first in the topology.
//   - It asks the sentinels for one dial at a time.
//   - CLIENT MAINT_NOTIFICATIONS, which no node knows, is refused without a round trip.
//   - When a PubSub.Channel reconnects, its handshake takes no time. Its dial to a silent node times out at once, and
//     go-redis repeats it every 100 ms. This also holds for clients that aren't adopted.
//   - A client with MinIdleConns and no Dialer may dial the real loopback before Adopt can connect it. Dial hooks that
//     it gets after Adopt don't run, so add them first.
//
// These cases still stop the clock, and the test is aborted with the cause:
//
//   - You close a failover client while it waits for a sentinel. Let the lab close it.
//   - A PubSub waits for its node in Subscribe or Receive, and another goroutine uses or closes it. Use Channel, and
//     change subscriptions only while the node answers.
//   - A PubSub.Channel reconnects to a node that is blocked by DEBUG SLEEP or a script. Pause the node instead.
//   - A cluster client that has never reached its nodes starts a PubSub.Channel. Let a command succeed first.
//   - A client with MinIdleConns is made during a fault, and dials before Adopt. Make it 1 ms before the fault.
//   - A cluster client that reads from replicas gets its first commands from several goroutines during a fault.
//     go-redis 9.22 then holds a lock while it waits for COMMAND. Upgrade to 9.24.1 or later.
//
// With go-redis 9.7, clients in simulated time must not open connections at the same moment, even after Adopt.
//
// Under -race, Go 1.26 can crash with "ThreadSanitizer: CHECK failed" when two threads fire simulated timers at once.
// This is rare, and isn't a race in your code. Add -cpu 1 to avoid it.
//
// # On a busy machine
//
// This section applies to every backend that runs in real time. [lab.Run] and a reset return with the masters that the topology
// asks for, or fail and say why. To get the same with [lab.Start], pass [lab.HoldFailoversUntilReady] and call WaitReady.
//
// To prevent an early failover, the lab starts sentinels and cluster nodes with a failure timeout of ten minutes. It sets the
// topology's timeout when the start is complete, so a sentinel's log has a +set line. A node with rename-command, aclfile,
// include or "user default" might refuse that command, so it has the topology's timeout from the beginning.
//
// The lab measures how late its timers are and, with containers, how long a round trip into their network takes. A failure gets a
// note about overload after a delay of over 100 ms. A pass gets that note if the delay also reached half the failure timeout.
// [lab.Lab.Overload] returns the figures. The measure misses a stall of one node alone, such as a wait for a slow disk.
//
// # Commands and scenarios
//
// This section applies to every backend. It has the details that lab/REFERENCE.md leaves out.
//
// Commands:
//
//   - settle and wait-recovered first wait for any faults that are still scheduled.
//   - If a node refuses to start after power-on, the lab reports an event instead of an error.
//   - fix-slots first waits for any pending failover, and works even if the replaced master stays down. If two masters have the
//     same key, fix-slots keeps the copy of the slot's owner.
//   - On Valkey, an atomic reshard is much faster than an ordinary one.
//
// Scenario files:
//
//   - A file can be UTF-8 or UTF-16, up to 16 MB. Full-width characters are read as ASCII, except in keys and values.
//   - In a Redis command, # starts a comment only between spaces. SORT's GET # needs no quotes.
//
// The lab's client in a scenario:
//
//   - It writes only to masters that serve data. To judge a short outage limit, it writes up to 1,000 times a second.
//   - Under sentinels, a load of reads uses the replicas. It uses the master while the sentinels know no healthy replica.
//   - Outages and lost writes from before a reset still count.
//
// An expect line is not judged in these cases:
//
//   - A rolling update, a failover or an outage isn't over, or some writes are only on a cut-off master. Add wait-ready, or a
//     later end.
//   - No write was acknowledged, no master answers at the end, or the client never reached the new master. Repair the fault
//     before the end.
//   - A fault had no effect, such as a lose-reply whose command was never sent. Correct that fault's line.
//   - The client was stopped during a fault, so no write was at risk. Stop the load later.
//   - The client wrote too rarely to measure the outage or see the errors. Raise the rate: "0s load writes 1000".
//   - The log is empty, or the expected text looks like a pattern. Write the words as they are logged.
//   - The node's loglevel may have hidden the expected text. Set loglevel in the topology; most texts need notice.
//   - The run reached its --timeout before the line was checked.
//
// In real time, a whole scenario is not judged if the nodes agreed that a master was down before the first fault. That fault may
// then have struck a replica instead.
//
// If a slow line of a scenario delays a fault, the lab delays the later lines too. With --speed on the backend inproc, outages can look
// longer, because the lab's client doesn't retry any faster.
//
// # Deployment settings
//
// lab/DEPLOYMENTS.md introduces these settings, and leaves out the following details.
//
// Hosts and addresses:
//
//   - A cluster has one host for each master by default. In Go, [lab.Topology.WithHosts] sets the hosts.
//   - With ips=own, protected mode is off.
//   - new-ip and take-ip also work without the setting ips. A moved node then announces its IP address, and take-ip takes the
//     port too. If the other node is down, take-ip takes its present address.
//   - Dials to a vacant address hang. For programs outside the lab, they hang only on Linux.
//   - A master that has moved and was replaced stays an unwatched master. settle and wait-ready accept that.
//   - A cluster node lists itself at its old address until it receives a MEET, unless it has cluster-announce-ip.
//   - A Redis replica that learns its master's new address only by gossip keeps dialling the old one. Valkey 9.1 follows the
//     gossip. So does the lab's valkey-8.0, which wasn't compared with the real one.
//
// Host names:
//
//   - A name resolves even while its node is down. A fault from dns lasts until "dns NODE ok", heal, repair or settle.
//   - Replicas and MIGRATE look up a name for each connection. Sentinels also look it up whenever a message names it. The cluster
//     bus never does.
//   - A sentinel enters TILT mode if its look-ups add up to more than 2 s between two ticks.
//
// Large data sets and slow links:
//
//   - The size from dataset is saved if the node persists, travels in full syncs, and is lost with the keys. It doesn't move with
//     slots.
//   - It counts in used_memory. Only the allkeys-* policies evict it, before real keys and without telling replicas. The time to
//     free old data isn't modelled.
//   - A node logs too early that it has loaded its append-only base file. With aof-use-rdb-preamble no, that file doesn't keep
//     the size.
//   - A replica that is down when the command dataset runs stays small until its next full sync.
//   - Rewinding a playground into a sync, or into the loading of a file, finishes it at once.
//   - The setting bandwidth applies to each direction and class of link, and heal leaves it in place.
//
// The orchestrator:
//
//   - restart-delay starts over after a node has run for 10 minutes. A rollout also waits that long before it starts a node.
//   - With disk=lost, a node restarts with the topology's configuration. That gives a server its first role, and a sentinel a new
//     ID. With rejoin=sentinels, sentinels keep their IDs.
//   - A cluster node that has lost its disk is no longer a member, so settle fails until you add it again.
//   - readiness=synced needs master_link_status:up and cluster_state:ok. Link faults don't affect probes.
//   - prestop=failover gives a master 20 s to hand over.
//   - With prestop=request, the master asks the sentinel in its own pod, and doesn't pause writes. That sentinel has already
//     stopped, unless it has prestop=wait. The new pod waits for a failover, and forces one after 15 s.
//   - Nodes in one pod keep separate IP addresses.
//   - kill, pause, resume and power-off skip an orchestrated node that is down.
//   - With orchestrator=kubernetes, a failed liveness probe sends SIGTERM 30 s before SIGKILL. A pod is unready after three
//     failed probes. new-ip also replaces the pod, and so does a start after stop or power-off.
//
// The endpoint:
//
//   - It passes TLS through. The nodes know it as client-endpoint.
//   - With endpoint=master and no sentinels, it leads to the only master. No fault hides a failover from it. It keeps using the
//     old master for the length of endpoint-delay.
//   - With endpoint=any-master, it checks a new master for the length of endpoint-delay. The lab's own client reconnects twice a
//     second.
//   - With endpoint=any-master and endpoint-init-state=fully-down, a node whose name resolves again must first pass the health
//     checks. The default is up.
//   - The command "endpoint any-master delay=15s" changes it in a running lab.
//
// Power loss:
//
//   - Peers get neither FIN nor RST, and new connections hang even after heal.
//   - On other systems than Linux, or behind a proxy, connect and TCP keepalive succeed, but nothing answers. Keepalive never
//     fails with [lab.Lab.Dialer]. In simulated time, it does for an adopted client without a Dialer.
//   - repair and settle also fix a torn append-only file.
//   - Snapshots and configuration files stay whole, because they are synced before they get their names.
//
// Large clusters:
//
//   - TLS needs more memory, and a load needs up to 1,000 more open files.
//   - Above 30 nodes, a load reloads its slot map only after failures and once a minute.
//   - Partitions of hundreds of nodes are slow.
//
// These settings report the events lab.new-ip, lab.dns, endpoint.changed, orchestrator.restart-due, orchestrator.restart-failed,
// orchestrator.not-live, orchestrator.disk-lost and orchestrator.rollout.
package inproc
