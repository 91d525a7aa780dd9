package clusteradmin

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"strconv"
	"time"

	"redislab/node/base/bilingual"
	"redislab/node/redis/slot"
	"redislab/node/redis/version"
)

// Migration has the steps that move slots from one master to another: Open, optionally Migrate, and Finish.
type Migration struct {
	From, To       Node
	Slots          []int
	KeysPerMigrate int           // keys in one MIGRATE; 0 means 10, as in redis-cli
	Timeout        time.Duration // of one MIGRATE; 0 means a minute, as in redis-cli

	// BeforeReplace is called if the target has one of the keys already, and may refuse with an error. If nil, such keys are replaced.
	BeforeReplace func(db int, keys []string) error
}

// AllKeys makes Migrate move all keys.
const AllKeys = -1

// SetSlots sends CLUSTER SETSLOT for each of the slots.
func (n Node) SetSlots(ctx context.Context, slots []int, state ...string) error {
	err := n.sendSetSlots(ctx, slots, state)
	isAssignment := len(state) == 2 && state[0] == "NODE"
	if !isAssignment || !isUnconfirmed(err) {
		return err
	}
	// When a shard loses its last slot, its nodes may follow the new owner before they confirm the command.
	if n.hasAssigned(ctx, slots, state[1]) {
		return nil
	}
	return n.sendSetSlots(ctx, slots, state) // it doesn't wait for replicas that have left
}

// isUnconfirmed reports whether Valkey has stopped waiting for its replicas to confirm a SETSLOT.
func isUnconfirmed(err error) bool { return Refused(err, "NOREPLICAS") || Refused(err, "UNBLOCKED") }

// hasAssigned reports whether the node says that the slots are closed, and belong to a certain master.
func (n Node) hasAssigned(ctx context.Context, slots []int, ownerID string) bool {
	view, err := askOpinion(ctx, n)
	if err != nil {
		return false
	}
	owner := view.Members.Find(ownerID)
	for _, s := range slots {
		isOpen := view.me.Migrating[s] != "" || view.me.Importing[s] != ""
		if isOpen || !owner.Slots.Has(s) {
			return false
		}
	}
	return true
}

func (n Node) sendSetSlots(ctx context.Context, slots []int, state []string) error {
	var commands [][]string
	for _, s := range slots {
		commands = append(commands, setSlot(s, state...))
	}
	if n.Concurrent && n.Version.Behaves(version.Valkey80) {
		return sideBySide(ctx, n, commands)
	}
	atOnce := max(len(commands), 1)
	if n.Version.Behaves(version.Valkey80) { // each command waits for the replicas, and a pipeline has one time limit for all
		atOnce = 8
	}
	for some := range slices.Chunk(commands, atOnce) {
		if err := n.run(ctx, some...); err != nil {
			return err
		}
	}
	return nil
}

// Open marks the slots as importing on the target and migrating on the source, unless Check fails.
func (m Migration) Open(ctx context.Context) error {
	if err := m.Check(ctx); err != nil {
		return err
	}
	if err := m.To.SetSlots(ctx, m.Slots, "IMPORTING", m.From.ID); err != nil {
		return err
	}
	return m.From.SetSlots(ctx, m.Slots, "MIGRATING", m.To.ID)
}

// Migrate moves up to count keys, database by database, and returns how many it moved.
func (m Migration) Migrate(ctx context.Context, count int) (int, error) {
	found, err := m.movableKeys(ctx)
	if err != nil {
		return 0, err
	}
	moved := 0
	for _, k := range found {
		for count == AllKeys || moved < count {
			size := cmp.Or(m.KeysPerMigrate, 10)
			if count != AllKeys {
				size = min(size, count-moved)
			}
			n, err := m.migrateKeys(ctx, k.slot, k.db, size)
			if moved += n; err != nil {
				return moved, err
			}
			if n == 0 {
				break
			}
		}
	}
	return moved, nil
}

// migrateKeys moves up to size keys that a slot has in a database, and returns how many it moved.
func (m Migration) migrateKeys(ctx context.Context, number, db, size int) (int, error) {
	from := m.From.In(db)
	found, err := from.Do(ctx, cluster("GETKEYSINSLOT", strconv.Itoa(number), strconv.Itoa(size))...)
	keys := found.Strings()
	if err != nil || len(keys) == 0 {
		return 0, err
	}
	migrate := func(options ...string) error {
		timeout := fmt.Sprint(cmp.Or(m.Timeout, time.Minute).Milliseconds())
		command := []string{"MIGRATE", m.To.Host, strconv.Itoa(m.To.Port), "", strconv.Itoa(db), timeout}
		return from.run(ctx, slices.Concat(command, options, m.To.Auth, []string{"KEYS"}, keys))
	}
	if m.BeforeReplace == nil {
		err = migrate("REPLACE")
	} else if err = migrate(); Refused(err, "BUSYKEY") {
		if err = m.BeforeReplace(db, keys); err == nil {
			err = migrate("REPLACE")
		}
	}
	if err != nil {
		return 0, err
	}
	return len(keys), nil
}

