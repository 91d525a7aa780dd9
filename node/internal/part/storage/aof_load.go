package storage

import (
	"bufio"
	"context"
	"errors"
	"fmt"
	"os"

	"redislab/node/engine/command"
	"redislab/node/engine/persist"
	"redislab/node/engine/store"
	"redislab/node/internal/part/clients"
	"redislab/node/internal/part/core"
	"redislab/node/redis/aof"
)

// listenAndReplayAOF is ListenAndLoad for a node with `appendonly yes`: it loads the data from the log and ignores the RDB file.
func (disk *Disk) listenAndReplayAOF(ctx context.Context, listen func() error) error {
	stored, err := disk.openAOF()
	if err != nil {
		disk.Warnf("%v", err)
		if errors.Is(err, os.ErrNotExist) {
			err = fmt.Errorf("%w. The manifest in %s names this file: restore it from a backup", err, disk.FilePath(disk.Directives.String("appenddirname")))
		}
		return err
	}
	if !disk.Enter() {
		return persist.ErrAborted
	}
	disk.BeginLoad(ctx, stored.Total)
	if err = listen(); err != nil {
		disk.Leave()
		return err
	}
	err = disk.replayAOF(stored)
	if err != nil && !isCanceled(err) {
		disk.Warnf("%v", err)
	}
	return err
}

func (disk *Disk) openAOF() (*persist.Stored, error) {
	if err := disk.AOF.Open(true); err != nil {
		return nil, err
	}
	return disk.AOF.Stored()
}

// replayAOF loads the log and then opens it for new writes. The caller holds the lock; replay releases it.
func (disk *Disk) replayAOF(stored *persist.Stored) error {
	began := disk.Host.Now()
	found, err := stored.Load(&aofReplay{disk: disk, load: disk.loading.Load})
	if err == nil {
		err = disk.loadStandIn(disk.loading.Load)
	}
	if errors.Is(err, persist.ErrAborted) {
		return err // the node has ended, the lock is not held
	}
	defer disk.Leave()
	if err != nil {
		return err
	}
	disk.endLoad()
	if found {
		disk.Noticef("DB loaded from append only file: %.3f seconds", disk.Host.Now().Sub(began).Seconds())
	}
	return disk.AOF.Start(disk.writeAOFBase)
}

// aofReplay runs the commands of an append-only file. Its client has no connection and is trusted like our master: each command was
// accepted when it was logged, so no current limit may refuse it.
type aofReplay struct {
	disk           *Disk
	load           *persist.Load
	c              *clients.Client
	inMulti        bool
	queuedCommands [][][]byte

	presized bool // presizeDatabase has been called
}

// LoadRDB loads the base file. It keeps expired keys, because the commands that follow may depend on them.
func (r *aofReplay) LoadRDB(file *bufio.Reader) error {
	keep := r.load.KeepExpired
	r.load.KeepExpired = true
	err := r.load.RDB(file)
	if errors.Is(err, persist.ErrAborted) {
		return err
	}
	r.load.KeepExpired = keep
	r.load.NextFile()
	return err
}

// LoadCommands runs the commands of one file.
func (r *aofReplay) LoadCommands(commands *aof.Reader) error {
	disk := r.disk
	c := disk.Clients.NewInternalClient(clients.FlagMaster)
	r.c, r.inMulti, r.queuedCommands = c, false, nil
	err := r.load.Commands(commands, r.runBatch)
	if errors.Is(err, persist.ErrAborted) {
		return err
	}
	r.load.NextFile()
	return err
}

// runBatch runs the commands of one batch.
func (r *aofReplay) runBatch(b *aof.Batch) error {
	var keys [store.PrefetchKeys][]byte
	for i := range b.Len() {
		if !r.presized && (i > 0 || !core.ArgEqualsFold(b.Command(0)[0], "select")) {
			r.presizeDatabase(b) // a SELECT at the beginning has chosen the database
		}
		if i%store.PrefetchKeys == 0 {
			ahead := keys[:0]
			for j := i; j < min(i+store.PrefetchKeys, b.Len()); j++ {
				if argv := b.Command(j); len(argv) > 1 {
					ahead = append(ahead, argv[1])
				}
			}
			r.c.DB.PrefetchArgs(ahead)
		}
		if err := r.replayCommand(b.Command(i)); err != nil {
			return err
		}
	}
	return nil
}

