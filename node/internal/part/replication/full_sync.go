package replication

import (
	"errors"
	"fmt"
	"io"
	"os"
	"slices"
	"strconv"
	"sync/atomic"
	"time"

	"redislab/node/base/files"
	"redislab/node/engine/persist"
	"redislab/node/internal/part/clients"
	"redislab/node/internal/part/storage"
	"redislab/node/redis/event"
	"redislab/node/redis/rdb"
	"redislab/node/redis/version"
)

// outgoingSync is one snapshot on its way to one or more replicas, through a file or straight from memory ("diskless").
type outgoingSync struct {
	rep      *Shell
	snapshot *persist.Snapshot
	links    []*replicaLink
	diskless bool
	offset   int64

	standInSize int64 // what the snapshot stands for beside its keys
}

// beginFullSync makes a replica wait for a snapshot. It joins a running snapshot if possible, and otherwise starts one unless
// that has to wait.
func (rep *Shell) beginFullSync(l *replicaLink) {
	l.c.HoldOutput, l.snapshotFilter.Format = true, rep.formatForReplica(l)
	l.state, l.waitingSince, l.lastAckAt = waitBgsaveStart, rep.NowMs, rep.NowMs
	if err := rep.addReplicaLink(l); err != nil {
		rep.Warnf("%v", err)
		l.c.CloseAsync()
		return
	}
	switch {
	case rep.master.runningSync != nil && !rep.master.runningSync.diskless && rep.joinRunningSync(l):
	case rep.Disk.Snapshot() != nil:
		rep.Noticef("Can't attach the replica to the current BGSAVE. Waiting for next BGSAVE for SYNC")
	case rep.Directives.Bool("repl-diskless-sync") && l.supportsEOF && rep.Directives.Int("repl-diskless-sync-delay") > 0:
		rep.Noticef("Delay next BGSAVE for diskless SYNC")
	default:
		rep.startFullSync()
	}
}

// formatForReplica returns the RDB version for a replica that can't read the usual one, and otherwise 0.
func (rep *Shell) formatForReplica(l *replicaLink) int {
	switch {
	case !l.supportsEOF: // another format can only be sent without a file
	case rep.Version.Behaves(version.Valkey90) && !l.readsValkey9:
		return rdb.Version11
	case rep.Version == version.All && l.readsValkey9 && rep.Keys.HasExpiringFields():
		return rdb.Version80
	}
	return 0
}

// joinRunningSync lets a replica share a snapshot that is being written to disk, and reports whether there is one to share. The replica
// gets the same file, and the stream since then, which is kept for the others anyway.
func (rep *Shell) joinRunningSync(l *replicaLink) bool {
	s := rep.master.runningSync
	i := slices.IndexFunc(s.links, func(o *replicaLink) bool {
		return o.state == waitBgsaveEnd && (!o.rdbOnly || l.rdbOnly) && o.snapshotFilter == l.snapshotFilter && !o.c.HasFlag(clients.FlagCloseNow) // no stream is kept for a replica that only wants the RDB
	})
	if i < 0 {
		return false
	}
	rep.Noticef("Waiting for end of BGSAVE for SYNC")
	s.add(l)
	return true
}

// add adds a replica to the sync. greet announces the sync to it later.
func (s *outgoingSync) add(l *replicaLink) {
	rep := s.rep
	l.state = waitBgsaveEnd
	if !l.rdbOnly {
		l.nextOffset = s.offset + 1
	}
	rep.lastPropagatedDB = -1 // the stream after the snapshot begins with SELECT
	s.links = append(s.links, l)
	rep.EmitEvent(event.FullSync, "replica", l.name(), "offset", strconv.FormatInt(s.offset, 10), "diskless", strconv.FormatBool(s.diskless))
	if !l.c.HasFlag(clients.FlagLegacySync) {
		l.fullResyncReply = fmt.Sprintf("+FULLRESYNC %s %d\r\n", rep.history.ID, s.offset)
	}
}

// announce announces the sync to the replicas that have not been told yet. If alone is set, only the sync's own goroutine may write
// to them from then on, because the snapshot follows.
func (s *outgoingSync) announce(alone bool) {
	for _, l := range s.activeReplicas() {
		l.writeMu.Lock()
		line := l.fullResyncReply
		l.fullResyncReply, l.syncOwnsConn = "", l.syncOwnsConn || alone
		l.writeMu.Unlock()
		if line != "" {
			if _, err := io.WriteString(l.conn, line); err != nil {
				l.conn.Close()
			}
		}
	}
}

