package persist

import (
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"path/filepath"
	"syscall"

	"redislab/node/redis/aof"
)

func (a *AOF) manifestName() string { return a.Config.FileName + ".manifest" }

// Open reads the manifest. If the log is on, Open also takes over a log of the old form, which is a single file in Dir.
func (a *AOF) Open(on bool) error {
	text, err := readFile(a.fs, a.path(a.manifestName()))
	switch {
	case errors.Is(err, fs.ErrNotExist) || errors.Is(err, fs.ErrInvalid):
	case errors.Is(err, syscall.ENOTDIR):
		return a.dirError(err)
	case err != nil:
		return fmt.Errorf("Fatal error: can't open the AOF manifest file %s for reading: %w", filepath.Join(a.Config.DirName, a.manifestName()), Cause(err))
	default:
		m, err := aof.ParseManifest(text)
		if err != nil {
			a.logManifestError(err)
			return fmt.Errorf("the AOF manifest file %s: %w", a.manifestName(), err)
		}
		a.manifest = m
	}
	if !on {
		a.deleteHistoryFiles() // otherwise Start does, once the log has loaded
		return nil
	}
	a.state = aofOn
	return a.upgradeSingleFile()
}

// logManifestError logs an error in the manifest as Redis does.
func (a *AOF) logManifestError(err error) {
	var bad *aof.ManifestError
	if !errors.As(err, &bad) {
		return
	}
	a.host.Warnf("\n*** FATAL AOF MANIFEST FILE ERROR ***\n")
	if bad.Line > 0 {
		a.host.Warnf("Reading the manifest file, at line %d\n", bad.Line)
		a.host.Warnf(">>> '%s'\n", bad.Text)
	}
	a.host.Warnf("%s\n", bad.Reason)
}

// upgradeSingleFile makes the old single file the base of the log, unless there is a log already.
func (a *AOF) upgradeSingleFile() error {
	name := a.Config.FileName
	old := filepath.Join(a.Config.Dir, name)
	m := a.manifest
	moving := m.Base.Name == name && len(m.Incr) == 0 && !fileExists(a.fs, a.path(name)) // the last attempt stopped halfway
	if !m.Empty() && !moving || !fileExists(a.fs, old) {
		return nil
	}
	if err := a.makeDir(); err != nil {
		return err
	}
	if !moving {
		m = m.Clone()
		m.AdoptBase(name)
		if err := a.saveManifest(m); err != nil {
			return err
		}
	}
	if err := a.fs.Rename(old, a.path(name)); err != nil {
		return fmt.Errorf("Error trying to move the old AOF file %s into dir %s: %w", name, a.Config.DirName, Cause(err))
	}
	if err := a.fs.SyncDir(a.path("")); err != nil {
		return err
	}
	a.host.Noticef("Successfully migrated an old-style AOF file (%s) into the AOF directory (%s).", name, a.Config.DirName)
	return nil
}

func (a *AOF) makeDir() error {
	err := a.fs.Mkdir(a.path(""), 0o755)
	if errors.Is(err, fs.ErrExist) {
		info, statErr := a.fs.Stat(a.path(""))
		if err = statErr; err == nil && !info.IsDir() {
			err = syscall.ENOTDIR
		}
	}
	if err != nil {
		return a.dirError(err)
	}
	return nil
}

func (a *AOF) dirError(err error) error {
	return fmt.Errorf("Can't open or create append-only dir %s: %w", a.Config.DirName, Cause(err))
}

// saveManifest replaces the manifest on disk by m, which the log uses from then on. If only the last step fails, the fsync of the
// directory, a power failure may bring the old manifest back.
func (a *AOF) saveManifest(m *aof.Manifest) error {
	if err := a.saveManifestNoDirSync(m); err != nil {
		return err
	}
	return a.syncDir()
}

func (a *AOF) syncDir() error {
	if err := a.fs.SyncDir(a.path("")); err != nil {
		return fmt.Errorf("Fail to fsync AOF directory %s: %w", a.Config.DirName, Cause(err))
	}
	return nil
}

// saveManifestNoDirSync is saveManifest without the fsync of the directory, so that clients don't wait for the disk again. Use it only if the old
// manifest, which a power failure may bring back, names a log that is just as good.
func (a *AOF) saveManifestNoDirSync(m *aof.Manifest) error {
	name := a.manifestName()
	temp := "temp-" + name
	err := createSyncedFile(a.fs, a.path(temp), func(w io.Writer) error {
		_, err := w.Write(m.Append(nil))
		return err
	})
	if err != nil {
		return fmt.Errorf("Error trying to write the temporary AOF manifest file %s: %w", temp, Cause(err))
	}
	if err := a.fs.Rename(a.path(temp), a.path(name)); err != nil {
		return fmt.Errorf("Error trying to rename the temporary AOF manifest file %s into %s: %w", temp, name, Cause(err))
	}
	a.manifest = m
	return nil
}

// Start opens the log for appending after it was loaded. If the log is new, it calls write to write an empty base.
func (a *AOF) Start(write func(io.Writer) error) error {
	if !a.On() {
		return nil
	}
	if err := a.makeDir(); err != nil {
		return err
	}
	m := a.manifest.Clone()
	if m.Empty() {
		base := m.AddBase(a.Config.FileName, a.Config.RDB)
		a.host.Noticef("Creating AOF base file %s on server start", base.Name)
		if a.Config.Times && !a.Config.RDB {
			a.lastTimestamp = a.host.Now().Unix()
			write = withTimestamp(a.lastTimestamp, write)
		}
		if err := createSyncedFile(a.fs, a.path(base.Name), write); err != nil {
			return fmt.Errorf("creating the AOF base file %s: %w", base.Name, err)
		}
	}
	word, flag := "Opening", 0
	if len(m.Incr) == 0 {
		m.AddIncr(a.Config.FileName)
		word, flag = "Creating", os.O_TRUNC // a failed start or rewrite may have left a file with this name
	}
	name := m.Incr[len(m.Incr)-1].Name
	file, err := a.openIncr(name, flag)
	if err != nil {
		return err
	}
	a.incrFile = file
	if word == "Creating" {
		if err := a.saveManifest(m); err != nil {
			return err
		}
	}
	a.host.Noticef("%s AOF incr file %s on server start", word, name)
	if err := a.updateSize(); err != nil { // loading may have cut a file
		return err
	}
	a.incrBytes, _ = fileSize(a.fs, a.path(name))
	a.syncRequestedBytes, a.lastSyncAt = a.incrBytes, a.host.Now().Unix()
	a.deleteHistoryFiles()
	return nil
}

func (a *AOF) openIncr(name string, flag int) (*sharedFile, error) {
	f, err := a.fs.OpenFile(a.path(name), os.O_WRONLY|os.O_APPEND|os.O_CREATE|flag, 0o644)
	if err != nil {
		return nil, fmt.Errorf("Can't open the append-only file %s: %w", name, Cause(err))
	}
	return share(withRawWrites(f)), nil
}

// Configure applies changed directives.
func (a *AOF) Configure(c AOFConfig) {
	stopsKeeping := a.Config.KeepOld && !c.KeepOld
	isLoading := a.state == aofOn && a.incrFile == nil
	a.Config = c
	if stopsKeeping && !isLoading {
		a.deleteHistoryFiles()
	}
}
