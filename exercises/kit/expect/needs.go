package expect

import (
	"context"
	"os"
	"path/filepath"
	"strings"

	"redislab/exercises/kit"
	"redislab/lab"
	"redislab/lab/view"
)

// Running returns the need that these nodes run. A node may be the placeholder of a role.
func Running(nodes ...string) kit.Need {
	return func(_ context.Context, r *kit.Run) error {
		for _, name := range nodes {
			n, err := r.Node(name)
			if err != nil {
				return err
			}
			if n.State() == view.StatePaused {
				return kit.Unmetf("%s is paused, but this step needs it", "%s 已暂停，但这一步需要它", n.ID()).
					RepairedBy(kit.AtLab("resume " + n.ID()))
			}
			if n.State() != view.StateUp {
				return notRunning(n).RepairedBy(startCommand(n))
			}
		}
		return nil
	}
}

// notRunning says that a node is down, and what its start may cost.
func notRunning(n *lab.Node) *kit.Unmet {
	unmet := kit.Unmetf("%s isn't running, but this step needs it", "%s 没有运行，但这一步需要它", n.ID())
	if _, err := os.Stat(n.Part().LogFile()); err != nil || n.Spec().Sentinel { // without a log, it has never run
		return unmet
	}
	return kit.Unmetf("%s. If it returns as a master, its replicas lose the keys that it hadn't saved",
		"%s。如果它以主节点身份恢复，它没有存盘的键在从节点上也会丢失", unmet.Why)
}

func startCommand(n *lab.Node) kit.Cmd {
	server := Either(n.Spec().Sentinel, "redis-sentinel", "redis-server")
	return kit.AtLab(server + " " + n.ID() + "/" + filepath.Base(n.ConfigFile()))
}

// NoFaults is the need that no link has a fault, and no node is paused.
func NoFaults(ctx context.Context, r *kit.Run) error {
	if faults := r.Lab.Faults(); len(faults) > 0 {
		return kit.Unmetf("the network has a fault: %s", "网络存在故障：%s", faults[0].String()).RepairedBy(kit.AtLab("heal"))
	}
	for _, n := range r.Lab.Nodes() {
		if n.State() == view.StatePaused {
			return Running(n.ID())(ctx, r)
		}
	}
	return nil
}

// Needed returns the need that a check holds. The check must not need its Begin.
func Needed(c kit.Check, otherwise *kit.Unmet) kit.Need {
	return func(ctx context.Context, r *kit.Run) error {
		_, err := c.Probe(ctx, r)
		if err == nil || strings.Contains(err.Error(), "NOAUTH") { // such a reply says nothing about the need
			return err
		}
		return otherwise
	}
}

// OfRole returns a check about the value that a role has when the check looks. Checks that only send commands to a
// node don't need it, and take the role's placeholder as the node.
func OfRole(role kit.Role, check func(value string) kit.Check) kit.Check {
	c := check(role.String())
	c.Probe = func(ctx context.Context, r *kit.Run) (string, error) { return check(role.In(r)).Probe(ctx, r) }
	if c.Begin != nil {
		c.Begin = func(ctx context.Context, r *kit.Run) error { return check(role.In(r)).Begin(ctx, r) }
	}
	if c.Lost != nil {
		c.Lost = func(r *kit.Run) bool { return check(role.In(r)).Lost(r) }
	}
	return c
}