// maxPresizedKeys is the largest number of keys for which presizeDatabase reserves memory.
const maxPresizedKeys = 4 << 20

// presizeDatabase reserves memory for the keys of an empty database if most commands of the first batch have a key of their own.
func (r *aofReplay) presizeDatabase(b *aof.Batch) {
	r.presized = true
	names := make(map[string]bool, b.Len())
	for argv := range b.Commands() {
		if len(argv) > 1 {
			names[string(argv[1])] = true
		}
	}
	if len(names) > b.Len()*9/10 {
		r.c.DB.Expect(int(min(r.load.Total*int64(len(names))/max(b.End, 1), maxPresizedKeys)), 0)
	}
}

// replayCommand runs one command. Commands of a transaction wait for its EXEC; without an EXEC they never run.
func (r *aofReplay) replayCommand(argv [][]byte) error {
	disk := r.disk
	if argv = disk.WithoutIdempotence(argv); argv == nil {
		return nil
	}
	spec, outcome := disk.Commands.Lookup(argv)
	switch {
	case outcome == command.BadArity:
		return aof.ErrFormat
	case outcome != command.Found:
		return persist.UnknownCommand(argv[0])
	case spec.Name == "multi":
		r.inMulti = true
		return nil
	case spec.Name == "exec":
		r.inMulti = false
		for _, argv := range r.queuedCommands {
			spec, _ := disk.Commands.Lookup(argv)
			if err := r.run(spec, argv); err != nil {
				return err
			}
		}
		r.queuedCommands = r.queuedCommands[:0]
		return nil
	case r.inMulti:
		r.queuedCommands = append(r.queuedCommands, core.CopyArgs(argv))
		return nil
	}
	return r.run(spec, argv)
}

// run does what call does, except for what concerns clients, replicas and statistics. If a command fails and propagation-error-behavior
// is `panic`, it returns an error, which ends the node.
func (r *aofReplay) run(spec *command.Spec, argv [][]byte) error {
	disk, c := r.disk, r.c
	ctx := &c.Ctx
	ctx.Spec, ctx.Argv, ctx.DB, ctx.Now = spec, argv, c.DB, disk.Keys.Now
	ctx.Dirty, ctx.Replaced, ctx.NoPropagate, ctx.Blocked = 0, nil, false, nil
	disk.Keys.Expiry = store.ExpiryIgnore
	disk.Propagation.Discard(func() { // the log has these commands already
		spec.Handler(ctx)
		disk.Keys.Settle()
	})
	disk.AddChanges(ctx.Dirty)
	defer c.W.Reset()
	reply := c.W.Buf
	if len(reply) <= 2 || reply[0] != '-' {
		return nil
	}
	disk.Stats.UnexpectedErrors++
	disk.Warnf("== CRITICAL == This server is sending an error to its AOF-loading-client: '%s' after processing the command '%s'", reply[:len(reply)-2], spec.FullName())
	if disk.Directives.String("propagation-error-behavior") != "panic" {
		return nil
	}
	return fmt.Errorf("This server panicked sending an error to its AOF-loading-client after processing the command '%s'", spec.FullName())
}

// DebugLoadAOF replaces the data set with the contents of the log. It holds the lock throughout, so no client is served meanwhile.
func (disk *Disk) DebugLoadAOF(ctx *command.Ctx) {
	if disk.FlushAOF(); disk.Host.Ended() {
		return
	}
	disk.AOF.Finish()
	disk.Keyspace.FlushAll()
	stored, err := disk.AOF.Stored()
	if err == nil {
		load := disk.BeginLoad(disk.Host.Context(), stored.Total)
		load.Held = true
		_, err = stored.Load(&aofReplay{disk: disk, load: load})
		disk.endLoad()
	}
	if err != nil {
		disk.Warnf("%v", err)
		disk.Host.End(err)
		return
	}
	disk.dirty = 0
	disk.LogRoutine("Append Only File loaded by DEBUG LOADAOF")
	ctx.OK()
}
