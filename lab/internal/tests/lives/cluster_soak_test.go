package lives

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/redis/go-redis/v9"

	"redislab/lab"
	"redislab/lab/backend/netfault"
	"redislab/lab/base/clock"
	"redislab/lab/inproc"
	"redislab/lab/view"
	"redislab/node/redis/version"
)

// clusterSoakRun is a cluster of three masters with a replica each, in simulated time. One client sends commands while slots move, replicas
// take over and nodes are killed. The twin is a single node that gets the same commands.
type clusterSoakRun struct {
	lab           *lab.Lab
	client        *redis.ClusterClient
	referenceTwin *server
	changeResult  chan error // receives the result of the move or the failover that is under way; nil without one
}

// keySlots are the slots of all keys. At first, each belongs to another master, except that the last two share one.
var keySlots = []int{0, 8000, 16000, 16383}

func runClusterSoak(t *testing.T, dir string, s soakScript) error {
	speaks := version.All
	if len(s[0]) > 1 {
		var err error
		if speaks, err = version.Parse(s[0][1]); err != nil {
			return err
		}
	}
	c := &clusterSoakRun{lab: lab.Run(t, lab.Cluster(3, 1, lab.Set("speaks", speaks.String()), lab.Set("rdb-key-save-delay", "2000"),
		lab.Set("cluster-node-timeout", "5000"), lab.Set("appendonly", "yes"),
		lab.Set("appendfsync", "always"), lab.Set("enable-debug-command", "yes"), lab.Set("repl-diskless-sync-delay", "0")), inproc.Sim())}
	c.client = c.lab.ClusterClient()
	w := &simulatedHost{net: netfault.NewMemory(clock.Wall{}, 1)}
	c.referenceTwin = &server{name: "twin", version: speaks, dir: dir, directives: commonDirectives()}
	if err := w.start(c.referenceTwin); err != nil {
		return err
	}
	defer w.kill(c.referenceTwin)
	for i, line := range s[1:] {
		if err := c.runStep(t.Context(), line); err != nil {
			return &stepError{i + 2, line, err}
		}
	}
	return c.compareData(t.Context())
}

func (c *clusterSoakRun) runStep(ctx context.Context, s scriptStep) error {
	name, args := s.event()
	if name == "" {
		return c.sendAndCompare(ctx, s)
	}
	if len(args) != 1 && name != "check" && name != "rest" {
		return fmt.Errorf("!%s needs a number", name)
	}
	switch name {
	case "rest":
		return c.lab.Clock().Sleep(ctx, pauseDuration)
	case "check":
		return c.compareData(ctx)
	case "move", "atomic":
		return c.startSlotMove(ctx, atoiOrZero(args[0]), name == "atomic")
	case "disturb":
		return c.disturbAtomicMove(ctx, atoiOrZero(args[0]))
	case "failover":
		return c.startFailover(ctx, atoiOrZero(args[0]))
	case "kill":
		return c.killAndRestart(ctx, atoiOrZero(args[0]))
	}
	return fmt.Errorf("there is no event !%s in a cluster", name)
}

// sendAndCompare sends a command to the cluster and to the twin. It only compares whether both succeed: replies of go-redis have other types.
func (c *clusterSoakRun) sendAndCompare(ctx context.Context, s scriptStep) error {
	for _, words := range s.commands() {
		args := make([]any, len(words))
		for i, w := range words {
			args[i] = w
		}
		err := c.sendUntilAccepted(ctx, args)
		want, twinErr := c.referenceTwin.conn.do(words...)
		if twinErr != nil {
			return twinErr
		}
		if errors.Is(err, redis.Nil) {
			err = nil
		}
		if (err == nil) != (want.Err() == nil) {
			return failf("reply to "+words[0], "the cluster says %v, the twin %.200s", err, want)
		}
	}
	return nil
}

// sendUntilAccepted sends a command until a node accepts it. While a slot moves or a replica takes over, two nodes may send the client back and
// forth more often than it follows.
func (c *clusterSoakRun) sendUntilAccepted(ctx context.Context, args []any) error {
	var err error
	_ = pollUntilOK(func() error {
		err = c.client.Do(ctx, args...).Err()
		for _, refusal := range []string{"MOVED ", "ASK ", "TRYAGAIN ", "CLUSTERDOWN ", "READONLY "} {
			if redis.HasErrorPrefix(err, refusal) {
				return err
			}
		}
		return nil
	})
	return err
}

