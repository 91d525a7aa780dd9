package node

import (
	"errors"
	"fmt"
	"os"

	"redislab/node/command"
	"redislab/node/persist"
)

// reloadOptions are the options of DEBUG RELOAD.
type reloadOptions struct{ noSave, noFlush, merge bool }

func parseReload(ctx *command.Ctx) (o reloadOptions, ok bool) {
	for _, a := range ctx.Argv[2:] {
		switch {
		case argEqualsFold(a, "merge"):
			o.merge = true
		case argEqualsFold(a, "noflush"):
			o.noFlush = true
		case argEqualsFold(a, "nosave"):
			o.noSave = true
		default:
			return o, false
		}
	}
	return o, true
}

// debugReload saves the data set and loads it again, while no client is served. The node keeps its run ID, its replication IDs
// and offset, and its clients.
func (n *Node) debugReload(ctx *command.Ctx) {
	o, ok := parseReload(ctx)
	if !ok {
		ctx.Error("ERR DEBUG RELOAD only supports the MERGE, NOFLUSH and NOSAVE options.")
		return
	}
	if !o.noSave {
		n.abortBackgroundSave() // the next line saves the same data
		if err := n.saveWithoutStats(); err != nil {
			ctx.Error(errSaveFailed)
			return
		}
	}
	if !o.noFlush {
		n.flushAll()
	}
	switch err := n.loadRDBLocked(!o.merge); {
	case errors.Is(err, persist.ErrDuplicate):
		// Part of the file has been loaded by now. Redis gives up here as well.
		n.warnf("%v", err)
		n.host.End(err)
		return
	case err != nil:
		n.warnf("%v", err)
		ctx.Error("ERR Error trying to load the RDB dump, check server logs")
		return
	}
	n.warnf("DB reloaded by DEBUG RELOAD")
	ctx.OK()
}

// loadRDBLocked loads the file that dbfilename names. It holds the lock throughout.
func (n *Node) loadRDBLocked(strict bool) error {
	path := n.filePath(n.directives.String("dbfilename"))
	f, err := os.Open(path)
	if err != nil {
		return fmt.Errorf("opening the RDB file: %w", err)
	}
	defer f.Close()
	l := n.beginLoad(n.host.Context(), fileSize(f))
	l.Held, l.Strict = true, strict
	err = l.RDB(f)
	n.endLoad()
	if err != nil {
		return fmt.Errorf("loading %s: %w", path, err)
	}
	return nil
}
