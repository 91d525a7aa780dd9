package storage

import (
	"errors"
	"fmt"
	"os"

	"redislab/node/command"
	"redislab/node/internal/core"
	"redislab/node/persist"
)

// reloadOptions are the options of DEBUG RELOAD.
type reloadOptions struct{ noSave, noFlush, merge bool }

func parseReload(ctx *command.Ctx) (o reloadOptions, ok bool) {
	for _, a := range ctx.Argv[2:] {
		switch {
		case core.ArgEqualsFold(a, "merge"):
			o.merge = true
		case core.ArgEqualsFold(a, "noflush"):
			o.noFlush = true
		case core.ArgEqualsFold(a, "nosave"):
			o.noSave = true
		default:
			return o, false
		}
	}
	return o, true
}

// DebugReload saves the data set and loads it again, while no client is served. The node keeps its run ID, its replication IDs
// and offset, and its clients.
func (disk *Disk) DebugReload(ctx *command.Ctx) {
	o, ok := parseReload(ctx)
	if !ok {
		ctx.Error("ERR DEBUG RELOAD only supports the MERGE, NOFLUSH and NOSAVE options.")
		return
	}
	if !o.noSave {
		disk.AbortBackgroundSave() // the next line saves the same data
		if err := disk.SaveWithoutStats(); err != nil {
			ctx.Error(errSaveFailed)
			return
		}
	}
	if !o.noFlush {
		disk.Keyspace.FlushAll()
	}
	switch err := disk.loadRDBLocked(!o.merge); {
	case errors.Is(err, persist.ErrDuplicate):
		// Part of the file has been loaded by now. Redis gives up here as well.
		disk.Warnf("%v", err)
		disk.Host.End(err)
		return
	case err != nil:
		disk.Warnf("%v", err)
		ctx.Error("ERR Error trying to load the RDB dump, check server logs")
		return
	}
	disk.Warnf("DB reloaded by DEBUG RELOAD")
	ctx.OK()
}

// loadRDBLocked loads the file that dbfilename names. It holds the lock throughout.
func (disk *Disk) loadRDBLocked(strict bool) error {
	path := disk.FilePath(disk.Directives.String("dbfilename"))
	f, err := os.Open(path)
	if err != nil {
		return fmt.Errorf("opening the RDB file: %w", err)
	}
	defer f.Close()
	l := disk.BeginLoad(disk.Host.Context(), FileSize(f))
	l.Held, l.Strict = true, strict
	err = l.RDB(f)
	disk.endLoad()
	if err != nil {
		return fmt.Errorf("loading %s: %w", path, err)
	}
	return nil
}