// startSlotMove begins to give one of the slots to a master, key by key or atomically, while commands go on.
func (c *clusterSoakRun) startSlotMove(ctx context.Context, n int, atomic bool) error {
	if err := c.waitReady(ctx); err != nil {
		return err
	}
	slot := keySlots[n%len(keySlots)]
	to, err := c.lab.FindOwner(ctx, keySlots[n/len(keySlots)%len(keySlots)])
	if err != nil {
		return err
	}
	c.changeResult = make(chan error, 1)
	go func() {
		_, err := c.lab.MoveSlots(ctx, lab.Move{To: to.ID(), Slots: []view.Slots{{First: slot, Last: slot}}, Batch: 1, Atomic: atomic})
		c.changeResult <- err
	}()
	return nil
}

// disturbAtomicMove starts to move a slot atomically. A moment later it cancels the move, breaks its connection, or kills and restarts one
// of the two masters. The move may or may not succeed.
func (c *clusterSoakRun) disturbAtomicMove(ctx context.Context, n int) error {
	if err := c.waitReady(ctx); err != nil {
		return err
	}
	slot := keySlots[n%len(keySlots)]
	from, err := c.lab.FindOwner(ctx, slot)
	to, other := c.lab.FindOwner(ctx, keySlots[(n+1)%len(keySlots)])
	if err := errors.Join(err, other); err != nil || from == to {
		return err
	}
	if err := from.Do(ctx, "CLUSTER", "MIGRATESLOTS", "SLOTSRANGE", slot, slot, "NODE", to.ClusterID()).Err(); err != nil {
		return err
	}
	if err := c.lab.Clock().Sleep(ctx, time.Duration(n%23)*time.Millisecond); err != nil {
		return err
	}
	switch how := n % 5; how {
	case 0:
		from.Do(ctx, "CLUSTER", "CANCELSLOTMIGRATIONS") // an error means that the move is over
	case 1:
		err = to.Do(ctx, "CLIENT", "KILL", "ADDR", importClientAddr(ctx, to)).Err()
		if redis.HasErrorPrefix(err, "No such client") {
			err = nil
		}
	default:
		victim := []*lab.Node{from, to}[how%2]
		err = errors.Join(victim.Kill(), victim.Restart(ctx))
	}
	return errors.Join(err, c.lab.Clock().Sleep(ctx, maxHandoverPause), c.waitReady(ctx))
}

// maxHandoverPause is a little longer than the source of an atomic move waits for the target to take over.
const maxHandoverPause = 11 * time.Second

// importClientAddr returns the address from which a node gets an import.
func importClientAddr(ctx context.Context, n *lab.Node) string {
	for line := range strings.Lines(n.Client().ClientList(ctx).Val()) {
		if strings.Contains(line, " flags=i ") {
			return strings.TrimPrefix(strings.Fields(line)[1], "addr=")
		}
	}
	return "none:0"
}

// waitForChange waits until the move or failover that is under way has ended.
func (c *clusterSoakRun) waitForChange() error {
	if c.changeResult == nil {
		return nil
	}
	err := <-c.changeResult
	c.changeResult = nil
	if err != nil {
		err = failf("no change", "%v", err)
	}
	return err
}

// startFailover begins to replace a master by its replica, while commands go on.
func (c *clusterSoakRun) startFailover(ctx context.Context, n int) error {
	if err := c.waitReady(ctx); err != nil {
		return err
	}
	key := view.KeyIn(keySlots[n%len(keySlots)])
	old, err := c.lab.FindOwner(ctx, view.SlotOf(key))
	if err != nil {
		return err
	}
	replicas, err := c.lab.Parts().Fleet.FindReplicas(ctx, old.Part())
	if err != nil || len(replicas) == 0 {
		return err
	}
	if err := errors.Join(c.lab.Clock().Sleep(ctx, voteLifetime), c.waitSameEpoch(ctx)); err != nil {
		return err
	}
	c.changeResult = make(chan error, 1)
	go func() {
		err := c.lab.Node(replicas[0].ID()).Do(ctx, "CLUSTER", "FAILOVER").Err()
		if err == nil {
			_, err = c.lab.WaitMasterOf(ctx, key, old)
		}
		c.changeResult <- err
	}()
	return nil
}

// voteLifetime is how long a replica relies on the votes of its last election: four times the node timeout. If it takes over again before
// that, it claims the slots with the old epoch, in Redis too, and the other master wins them back.
const voteLifetime = 21 * time.Second

