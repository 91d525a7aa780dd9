package lab_test

import (
	"context"
	"errors"
	"io/fs"
	"maps"
	"math/rand/v2"
	"net"
	"os"
	"path/filepath"
	"strings"
	"testing/synctest"

	"redislab/lab"
	"redislab/lab/backend"
	"redislab/lab/backend/netfault"
	"redislab/lab/base/lists"
	"redislab/lab/commands"
	"redislab/lab/inproc"
	"redislab/lab/internal/tests/testkit"
	"redislab/lab/view"
)

// A test can't kill a lab in its own process. Instead, it reads the kept folder at the instant of the kill, lets the
// lab finish and close, and then puts the folder back as it was.

// killAndReopen kills the lab between two commands, during a long one, or during Close. It then starts the next lab.
func (tr *trial) killAndReopen() {
	line, after := tr.drawLongCommand(), "a kill between commands"
	switch roll := tr.IntN(8); {
	case roll < 3 && line != "":
		after = "a kill during " + strings.Fields(line)[0]
		tr.killDuringCommand(line)
	case roll < 6 && line != "":
		members := len(tr.members)
		tr.command(line, staysHealthy)
		if len(tr.members) != members || strings.HasPrefix(line, "reshard") {
			after = "a kill that follows " + strings.Fields(line)[0]
			tr.score.add("drawn: " + after)
		}
		tr.killBetweenCommands()
	case !tr.oneIn(3):
		after = "a kill during Close"
		tr.killDuringClose()
	default:
		tr.killBetweenCommands()
	}
	switch tr.IntN(8) {
	case 0:
		tr.startChanged()
	case 1:
		tr.killDuringStart()
		tr.startAgain("a kill during Start")
	default:
		tr.startAgain(after)
	}
}

// drawLongCommand returns "" if the command that it has drawn isn't possible now.
func (tr *trial) drawLongCommand() string {
	s := tr.look()
	smallMaster := s.any(func(n view.NodeView) bool { return s.takesWrites(n) && !s.hasManySlots(n) })
	var line string
	switch {
	case !s.IsCluster():
		line = tr.pick("new-node "+s.newNode(), "remove-node "+words(s.any(isReplica)))
	case smallMaster != "" && !tr.oneIn(4):
		line = "remove-node " + smallMaster
	case tr.oneIn(12): // moving thousands of slots costs as much as ten seeds
		line = "remove-node " + s.removeNode()
	case tr.oneIn(8):
		line = "new-node " + s.newNode()
	default:
		line = "reshard " + s.reshard()
	}
	if strings.Contains(line, missing) {
		return ""
	}
	return strings.TrimSpace(line)
}

func (tr *trial) killBetweenCommands() {
	tr.score.add("drawn: a kill between commands")
	had, keepers := tr.survivors(), tr.keepers()
	tr.endRunAt(tr.killDuring("between commands", func() {}), had, keepers)
}

func (tr *trial) killDuringCommand(line string) {
	spec, args := commands.Lookup(line)
	tr.score.add("drawn: a kill during " + spec.Name)
	if spec.Name == "remove-node" {
		tr.prepareRemoval(args[0])
	}
	tr.saved.noteCommand(spec.Name, tr.isCluster())
	keepers := tr.keepers()
	at := tr.killDuring("during that command", func() { _ = tr.try(line) })
	tr.endRunAt(at, tr.survivors(), keepers)
	if spec.Name != "reshard" { // the node may or may not be a member, and may have left a folder
		tr.members, tr.saved.isUnusual = nil, true
	}
}

func (tr *trial) killDuringClose() {
	tr.score.add("drawn: a kill during Close")
	had, keepers := tr.survivors(), tr.keepers()
	tr.endRunAt(tr.killDuring("during Close", func() { _ = tr.closeLab() }), had, keepers)
}

// killDuringStart counts only the notices from before the kill.
func (tr *trial) killDuringStart() {
	tr.score.add("drawn: a kill during Start")
	tr.note("# start %s", tr.topology)
	named, diaryLength := maps.Clone(tr.saved.named), len(tr.diary)
	var err error
	at := tr.killDuring("during Start", func() { err = tr.tryOpen(tr.newBackend()) })
	if err == nil {
		_ = tr.lab.Close() // what it saves is thrown away
	}
	testkit.Must(tr.t, at.folder.restore(tr.keptDir))
	tr.saved.named, tr.diary = named, append(tr.diary[:diaryLength], lists.Last(tr.diary))
	tr.acceptNotices(at.notices)
}