// sendKeepalive sends a newline to a replica that waits for its snapshot, so that it does not give up. It uses a goroutine of its
// own because the connection may be slow.
func (rep *Shell) sendKeepalive(l *replicaLink) {
	rep.Host.Go(func() {
		l.writeMu.Lock()
		defer l.writeMu.Unlock()
		if !l.syncOwnsConn {
			_, _ = io.WriteString(l.conn, "\n")
		}
	})
}

// maybeStartSync starts a diskless sync whose delay is over, or a sync that had to wait for another snapshot. The replication
// cron calls it.
func (rep *Shell) maybeStartSync() {
	if rep.Disk.Snapshot() != nil {
		return
	}
	waiting, longest := 0, int64(0)
	for _, l := range rep.master.replicaLinks {
		if l.state == waitBgsaveStart {
			waiting++
			longest = max(longest, rep.NowMs/1000-l.waitingSince/1000)
		}
	}
	if waiting == 0 {
		return
	}
	limit := rep.Directives.Int("repl-diskless-sync-max-replicas")
	if !rep.Directives.Bool("repl-diskless-sync") || longest >= rep.Directives.Int("repl-diskless-sync-delay") || limit > 0 && int64(waiting) >= limit {
		rep.startFullSync()
	}
}

// startFullSync starts a snapshot for all waiting replicas that want the same data.
func (rep *Shell) startFullSync() {
	var links []*replicaLink
	diskless := rep.Directives.Bool("repl-diskless-sync")
	for _, l := range rep.master.replicaLinks {
		if l.state == waitBgsaveStart && (links == nil || l.snapshotFilter == links[0].snapshotFilter) {
			links = append(links, l)
			diskless = diskless && l.supportsEOF
		}
	}
	if len(links) == 0 {
		return
	}
	if links[0].snapshotFilter != (storage.RDBFilter{}) {
		diskless = true // a part of the data, or another format, must not replace the node's own file
	}
	target := "disk"
	if diskless {
		target = "replicas sockets"
	}
	if rep.Version.Behaves(dualChannelSince) {
		target += " using: normal sync"
	}
	rep.Noticef("Starting BGSAVE for SYNC with target: %s", target)
	run := rep.Disk.BeginSnapshotOf(persist.ForReplicas, false, links[0].snapshotFilter)
	if run == nil {
		return
	}
	rep.Disk.CountFork()
	if !diskless { // it counts as a save like any other
		rep.Disk.CountSave()
	}
	s := &outgoingSync{rep: rep, snapshot: run, diskless: diskless, offset: rep.history.Offset}
	if !links[0].snapshotFilter.Keys && !rep.Disk.SkipsDataSetDelays() {
		s.standInSize = rep.Disk.DataSet()
	}
	if diskless {
		run.Delay = 0 // the transfer takes that time
	}
	rep.master.runningSync = s
	for _, l := range links {
		s.add(l)
	}
	rep.Disk.StartJob("send", s.transfer)
}

// transfer makes the snapshot and sends it. It is called without the lock.
func (s *outgoingSync) transfer(job storage.Job) {
	s.announce(s.diskless)
	var err error
	if s.diskless {
		err = s.stream()
	} else {
		err = s.sendViaDisk(job)
	}
	if err != nil && !errors.Is(err, persist.ErrAborted) {
		s.rep.Warnf("Background transfer error: %v", err)
	}
	if !s.rep.Enter() {
		return
	}
	defer s.rep.Leave()
	if s.rep.Disk.Snapshot() == s.snapshot {
		s.rep.Disk.EndSnapshot(s.snapshot)
	}
	if s.diskless {
		s.rep.Disk.RecordSaveTime(s.snapshot)
	}
	if s.rep.master.runningSync == s {
		s.rep.master.runningSync = nil
	}
	if err != nil {
		for _, l := range s.links {
			if l.state != replicaOnline {
				l.c.CloseAsync()
				l.conn.Close()
			}
		}
	}
}

// RemoveReplica removes a replica from the sync. A diskless snapshot is aborted when no replica waits for it any more.
func (s *outgoingSync) removeReplica(l *replicaLink) {
	if i := slices.Index(s.links, l); i >= 0 {
		s.links = slices.Delete(s.links, i, i+1)
	}
	if s.diskless && len(s.links) == 0 {
		s.snapshot.Abort()
	}
}

// activeReplicas returns the replicas that still take part.
func (s *outgoingSync) activeReplicas() []*replicaLink {
	if !s.rep.Enter() {
		return nil
	}
	defer s.rep.Leave()
	return slices.Clone(s.links)
}

