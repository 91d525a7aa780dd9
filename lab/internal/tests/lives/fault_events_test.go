package lives

import (
	"errors"
	"fmt"
	"slices"
	"strings"
)

// eventFuncsByName returns what can happen between commands, by name.
func eventFuncsByName() map[string]func(l *soakRun, args []string) error {
	return map[string]func(l *soakRun, args []string) error{
		"check":   func(l *soakRun, _ []string) error { return l.compareAllData() },
		"save":    func(l *soakRun, _ []string) error { return l.startBGSave() },
		"rewrite": func(l *soakRun, _ []string) error { return l.startAOFRewrite() },
		"idle":    func(l *soakRun, _ []string) error { return l.waitNoSaveRunning() },
		"set":     (*soakRun).setDirective,
		"join":    (*soakRun).addReplica,
		"leave":   (*soakRun).killReplica,
		"return":  (*soakRun).restartReplica,
		"cut":     func(l *soakRun, _ []string) error { return l.cutReplicas() },
		"reload":  func(l *soakRun, _ []string) error { return l.reloadMaster() },
		"kill":    func(l *soakRun, _ []string) error { return l.killIdleMaster() },
		"evict":   (*soakRun).forceEviction,
		"damage":  (*soakRun).corruptAOF,
		"tear":    (*soakRun).truncateAOF,
		"files":   func(l *soakRun, _ []string) error { return l.checkFilesLoadElsewhere() },
		"rest":    func(l *soakRun, _ []string) error { l.host.letTimePass(); return nil },
	}
}

// startBGSave starts a BGSAVE, unless the master is already writing another file.
func (l *soakRun) startBGSave() error {
	digest, err := l.master.digest()
	if err != nil {
		return err
	}
	if v, err := l.master.conn.do("BGSAVE"); err != nil {
		return err
	} else if v.Err() == nil {
		l.possibleRDBDigests = append(l.possibleRDBDigests, digest)
	}
	return nil
}

func (l *soakRun) startAOFRewrite() error {
	_, err := l.master.conn.do("BGREWRITEAOF") // one may be under way
	return err
}

// waitNoSaveRunning waits until no file is being written.
func (l *soakRun) waitNoSaveRunning() error {
	return pollUntilOK(func() error {
		have, err := l.master.info("persistence")
		if err != nil {
			return err
		}
		for _, name := range []string{"rdb_bgsave_in_progress", "aof_rewrite_in_progress", "aof_rewrite_scheduled", "aof_pending_rewrite", "aof_buffer_length"} {
			if value := have[name]; value != "" && value != "0" {
				return fmt.Errorf("%s:%s", name, value)
			}
		}
		return nil
	})
}

// setDirective changes a directive of the master, which also keeps it after a restart.
func (l *soakRun) setDirective(args []string) error {
	if len(args) != 2 {
		return fmt.Errorf("!set %v: a name and a value are needed", args)
	}
	if _, err := l.master.do(append([]string{"CONFIG", "SET"}, args...)...); err != nil {
		return err
	}
	l.master.directives[args[0]] = args[1]
	if l.referenceTwin != nil && affectsReplies(args[0]) {
		if _, err := l.referenceTwin.do(append([]string{"CONFIG", "SET"}, args...)...); err != nil {
			return err
		}
	}
	if args[0] == "appendonly" {
		return l.waitNoSaveRunning() // until then, a restart finds no complete file
	}
	return nil
}

// forceEviction limits the master to a part of the memory that it uses, until data is compared.
func (l *soakRun) forceEviction(args []string) error {
	if len(args) != 2 {
		return fmt.Errorf("!evict %v: a policy and a number are needed", args)
	}
	have, err := l.master.info("memory")
	if err != nil {
		return err
	}
	most := atoiOrZero(have["used_memory"]) / 100 * (50 + atoiOrZero(args[1])%50)
	_, err = l.master.do("CONFIG", "SET", "maxmemory-policy", args[0], "maxmemory", fmt.Sprint(most))
	return err
}

// addReplica starts a replica, "real" or "ours". The next commands don't wait for it.
func (l *soakRun) addReplica(args []string) error {
	real := slices.Contains(args, "real")
	name := "replica"
	if real {
		name = "redis-replica"
	}
	r, err := l.newServer(fmt.Sprint(name, "-", len(l.replicas)+1), real, commonDirectives())
	if err != nil {
		return err
	}
	l.replicas = append(l.replicas, r)
	return l.attachReplica(r)
}

// attachReplica makes a replica follow the master. It returns when the data is on its way, so that the next commands arrive in the meantime.
func (l *soakRun) attachReplica(r *server) error {
	if err := l.sendReplicaOf(r); err != nil {
		return err
	}
	return pollUntilOK(func() error {
		files, err := l.master.info("persistence")
		if err != nil || files["rdb_bgsave_in_progress"] == "1" {
			return err
		}
		link, err := r.info("replication")
		if err == nil && link["master_link_status"] != "up" {
			err = errors.New("the replica is not served yet")
		}
		return err
	})
}

func (l *soakRun) sendReplicaOf(r *server) error {
	host, port, _ := strings.Cut(l.master.addr, ":")
	_, err := r.do("REPLICAOF", host, port)
	return err
}

// findReplica returns a replica that runs, or one that doesn't, or nil if there is none.
func (l *soakRun) findReplica(args []string, runs bool) *server {
	var some []*server
	for _, r := range l.replicas {
		if (r.hostHandle != nil) == runs {
			some = append(some, r)
		}
	}
	if len(some) == 0 || len(args) == 0 {
		return nil
	}
	return some[atoiOrZero(args[0])%len(some)]
}

