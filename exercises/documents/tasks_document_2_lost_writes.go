package documents

import (
	"context"
	"fmt"
	"time"

	"github.com/redis/go-redis/v9"

	"redislab/exercises/internal/clusterkit"
	"redislab/exercises/internal/program"
	"redislab/exercises/kit"
	"redislab/exercises/kit/expect"
	"redislab/lab"
	"redislab/lab/view"
)

// ordersKey is a counter in the one shard that the lab hasn't failed over.
const ordersKey = "lab:orders"

// What the order counter saw at the latest change of master that lost writes. The ending shows the numbers.
const (
	ordersLoser  kit.Key[string] = "orders-loser" // the old master
	ordersWinner kit.Key[string] = "orders-winner"
	ordersBefore kit.Key[int64]  = "orders-before"
	ordersAfter  kit.Key[int64]  = "orders-after"
)

// lostOrdersTask: the learner makes a failover lose writes that a program had got acknowledged.
func lostOrdersTask() kit.Step {
	master := clusterkit.OwnerRole("orders-master", node2, view.SlotOf(ordersKey))
	replica := clusterkit.ReplicaRole("orders-replica", node6, master)
	bystander := clusterkit.OtherMasterRole("orders-bystander", node1, master)
	id := master.String()
	isolate, heal := kit.AtLab("isolate "+id), kit.AtLab("heal")
	election := kit.AtLab("wait 50s") // two masters may take over twice the node timeout to agree
	handOver, moment := cli(replica.String(), "cluster failover"), kit.AtLab("wait 3s")
	return safeEnd{}.of(kit.Step{
		Name:     "task",
		Roles:    following(master, replica, bystander),
		Needs:    healthyCluster(needReplicaForSlotOf(ordersKey)),
		Do:       expect.Sequence(awaitReplicasInSync, countOrders(master)),
		Commands: []kit.Cmd{isolate, election, heal},
		Checks:   []kit.Check{expectOrdersLost(), expectOrdersLoserBack()},
		OtherRoutes: []kit.Route{{Name: "lagging-replica", Commands: []kit.Cmd{
			kit.AtLab("isolate " + id + " replication"), moment, kit.AtLab("kill " + id),
			election, heal, program.Server(id),
		}}},
		Pitfalls: []kit.Pitfall{
			{Name: "orderly-failover", Commands: []kit.Cmd{handOver}},
			{Name: "deleted", Commands: []kit.Cmd{moment, cli(id, "del "+ordersKey), handOver}},
			{Name: "healed-too-soon", Commands: []kit.Cmd{isolate, moment, heal}},
			{Name: "never-healed", Commands: []kit.Cmd{isolate, election}},
			{Name: "another-master", Commands: []kit.Cmd{kit.AtLab("isolate " + bystander.String()), election, heal}},
		},
	})
}

// countOrders starts the program, which runs until the lesson is left.
func countOrders(master kit.Role) expect.Action {
	return func(ctx context.Context, r *kit.Run) error {
		const interval, timeout = 500 * time.Millisecond, 2 * time.Second
		ordersLoser.Set(r, "")
		ordersBefore.Set(r, 0)
		ordersAfter.Set(r, 0)
		counter := &orderCounter{target: master.In(r)}
		if err := counter.add(ctx, r); err != nil {
			return err
		}
		expect.WriteEvery(r, interval, timeout, func(ctx context.Context, _ int) error { return counter.add(ctx, r) })
		return nil
	}
}

// orderCounter increments ordersKey. Like a cluster client, it keeps its master until that fails or redirects it.
// The lab's cluster client won't do, since it may get its slot map from the node that has left.
type orderCounter struct {
	target     string
	lastMaster string // the node that sent lastReply
	lastReply  int64
	lastOffset int64 // of lastMaster, just after that write
}

func (c *orderCounter) add(ctx context.Context, r *kit.Run) error {
	if c.target == "" {
		owner, err := expect.SlotOwner(ctx, r, view.SlotOf(ordersKey))
		if err != nil || owner.Node == "" {
			return err
		}
		c.target = owner.Node
	}
	n, err := r.Node(c.target)
	c.target = ""
	if err != nil {
		return err
	}
	reply, history, err := addOrder(ctx, n)
	if err != nil {
		return err
	}
	// The counter also goes back if somebody changes the key. A failover is to blame only if the new master was promoted
	// before it had received the last write.
	if n.ID() != c.lastMaster && reply <= c.lastReply && history.forkedAt <= c.lastOffset {
		ordersBefore.Set(r, c.lastReply)
		ordersAfter.Set(r, reply)
		ordersWinner.Set(r, n.ID())
		ordersLoser.Set(r, c.lastMaster) // last, since checks take it to mean that the others are set
	}
	c.target, c.lastMaster, c.lastReply, c.lastOffset = n.ID(), n.ID(), reply, history.offset
	return nil
}

// masterHistory says where a master stands in the stream of replication.
type masterHistory struct {
	offset   int64
	forkedAt int64 // the first byte that it didn't get from its former master; -1 if it has had none
}

func addOrder(ctx context.Context, n *lab.Node) (count int64, h masterHistory, err error) {
	p := n.Client().Pipeline()
	incr, info := p.Incr(ctx, ordersKey), p.InfoMap(ctx, "replication")
	if _, err := p.Exec(ctx); err != nil {
		return 0, h, err
	}
	offsets := info.Item("Replication", "master_repl_offset") + " " + info.Item("Replication", "second_repl_offset")
	_, err = fmt.Sscan(offsets, &h.offset, &h.forkedAt)
	return incr.Val(), h, err
}

func expectOrdersLost() kit.Check {
	return expect.That("a failover has lost acknowledged writes to "+ordersKey, "故障转移丢失了对 "+ordersKey+" 已确认的写入",
		func(ctx context.Context, r *kit.Run) (string, error) {
			loser := ordersLoser.Or(r, "")
			if loser == "" {
				return "", r.Errorf("the counter hasn't gone back on a new master", "计数还没有在新的主节点上倒退")
			}
			before, after := ordersBefore.Or(r, 0), ordersAfter.Or(r, 0)
			citeOrder(ctx, r, loser, before)
			r.NextClause(ctx)
			citeOrder(ctx, r, ordersWinner.Or(r, ""), after)
			return r.Say("%s lost", "丢失了 %s 次写入", kit.Count(int(before-after+1), "write", "writes")), nil
		}).In(clusterkit.ElectionTimeout)
}

// citeOrder cites an earlier INCR of the program.
func citeOrder(ctx context.Context, r *kit.Run, node string, reply int64) {
	incr := redis.NewIntCmd(ctx, "incr", ordersKey)
	incr.SetVal(reply)
	expect.CiteProgramWrite(r, kit.Call{Node: node, Cmd: incr})
}

func expectOrdersLoserBack() kit.Check {
	return clusterkit.AboutOwner(view.SlotOf(ordersKey),
		"the old master is back, as a replica of the new one", "旧的主节点已经回来，成为新主节点的从节点",
		func(ctx context.Context, r *kit.Run, owner string) (string, error) {
			loser := ordersLoser.Or(r, "")
			if loser == "" {
				return "", r.Errorf("no master has lost writes yet", "还没有主节点丢失写入")
			}
			return expect.Follows(loser, owner).Probe(ctx, r)
		}).In(expect.GossipWithin)
}
