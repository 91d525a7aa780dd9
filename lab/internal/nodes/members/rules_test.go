package members_test

import (
	"cmp"
	"fmt"
	"testing"
	"time"

	"redislab/lab/base/lists"
	"redislab/lab/internal/nodes/members"
	"redislab/lab/internal/nodes/topology"
	"redislab/lab/internal/tests/testkit"
	"redislab/lab/view"
)

func TestSpecFor(t *testing.T) {
	for _, c := range []struct {
		topology, changes string
		role              view.Role
		master, want      string
	}{
		{"one-to-one", "", view.Replica, "node-1", "x>1, <nil>"},
		{"sentinel", "", view.SentinelRole, "node-1", "x@1, <nil>"},
		{"cluster", "", view.Master, "", "x, <nil>"},
		{"cluster", "", view.Replica, "node-2", "x>2, <nil>"},
		{"one-to-one", "", view.Master, "", "…only a cluster takes an empty node…"},
		{"one-to-one", "", view.Replica, "node-2", "…node-2 is not a master"},
		{"one-to-one", "kill node-1", view.Replica, "node-1", "…node-1 does not answer"},
		{"cluster", "", view.SentinelRole, "node-1", "…a cluster has no sentinels…"},
		{"cluster", "cut node-1 *", view.Replica, "node-1", "…a failover may replace node-1"},
		{"cluster", "spare node-7", view.Replica, "node-7", "…node-7 is not in the cluster yet…"},
	} {
		request := members.Request{ID: "x", Role: c.role, Master: c.master}
		s, err := sceneOf(t, planOf(t, c.topology), c.changes).SpecFor(request)
		testkit.Match(t, fmt.Sprint(c), testkit.List(shapeOf(s), err), c.want)
	}
}

func TestCheckRoom(t *testing.T) {
	for _, c := range []struct {
		nodes    int
		id, want string
	}{
		{249, "x", "<nil>"},
		{250, "x", "the lab has 250 nodes…"},
		{2, "node-7", "…was in use: choose another one, such as node-8"},
		{2, "endpoint", "…was in use…"},
	} {
		err := members.CheckRoom(topology.OneToMany(c.nodes-1), members.Request{ID: c.id}, []string{"node-7"})
		testkit.Match(t, fmt.Sprint(c), err, c.want)
	}
}

func TestWithPassword(t *testing.T) {
	plan := topology.Sentinel(1, 1).WithPassword("old")
	for _, s := range plan.Nodes {
		testkit.Equal(t, s.ID, members.PasswordOf(members.WithPassword(s, `a "b"`)), `a "b"`)
		testkit.Equal(t, s.ID+" without one", members.PasswordOf(members.WithPassword(s, "")), "")
		testkit.Equal(t, s.ID+" itself", members.PasswordOf(s), "old")
	}
}

func TestFulfills(t *testing.T) {
	cluster, groups := sceneOf(t, topology.Cluster(1, 1), "spare x"), sceneOf(t, twoWatchedMasters(), "")
	for _, c := range []struct {
		scene      members.Scene
		id, master string
		want       bool
	}{
		{cluster, "node-2", "node-1", true},
		{cluster, "node-1", "node-2", true}, // after a failover
		{cluster, "node-2", "x", false},
		{groups, "node-4", "node-3", true},
		{groups, "node-4", "node-1", false},
	} {
		r := members.Request{ID: c.id, Role: view.Replica, Master: c.master}
		testkit.Equal(t, fmt.Sprint(r), c.scene.Fulfills(r), c.want)
	}
}

func TestJoin(t *testing.T) {
	for changes, want := range map[string]string{
		"":                   "node-3, false, x can't take slots yet: x has not met node-1",
		"cut x node-1":       "node-3, false, x can't reach node-1 now…x has not met node-2",
		"cut x node-3":       "node-3, true, x can't reach node-3 now…",
		"kill node-2":        "fix the cluster first: slot 5461 has no master that lives",
		"open node-1 node-2": "fix the cluster first: open slots 1…",
	} {
		v := sceneOf(t, topology.Cluster(3, 0), "spare x; "+changes).View
		sponsor, err := members.Sponsor(v, "x")
		if err != nil {
			testkit.Match(t, changes, err, want)
			continue
		}
		j := members.PlanJoin(v, "x", sponsor)
		testkit.Match(t, changes, testkit.List(sponsor, j.IsHopeless(v), english(j.Notes(v))), want)
	}
}

