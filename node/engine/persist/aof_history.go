package persist

import (
	"errors"
	"io/fs"
	"slices"

	"redislab/node/base/files"
	"redislab/node/redis/aof"
)

// deleteHistoryFiles deletes the files that a rewrite has replaced, unless aof-disable-auto-gc keeps them. The manifest
// forgets a file only after it is gone, so that the next start or rewrite finishes what a kill or an error has left.
func (a *AOF) deleteHistoryFiles() {
	if a.Config.KeepOld || len(a.manifest.History) == 0 || a.manifest.Empty() {
		return
	}
	// Until the folder is synced, a power failure may bring back an earlier manifest, which needs these files.
	if err := a.syncDir(); err != nil {
		a.host.Warnf("%v", err)
		return
	}
	m := a.manifest.Clone()
	m.History = slices.DeleteFunc(m.History, a.deleteHistoryFile)
	if err := a.saveManifestNoDirSync(m); err != nil {
		a.host.Warnf("%v", err)
	}
}

// deleteHistoryFile removes a file's name at once, and frees its space in the background. It reports whether the
// manifest may forget the file.
func (a *AOF) deleteHistoryFile(f aof.File) bool {
	a.host.Noticef("Removing the history file %s in the background", f.Name)
	release := files.Hold(a.path(f.Name))
	err := a.fs.Remove(a.path(f.Name))
	a.host.Go(release)
	return err == nil || errors.Is(err, fs.ErrNotExist)
}
