package node

import (
	"net"
	"strconv"
	"time"

	"redislab/node/command"
	"redislab/node/event"
	"redislab/node/link"
	"redislab/node/rdb"
	"redislab/node/resp"
	"redislab/node/slotsync"
	"redislab/node/version"
)

// atomicMigrationSince is the release that moves slots with CLUSTER MIGRATESLOTS. Package slotsync decides, and this file carries that out.
const atomicMigrationSince = version.Valkey90

// slotSyncShell connects the machine of atomic migration to the node. Its maps are by the name of the job.
type slotSyncShell struct {
	machine *slotsync.Machine
	links   *link.Links[string, resp.Value] // to the targets of exports
	exports []*slotExport
	imports map[string]*client

	preventPause, preventFailover bool // DEBUG SLOTMIGRATION
}

func (n *Node) openSlotSync() {
	s := &n.cluster.sync
	s.machine, s.imports = slotsync.New(n.cluster.machine, slotSyncNode{n}, n.rand), map[string]*client{}
	s.links = link.New(n.host, slotSyncNode{n}, func() link.Parser[resp.Value] { return new(resp.Parser).Next })
	s.links.Connect = n.dialReplication
}

// slotSyncStep passes an input to the machine, if the node is in a cluster, and carries out what the machine wants.
func (n *Node) slotSyncStep(in slotsync.Input) {
	if n.cluster != nil {
		n.cluster.sync.machine.Step(n.now, in)
		n.runSlotSyncOutputs()
	}
}

// checkSlotSync must be called when slots may have changed hands, or the node its role.
func (n *Node) checkSlotSync() {
	if n.cluster.sync.machine.Active() {
		n.slotSyncStep(slotsync.Changed{})
	}
}

func (n *Node) runSlotSyncOutputs() {
	m := n.cluster.sync.machine
	for _, out := range m.Drain() {
		if n.host.Ended() {
			return
		}
		n.runSlotSyncOutput(out)
	}
	if n.pause.forSlots && !m.Paused() {
		n.pause.release()
	}
	n.pause.forSlots = m.Paused()
}

func (n *Node) runSlotSyncOutput(out slotsync.Output) {
	s := &n.cluster.sync
	switch out := out.(type) {
	case slotsync.Dial:
		s.links.Dial(out.Job, net.JoinHostPort(out.IP, strconv.Itoa(out.Port)))
	case slotsync.Accept:
		c := n.currentClient
		s.imports[out.Job], c.importJob = c, out.Job
		c.flags |= flagSlotImport | flagReplyOff
	case slotsync.Send:
		if c := s.imports[out.Job]; c != nil {
			c.push(func(w *resp.Writer) { w.Buf = resp.AppendCommand(w.Buf, out.Words...) })
		} else {
			s.links.Send(out.Job, resp.AppendCommand(nil, out.Words...))
		}
	case slotsync.Close:
		n.endSlotExport(out.Job)
		if c := s.imports[out.Job]; c != nil {
			delete(s.imports, out.Job)
			c.closeAsync()
		}
	case slotsync.Export:
		n.beginSlotExport(out.Job, out.Slots)
	case slotsync.Yield:
		n.cluster.machine.YieldSlots(out.Slots, out.To)
	case slotsync.TakeOver:
		n.cluster.machine.TakeSlots(n.now, out.Slots, out.From)
		n.runClusterOutputs()
	case slotsync.Hide:
		n.ks.HideSlots(s.machine.ImportedSlots())
	case slotsync.Delete:
		n.deleteKeysInSlots(out.Slots)
	case slotsync.Propagate:
		n.propagateWords(out.Words)
	case slotsync.Log:
		if out.Warning {
			n.warnf("%s", out.Text)
		} else {
			n.noticef("%s", out.Text)
		}
	case slotsync.Event:
		n.emitEvent(event.ClusterMigration, out.Fields...)
	}
}

// propagateWords propagates a command that does not depend on the database.
func (n *Node) propagateWords(words []string) {
	argv := make([][]byte, len(words))
	for i, w := range words {
		argv[i] = []byte(w)
	}
	n.beginExecutionUnit()
	n.propagateInternal(-1, argv)
	n.endExecutionUnit(nil)
}

// cmdSlotSync lets the machine reply to the command.
func (n *Node) cmdSlotSync(ctx *command.Ctx) {
	c := ctx.Client.(*client)
	if n.cluster == nil {
		ctx.Error(command.ErrNoCluster)
		return
	}
	if c.hasFlag(flagSlotImport) && len(ctx.Argv) > 2 && argEqualsFold(ctx.Argv[2], "snapshot-eof") {
		c.db = n.ks.DB(0) // Valkey 9.1.0 sends the writes to database 0 that follow without a SELECT
	}
	n.slotSyncStep(slotsync.Command{Args: argStrings(ctx, 1), Reply: ctx.Writer, Job: c.importJob, FromMaster: c.hasFlag(flagMaster)})
}

