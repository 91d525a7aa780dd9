// Package storage decides when a node saves, loads and rewrites its files, and tracks how that went. It also has the stand-in data,
// which only takes time and counts as memory. Package persist does the reading and writing.
package storage

import (
	"cmp"
	"context"
	"time"

	"redislab/node/engine/persist"
	"redislab/node/engine/script"
	"redislab/node/engine/store"
	"redislab/node/internal/part/clients"
	"redislab/node/internal/part/core"
	"redislab/node/internal/part/propagation"
	"redislab/node/machine/cluster"
	"redislab/node/machine/repl"
	"redislab/node/redis/rdb"
)

// Disk is the state of a node's snapshots, loads and append-only file.
type Disk struct {
	Needs
	Scheduler Scheduler // nil except in tests

	forkWalk         *store.Walk // being copied into a fork; nil while there is none
	AOF              *persist.AOF
	loading          loadState
	standIn          standInState
	dirty            int64 // changes since the last save
	dirtyAtSaveStart int64 // dirty when the running save began
	lastSaveAt       int64 // Unix seconds
	lastSaveOK       bool
	lastAttemptAt    int64
	lastDuration     time.Duration // -1 for none yet
	bgsaveScheduled  bool
	runningSnapshot  *persist.Snapshot
	loadedKeys       int64
	loadedExpired    int64
}

// Needs is what a Disk uses of the node's other parts.
type Needs struct {
	*core.Env
	Clients     *clients.Registry
	Propagation *propagation.Queue

	Replication interface {
		CheckWaitsSoon()
		EnterAndCheckWaits()
		FinishSatisfiedWaits()
		ID() string
		Offset() int64
		ReplStateToSave() (db int, ok bool)
		RestoreReplState(l *persist.Load)
		Step(in repl.Input)
		SyncsDiskless() bool
	}
	Cluster interface {
		Machine() *cluster.Machine
		OpenSlotsAux(purpose persist.Purpose) [][2]string
		ResetSlotImports() func(rdb.SlotImport)
		SlotImports() (list []rdb.SlotImport)
	}
	Scripts interface {
		Libraries() *script.Functions
		LibraryLoader(set *script.Functions) func(code string) error
		Running() bool
	}
	Keyspace interface{ FlushAll() (removed int) }
}

// Init sets up the append-only file, without opening it.
func (disk *Disk) Init() {
	system := disk.Config.Files
	if system == nil {
		system = persist.OS{NoSync: disk.Config.NoSync}
	}
	if disk.Config.Disk != nil {
		system = faultyFS{system, disk.refusesWrite}
	}
	if b := disk.Config.Bounds; b != nil {
		system = &persist.Quota{FS: system, Root: core.ResolvePath(&disk.Config, "."), Most: b.Disk}
	}
	disk.AOF = persist.NewAOF(system, aofHost{disk.Host, disk})
}

// MarkStart counts the start of the node as its last save, as Redis does.
func (disk *Disk) MarkStart() {
	disk.lastSaveAt, disk.lastSaveOK, disk.lastDuration = disk.StartedAt.Unix(), true, -1
}

func (disk *Disk) WriteInfo(t *core.InfoText) {
	now := disk.Now.Unix()
	t.AddLine("loading", disk.IsLoading())
	t.AddLine("async_loading", disk.LoadsAsync())
	for _, f := range []string{"current_cow_peak", "current_cow_size", "current_cow_size_age"} {
		t.AddLine(f, 0)
	}
	done, total := disk.progress()
	t.AddLine("current_fork_perc", core.RoundedRatio(done*100, total))
	t.AddLine("current_save_keys_processed", done)
	t.AddLine("current_save_keys_total", total)
	t.AddLine("rdb_changes_since_last_save", disk.dirty)
	t.AddLine("rdb_bgsave_in_progress", disk.SavesRDB())
	t.AddLine("rdb_last_save_time", disk.lastSaveAt)
	t.AddLine("rdb_last_bgsave_status", infoOKOrErr(disk.lastSaveOK))
	t.AddLine("rdb_last_bgsave_time_sec", infoSeconds(disk.lastDuration))
	t.AddLine("rdb_current_bgsave_time_sec", disk.currentSaveSeconds(now))
	t.AddLine("rdb_saves", disk.Stats.Saves)
	t.AddLine("rdb_last_cow_size", 0)
	t.AddLine("rdb_last_load_keys_expired", disk.loadedExpired)
	t.AddLine("rdb_last_load_keys_loaded", disk.loadedKeys)
	disk.writeAOFInfo(t)
	if disk.RunningLoad() != nil {
		disk.writeLoadingInfo(t)
	}
}

// ListenAndLoad opens the data file before it listens, so that no client is served without the data.
func (disk *Disk) ListenAndLoad(ctx context.Context, listen func() error) error {
	image := disk.Config.Image
	if image != nil && len(image.Data) > 0 {
		return disk.listenAndLoadImage(ctx, image, listen)
	}
	if disk.Directives.Bool("appendonly") {
		return disk.listenAndReplayAOF(ctx, listen)
	}
	if err := disk.AOF.Open(false); err != nil {
		return err
	}
	f, unreadable := disk.openRDB()
	if f != nil {
		defer f.Close()
	}
	if !disk.Enter() {
		return persist.ErrAborted
	}
	if f != nil {
		disk.BeginLoad(ctx, FileSize(f)) // clients that connect from now on must wait for the data
	}
	err := listen()
	if err == nil && f != nil {
		return disk.loadFromDisk(f)
	}
	disk.Leave()
	return cmp.Or(err, unreadable) // unreadable is nil when there is no file
}
