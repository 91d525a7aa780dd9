package play

import (
	"context"
	"fmt"
	"strings"
	"time"

	"redislab/exercises/internal/clusterkit"
	"redislab/exercises/kit"
	"redislab/exercises/kit/expect"
	"redislab/lab"
	"redislab/lab/backend"
	"redislab/lab/view"
)

// DemoID is the ID of Demo.
const DemoID = "play/demo"

// Demo returns the lesson that newcomers see first: a failover in slow motion, then a split network that loses acknowledged writes. It
// is a lesson like any other, but the lab acts in it.
func Demo() kit.Exercise {
	const often = "SENTINEL DEBUG INFO-PERIOD 1000"                                     // sentinels find an old master sooner if they ask nodes for their roles every second
	awaitFailover := expect.Await(expectFailovers(2, view.StageSwitch).In(demoTimeout)) // until the sentinels have chosen another master
	return kit.BindTogether(lessonMarkdown, kit.Exercise{
		ID: DemoID, Chapter: "play", Shown: true,
		Needs:    []backend.Capability{backend.CanFault},
		Topology: demoTopology,
		Begin:    expect.Sequence(kit.Lines(kit.At("sentinel-1", often), kit.At("sentinel-2", often), kit.At("sentinel-3", often)), startProgram),
		Steps: []kit.Step{
			{
				Name:     "dies",
				Commands: []kit.Cmd{kit.AtLab("kill node-1")},
				Solve: expect.Sequence(
					expect.TypeLines(kit.AtLab("kill node-1")),
					expect.Await(expectFailovers(1, view.StageSwitch).In(demoTimeout)),
					expect.Await(expectWritesRecovered()),
					storePartitionSides, pauseToWatch,
				),
				Answer: answerWhenWritesResume,
				Checks: []kit.Check{expect.Down("node-1"), expectWritesGoToNewMaster()},
			},
			{
				Name:     "split",
				Commands: []kit.Cmd{kit.AtLab(partitionCommand), kit.AtLab("heal")},
				Solve:    expect.Sequence(expect.TypeLines(kit.AtLab(partitionCommand)), awaitFailover, pauseToWatch, expect.TypeLines(kit.AtLab("heal")), awaitRejoin),
				Answer:   expect.Answer("copied", expect.If(expectAckedWritesLost(), "gone")),
				Checks:   []kit.Check{expectAckedWritesLost()},
			},
		},
	})[0]
}

// demoTopology has timeouts that are short enough to watch. After a split vote, the next attempt comes after two failover-timeouts.
func demoTopology() lab.Topology {
	return lab.Sentinel(3, 2, lab.Set("down-after-milliseconds", "3000"), lab.Set("failover-timeout", "3000"))
}

const (
	demoFastSpeed        = 4                // while there is nothing to see
	demoTimeout          = 40 * time.Second // enough for a failover that needs a second election
	partitionCommand     = "partition {val:cut-off} {val:others}"
	isolatedMasterVal    = kit.Key[string]("cut-off")
	otherNodesVal        = kit.Key[string]("others")
	lostWritesVal        = kit.Key[int]("lost")
	earlierLostWritesVal = kit.Key[int]("lost-before")
	outageVal            = kit.Key[string]("outage")
)

// pauseToWatch leaves time to look at the result.
func pauseToWatch(ctx context.Context, r *kit.Run) error { return r.Sleep(ctx, 3*time.Second) }

// runAtSpeed runs f with the lab's clock at another speed, if the clock can be controlled. A clock that already runs fast stays as it is,
// because then nobody is watching.
func runAtSpeed(r *kit.Run, speed float64, f func() error) error {
	if clock, ok := r.Lab.ControlClock(); ok && clock.Speed() <= 1 {
		defer clock.SetSpeed(clock.Speed())
		clock.SetSpeed(speed)
	}
	return f()
}

// expectFailovers expects this many failovers, and the last one to have reached a stage.
func expectFailovers(n int, stage string) kit.Check {
	return expect.That(fmt.Sprintf("failover %d reaches the stage %s", n, stage), fmt.Sprintf("第 %d 次故障转移到达阶段 %s", n, stage),
		func(_ context.Context, r *kit.Run) (string, error) {
			all := view.Failovers(r.Events(), lab.MyMaster)
			if len(all) < n {
				return "", r.Errorf("failovers so far: %d", "目前的故障转移次数：%d", len(all))
			}
			if _, ok := all[len(all)-1].First(stage); !ok {
				return "", r.Errorf("the failover is still going on", "故障转移仍在进行")
			}
			return "", nil
		})
}

