package versions

import (
	"context"
	"time"

	"redislab/exercises/kit"
	"redislab/exercises/kit/expect"
	"redislab/lab"
	"redislab/lab/view"
	"redislab/node/redis/version"
)

const (
	sentinel1, sentinel2, sentinel3 = "sentinel-1", "sentinel-2", "sentinel-3"

	ordersKey                   = "orders"
	failoverWithin              = 90 * time.Second
	writeTimeLimit              = 20 * time.Second
	lostEarlierVal kit.Key[int] = "lost-earlier"
	lostInStepVal  kit.Key[int] = "lost"
)

// coordinatedLesson: SENTINEL FAILOVER loses acknowledged writes. With COORDINATED it loses none, but needs a majority.
func coordinatedLesson() kit.Exercise {
	coordinated := kit.At(sentinel1, "SENTINEL FAILOVER mymaster COORDINATED")
	anythingLost := expect.AnswerByValue(lostInStepVal, func(n int) bool { return n > 0 }, "yes", "no")
	ex := kit.Exercise{
		ID: "versions/coordinated", Chapter: chapterID, Since: version.Valkey90,
		Because: kit.T("only Valkey 9 has SENTINEL FAILOVER … COORDINATED", "只有 Valkey 9 才有 SENTINEL FAILOVER … COORDINATED"),
		After:   []string{"sentinel/client"},
		Topology: func() lab.Topology { // no master fails here, so a slow one must not look down
			return lab.Sentinel(3, 1, lab.Set("down-after-milliseconds", "30000"), lab.Set("failover-timeout", "60000"))
		},
		Begin: func(ctx context.Context, r *kit.Run) error {
			seen := r.Lab.NewObserver()
			return expect.KeepWriting(ctx, r, seen, seen.FailoverClient(lab.MyMaster), writeTimeLimit, ordersKey)
		},
		Steps: []kit.Step{
			{
				Name:     "forced",
				Answer:   anythingLost,
				Do:       awaitPromotable(node2),
				Commands: []kit.Cmd{kit.At(sentinel1, "SENTINEL FAILOVER mymaster")},
				Look:     []kit.Cmd{kit.At(node1, "ROLE"), kit.At(node2, "ROLE")},
				Checks:   []kit.Check{expect.Role(node2, "master").In(failoverWithin), expect.Follows(node1, node2).In(failoverWithin), expectLoss(node2, true)},
			},
			{
				Name:   "coordinated",
				Answer: anythingLost,
				Do: expect.Sequence(awaitPromotable(node1), func(_ context.Context, r *kit.Run) error {
					lostEarlierVal.Set(r, lostInStepVal.Or(r, 0))
					return nil
				}),
				Commands: []kit.Cmd{coordinated},
				Look:     []kit.Cmd{kit.At(node1, "ROLE"), kit.At(node2, "ROLE")},
				Checks:   []kit.Check{expect.Role(node1, "master").In(failoverWithin), expect.Follows(node2, node1).In(failoverWithin), expectLoss(node1, false)},
			},
			{
				Name:     "majority",
				Answer:   expect.Shown(expect.If(expect.Role(node1, "master"), "stays"), expect.If(expect.Role(node2, "master"), "moves")),
				Do:       awaitPromotable(node2),
				Commands: []kit.Cmd{kit.AtLab("kill " + sentinel2 + " " + sentinel3), coordinated},
				Look:     []kit.Cmd{kit.At(sentinel1, "SENTINEL CKQUORUM mymaster")},
				Checks: []kit.Check{
					expect.Down(sentinel2), expect.Down(sentinel3),
					expect.Event(sentinel1+" gives up: nobody has elected it", sentinel1+" 放弃了：它没有当选",
						func(e view.Event) bool {
							return e.Node == sentinel1 && e.Fields["name"] == "-failover-abort-not-elected"
						}).In(failoverWithin),
					expect.Role(node1, "master"),
				},
			},
		},
	}
	expect.MarkTurns(ex.Steps)
	return ex
}

// awaitPromotable waits until no sentinel has a failover in progress, and all of them see a node as a healthy replica.
func awaitPromotable(replica string) expect.Action {
	return func(ctx context.Context, r *kit.Run) error {
		return r.Until(ctx, failoverWithin, r.Say("waiting until the sentinels see %s as a replica", "等待哨兵确认 %s 是从节点", replica), func(ctx context.Context) error {
			for _, s := range r.Lab.Sentinels() {
				master, err := expect.SentinelMaster(ctx, r, s.ID(), lab.MyMaster)
				if err != nil {
					return err
				}
				replicas, err := expect.SentinelReplicas(ctx, r, s.ID(), lab.MyMaster)
				if err != nil {
					return err
				}
				if f := replicas[replica]; master["flags"] != "master" || f["flags"] != "slave" || s.ID() == sentinel1 && f["master-link-status"] != "ok" {
					return r.Errorf("%s doesn't yet", "%s 还没有确认", s.ID())
				}
			}
			return nil
		})
	}
}

// expectLoss expects the program to write to a new master, which lacks acknowledged writes of this step or has them all.
func expectLoss(master string, some bool) kit.Check {
	name := kit.T("the program writes to "+master+", which has every acknowledged write", "程序改为写入 "+master+"，已确认的写入都在")
	if some {
		name = kit.T("the program writes to "+master+", which lacks acknowledged writes", "程序改为写入 "+master+"，部分已确认的写入不见了")
	}
	length := kit.Key[string]("orders on " + master)
	return expect.That(name.En, name.Zh, func(ctx context.Context, r *kit.Run) (string, error) {
		if seen, err := expect.Role(master, "master").Probe(ctx, r); err != nil {
			return seen, err
		}
		now, err := expect.Ask(ctx, r, master, "LLEN", ordersKey)
		if err != nil {
			return "", err
		}
		if length.Set(r, length.Or(r, now)); length.Or(r, now) == now {
			return "", r.Errorf("no write has arrived there", "还没有写入到达那里")
		}
		if err := r.Lab.Ledger().Verify(ctx, r.Lab.MustNode(master).Client()); err != nil {
			return "", err
		}
		lost := r.Lab.Ledger().Report().Lost - lostEarlierVal.Or(r, 0)
		lostInStepVal.Set(r, lost)
		r.Measure("acknowledged and lost", "已确认却丢失的写入", lost)
		return r.Say("%d lost", "丢失 %d 次", lost), expect.ErrorIf(r, lost > 0 != some, "the opposite is expected", "情况应该相反")
	}).In(failoverWithin)
}