// stream sends the snapshot while it is being made. Its length is not known in advance, so it ends with a mark that is announced
// at the start.
func (s *outgoingSync) stream() error {
	if !s.rep.Enter() {
		return persist.ErrAborted
	}
	mark := s.rep.NewID()
	s.rep.Leave()
	out := &replicaFanOutWriter{s: s}
	if err := s.sendStandIn(out, s.activeReplicas); err != nil {
		return err
	}
	if _, err := io.WriteString(out, "$EOF:"+mark+"\r\n"); err != nil {
		return err
	}
	if err := s.snapshot.Encode(out); err != nil {
		return err
	}
	if _, err := io.WriteString(out, mark); err != nil {
		return err
	}
	if !s.rep.Enter() {
		return persist.ErrAborted
	}
	defer s.rep.Leave()
	for _, l := range s.links {
		// The stream starts with the replica's first acknowledgement: only then is it certain that the replica has seen the mark.
		l.state, l.streamOn, l.lastAckAt = replicaOnline, true, s.rep.NowMs
	}
	s.links = nil
	return nil
}

// replicaFanOutWriter writes to all replicas of a sync. The slowest one sets the pace; one whose connection fails is dropped.
type replicaFanOutWriter struct{ s *outgoingSync }

func (f *replicaFanOutWriter) Write(p []byte) (int, error) {
	links := f.s.activeReplicas()
	if len(links) == 0 {
		return 0, persist.ErrAborted
	}
	sent := 0
	for _, l := range links {
		l.writeStartedAt.Store(f.s.rep.Host.Now().UnixMilli())
		_, err := l.conn.Write(p)
		l.writeStartedAt.Store(0)
		if err != nil {
			l.conn.Close() // its reader drops the client
			continue
		}
		sent++
	}
	if sent == 0 {
		return 0, persist.ErrAborted
	}
	f.s.countSent(int64(len(p)) * int64(sent))
	return len(p), nil
}

func (s *outgoingSync) countSent(bytes int64) {
	if !s.rep.Enter() {
		return
	}
	defer s.rep.Leave()
	s.rep.Stats.OutputReplBytes += bytes
	for _, l := range s.links {
		l.lastAckAt = s.rep.NowMs
	}
}

// sendViaDisk writes dbfilename and sends the file to each replica.
func (s *outgoingSync) sendViaDisk(job storage.Job) error {
	if !s.rep.Enter() {
		return persist.ErrAborted
	}
	dir, name := s.rep.Dir(), s.rep.Directives.String("dbfilename")
	s.rep.Leave()
	err := s.rep.Disk.CheckDiskSpace()
	if err == nil {
		err = storage.SaveFileAtomically(dir, name, s.encodeWithKeepalives, job.Placer(s.snapshot))
	}
	if !s.rep.Enter() {
		return persist.ErrAborted
	}
	if s.snapshot.Aborted() { // possibly after the rename: the file may then be a later save, with changes of the stream
		err = persist.ErrAborted
	}
	if err != nil {
		s.rep.Disk.OnSaveEnded(s.snapshot, err)
		s.rep.Leave()
		return err
	}
	// Open the file while the lock is held: after that, another save may replace it.
	f, err := openRefCountedFile(s.rep.FilePath(name), len(s.links))
	s.rep.Disk.EndSnapshot(s.snapshot)
	s.rep.Disk.OnSaveEnded(s.snapshot, nil)
	if err != nil {
		s.rep.Leave()
		return err
	}
	for _, l := range s.links {
		l.state = replicaSendingSnapshot
	}
	links := slices.Clone(s.links)
	s.rep.Leave()
	if files.Strict() && len(links) > 0 {
		if err := f.useCopy(); err != nil {
			return err
		}
	}
	s.announce(true)
	for _, l := range links {
		// Each replica gets the file at its own pace: a slow one must not hold up the others.
		s.rep.Host.Go(func() {
			if err := s.sendFile(l, f); err != nil {
				s.rep.Warnf("Write error sending DB to replica: %v", err)
				l.conn.Close()
			}
			if f.release() {
				s.rep.removeSyncFile(f.path)
			}
		})
	}
	return nil
}

func (s *outgoingSync) encodeWithKeepalives(w io.Writer) error {
	return s.snapshot.Encode(&keepaliveWriter{s: s, w: w})
}

// refCountedFile is a file that several goroutines read. The last one to release it closes it.
type refCountedFile struct {
	*os.File // the file at path, or a temporary copy
	path     string
	refCount atomic.Int32
}

