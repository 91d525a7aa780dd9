package storage

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"path/filepath"

	"redislab/node/engine/persist"
	"redislab/node/internal/part/core/option"
)

// FillImage adds the data to an image. The caller holds the lock.
func (disk *Disk) FillImage(image *option.Image) error {
	load := disk.RunningLoad()
	if load != nil && load.Keyspace == disk.Keys {
		return nil // memory has only a part of what the files have
	}
	var data bytes.Buffer
	err := persist.EncodeKeyspace(&data, disk.Keys, disk.snapshotConfig(persist.ForSave, false, RDBFilter{}))
	image.Data = data.Bytes()
	image.UsedMemory = disk.Keys.Used()
	image.Changes = disk.dirty
	image.AOFIsCurrent = disk.AOF.Complete() && !disk.AOF.Pending() && disk.isInWorkDir()
	return err
}

// isInWorkDir reports whether the node's files are in its own folder. Files elsewhere aren't copied with an image.
func (disk *Disk) isInWorkDir() bool {
	path, err := filepath.Rel(disk.Config.WorkDir, disk.AOF.Config.Dir)
	return err == nil && filepath.IsLocal(path)
}

// listenAndLoadImage is ListenAndLoad for a node that starts from an image.
func (disk *Disk) listenAndLoadImage(ctx context.Context, image *option.Image, listen func() error) error {
	if !disk.Enter() {
		return persist.ErrAborted
	}
	load := disk.BeginLoad(ctx, int64(len(image.Data)))
	err := listen()
	if err == nil {
		load.KeepExpired = true // they expire as usual, so that replicas and the append-only file learn of it
		err = load.RDB(bytes.NewReader(image.Data))
	}
	if errors.Is(err, persist.ErrAborted) {
		return err // the node has ended, the lock is not held
	}
	defer disk.Leave()
	if err != nil {
		return err
	}
	image.Data = nil
	disk.standIn.size.Store(disk.standInSizeIn(load))
	disk.endLoad()
	disk.dirty = image.Changes
	disk.Replication.RestoreReplState(load)
	return disk.continueAOF(image.AOFIsCurrent)
}

// continueAOF opens the append-only file without loading it. If the file lacks data, continueAOF rewrites it.
func (disk *Disk) continueAOF(isCurrent bool) error {
	if isCurrent {
		if _, err := disk.openAOF(); err == nil {
			return disk.AOF.Start(disk.writeAOFBase)
		}
		disk.AOF.Switch(false)
	}
	_ = disk.AOF.Open(false) // the next rewrite replaces a damaged manifest
	if !disk.Directives.Bool("appendonly") {
		return nil
	}
	disk.AOF.Switch(true)
	base, err := disk.AOF.BeginRewrite()
	if err != nil {
		return fmt.Errorf("rewriting the append-only file: %w", err)
	}
	disk.AOF.EndRewrite(base, base.Create(disk.writeAOFBase)) // after a failure, the cron tries again
	return nil
}
