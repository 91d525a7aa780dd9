package node

import (
	"errors"
	"log/slog"
	"math"
	"net"
	"strconv"
	"time"

	"redislab/node/cluster"
	"redislab/node/cluster/bus"
	"redislab/node/command"
	"redislab/node/host"
	"redislab/node/link"
	"redislab/node/repl"
	"redislab/node/store"
	"redislab/node/version"
)

// A node with cluster-enabled yes is a member of a cluster. Package cluster decides, in a state machine, and package bus encodes the
// packets. The files cluster_*.go carry out what the machine wants: connections, nodes.conf, replication, and the cleanup of lost slots.
//
//	redislab-node --port 7001 --cluster-enabled yes

// clusterShell connects the machine to the node. Use it only between enter and leave.
type clusterShell struct {
	machine            *cluster.Machine
	links              *link.Links[cluster.ConnID, *bus.Packet]
	listeners          []net.Listener // listeners on the bus port
	file               clusterFile
	lastCommandID      uint64            // ID of the last Command
	repliesByCommandID map[uint64][]byte // replies to Commands, until cmdCluster takes them
	keyRefsScratch     []command.KeyRef  // reused for the keys of each command that is routed
	dropPacketType     int               // type of packets that are dropped (DEBUG DROP-CLUSTER-PACKET-FILTER), -1 for none
	pauseTimer         *host.Timer       // ends the pause of a manual failover
	lastPacketBytes    []byte            // the last packet as bytes, since many packets go to several nodes
	lastPacket         *bus.Packet
	pendingSetSlots    []*pendingSetSlot
	selectedDB         *store.DB // set while COUNTKEYSINSLOT or GETKEYSINSLOT runs: they see only the client's database
	sync               slotSyncShell

	slotStatsEnabled bool // cluster-slot-stats-enabled
	execSlot         int  // of the transaction that runs, while counting
}

func (n *Node) inCluster() bool {
	return n.directives.Bool("cluster-enabled") && !n.directives.Sentinel()
}

// databaseCount returns the number of databases. Since Redis 7.2, a cluster node has only one, unless cluster-databases says otherwise.
func (n *Node) databaseCount() int {
	if n.inCluster() && n.version.Behaves(version.Redis72) {
		return int(n.directives.Int("cluster-databases"))
	}
	return int(n.directives.Int("databases"))
}

// openCluster reads nodes.conf, creates the machine and opens the bus port. The node accepts connections there only from startCluster
// on. The ports for clients are open already.
func (n *Node) openCluster() error {
	if count := n.directives.Int("databases"); count != int64(n.databaseCount()) && !n.clusterHasDatabases() {
		n.warnf("WARNING: Changing databases number from %d to 1 since we are in cluster mode", count)
		if err := n.directives.SetInternal("databases", "1"); err != nil {
			return err
		}
	}
	name := n.directives.String("cluster-config-file")
	c := &clusterShell{repliesByCommandID: map[uint64][]byte{}, dropPacketType: -1, execSlot: noSlot, file: clusterFile{path: n.filePath(name), name: name, noSync: n.cfg.NoSync}}
	state, err := c.file.open(n.version)
	if err != nil {
		return err
	}
	n.cluster = c
	c.links = n.newClusterLinks()
	c.slotStatsEnabled = n.directives.Bool("cluster-slot-stats-enabled")
	busPort, portErr := n.openBus()
	c.machine = cluster.New(cluster.Config{Port: n.plaintextPort(), TLSPort: int(n.directives.Int("tls-port")), BusPort: busPort, Options: n.clusterOptions(), Data: clusterData{n}, AtOnce: n.cfg.ClusterAtOnce}, state, n.rand)
	n.openSlotSync()
	n.runClusterOutputs()
	if n.loading.Load != nil {
		n.loading.KeepExpired = c.machine.IsReplica()
	}
	return portErr
}

// errKeysOutsideDB0 stops the start of a cluster node whose data has keys outside database 0.
var errKeysOutsideDB0 = errors.New("You can't have keys in a DB different than DB 0 when in Cluster mode. Exiting.")

// startCluster joins the node to its cluster, with the data that has been loaded.
func (n *Node) startCluster() error {
	c := n.cluster
	if c == nil {
		return nil
	}
	if n.ks.Size() != n.ks.DB(0).Len() && !n.clusterHasDatabases() {
		return errKeysOutsideDB0
	}
	c.machine.DataLoaded(n.now)
	n.clusterTick()
	n.host.Every(func() time.Duration { return cluster.TickEvery }, n.clusterTick)
	for _, listener := range c.listeners {
		c.links.Accept(listener, n.clusterAccept)
	}
	return nil
}

func (n *Node) clusterTick() {
	if !n.debug.cronPaused {
		n.cluster.machine.Tick(n.now)
		n.runClusterOutputs()
		n.cluster.sync.machine.Tick(n.now)
		n.runSlotSyncOutputs()
	}
}

// clusterStep passes an input to the machine and carries out what the machine wants.
func (n *Node) clusterStep(in cluster.Input) {
	n.cluster.machine.Step(n.now, in)
	n.runClusterOutputs()
	n.checkSlotSync()
}

func (n *Node) runClusterOutputs() {
	for _, out := range n.cluster.machine.Drain() {
		if n.host.Ended() {
			return
		}
		n.runClusterOutput(out)
	}
}

