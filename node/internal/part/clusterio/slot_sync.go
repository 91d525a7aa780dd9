package clusterio

import (
	"net"
	"strconv"
	"time"

	"redislab/node/base/syserr"
	"redislab/node/engine/command"
	"redislab/node/internal/part/clients"
	"redislab/node/internal/part/core"
	"redislab/node/io/link"
	"redislab/node/machine/slotsync"
	"redislab/node/redis/event"
	"redislab/node/redis/rdb"
	"redislab/node/redis/version"
	"redislab/node/resp"
)

// AtomicMigrationSince is the release that moves slots with CLUSTER MIGRATESLOTS. Package slotsync decides, and this file carries that out.
const AtomicMigrationSince = version.Valkey90

// slotSyncShell connects the machine of atomic migration to the node. Its maps are by the name of the job.
type slotSyncShell struct {
	machine *slotsync.Machine
	links   *link.Links[string, resp.Value] // to the targets of exports
	exports []*slotExport
	imports map[string]*clients.Client

	preventPause, preventFailover bool // DEBUG SLOTMIGRATION
}

func (sh *Shell) openSlotSync() {
	s := &sh.sync
	s.machine, s.imports = slotsync.New(sh.machine, slotSyncNode{sh}, sh.Rand), map[string]*clients.Client{}
	s.links = link.New(sh.Host, slotSyncNode{sh}, func() link.Parser[resp.Value] { return new(resp.Parser).Next })
	s.links.Connect = sh.DialReplication
}

// slotSyncStep passes an input to the machine, if the node is in a cluster, and carries out what the machine wants.
func (sh *Shell) slotSyncStep(in slotsync.Input) {
	if sh.ClusterOpen {
		sh.sync.machine.Step(sh.Now, in)
		sh.runSlotSyncOutputs()
	}
}

// checkSlotSync must be called when slots may have changed hands, or the node its role.
func (sh *Shell) checkSlotSync() {
	if sh.sync.machine.Active() {
		sh.slotSyncStep(slotsync.Changed{})
	}
}

func (sh *Shell) runSlotSyncOutputs() {
	m := sh.sync.machine
	for _, out := range m.Drain() {
		if sh.Host.Ended() {
			return
		}
		sh.runSlotSyncOutput(out)
	}
	sh.Clients.Pause.SetForSlots(m.Paused())
}

func (sh *Shell) runSlotSyncOutput(out slotsync.Output) {
	s := &sh.sync
	switch out := out.(type) {
	case slotsync.Dial:
		s.links.Dial(out.Job, net.JoinHostPort(out.IP, strconv.Itoa(out.Port)))
	case slotsync.Accept:
		c := sh.Clients.Current
		s.imports[out.Job], c.ImportJob = c, out.Job
		c.Flags |= clients.FlagSlotImport | clients.FlagReplyOff
	case slotsync.Send:
		if c := s.imports[out.Job]; c != nil {
			c.Push(func(w *resp.Writer) { w.Buf = resp.AppendCommand(w.Buf, out.Words...) })
		} else {
			s.links.Send(out.Job, resp.AppendCommand(nil, out.Words...))
		}
	case slotsync.Close:
		sh.endSlotExport(out.Job)
		if c := s.imports[out.Job]; c != nil {
			delete(s.imports, out.Job)
			c.CloseAsync()
		}
	case slotsync.Export:
		sh.beginSlotExport(out.Job, out.Slots)
	case slotsync.Yield:
		sh.machine.YieldSlots(out.Slots, out.To)
	case slotsync.TakeOver:
		sh.machine.TakeSlots(sh.Now, out.Slots, out.From)
		sh.runClusterOutputs()
	case slotsync.Hide:
		sh.Keys.HideSlots(s.machine.ImportedSlots())
	case slotsync.Delete:
		sh.deleteKeysInSlots(out.Slots)
	case slotsync.Propagate:
		sh.Propagation.BeginUnit()
		sh.Propagation.Add(-1, resp.ConvertWords[[]byte](out.Words))
		sh.Propagation.EndUnit(nil)
	case slotsync.Log:
		if out.Warning {
			sh.Warnf("%s", out.Text)
		} else {
			sh.Noticef("%s", out.Text)
		}
	case slotsync.Event:
		sh.EmitEvent(event.ClusterMigration, out.Fields...)
	}
}

// cmdSlotSync lets the machine reply to the command.
func (sh *Shell) cmdSlotSync(ctx *command.Ctx) {
	c := ctx.Client.(*clients.Client)
	if c.HasFlag(clients.FlagSlotImport) && len(ctx.Argv) > 2 && core.ArgEqualsFold(ctx.Argv[2], "snapshot-eof") {
		c.DB = sh.Keys.DB(0) // Valkey 9.1.0 sends the writes to database 0 that follow without a SELECT
	}
	sh.slotSyncStep(slotsync.Command{Args: core.ArgStrings(ctx, 1), Reply: ctx.Writer, Job: c.ImportJob, FromMaster: c.HasFlag(clients.FlagMaster)})
}

