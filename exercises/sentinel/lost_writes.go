package sentinel

import (
	"context"
	"time"

	"redislab/exercises/kit"
	"redislab/exercises/kit/expect"
	"redislab/lab"
	"redislab/lab/backend"
	"redislab/node/redis/version"
)

// lostWritesLesson: a master that is cut off still acknowledges writes, and all of them are lost later.
func lostWritesLesson() kit.Exercise {
	return withLessonDefaults(kit.Exercise{
		ID:       "sentinel/lost-writes",
		Since:    version.Redis70,
		After:    []string{"sentinel/failover", "sentinel/old-master"},
		Needs:    []backend.Capability{backend.CanFault},
		Topology: threeWithFastRetryTopology,
		Begin:    shortenInfoPeriod,
		Steps: []kit.Step{
			{
				Name:     "split",
				Do:       startMinorityWriter(false),
				Commands: []kit.Cmd{partitionCommand(threeWithFastRetryTopology(), node1)},
				Look:     []kit.Cmd{kit.At(node1, "ROLE"), kit.At(sentinel1, "SENTINEL GET-MASTER-ADDR-BY-NAME mymaster")},
				Checks: []kit.Check{
					expectNewMasterAgreed(node1),
					expect.Role(node1, "master"),
					expectAcknowledgedAfterSwitch(),
				},
			},
			{
				Name:     "heal",
				Answer:   expect.AnswerByValue(lostCountVal, func(lost int) bool { return lost == 0 }, "merged", "thrown-away"),
				Commands: []kit.Cmd{kit.AtLab("heal")},
				Look:     []kit.Cmd{kit.At(node1, "ROLE"), kit.At(node1, "LLEN "+writerListKey), kit.At(sentinel1, "SENTINEL REPLICAS mymaster")},
				Checks: []kit.Check{
					expectEventReported("", "+convert-to-slave").In(demotionTimeout),
					expectFollowsNewMaster(node1),
					expectAckedWritesLost().For(338),
				},
			},
		},
	})
}

const lostCountVal kit.Key[int] = "lost"

func expectAcknowledgedAfterSwitch() kit.Check {
	return expect.That("the old master still acknowledges writes while the new one is announced", "新主节点已公布，旧主节点仍在确认写入",
		expect.Using(minorityWriterVal, func(_ context.Context, r *kit.Run, b *minorityWriter) (string, error) {
			switched, ok := expect.FirstEvent(r, matchEvent("", "+switch-master"))
			_, alone, last := b.acked()
			seen := r.Say("%d acknowledged so far", "目前已确认 %d 次", len(alone))
			if !ok || !last.After(switched.At) {
				return seen, r.Errorf("none since the switch", "切换之后还没有确认过写入")
			}
			return r.Say("%s; the latest OK came %v after +switch-master", "%s；最近一个 OK 出现在 +switch-master 之后 %v",
				seen, last.Sub(switched.At).Round(time.Microsecond)), nil
		})).In(expect.SyncWithin)
}

// expectAckedWritesLost expects some acknowledged writes to be on neither node, and both nodes to have the same
// list.
func expectAckedWritesLost() kit.Check {
	return expect.That("acknowledged writes are gone on the new master and on the old one", "部分已确认的写入在新旧主节点上都已丢失",
		probeLostWrites(func(ctx context.Context, r *kit.Run, _ *minorityWriter, lost []lab.Stamp) (string, error) {
			lostCountVal.Set(r, len(lost))
			r.Measure("acknowledged writes lost", "已确认却丢失的写入", len(lost))
			here, err := expect.Ask(ctx, r, node1, "LLEN", writerListKey)
			if err != nil {
				return "", err
			}
			there, err := expect.Ask(ctx, r, newMasterVal.Or(r, ""), "LLEN", writerListKey)
			if err != nil {
				return "", err
			}
			seen := r.Say("%d of %d acknowledged writes are lost", "已确认的 %[2]d 次写入中丢失 %[1]d 次", len(lost), r.Lab.Ledger().Report().Acknowledged)
			if here != there {
				return seen, r.Errorf("the old master has %s writes, the new one %s", "旧主节点有 %s 次写入，新主节点有 %s 次", here, there)
			}
			return seen, expect.ErrorIf(r, len(lost) == 0, "no acknowledged write is lost", "已确认的写入都没有丢失")
		})).In(expect.SyncWithin)
}
