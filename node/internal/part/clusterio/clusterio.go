// Package clusterio runs the state machines of packages cluster and slotsync in a node: it owns the bus, nodes.conf and slot exports,
// and routes commands by their keys.
package clusterio

import (
	"errors"
	"log/slog"
	"math"
	"net"
	"slices"
	"strconv"
	"sync"
	"time"

	"redislab/node/engine/command"
	"redislab/node/engine/store"
	"redislab/node/internal/part/clients"
	"redislab/node/internal/part/clusterio/nodesconf"
	"redislab/node/internal/part/core"
	"redislab/node/internal/part/propagation"
	"redislab/node/internal/part/replication"
	"redislab/node/internal/part/storage"
	"redislab/node/io/host"
	"redislab/node/io/link"
	"redislab/node/machine/cluster"
	"redislab/node/machine/repl"
	"redislab/node/redis/bus"
	"redislab/node/redis/slot"
)

// Shell carries out what the machines decide. It is idle until Open; most methods need Env.ClusterOpen.
type Shell struct {
	Needs

	machine            *cluster.Machine
	links              *link.Links[cluster.ConnID, *bus.Packet]
	listeners          []net.Listener // listeners on the bus port
	file               nodesconf.File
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
	slotStatsEnabled   bool // cluster-slot-stats-enabled
	execSlot           int  // of the transaction that runs, while counting

	sparesMu sync.Mutex // packets are parsed outside
	spares   bus.Spares // received packets that the machine has handled
}

// Needs is what a Shell uses of the node's other parts.
type Needs struct {
	*core.Env
	Clients     *clients.Registry
	Propagation *propagation.Queue
	Disk        *storage.Disk
	Replication *replication.Shell

	Scripts  interface{ Running() bool }
	Keyspace interface {
		FlushAll() (removed int)
		OnKeyModified(db *store.DB, key []byte)
	}
}

// Open reads nodes.conf, creates the machine and opens the bus port. The node accepts connections there only from Start
// on. The ports for clients are open already.
func (sh *Shell) Open() error {
	if count := sh.Directives.Int("databases"); count != int64(sh.DatabaseCount()) && !sh.ClusterHasDatabases() {
		sh.Warnf("WARNING: Changing databases number from %d to 1 since we are in cluster mode", count)
		if err := sh.Directives.SetInternal("databases", "1"); err != nil {
			return err
		}
	}
	name := sh.Directives.String("cluster-config-file")
	sh.repliesByCommandID, sh.dropPacketType, sh.execSlot = map[uint64][]byte{}, -1, noSlot
	sh.file = nodesconf.At(sh.FilePath(name), name, sh.Config.NoSync)
	state, err := sh.file.Open(sh.Version, sh.Config.Image)
	if err != nil {
		return err
	}
	sh.ClusterOpen = true
	sh.links = sh.newClusterLinks()
	sh.slotStatsEnabled = sh.Directives.Bool("cluster-slot-stats-enabled")
	busPort, portErr := sh.openBus()
	sh.machine = cluster.New(cluster.Config{Port: sh.PlaintextPort(), TLSPort: int(sh.Directives.Int("tls-port")), BusPort: busPort, Options: sh.clusterOptions(), Data: clusterData{sh}, AtOnce: sh.Config.ClusterAtOnce}, state, sh.Rand)
	sh.openSlotSync()
	sh.runClusterOutputs()
	if sh.Disk.RunningLoad() != nil {
		sh.Disk.RunningLoad().KeepExpired = sh.machine.IsReplica()
	}
	return portErr
}

// ErrKeysOutsideDB0 stops the start of a cluster node whose data has keys outside database 0.
var ErrKeysOutsideDB0 = errors.New("You can't have keys in a DB different than DB 0 when in Cluster mode. Exiting.")

// Start joins the node to its cluster, with the data that has been loaded.
func (sh *Shell) Start() error {
	if sh.machine == nil {
		return nil
	}
	if sh.Keys.Size() != sh.Keys.DB(0).Len() && !sh.ClusterHasDatabases() {
		return ErrKeysOutsideDB0
	}
	sh.machine.DataLoaded(sh.Now)
	sh.clusterTick()
	sh.Host.Every(func() time.Duration { return cluster.TickEvery }, sh.clusterTick)
	for _, listener := range sh.listeners {
		sh.links.Accept(listener, sh.clusterAccept)
	}
	return nil
}

