package wiretest

import (
	"fmt"
	"strings"
	"testing"

	"redislab/node/redis/version"
	"redislab/node/testkit/recording"
	"redislab/node/testkit/testset"
)

// "b" is in slot 3300 of the first node, "user1000" in slot 3443. The second node has "a" and the cursor "0".
func TestClusterScanLikeValkey(t *testing.T) {
	t.Parallel()
	c := pairCase{script: `
		set b 1
		rpush user1000 1
		A| set a 1
		clusterscan
		clusterscan 0
		A| clusterscan 0
		A| clusterscan 0-{06S}-0
		clusterscan 0-{06S}-0
		clusterscan stale-{b}-77777 type string
		clusterscan 0-{b}-0 match u* count 100
		A| clusterscan 0-{0}-0

		# one slot
		A| clusterscan 0 slot 3300
		A| clusterscan 0 slot 16383
		A| clusterscan 0 match {b}*
		A| clusterscan 0 match b
		A| clusterscan 0 match ""
		A| clusterscan 0 match *{b}
		A| clusterscan 0 match {}{b}*
		A| clusterscan 0 match {b?}
		A| clusterscan 0 match b match *
		A| clusterscan 0 match b slot 1
		clusterscan 0-{b}-0 slot 3300
		clusterscan 0-{06S}-0 slot 0
		clusterscan 0-{b}-0 match b
		clusterscan 0-{b}-0 match a
		clusterscan 0-{b}-0 match a slot 3300
		clusterscan 0-{user1000}-0 match b

		# errors
		clusterscan b
		clusterscan 0-{b}
		clusterscan 0-{b}-
		clusterscan 0-{b}--1
		clusterscan 0-{b}-x
		clusterscan 0-{b}-18446744073709551616
		clusterscan 0-{b}-0 slot 1
		clusterscan b slot 1 slot 1
		clusterscan b slot 16384
		clusterscan b slot x
		clusterscan b slot
		clusterscan b count 0
		clusterscan b type x
		clusterscan b novalues
		clusterscan b noscores
		scan 0 slot 1

		# the cursor is routed like a key, but needs no permission
		command getkeys clusterscan 0
		acl setuser default resetkeys ~x
		clusterscan 0-{b}-0 slot 3300
		A| cluster setslot 3300 importing $1
		cluster setslot 3300 migrating $2
		clusterscan 0-{b}-0
		A| asking
		A| clusterscan 0-{b}-0
	`}
	c.compareWith(t, version.Valkey91, recording.OpenOf(t, version.Valkey91))
}

func TestClusterScanNeedsACluster(t *testing.T) {
	t.Parallel()
	n := startNodeOfVersion(t, version.All, t.TempDir())
	dialCompat(t, n.Addr().String()).checkStep(t, "clusterscan 0", "cluster support disabled")
}

func TestClusterScanFindsAllKeysDespiteAFailover(t *testing.T) {
	testset.All.Only(t)
	t.Parallel()
	eachKind(t, version.Valkey91, func(t *testing.T, start func() *clusterMember) {
		members := []*clusterMember{start(), start(), start()}
		master, replica := members[0], members[2]
		formShards(t, members, 2, master)
		onOwner := func(words ...any) any {
			for _, m := range members {
				if reply, err := m.c.Do(t.Context(), words...).Result(); err == nil {
					return reply
				}
			}
			t.Fatalf("no node serves %v", words)
			return nil
		}
		missing := map[any]bool{}
		for i := range 600 {
			key := fmt.Sprint(strings.Repeat("{06S}", i%2), i) // half of them in slot 0
			missing[key] = true
			onOwner("set", key, 1)
		}
		for calls, cursor := 0, any("0"); calls == 0 || cursor != "0"; calls++ {
			if calls == 5 {
				replica.do("cluster", "failover")
				master.awaitRole(replica)
				awaitHealth(t, members)
			}
			reply := onOwner("clusterscan", cursor).([]any)
			cursor = reply[0]
			for _, key := range reply[1].([]any) {
				delete(missing, key)
			}
		}
		replica.awaitRole(nil)
		if len(missing) > 0 {
			t.Errorf("the scan missed %v", missing)
		}
	})
}