// Condition returns what is left to wait for.
type Condition = func(context.Context) ([]bilingual.Text, error)

// Finish moves the remaining keys, assigns the slots to the target and tells the other masters. It returns how many keys it moved.
// await must call its condition until that fails or has nothing left to wait for.
func (m Migration) Finish(ctx context.Context, await func(context.Context, Condition) error, otherMasters func() []Node) (int, error) {
	moved, err := m.Migrate(ctx, AllKeys)
	if err != nil {
		return moved, err
	}
	if err := await(ctx, m.epochRisks); err != nil {
		return moved, err
	}
	// The source deletes whatever it still has, and a command that copies between databases can add keys to a migrating slot.
	for late := -1; late != 0; {
		late, err = m.Migrate(ctx, AllKeys)
		if moved += late; err != nil {
			return moved, err
		}
	}
	// Tell the target first. Otherwise the source would send clients to a master that doesn't know yet that it owns the slot.
	if err := m.assignToTarget(ctx); err != nil {
		return moved, err
	}
	for _, n := range append([]Node{m.From}, otherMasters()...) {
		err := n.SetSlots(ctx, m.Slots, "NODE", m.To.ID)
		// A master that has lost its last slot already knows, and now replicates the target.
		if err != nil && !IsReplicaNow(err) {
			return moved, err
		}
	}
	return moved, await(ctx, m.confirm)
}

// IsReplicaNow reports whether a node has refused SETSLOT because it has become a replica.
func IsReplicaNow(err error) bool {
	return Refused(err, "LOADING") || Refused(err, "use SETSLOT only with")
}

// assignToTarget makes the target the master of all the slots at the same moment. A master tells every node when it takes over a slot that it was
// importing. To announce all slots at once, assignToTarget ends the import of every slot but the last before the target takes it over.
//
// Valkey takes the slots one by one. Its SETSLOT waits for the replicas, and in a transaction that makes Valkey 8.0.1 crash.
func (m Migration) assignToTarget(ctx context.Context) error {
	if len(m.Slots) == 1 || m.To.Version.Behaves(version.Valkey80) {
		return m.To.SetSlots(ctx, m.Slots, "NODE", m.To.ID)
	}
	commands := [][]string{{"MULTI"}}
	for i, s := range m.Slots {
		if i < len(m.Slots)-1 {
			commands = append(commands, setSlot(s, "STABLE"))
		}
		commands = append(commands, setSlot(s, "NODE", m.To.ID))
	}
	return m.To.run(ctx, append(commands, []string{"EXEC"})...)
}

// Seize gives the node a slot that has no master or several, and moves no keys. The other masters give the slot up first,
// because a master that loses a slot by gossip deletes its keys.
func (n Node) Seize(ctx context.Context, s int, otherMasters []Node) error {
	for _, o := range slices.Concat(otherMasters, []Node{n}) {
		_ = o.run(ctx, cluster("DELSLOTS", strconv.Itoa(s)), setSlot(s, "NODE", n.ID)) // DELSLOTS fails for an unassigned slot
		if err := o.run(ctx, setSlot(s, "NODE", n.ID)); err != nil {
			return err
		}
	}
	return n.run(ctx, cluster("BUMPEPOCH"))
}

func setSlot(s int, state ...string) []string {
	return append(cluster("SETSLOT", strconv.Itoa(s)), state...)
}

// SlotNumbers lists the slots in the ranges, in ascending order.
func SlotNumbers(rs []slot.Range) []int {
	var set slot.Set
	for _, r := range rs {
		set.Add(max(r.First, 0), min(r.Last, slot.Count-1))
	}
	var out []int
	for _, r := range set.Ranges() {
		for n := r.First; n <= r.Last; n++ {
			out = append(out, n)
		}
	}
	return out
}

// SlotRanges joins slots into ranges.
func SlotRanges(slots []int) []slot.Range {
	var set slot.Set
	for _, n := range slots {
		set.Add(n, n)
	}
	return set.Ranges()
}