func (sh *Shell) clusterTick() {
	if !sh.Debug.CronPaused {
		sh.machine.Tick(sh.Now)
		sh.runClusterOutputs()
		sh.sync.machine.Tick(sh.Now)
		sh.runSlotSyncOutputs()
	}
}

// clusterStep passes an input to the machine and carries out what the machine wants.
func (sh *Shell) clusterStep(in cluster.Input) {
	sh.machine.Step(sh.Now, in)
	sh.runClusterOutputs()
	sh.checkSlotSync()
}

func (sh *Shell) runClusterOutputs() {
	for _, out := range sh.machine.Drain() {
		if sh.Host.Ended() {
			return
		}
		sh.runClusterOutput(out)
	}
}

func (sh *Shell) runClusterOutput(out cluster.Output) {
	switch out := out.(type) {
	case cluster.Save:
		if err := sh.file.Save(out); err != nil {
			sh.Warnf("%v", err)
			if sh.Directives.String("cluster-config-save-behavior") == "sync" {
				sh.Host.End(errClusterSave)
			}
		}
	case cluster.Dial:
		sh.links.Dial(out.Conn, net.JoinHostPort(out.IP, strconv.Itoa(out.Port)))
	case cluster.Send:
		sh.clusterSend(out)
	case cluster.Close:
		sh.links.Close(out.Conn)
	case cluster.Follow:
		sh.Replication.Step(repl.Follow{Host: out.IP, Port: out.Port, DropHistory: out.DropHistory})
	case cluster.Promote:
		sh.Replication.Step(repl.Unfollow{})
	case cluster.SlotsMoved:
		sh.onSlotsMoved(out)
	case cluster.Flush:
		sh.Disk.AddChanges(sh.Keyspace.FlushAll())
	case cluster.Pause:
		sh.pauseForCluster(time.Duration(out.Ms) * time.Millisecond)
	case cluster.Resume:
		sh.resumeAfterCluster()
	case cluster.Publish:
		sh.publishLocally(string(out.Channel), string(out.Message), out.Sharded)
	case cluster.Log:
		sh.Logf(clusterLogLevels[out.Level], "%s", out.Text)
	case cluster.Event:
		sh.EmitEvent(out.Kind, out.Fields...)
	case cluster.Answer:
		sh.repliesByCommandID[out.ID] = out.Reply
	}
}

var clusterLogLevels = [...]slog.Level{
	cluster.Debug: slog.LevelDebug, cluster.Verbose: host.LevelVerbose, cluster.Notice: host.LevelNotice, cluster.Warning: slog.LevelWarn,
}

// clusterOptions returns the directives that the machine uses.
func (sh *Shell) clusterOptions() cluster.Options {
	s := sh.Directives
	return cluster.Options{
		Speaks:                sh.Version,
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

// Configure passes on what CONFIG SET has changed.
func (sh *Shell) Configure() {
	if sh.ClusterOpen {
		o := sh.clusterOptions()
		sh.machine.SetOptions(o)
		sh.slotStatsEnabled = o.SlotStats
		sh.runClusterOutputs()
	}
}

// Machine returns the state machine for reading; nil unless the cluster is open.
func (sh *Shell) Machine() *cluster.Machine { return sh.machine }

// Member returns what the node knows of a member of its cluster.
func (sh *Shell) Member(id string) (member cluster.NodeView, known bool) {
	nodes := sh.machine.View().Nodes
	if at := slices.IndexFunc(nodes, func(v cluster.NodeView) bool { return v.ID == id }); at >= 0 {
		return nodes[at], true
	}
	return member, false
}

// OwnsSlots reports whether the node is a master with slots.
func (sh *Shell) OwnsSlots() bool {
	if !sh.ClusterOpen || sh.machine.IsReplica() {
		return false
	}
	me, _ := sh.Member(sh.machine.MyID())
	return me.Slots != slot.Set{}
}

// errClusterSave ends a node that cannot write its nodes.conf: it could not keep its promises to other nodes.
var errClusterSave = errors.New("Fatal: can't update cluster config file.")

// CloseNodesConf releases the lock on nodes.conf.
func (sh *Shell) CloseNodesConf() { sh.file.Close() }