// killReplica kills a replica.
func (l *soakRun) killReplica(args []string) error {
	if r := l.findReplica(args, true); r != nil {
		l.host.kill(r)
	}
	return nil
}

// restartReplica starts a killed replica again, which may have an old file.
func (l *soakRun) restartReplica(args []string) error {
	r := l.findReplica(args, false)
	if r == nil {
		return nil
	}
	if err := l.host.start(r); err != nil {
		return err
	}
	return l.attachReplica(r)
}

// cutReplicas closes the connections of all replicas. They resume where they were.
func (l *soakRun) cutReplicas() error {
	_, err := l.master.do("CLIENT", "KILL", "TYPE", "replica")
	return err
}

func (l *soakRun) reloadMaster() error {
	l.wasReloaded = true
	want, err := l.master.digest()
	if err != nil {
		return err
	}
	if _, err := l.master.do("DEBUG", "RELOAD"); err != nil {
		return err
	}
	l.possibleRDBDigests = append(l.possibleRDBDigests, want)
	return l.checkDigest(want, "after DEBUG RELOAD")
}

func (l *soakRun) checkDigest(want, when string) error {
	got, err := l.master.digest()
	if err == nil && got != want {
		err = failf("digest "+when, "%s %s, before %s%s", when, got, want, l.diffWithTwin())
	}
	return err
}

// diffWithTwin describes the keys that differ from the twin's, to help find the cause.
func (l *soakRun) diffWithTwin() string {
	if l.referenceTwin == nil {
		return ""
	}
	return describeKeyDifferences(l.master, l.referenceTwin)
}

func (l *soakRun) hasAOF() bool { return l.master.directives["appendonly"] == "yes" }

// killIdleMaster kills the master after it has answered everything, and starts it again.
func (l *soakRun) killIdleMaster() error {
	want, err := l.master.digest()
	if err != nil {
		return err
	}
	if l.hasAOF() {
		if err := l.waitAOFWritten(); err != nil {
			return err
		}
	}
	l.host.kill(l.master)
	if err := l.restartMaster(); err != nil {
		return err
	}
	if l.hasAOF() {
		return l.checkDigest(want, "after a restart")
	}
	return l.checkSnapshot()
}

// waitAOFWritten waits until the append-only file has all commands: with everysec, some may still wait for the disk.
func (l *soakRun) waitAOFWritten() error {
	return pollUntilOK(func() error {
		have, err := l.master.info("persistence")
		if err == nil && have["aof_buffer_length"] != "0" {
			err = errors.New("the log's buffer is not empty")
		}
		return err
	})
}

func (l *soakRun) restartMaster() error {
	l.wasReloaded = true
	if err := l.host.start(l.master); err != nil {
		return failf("no restart", "%v", err)
	}
	if l.referenceTwin == nil {
		return nil
	}
	_, err := l.referenceTwin.do("SELECT", "0")
	return err
}

// checkSnapshot checks that the master has the data of a snapshot, and copies it to the twin.
func (l *soakRun) checkSnapshot() error {
	got, err := l.master.digest()
	if err != nil {
		return err
	}
	if got != emptyDigest && !slices.Contains(l.possibleRDBDigests, got) {
		return failf("digest of the snapshot", "%s is none of %v%s", got, l.possibleRDBDigests, l.diffWithTwin())
	}
	l.possibleRDBDigests = []string{got}
	return l.copyToTwin()
}

var emptyDigest = strings.Repeat("0", 40)

func (l *soakRun) copyToTwin() error {
	if l.referenceTwin == nil {
		return nil
	}
	l.wasReloaded = true
	if err := l.sendReplicaOf(l.referenceTwin); err != nil {
		return err
	}
	if err := l.waitInSync(l.referenceTwin); err != nil {
		return err
	}
	_, err := l.referenceTwin.do("REPLICAOF", "NO", "ONE")
	return err
}

// killBusyMaster sends the waiting commands and kills the master after the given number of replies. The master must then have the data as they
// were after one of the remaining commands.
func (l *soakRun) killBusyMaster(replies int) error {
	steps := l.pendingSteps
	l.pendingSteps = nil
	var commands [][]string
	for _, s := range steps {
		commands = append(commands, s.commands()...)
	}
	replies = min(replies, len(commands))
	if l.hasAOF() {
		if err := l.waitAOFWritten(); err != nil { // what was sent before
			return err
		}
	}
	if err := l.master.conn.send(commands); err != nil {
		return err
	}
	if _, err := l.master.conn.receive(replies); err != nil {
		return err
	}
	l.host.kill(l.master)
	if err := l.restartMaster(); err != nil {
		return err
	}
	if !l.hasAOF() {
		return l.checkSnapshot()
	}
	if l.referenceTwin == nil {
		return nil
	}
	return l.replayUntilTwinMatches(steps, replies)
}

// replayUntilTwinMatches sends the commands to the twin one by one until it has the master's data. With everysec, a command may be lost though it was
// answered.
func (l *soakRun) replayUntilTwinMatches(steps []scriptStep, least int) error {
	want, err := l.master.digest()
	if err != nil {
		return err
	}
	if l.master.directives["appendfsync"] == "everysec" {
		least = 0
	}
	for sent := 0; ; steps = steps[1:] {
		if sent >= least {
			if got, err := l.referenceTwin.digest(); err != nil || got == want {
				return err
			}
		}
		if len(steps) == 0 {
			return failf("digest after a busy restart", "no prefix of the commands leads to these data%s", l.diffWithTwin())
		}
		commands := steps[0].commands()
		if _, err := l.referenceTwin.pipeline(commands); err != nil {
			return err
		}
		sent += len(commands)
	}
}