// endRunAt ends the lab as if it had been killed at an instant. had is what its nodes had in memory.
func (tr *trial) endRunAt(at killInstant, had keySet, keepers []string) {
	_ = tr.lab.Close() // what it saves is thrown away
	testkit.Must(tr.t, at.folder.restore(tr.keptDir))
	tr.excuseLosses(had.within(tr.keysInFoldersOf(keepers)))
	tr.isHealthy, tr.wasDisturbed = false, true
}

// killDuring runs f, and returns one of its steps or its end, each with the same chance.
func (tr *trial) killDuring(when string, f func()) killInstant {
	tr.killer.arm(tr.keptDir, tr.Uint64())
	f()
	at, steps := tr.killer.disarm()
	testkit.Must(tr.t, at.err)
	tr.note("# the lab is killed %s, at step %d of %d", when, at.step, steps)
	return at
}

// killInstant is what a kill leaves.
type killInstant struct {
	step    int
	folder  folderImage
	notices []string
	err     error
}

// killer chooses the instant of a kill. Much of a lab's work takes no simulated time, so the killer counts steps
// instead: the launches of nodes, and what the lab sends to nodes.
type killer struct {
	turn   chan struct{} // a lock; synctest.Wait would never return while a goroutine waits for a sync.Mutex
	lab    *lab.Lab
	dir    string
	random *rand.Rand // nil unless a kill is due
	steps  int
	chosen killInstant
}

func newKiller() *killer { return &killer{turn: make(chan struct{}, 1)} }

func (k *killer) lock()   { k.turn <- struct{}{} }
func (k *killer) unlock() { <-k.turn }

// listenTo is a lab.Option.
func (k *killer) listenTo(l *lab.Lab) {
	k.lock()
	defer k.unlock()
	k.lab = l
}

func (k *killer) arm(dir string, seed uint64) {
	k.lock()
	defer k.unlock()
	k.dir, k.random, k.steps = dir, rand.New(rand.NewPCG(seed, 0)), 0
}

// disarm counts the present instant as the last step.
func (k *killer) disarm() (chosen killInstant, steps int) {
	k.step()
	k.lock()
	defer k.unlock()
	k.random = nil
	return k.chosen, k.steps
}

// step chooses the nth step with a chance of 1/n, so that all steps have the same chance in the end.
func (k *killer) step() {
	k.lock()
	defer k.unlock()
	if k.random == nil {
		return
	}
	k.steps++
	if k.random.IntN(k.steps) != 0 {
		return
	}
	synctest.Wait() // nothing changes a file from here on
	folder, err := readFolderImage(k.dir)
	k.chosen = killInstant{k.steps, folder, noticeTexts(k.lab), err}
}

// watch returns a simulated backend that reports its steps.
func (k *killer) watch(b backend.Backend) backend.Backend {
	return watchedBackend{b.(*inproc.Backend), k}
}

type watchedBackend struct {
	*inproc.Backend
	killer *killer
}

func (b watchedBackend) Launch(ctx context.Context, spec backend.LaunchSpec) (backend.Instance, error) {
	b.killer.step()
	defer b.killer.step()
	return b.Backend.Launch(ctx, spec)
}

func (b watchedBackend) Dial(ctx context.Context, from, addr string) (net.Conn, error) {
	conn, err := b.Backend.Dial(ctx, from, addr)
	if err != nil || from != netfault.LabEnd {
		return conn, err
	}
	return watchedConn{conn, b.killer}, nil
}

type watchedConn struct {
	net.Conn
	killer *killer
}

func (c watchedConn) Write(p []byte) (int, error) {
	c.killer.step()
	return c.Conn.Write(p)
}

// folderImage is all that a folder holds, parents first.
type folderImage []imageEntry

type imageEntry struct {
	path string
	info fs.FileInfo
	data []byte
}

func readFolderImage(dir string) (image folderImage, err error) {
	err = filepath.Walk(dir, func(path string, info fs.FileInfo, err error) error {
		var data []byte
		if err == nil && !info.IsDir() {
			data, err = os.ReadFile(path)
		}
		image = append(image, imageEntry{path, info, data})
		return err
	})
	return image, err
}

// restore replaces dir, from which the image was read. It keeps the files' times, and the hard links between them.
func (image folderImage) restore(dir string) error {
	errs := []error{os.RemoveAll(dir)}
	for i, e := range image {
		errs = append(errs, e.restore(image[:i]))
	}
	return errors.Join(errs...)
}

func (e imageEntry) restore(earlier folderImage) error {
	if e.info.IsDir() {
		return os.Mkdir(e.path, e.info.Mode().Perm())
	}
	for _, other := range earlier {
		if os.SameFile(e.info, other.info) {
			return os.Link(other.path, e.path)
		}
	}
	modified := e.info.ModTime()
	return errors.Join(os.WriteFile(e.path, e.data, e.info.Mode().Perm()), os.Chtimes(e.path, modified, modified))
}