// waitSameEpoch waits until all nodes know the latest epoch. A master takes a new epoch for itself when it gets a slot. A replica that has
// not heard of that could be elected with the same epoch, and the old master would win the slots back, in Redis too.
func (c *clusterSoakRun) waitSameEpoch(ctx context.Context) error {
	return pollUntilOK(func() error {
		epochs := map[string]bool{}
		for _, n := range c.lab.Nodes() {
			info, err := n.Do(ctx, "CLUSTER", "INFO").Text()
			if err != nil {
				return err
			}
			_, epoch, _ := strings.Cut(info, "cluster_current_epoch:")
			epoch, _, _ = strings.Cut(epoch, "\r")
			epochs[epoch] = true
		}
		if len(epochs) > 1 {
			return failf("epochs", "%v", slices.Sorted(maps.Keys(epochs)))
		}
		return nil
	})
}

// killAndRestart ends a node and starts it again from its files, before anybody takes its place.
func (c *clusterSoakRun) killAndRestart(ctx context.Context, n int) error {
	if err := c.waitReady(ctx); err != nil {
		return err
	}
	nodes := c.lab.Nodes()
	node := nodes[n%len(nodes)]
	if err := node.Kill(); err != nil {
		return err
	}
	if err := node.Restart(ctx); err != nil {
		return err
	}
	return c.waitReady(ctx)
}

func (c *clusterSoakRun) waitReady(ctx context.Context) error {
	if err := c.waitForChange(); err != nil {
		return err
	}
	return c.lab.WaitReady(ctx)
}

// compareData compares the keys of all masters with the twin's, and each replica with its master.
func (c *clusterSoakRun) compareData(ctx context.Context) error {
	if err := c.waitReady(ctx); err != nil {
		return failf("not ready", "%v", err)
	}
	got := map[string]string{}
	for _, n := range c.lab.Nodes() {
		role, err := n.Role(ctx)
		if err != nil {
			return err
		}
		if role != view.Master {
			continue
		}
		mine, err := keyDigestsOf(ctx, n)
		if err != nil {
			return err
		}
		if stored := countStoredKeys(ctx, n); stored != len(mine) {
			return failf("hidden keys", "%s stores %d keys and lists %d", n.ID(), stored, len(mine))
		}
		for key := range mine {
			if _, twice := got[key]; twice {
				return failf("a key of two masters", "%s", key)
			}
		}
		maps.Copy(got, mine)
		if err := c.checkReplicas(ctx, n); err != nil {
			return err
		}
	}
	want := c.referenceTwin.keyDigests(0)
	if maps.Equal(got, want) {
		return nil
	}
	var keys []string
	for key := range want {
		if got[key] != want[key] {
			keys = append(keys, key)
		}
	}
	for key := range got {
		if _, ok := want[key]; !ok {
			keys = append(keys, key+" (deleted)")
		}
	}
	slices.Sort(keys)
	return failf("digest of the cluster", "these keys differ from the twin's: %s", strings.Join(keys, ", "))
}

func (c *clusterSoakRun) checkReplicas(ctx context.Context, master *lab.Node) error {
	replicas, err := c.lab.Parts().Fleet.FindReplicas(ctx, master.Part())
	if err != nil {
		return err
	}
	want := master.Do(ctx, "DEBUG", "DIGEST").Val()
	for _, r := range replicas {
		err := pollUntilOK(func() error {
			if got := c.lab.Node(r.ID()).Do(ctx, "DEBUG", "DIGEST").Val(); got != want {
				return failf("digest of a cluster's replica", "%s has %v, %s %v", r.ID(), got, master.ID(), want)
			}
			return nil
		})
		if err != nil {
			return err
		}
	}
	return nil
}

// countStoredKeys counts the node's keys, including those that an import hides.
func countStoredKeys(ctx context.Context, n *lab.Node) (count int) {
	for _, slot := range keySlots {
		count += int(n.Client().ClusterCountKeysInSlot(ctx, slot).Val())
	}
	return count
}

func keyDigestsOf(ctx context.Context, n *lab.Node) (map[string]string, error) {
	found := map[string]string{}
	keys, err := n.Do(ctx, "KEYS", "*").StringSlice()
	if err != nil || len(keys) == 0 {
		return found, err
	}
	args := []any{"DEBUG", "DIGEST-VALUE"}
	for _, key := range keys {
		args = append(args, key)
	}
	sums, err := n.Do(ctx, args...).StringSlice()
	if err != nil {
		return nil, err
	}
	for i, sum := range sums {
		found[keys[i]] = sum
	}
	return found, nil
}