func TestAJoinEndsWhenTheNodeServes(t *testing.T) {
	v := sceneOf(t, topology.Cluster(3, 0), "").View
	j := members.PlanJoin(v, "node-3", "node-1")
	testkit.Equal(t, "notes", english(j.Notes(v)), "")
	v.Node("node-3").Cluster.OK = false
	testkit.Match(t, "notes", english(j.Notes(v)), "…node-3 still reports cluster_state:fail")
}

func TestBans(t *testing.T) {
	var bans members.Bans
	now := time.Unix(1000, 0)
	bans.Add("a", now)
	left := testkit.List(bans.Left("a", now.Add(time.Second)), bans.Left("a", now.Add(time.Hour)), bans.Left("b", now))
	testkit.Equal(t, "left", left, "59s, 0s, 0s")
}

func TestCheckRemovable(t *testing.T) {
	for _, c := range []struct{ topology, changes, id, want string }{
		{"one-to-one", "", "node-2", "<nil>"},
		{"one-to-one", "", "node-1", "it is a master…"},
		{"one-to-one", "kill node-1", "node-2", "it may have the last copy…"},
		{"tree:1,1", "", "node-2", "node-3 replicates it"},
		{"tree:1,1", "kill node-3", "node-2", "<nil>"},
		{"cluster", "", "node-4", "<nil>"},
		{"cluster", "", "node-1", "it still has slots"},
	} {
		testkit.Match(t, fmt.Sprint(c), sceneOf(t, planOf(t, c.topology), c.changes).CheckRemovable(c.id), c.want)
	}
}

func TestHandingOver(t *testing.T) {
	for _, c := range []struct{ topology, changes, want string }{
		{"cluster", "", "<nil>"},
		{"cluster", "open node-1 node-2", "some of its slots are still moving"},
		{"cluster", "kill node-1", "it does not answer…"},
		{"cluster", "kill node-2", "its slots can't move now…"},
		{"cluster", "cut node-1 node-2", "its slots can't move now: its link to node-2 is cut"},
		{"cluster:1,1", "", "no other master could take its slots"},
		{"cluster:3,1", "keys node-5", "its replica node-5 still has keys"},
	} {
		v := sceneOf(t, planOf(t, c.topology), c.changes).View
		err := cmp.Or(members.CheckCanGiveSlots(v, "node-1"), members.CheckReplicasAreEmpty(v, "node-1"))
		testkit.Match(t, fmt.Sprint(c), err, c.want)
	}
}

func TestShares(t *testing.T) {
	shares, err := members.Shares(sceneOf(t, topology.Cluster(3, 2), "").View, "node-1")
	testkit.Match(t, "shares", testkit.List(shares, err),
		"[{node-2 [0-2729] [node-…]} {node-3 [2730-5460] [node-…]}], <nil>")
}

func TestElectionWarnings(t *testing.T) {
	for _, c := range []struct{ topology, id, want string }{
		{"cluster:4,0", "node-1", ""},
		{"cluster:3,1", "node-1", "too few masters are left for an election (2, 3 needed)…"},
		{"cluster:2,1", "node-3", ""}, // a replica changes nothing about that
	} {
		warnings := members.ElectionWarnings(sceneOf(t, planOf(t, c.topology), "").View, c.id)
		testkit.Match(t, fmt.Sprint(c), english(warnings), c.want)
	}
}

func TestRemovingSentinels(t *testing.T) {
	for _, c := range []struct {
		plan          topology.Plan
		changes, want string
	}{
		{topology.Sentinel(3, 1), "", "[mymaster], <nil>, "},
		{topology.Sentinel(2, 1), "", "[mymaster], <nil>, …quorum of mymaster (1, 2 needed)…SET mymaster quorum 1`"},
		{topology.Sentinel(1, 1), "", "[mymaster], it is the last sentinel…"},
		{topology.Sentinel(3, 1), "kill sentinel-1", "[mymaster], <nil>, "},
		{topology.Sentinel(3, 1), "kill sentinel-2", "[mymaster], …while sentinel-2 is down…"},
		{twoWatchedMasters(), "", "[a b], <nil>, too few sentinels are left for the quorum of b (2, 3 needed)…"},
		{twoWatchedMasters(), "kill node-4", "[a b], …while node-4 is down…"},
	} {
		s := sceneOf(t, c.plan, c.changes)
		names := lists.Map(s.WatchedGroups("sentinel-1"), func(g view.Group) string { return g.Name })
		got := testkit.List(names, s.CheckSentinelRemovable("sentinel-1", c.plan), english(s.QuorumWarnings("sentinel-1")))
		testkit.Match(t, shapeOf(c.plan.Nodes...)+": "+c.changes, got, c.want)
	}
}
