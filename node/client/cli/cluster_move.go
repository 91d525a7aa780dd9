package cli

import (
	"cmp"
	"context"
	"fmt"
	"strings"
	"time"

	"redislab/node/base/bilingual"
	"redislab/node/client/clusteradmin"
	"redislab/node/resp"
)

// migration returns the move of one slot. Like redis-cli, the manager opens one at a time, so an interruption leaves at most one open.
func (m *clusterManager) migration(s int, from, to *clusterMember) clusteradmin.Migration {
	move := clusteradmin.Migration{From: from.admin, To: to.admin, Slots: []int{s},
		KeysPerMigrate: m.cluster.pipeline, Timeout: time.Duration(m.cluster.timeoutMillis) * time.Millisecond}
	move.To.Host, move.To.Port = to.addr.host, to.addr.port
	if !m.cluster.replace {
		move.BeforeReplace = func(db int, keys []string) error { return m.requireEqualValues(from, to, db, keys) }
	}
	return move
}

// moveSlot moves a slot with its keys, and returns how many keys it had.
func (m *clusterManager) moveSlot(s int, from, to *clusterMember) (keys int, err error) {
	move := m.migration(s, from, to)
	if err := move.Open(m.ctx); err != nil {
		return 0, err
	}
	from.Slots.Remove(s)
	to.Slots.Add(s, s)
	return move.Finish(m.ctx, m.awaitCondition, func() []clusteradmin.Node { return adminNodes(without(m.masters(), from, to)) })
}

// moveKeys moves only the keys of a slot.
func (m *clusterManager) moveKeys(s int, from, to *clusterMember) (keys int, err error) {
	return m.migration(s, from, to).Migrate(m.ctx, clusteradmin.AllKeys)
}

// moveAndPrint calls moveSlot or moveKeys, and prints a line with a dot for each key.
func (m *clusterManager) moveAndPrint(s int, from, to *clusterMember, move func(s int, from, to *clusterMember) (int, error)) error {
	fmt.Fprintf(m.env.Stdout, "Moving slot %d from %s to %s: ", s, from.addr, to.addr)
	keys, err := move(s, from, to)
	fmt.Fprintln(m.env.Stdout, strings.Repeat(".", keys))
	return err
}

func (m *clusterManager) awaitCondition(ctx context.Context, check clusteradmin.Condition) (err error) {
	var missing []bilingual.Text
	if !m.poll(joinTimeout, func() bool {
		missing, err = check(ctx)
		return err != nil || len(missing) == 0
	}) {
		return m.fail("\n[ERR] %s. Check the cluster bus, then run --cluster fix.", missing[0].En)
	}
	return err
}

// requireEqualValues fails unless replacing the target's keys loses nothing.
func (m *clusterManager) requireEqualValues(from, to *clusterMember, db int, keys []string) error {
	const advice = "Delete the wrong copy and run --cluster fix, or add --cluster-replace to overwrite the target's keys."
	m.printColored(colorWarning, "\n*** Target key exists\n*** Checking key values on both nodes...")
	for _, key := range keys {
		a, err1 := from.admin.In(db).Do(m.ctx, "DEBUG", "DIGEST-VALUE", key)
		b, err2 := to.admin.In(db).Do(m.ctx, "DEBUG", "DIGEST-VALUE", key)
		if err := cmp.Or(err1, err2); err != nil {
			return m.fail("*** Value check failed!\n%s\n%s", err, advice)
		}
		if a.Raw() != b.Raw() && strings.Trim(a.Raw(), "0") != "" { // zeros: the key has just moved
			name := resp.Quote(key)
			if db != 0 {
				name += fmt.Sprint(" in database ", db)
			}
			return m.fail("*** The key %s has different values on %s and %s.\n%s", name, from.addr, to.addr, advice)
		}
	}
	m.printColored(colorWarning, "*** Replacing target keys...")
	return nil
}