// DebugSlotMigration holds migrations back before the source pauses, or before the target takes over.
func (sh *Shell) DebugSlotMigration(ctx *command.Ctx) {
	on := core.ParseLeadingInt(ctx.Argv[3]) != 0
	switch pause := core.ArgEqualsFold(ctx.Argv[2], "prevent-pause"); {
	case !pause && !core.ArgEqualsFold(ctx.Argv[2], "prevent-failover"):
		ctx.Error(command.UnknownSubcommandOrArgs(ctx.Argv))
		return
	case !sh.ClusterOpen:
	case pause:
		sh.sync.preventPause = on
	default:
		sh.sync.preventFailover = on
	}
	ctx.OK()
}

// OnImportError fails the import whose command got an error reply.
func (sh *Shell) OnImportError(c *clients.Client, text []byte) {
	sh.Warnf("A command of slot import %s failed: %q", c.ImportJob, text)
	sh.slotSyncStep(slotsync.Rejected{Job: c.ImportJob, OutOfMemory: string(text) == command.ErrOOM+"\r\n"})
}

// FailSlotMigrations must be called when a database is emptied.
func (sh *Shell) FailSlotMigrations() { sh.slotSyncStep(slotsync.Flushed{}) }

// SlotImports returns the running imports. A replica that loads a snapshot must hide their keys too.
func (sh *Shell) SlotImports() (list []rdb.SlotImport) {
	if sh.ClusterOpen {
		for _, in := range sh.sync.machine.Imports() {
			list = append(list, rdb.SlotImport{Name: in.Name, Slots: in.Slots})
		}
	}
	return list
}

// ResetSlotImports must be called when a load begins. It returns the function that takes the imports in the loaded snapshot.
func (sh *Shell) ResetSlotImports() func(rdb.SlotImport) {
	sh.slotSyncStep(slotsync.Loading{})
	return func(in rdb.SlotImport) { sh.slotSyncStep(slotsync.Restored{Name: in.Name, Slots: in.Slots}) }
}

// slotSyncNode implements slotsync.Node, and link.Machine for the connections of exports.
type slotSyncNode struct{ sh *Shell }

func (s slotSyncNode) Busy() bool {
	return s.sh.Propagation.UnitDepth() > 0 || s.sh.Scripts.Running() || s.sh.Disk.RunningLoad() != nil
}

func (s slotSyncNode) Queued(job string) int64 { return int64(s.sh.sync.links.QueuedBytes(job)) }

func (s slotSyncNode) BytesRead(job string) int64 {
	if c := s.sh.sync.imports[job]; c != nil {
		return c.BytesIn
	}
	return 0
}

func (s slotSyncNode) Options() slotsync.Options {
	sh, d := s.sh, s.sh.Directives
	const maxTimeoutMs = 1 << 40 // longer ones would overflow
	o := slotsync.Options{
		User: d.String("masteruser"), Password: d.String("masterauth"), TLS: d.Bool("tls-replication"),
		Timeout:        time.Duration(d.Int("repl-timeout")) * time.Second,
		MaxPause:       2 * time.Duration(min(d.Int("cluster-manual-failover-timeout"), maxTimeoutMs)) * time.Millisecond,
		MaxQueuedPause: d.Int("slot-migration-max-failover-repl-bytes"),
		MaxJobs:        d.Int("cluster-slot-migration-log-max-len"),
		PreventPause:   sh.sync.preventPause, PreventFailover: sh.sync.preventFailover,
	}
	if limit := sh.LimitCappedByBounds(int64(sh.OutputLimits[1].Hard), core.OutputLimitFactor); limit > 0 {
		o.MaxQueued = limit + sh.largestSnapshotPiece()
	}
	if !sh.Version.Writes(AtomicMigrationSince) {
		o.ImportRefusal = "This node imports slots atomically only with 'speaks valkey-9.1', because older servers can't read the resulting stream and files"
	}
	return o
}

func (s slotSyncNode) LinkUp(job string, _ net.Addr) { s.sh.slotSyncStep(slotsync.Connected{Job: job}) }

func (s slotSyncNode) Receive(job string, v resp.Value) {
	s.sh.slotSyncStep(slotsync.Received{Job: job, Value: v})
}

func (s slotSyncNode) LinkDown(job string, err error) {
	s.sh.slotSyncStep(slotsync.Disconnected{Job: job, Err: syserr.Plain(err).Error()})
}

// OnImportLost reports that the source of an import has disconnected.
func (sh *Shell) OnImportLost(c *clients.Client) {
	if sh.sync.imports[c.ImportJob] == c {
		sh.slotSyncStep(slotsync.Disconnected{Job: c.ImportJob})
	}
}