func openRefCountedFile(path string, users int) (*refCountedFile, error) {
	file, err := os.Open(path)
	if err != nil {
		return nil, err
	}
	f := &refCountedFile{File: file, path: path}
	f.refCount.Store(int32(users))
	if users == 0 {
		file.Close()
	}
	return f, nil
}

// useCopy switches to a temporary copy, so that a save can replace the file while it is being sent. After an error the file is closed.
func (f *refCountedFile) useCopy() error {
	original := f.File
	defer original.Close()
	temp, err := storage.CreateTempFile(f.path, files.Private)
	if err != nil {
		return err
	}
	f.File = temp.File
	if _, err = io.Copy(f.File, original); err != nil {
		f.close()
	}
	return err
}

func (f *refCountedFile) close() {
	f.Close()
	if f.Name() != f.path {
		files.Remove(f.Name())
	}
}

// release ends one use of the file. It reports whether that was the last one.
func (f *refCountedFile) release() bool {
	if f.refCount.Add(-1) > 0 {
		return false
	}
	f.close()
	return true
}

// keepaliveWriter writes to a file and meanwhile keeps in touch with the replicas that wait for it: it greets those that have
// joined and sends a newline to all of them every second.
type keepaliveWriter struct {
	s               *outgoingSync
	w               io.Writer
	lastKeepaliveAt time.Time
}

func (c *keepaliveWriter) Write(p []byte) (int, error) {
	c.s.announce(false)
	if now := c.s.rep.Host.Now(); now.Sub(c.lastKeepaliveAt) >= time.Second {
		c.lastKeepaliveAt = now
		for _, l := range c.s.activeReplicas() {
			_, _ = io.WriteString(l.conn, "\n")
		}
	}
	return c.w.Write(p)
}

func (s *outgoingSync) sendFile(l *replicaLink, f *refCountedFile) error {
	st, err := f.Stat()
	if err != nil {
		return err
	}
	if err := s.sendStandIn(l.conn, func() []*replicaLink { return []*replicaLink{l} }); err != nil {
		return err
	}
	if _, err := fmt.Fprintf(l.conn, "$%d\r\n", st.Size()); err != nil {
		return err
	}
	buf := make([]byte, 64<<10)
	for at := int64(0); ; {
		size, err := f.ReadAt(buf, at)
		at += int64(size)
		if size > 0 {
			if _, err := l.conn.Write(buf[:size]); err != nil {
				return err
			}
			if !s.rep.Enter() {
				return persist.ErrAborted
			}
			l.lastAckAt = s.rep.NowMs
			s.rep.Stats.OutputReplBytes += int64(size)
			s.rep.Leave()
		}
		if err == io.EOF {
			break
		}
		if err != nil {
			return err
		}
	}
	if !s.rep.Enter() {
		return persist.ErrAborted
	}
	defer s.rep.Leave()
	if l.rdbOnly {
		l.c.Flags |= clients.FlagCloseAfterReply
	}
	l.state, l.lastAckAt = replicaOnline, s.rep.NowMs
	s.rep.startStream(l)
	return nil
}

// sendKeepalives keeps replicas from giving up while they wait for a snapshot to begin or to reach the disk. It may reach the disk
// long after its last byte was written.
func (rep *Shell) sendKeepalives() {
	for _, l := range rep.master.replicaLinks {
		if l.state == waitBgsaveStart || l.state == waitBgsaveEnd {
			rep.sendKeepalive(l)
		}
	}
}

// dropTimedOutReplicas disconnects replicas that have not read or not acknowledged anything for repl-timeout.
func (rep *Shell) dropTimedOutReplicas() {
	limit := time.Duration(rep.Settings.ReplTimeout) * time.Second
	for _, l := range slices.Clone(rep.master.replicaLinks) {
		if w := l.writeStartedAt.Load(); w != 0 && time.Duration(rep.NowMs-w)*time.Millisecond > limit {
			// The replica does not read, which holds up the snapshot for all.
			rep.Warnf("Disconnecting timedout replica (full sync): %s", l.name())
			l.conn.Close()
			continue
		}
		if l.state == replicaOnline && !l.c.HasFlag(clients.FlagLegacySync) && time.Duration(rep.NowMs-l.lastAckAt)*time.Millisecond > limit {
			rep.Warnf("Disconnecting timedout replica (streaming sync): %s", l.name())
			l.c.CloseAsync()
			l.conn.Close()
		}
	}
}

// SyncsDiskless reports whether the running snapshot goes straight to replicas.
func (rep *Shell) SyncsDiskless() bool {
	return rep.master.runningSync != nil && rep.master.runningSync.diskless
}
