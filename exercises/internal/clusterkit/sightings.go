package clusterkit

import (
	"context"
	"fmt"
	"slices"
	"sync"

	"redislab/exercises/kit"
	"redislab/exercises/kit/expect"
	"redislab/lab"
	"redislab/lab/view"
)

// Sighting is a check of a command that leaves no trace in the data. Where the lab can't see the command's key, the
// check falls back on the node's counter, and its name leaves the key out. A step lists both the role and the check.
type Sighting struct {
	Role  kit.Role // the part of the check's name that says what the lab has seen
	Check kit.Check
}

func sightingRole(name, goal string) kit.Role {
	none := func(context.Context, *kit.Run) ([]string, error) { return nil, nil } // only the check sets it
	return kit.Role{Name: name, Default: goal, Candidates: none}
}

func setSighting(r *kit.Run, role kit.Role, seen string) { kit.Key[string](role.Name).Set(r, seen) }

// Read expects a node to run a GET or MGET of a key during the step. With the node "", any node will do.
// The step's other checks must not send these commands.
func Read(roleName, node, key string) Sighting {
	role := sightingRole(roleName, "GET "+key)
	name := kit.Textf("%s has run your %s", "%s 执行了你的 %s", node, role.String())
	counted := expect.Called(node, "get", 1)
	if node == "" {
		name = kit.Textf("a node has run your %s", "有节点执行了你的 %s", role.String())
		counted = expect.CalledOnAny("get")
	}
	logVal := kit.Key[*readLog]("log of " + roleName)
	c := expect.That(name.En, name.Zh, func(ctx context.Context, r *kit.Run) (string, error) {
		log, err := logVal.Get(r)
		if err != nil {
			return "", err
		}
		read, isBlind := log.find(r.Expand(node))
		switch {
		case read.isOfKey:
			setSighting(r, role, read.command+" "+key)
			log.stop()
			return citeRead(ctx, r, read, key), nil
		case read.node != "":
			return "", r.Errorf("%s has run a %s, but not of %s", "%s 执行了 %s，但读的不是 %s", read.node, read.command, key)
		case !isBlind:
			return "", r.Errorf("no GET of %s has got through yet", "还没有对 %s 的 GET 被执行", key)
		}
		seen, err := counted.Probe(ctx, r)
		if err == nil {
			setSighting(r, role, "GET")
		}
		return seen, err
	})
	c.Begin = expect.Sequence(counted.Begin, func(_ context.Context, r *kit.Run) error {
		if earlier, err := logVal.Get(r); err == nil {
			earlier.stop()
		}
		setSighting(r, role, role.Default)
		logVal.Set(r, startReadLog(r, key))
		return nil
	})
	return Sighting{role, c.In(expect.SyncWithin).Once()}
}

// citeRead shows that the node has the key. Reading the value would count as the learner's read in other checks.
func citeRead(ctx context.Context, r *kit.Run, read keyRead, key string) string {
	seen := r.Say("MONITOR on %s showed %s %s", "%s 的 MONITOR 显示了 %s %s", read.node, read.command, key)
	if expect.Holds(ctx, r, KeyOn(read.node, key)) { // otherwise it has gone since, which the step's needs report
		r.Cite(ctx, "", r.Say("MONITOR showed your %s", "MONITOR 显示了你的 %s", read.command))
	}
	return seen
}

// keyRead is a read that a node has run.
type keyRead struct {
	node, command string
	isOfKey       bool
}

// readLog collects the reads of one step.
type readLog struct {
	stop func()

	mu     sync.Mutex
	reads  []keyRead // each only once
	missed []string  // the nodes whose commands the lab may have missed
}

func startReadLog(r *kit.Run, key string) *readLog {
	log := new(readLog)
	log.stop = Monitor{
		Heard: func(_ context.Context, n *lab.Node, args []string) {
			if args[0] == "GET" || args[0] == "MGET" {
				log.addRead(keyRead{n.ID(), args[0], slices.Contains(args[1:], key)})
			}
		},
		Missed: log.addMiss,
	}.Start(r)
	return log
}

func (l *readLog) addRead(read keyRead) {
	l.mu.Lock()
	defer l.mu.Unlock()
	if !slices.Contains(l.reads, read) {
		l.reads = append(l.reads, read)
	}
}

func (l *readLog) addMiss(n *lab.Node) {
	l.mu.Lock()
	defer l.mu.Unlock()
	if !slices.Contains(l.missed, n.ID()) {
		l.missed = append(l.missed, n.ID())
	}
}

// find returns a read on a node, or on any if that is "". It prefers a read of the key. isBlind means that the lab may
// have missed one.
func (l *readLog) find(node string) (found keyRead, isBlind bool) {
	l.mu.Lock()
	defer l.mu.Unlock()
	isAsked := func(id string) bool { return node == "" || id == node }
	for _, read := range l.reads {
		if isAsked(read.node) && !found.isOfKey {
			found = read
		}
	}
	return found, slices.ContainsFunc(l.missed, isAsked)
}

// MovedReply expects a node to answer a command for a key's slot with MOVED during the step. The lab sees the slot only
// in replies to the learner's lines, not in those to their own clients.
func MovedReply(roleName, node, key string) Sighting {
	slot := view.SlotOf(key)
	role := sightingRole(roleName, fmt.Sprint("MOVED ", slot))
	refused, before := expect.Refused(node, "MOVED"), kit.Key[int64]("base of "+roleName)
	name := kit.Textf("%s has refused your command with %s", "%s 用 %s 拒绝了你的命令", node, role.String())
	c := refused.Named(name.En, name.Zh)
	c.Begin = expect.Sequence(refused.Begin, func(ctx context.Context, r *kit.Run) error {
		count, err := countMoved(ctx, r, node)
		before.Set(r, count)
		setSighting(r, role, role.Default)
		return err
	})
	c.Probe = func(ctx context.Context, r *kit.Run) (string, error) {
		seen, err := refused.Probe(ctx, r)
		if err != nil {
			return seen, err
		}
		replies := slices.DeleteFunc(r.Redirects(), func(reply view.Redirect) bool { return reply.Ask })
		if slices.ContainsFunc(replies, func(reply view.Redirect) bool { return reply.Slot == slot }) {
			setSighting(r, role, role.Default)
			return seen, nil
		}
		if len(replies) > 0 {
			count, err := countMoved(ctx, r, node)
			if err != nil {
				return "", err
			}
			if count-before.Or(r, 0) <= int64(len(replies)) { // the lab has seen them all
				return "", r.Errorf("your MOVED was for slot %d, but %s is in slot %d",
					"你得到的 MOVED 针对槽 %d，而 %s 在槽 %d", replies[0].Slot, key, slot)
			}
		}
		setSighting(r, role, "MOVED")
		return seen, nil
	}
	return Sighting{role, c}
}

func countMoved(ctx context.Context, r *kit.Run, node string) (int64, error) {
	n, err := r.Node(node)
	if err != nil {
		return 0, err
	}
	return r.Lab.Parts().Clients.Errors(ctx, n.Part(), "MOVED")
}