func (n *Node) runClusterOutput(out cluster.Output) {
	c := n.cluster
	switch out := out.(type) {
	case cluster.Save:
		if err := c.file.save(out); err != nil {
			n.warnf("%v", err)
			if n.directives.String("cluster-config-save-behavior") == "sync" {
				n.host.End(errClusterSave)
			}
		}
	case cluster.Dial:
		c.links.Dial(out.Conn, net.JoinHostPort(out.IP, strconv.Itoa(out.Port)))
	case cluster.Send:
		n.clusterSend(out)
	case cluster.Close:
		c.links.Close(out.Conn)
	case cluster.Follow:
		n.replicationStep(repl.Follow{Host: out.IP, Port: out.Port, DropHistory: out.DropHistory})
	case cluster.Promote:
		n.replicationStep(repl.Unfollow{})
	case cluster.SlotsMoved:
		n.onSlotsMoved(out)
	case cluster.Flush:
		n.flushForCluster()
	case cluster.Pause:
		n.pauseForCluster(time.Duration(out.Ms) * time.Millisecond)
	case cluster.Resume:
		n.resumeAfterCluster()
	case cluster.Publish:
		n.publishLocally(string(out.Channel), string(out.Message), out.Sharded)
	case cluster.Log:
		n.logf(clusterLogLevels[out.Level], "%s", out.Text)
	case cluster.Event:
		n.emitEvent(out.Kind, out.Fields...)
	case cluster.Answer:
		c.repliesByCommandID[out.ID] = out.Reply
	}
}

var clusterLogLevels = [...]slog.Level{
	cluster.Debug: slog.LevelDebug, cluster.Verbose: host.LevelVerbose, cluster.Notice: host.LevelNotice, cluster.Warning: slog.LevelWarn,
}

// clusterOptions returns the directives that the machine uses.
func (n *Node) clusterOptions() cluster.Options {
	s := n.directives
	return cluster.Options{
		Speaks:                n.version,
		NodeTimeout:           time.Duration(s.Int("cluster-node-timeout")) * time.Millisecond,
		ReplicaValidityFactor: int(s.Int("cluster-replica-validity-factor")),
		ReplicaNoFailover:     s.Bool("cluster-replica-no-failover"),
		MigrationBarrier:      int(s.Int("cluster-migration-barrier")),
		AllowReplicaMigration: s.Bool("cluster-allow-replica-migration"),
		RequireFullCoverage:   s.Bool("cluster-require-full-coverage"),
		AllowReadsWhenDown:    s.Bool("cluster-allow-reads-when-down"),
		AllowPubSubWhenDown:   s.Bool("cluster-allow-pubsubshard-when-down"),
		LinkSendBufferLimit:   s.Int("cluster-link-sendbuf-limit"),
		AnnounceIP:            s.String("cluster-announce-ip"),
		AnnounceHostname:      s.String("cluster-announce-hostname"),
		TLS:                   s.Bool("tls-cluster"),
		AnnounceTLSPort:       int(s.Int("cluster-announce-tls-port")),
		AnnouncePort:          int(s.Int("cluster-announce-port")),
		AnnounceBusPort:       int(s.Int("cluster-announce-bus-port")),
		PreferredEndpoint:     s.String("cluster-preferred-endpoint-type"),
		ReplPingPeriod:        time.Duration(s.Int("repl-ping-replica-period")) * time.Second,
		AnnounceName:          s.String("cluster-announce-human-nodename"),
		AnnounceClientIPv4:    s.String("cluster-announce-client-ipv4"),
		AnnounceClientIPv6:    s.String("cluster-announce-client-ipv6"),
		PingInterval:          time.Duration(min(s.Int("cluster-ping-interval"), math.MaxInt32)) * time.Millisecond,
		ForgetSeconds:         uint64(s.Int("cluster-blacklist-ttl")),
		SlotStats:             s.Bool("cluster-slot-stats-enabled"),
		ManualFailoverTimeout: time.Duration(s.Int("cluster-manual-failover-timeout")) * time.Millisecond,
		GossipPercent:         int(s.Int("cluster-message-gossip-perc")),
		AnnounceClientPort:    int(s.Int("cluster-announce-client-port")),
		AnnounceClientTLSPort: int(s.Int("cluster-announce-client-tls-port")),
		AvailabilityZone:      s.String("availability-zone"),
	}
}

// applyClusterOptions passes on what CONFIG SET has changed.
func (n *Node) applyClusterOptions() {
	if n.cluster != nil {
		o := n.clusterOptions()
		n.cluster.machine.SetOptions(o)
		n.cluster.slotStatsEnabled = o.SlotStats
		n.runClusterOutputs()
	}
}

// ClusterView returns what the node knows of its cluster; ok is false if it is in none.
func (n *Node) ClusterView() (view cluster.View, ok bool) {
	n.host.Inspect(func() {
		if n.cluster != nil && n.cluster.machine != nil {
			view, ok = n.cluster.machine.View(), true
		}
	})
	return view, ok
}

// VisitClusterView is ClusterView for callers that ask often, see [cluster.Machine.VisitView]. visit must not use the node.
func (n *Node) VisitClusterView(visit func(n *cluster.NodeView, count int)) (view cluster.View, ok bool) {
	n.host.Inspect(func() {
		if n.cluster != nil && n.cluster.machine != nil {
			view, ok = n.cluster.machine.VisitView(visit), true
		}
	})
	return view, ok
}