// debugSlotMigration holds migrations back before the source pauses, or before the target takes over.
func (n *Node) debugSlotMigration(ctx *command.Ctx) {
	on := parseLeadingInt(ctx.Argv[3]) != 0
	switch pause := argEqualsFold(ctx.Argv[2], "prevent-pause"); {
	case !pause && !argEqualsFold(ctx.Argv[2], "prevent-failover"):
		ctx.Error(command.UnknownSubcommandOrArgs(ctx.Argv))
		return
	case n.cluster == nil:
	case pause:
		n.cluster.sync.preventPause = on
	default:
		n.cluster.sync.preventFailover = on
	}
	ctx.OK()
}

// onImportError fails the import whose command got an error reply.
func (c *client) onImportError(text []byte) {
	c.n.warnf("A command of slot import %s failed: %q", c.importJob, text)
	c.n.slotSyncStep(slotsync.Rejected{Job: c.importJob, OutOfMemory: string(text) == command.ErrOOM+"\r\n"})
}

// failSlotMigrations must be called when a database is emptied.
func (n *Node) failSlotMigrations() { n.slotSyncStep(slotsync.Flushed{}) }

// slotImports returns the running imports. A replica that loads a snapshot must hide their keys too.
func (n *Node) slotImports() (list []rdb.SlotImport) {
	if n.cluster != nil {
		for _, in := range n.cluster.sync.machine.Imports() {
			list = append(list, rdb.SlotImport{Name: in.Name, Slots: in.Slots})
		}
	}
	return list
}

// resetSlotImports must be called when a load begins. It returns the function that takes the imports in the loaded snapshot.
func (n *Node) resetSlotImports() func(rdb.SlotImport) {
	n.slotSyncStep(slotsync.Loading{})
	return func(in rdb.SlotImport) { n.slotSyncStep(slotsync.Restored{Name: in.Name, Slots: in.Slots}) }
}

// slotSyncNode implements slotsync.Node, and link.Machine for the connections of exports.
type slotSyncNode struct{ n *Node }

func (s slotSyncNode) Busy() bool {
	return s.n.executionUnitDepth > 0 || s.n.scripts.currentRun != nil || s.n.loading.Load != nil
}

func (s slotSyncNode) Queued(job string) int64 { return int64(s.n.cluster.sync.links.QueuedBytes(job)) }

func (s slotSyncNode) BytesRead(job string) int64 {
	if c := s.n.cluster.sync.imports[job]; c != nil {
		return c.bytesIn
	}
	return 0
}

func (s slotSyncNode) Options() slotsync.Options {
	n, d := s.n, s.n.directives
	const maxTimeoutMs = 1 << 40 // longer ones would overflow
	o := slotsync.Options{
		User: d.String("masteruser"), Password: d.String("masterauth"), TLS: d.Bool("tls-replication"),
		Timeout:        time.Duration(d.Int("repl-timeout")) * time.Second,
		MaxPause:       2 * time.Duration(min(d.Int("cluster-manual-failover-timeout"), maxTimeoutMs)) * time.Millisecond,
		MaxQueuedPause: d.Int("slot-migration-max-failover-repl-bytes"),
		MaxJobs:        d.Int("cluster-slot-migration-log-max-len"),
		PreventPause:   n.cluster.sync.preventPause, PreventFailover: n.cluster.sync.preventFailover,
	}
	if limit := n.limitCappedByBounds(int64(n.outputLimits[1].Hard), outputLimitFactor); limit > 0 {
		o.MaxQueued = limit + n.largestSnapshotPiece()
	}
	if !n.version.Writes(atomicMigrationSince) {
		o.ImportRefusal = "This node imports slots atomically only with 'speaks valkey-9.1', because older servers can't read the resulting stream and files"
	}
	return o
}

func (s slotSyncNode) LinkUp(job string, _ net.Addr) { s.n.slotSyncStep(slotsync.Connected{Job: job}) }

func (s slotSyncNode) Receive(job string, v resp.Value) {
	s.n.slotSyncStep(slotsync.Received{Job: job, Value: v})
}

func (s slotSyncNode) LinkDown(job string, err error) {
	s.n.slotSyncStep(slotsync.Disconnected{Job: job, Err: rootCause(err).Error()})
}
