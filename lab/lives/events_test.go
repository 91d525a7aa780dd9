package lives

import (
	"errors"
	"fmt"
	"slices"
	"strings"
)

// events returns what can happen between commands, by name.
func events() map[string]func(l *life, args []string) error {
	return map[string]func(l *life, args []string) error{
		"check":   func(l *life, _ []string) error { return l.check() },
		"save":    func(l *life, _ []string) error { return l.save() },
		"rewrite": func(l *life, _ []string) error { return l.rewrite() },
		"idle":    func(l *life, _ []string) error { return l.waitIdle() },
		"set":     (*life).set,
		"join":    (*life).addReplica,
		"leave":   (*life).killReplica,
		"return":  (*life).restartReplica,
		"cut":     func(l *life, _ []string) error { return l.cutReplicas() },
		"reload":  func(l *life, _ []string) error { return l.reload() },
		"kill":    func(l *life, _ []string) error { return l.killIdle() },
		"evict":   (*life).evict,
		"damage":  (*life).corruptLog,
		"tear":    (*life).truncateLog,
		"files":   func(l *life, _ []string) error { return l.checkFiles() },
		"rest":    func(l *life, _ []string) error { l.w.rest(); return nil },
	}
}

// save starts a BGSAVE, unless the master is already writing another file.
func (l *life) save() error {
	digest, err := l.master.digest()
	if err != nil {
		return err
	}
	if v, err := l.master.conn.do("BGSAVE"); err != nil {
		return err
	} else if v.Err() == nil {
		l.saved = append(l.saved, digest)
	}
	return nil
}

func (l *life) rewrite() error {
	_, err := l.master.conn.do("BGREWRITEAOF") // one may be under way
	return err
}