func expectWritesRecovered() kit.Check {
	return expect.That("the program writes again, to another master", "程序又能写入了，写到另一个主节点",
		func(_ context.Context, r *kit.Run) (string, error) {
			s := r.Lab.WriteLoad()
			longest := kit.Seconds(s.Longest)
			outageVal.Set(r, longest)
			seen := r.Say("no writes for %s", "%s 无法写入", longest)
			return seen, expect.ErrorIf(r, s.Longest == 0 || s.Without > 0, "the program cannot write yet", "程序仍然无法写入")
		}).In(demoTimeout)
}

func expectWritesGoToNewMaster() kit.Check {
	writes := expectWritesRecovered()
	return expect.That(writes.Name.En, writes.Name.Zh, func(ctx context.Context, r *kit.Run) (string, error) {
		seen, err := expect.OneIsMaster("node-2", "node-3").Probe(ctx, r)
		if err != nil {
			return seen, err
		}
		if seen, err := writes.Probe(ctx, r); err != nil {
			return seen, err
		}
		if node, write := r.Lab.Parts().Clients.LastLoadWrite(); write != nil {
			expect.CiteProgramWrite(r, kit.Call{Node: node, Cmd: write})
		}
		return seen, nil
	}).In(demoTimeout)
}

// answerWhenWritesResume answers the question of when the program can write again. Most of the outage is the time for which the sentinels wait.
func answerWhenWritesResume(_ context.Context, r *kit.Run) (string, error) {
	return expect.Either(r.Lab.WriteLoad().Longest < time.Second, "at-once", "agreed"), nil
}

// storePartitionSides stores which node is master now, and which nodes will be on the other side of the network.
func storePartitionSides(ctx context.Context, r *kit.Run) error {
	master, err := r.Lab.Parts().Fleet.FindMaster(ctx)
	if err != nil {
		return err
	}
	rest := clusterkit.OtherRunningNodes(r, master.ID())
	if err := r.Lab.Ledger().Verify(ctx, r.Lab.Parts().Clients.Client(master)); err != nil {
		return err
	}
	earlierLostWritesVal.Set(r, r.Lab.Ledger().Report().Lost)
	isolatedMasterVal.Set(r, master.ID())
	otherNodesVal.Set(r, strings.Join(rest, ","))
	return nil
}

// awaitRejoin waits until the old master follows the new one.
func awaitRejoin(ctx context.Context, r *kit.Run) error {
	return runAtSpeed(r, demoFastSpeed, func() error { return expect.Await(expect.LinkUp(isolatedMasterVal.Or(r, "")).In(demoTimeout))(ctx, r) })
}

// expectAckedWritesLost expects that some acknowledged writes are on no node any more. By then the old master is a replica with the new
// one's data.
func expectAckedWritesLost() kit.Check {
	return expect.That("the old master copies the new one, which lacks acknowledged writes",
		"旧主节点改为复制新主节点，而新主节点缺少已确认的写入",
		expect.Using(isolatedMasterVal, func(ctx context.Context, r *kit.Run, old string) (string, error) {
			master, err := r.Lab.Parts().Fleet.FindMaster(ctx) // replicas may lack the latest writes for a moment
			if err != nil {
				return "", err
			}
			if _, err := expect.Follows(old, master.ID()).Probe(ctx, r); err != nil {
				return "", err
			}
			if err := r.Lab.Ledger().Verify(ctx, r.Lab.Parts().Clients.Client(master)); err != nil {
				return "", err
			}
			gone := r.Lab.Ledger().Report().Lost - earlierLostWritesVal.Or(r, 0)
			lostWritesVal.Set(r, gone)
			seen := r.Say("it lacks %s", "缺少 %s 次已确认的写入", kit.Count(gone, "acknowledged write", "acknowledged writes"))
			r.Cite(ctx, "", seen)
			return seen, expect.ErrorIf(r, gone == 0, "all writes are there", "所有写入都还在")
		})).In(expect.SyncWithin)
}