// waitIdle waits until no file is being written.
func (l *life) waitIdle() error {
	return poll(func() error {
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

// set changes a directive of the master, which also keeps it after a restart.
func (l *life) set(args []string) error {
	if len(args) != 2 {
		return fmt.Errorf("!set %v: a name and a value are needed", args)
	}
	if _, err := l.master.do(append([]string{"CONFIG", "SET"}, args...)...); err != nil {
		return err
	}
	l.master.args[args[0]] = args[1]
	if l.twin != nil && affectsReplies(args[0]) {
		if _, err := l.twin.do(append([]string{"CONFIG", "SET"}, args...)...); err != nil {
			return err
		}
	}
	if args[0] == "appendonly" {
		return l.waitIdle() // until then, a restart finds no complete file
	}
	return nil
}

// evict limits the master to a part of the memory that it uses, until data is compared.
func (l *life) evict(args []string) error {
	if len(args) != 2 {
		return fmt.Errorf("!evict %v: a policy and a number are needed", args)
	}
	have, err := l.master.info("memory")
	if err != nil {
		return err
	}
	most := number(have["used_memory"]) / 100 * (50 + number(args[1])%50)
	_, err = l.master.do("CONFIG", "SET", "maxmemory-policy", args[0], "maxmemory", fmt.Sprint(most))
	return err
}

// addReplica starts a replica, "real" or "ours". The next commands don't wait for it.
func (l *life) addReplica(args []string) error {
	real := slices.Contains(args, "real")
	name := "replica"
	if real {
		name = "redis-replica"
	}
	r, err := l.newServer(fmt.Sprint(name, "-", len(l.around)+1), real, commonDirectives())
	if err != nil {
		return err
	}
	l.around = append(l.around, r)
	return l.attach(r)
}

// attach makes a replica follow the master. It returns when the data is on its way, so that the next commands arrive in the meantime.
func (l *life) attach(r *server) error {
	if err := l.follow(r); err != nil {
		return err
	}
	return poll(func() error {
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

func (l *life) follow(r *server) error {
	host, port, _ := strings.Cut(l.master.addr, ":")
	_, err := r.do("REPLICAOF", host, port)
	return err
}

// replica returns a replica that runs, or one that doesn't, or nil if there is none.
func (l *life) replica(args []string, runs bool) *server {
	var some []*server
	for _, r := range l.around {
		if (r.running != nil) == runs {
			some = append(some, r)
		}
	}
	if len(some) == 0 || len(args) == 0 {
		return nil
	}
	return some[number(args[0])%len(some)]
}

// killReplica kills a replica.
func (l *life) killReplica(args []string) error {
	if r := l.replica(args, true); r != nil {
		l.w.kill(r)
	}
	return nil
}

// restartReplica starts a killed replica again, which may have an old file.
func (l *life) restartReplica(args []string) error {
	r := l.replica(args, false)
	if r == nil {
		return nil
	}
	if err := l.w.start(r); err != nil {
		return err
	}
	return l.attach(r)
}

// cutReplicas closes the connections of all replicas. They resume where they were.
func (l *life) cutReplicas() error {
	_, err := l.master.do("CLIENT", "KILL", "TYPE", "replica")
	return err
}

func (l *life) reload() error {
	l.reloaded = true
	want, err := l.master.digest()
	if err != nil {
		return err
	}
	if _, err := l.master.do("DEBUG", "RELOAD"); err != nil {
		return err
	}
	l.saved = append(l.saved, want)
	return l.checkDigest(want, "after DEBUG RELOAD")
}

func (l *life) checkDigest(want, when string) error {
	got, err := l.master.digest()
	if err == nil && got != want {
		err = failf("digest "+when, "%s %s, before %s%s", when, got, want, l.diffWithTwin())
	}
	return err
}

// diffWithTwin describes the keys that differ from the twin's, to help find the cause.
func (l *life) diffWithTwin() string {
	if l.twin == nil {
		return ""
	}
	return difference(l.master, l.twin)
}

func (l *life) hasAOF() bool { return l.master.args["appendonly"] == "yes" }

// killIdle kills the master after it has answered everything, and starts it again.
func (l *life) killIdle() error {
	want, err := l.master.digest()
	if err != nil {
		return err
	}
	if l.hasAOF() {
		if err := l.waitAOFWritten(); err != nil {
			return err
		}
	}
	l.w.kill(l.master)
	if err := l.restart(); err != nil {
		return err
	}
	if l.hasAOF() {
		return l.checkDigest(want, "after a restart")
	}
	return l.checkSnapshot()
}

// waitAOFWritten waits until the append-only file has all commands: with everysec, some may still wait for the disk.
func (l *life) waitAOFWritten() error {
	return poll(func() error {
		have, err := l.master.info("persistence")
		if err == nil && have["aof_buffer_length"] != "0" {
			err = errors.New("the log's buffer is not empty")
		}
		return err
	})
}

func (l *life) restart() error {
	l.reloaded = true
	if err := l.w.start(l.master); err != nil {
		return failf("no restart", "%v", err)
	}
	if l.twin == nil {
		return nil
	}
	_, err := l.twin.do("SELECT", "0")
	return err
}

// checkSnapshot checks that the master has the data of a snapshot, and copies it to the twin.
func (l *life) checkSnapshot() error {
	got, err := l.master.digest()
	if err != nil {
		return err
	}
	if got != emptyDigest && !slices.Contains(l.saved, got) {
		return failf("digest of the snapshot", "%s is none of %v%s", got, l.saved, l.diffWithTwin())
	}
	l.saved = []string{got}
	return l.copyToTwin()
}

var emptyDigest = strings.Repeat("0", 40)

func (l *life) copyToTwin() error {
	if l.twin == nil {
		return nil
	}
	l.reloaded = true
	if err := l.follow(l.twin); err != nil {
		return err
	}
	if err := l.waitInSync(l.twin); err != nil {
		return err
	}
	_, err := l.twin.do("REPLICAOF", "NO", "ONE")
	return err
}

// killBusy sends the waiting commands and kills the master after the given number of replies. The master must then have the data as they
// were after one of the remaining commands.
func (l *life) killBusy(replies int) error {
	steps := l.pending
	l.pending = nil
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
	l.w.kill(l.master)
	if err := l.restart(); err != nil {
		return err
	}
	if !l.hasAOF() {
		return l.checkSnapshot()
	}
	if l.twin == nil {
		return nil
	}
	return l.matchPrefix(steps, replies)
}

// matchPrefix sends the commands to the twin one by one until it has the master's data. With everysec, a command may be lost though it was
// answered.
func (l *life) matchPrefix(steps []step, least int) error {
	want, err := l.master.digest()
	if err != nil {
		return err
	}
	if l.master.args["appendfsync"] == "everysec" {
		least = 0
	}
	for sent := 0; ; steps = steps[1:] {
		if sent >= least {
			if got, err := l.twin.digest(); err != nil || got == want {
				return err
			}
		}
		if len(steps) == 0 {
			return failf("digest after a busy restart", "no prefix of the commands leads to these data%s", l.diffWithTwin())
		}
		commands := steps[0].commands()
		if _, err := l.twin.pipeline(commands); err != nil {
			return err
		}
		sent += len(commands)
	}
}
