package bus

import (
	"context"
	"fmt"
	"slices"
	"strings"

	"redislab/exercises/internal/clusterkit"
	"redislab/exercises/kit"
	"redislab/exercises/kit/expect"
	"redislab/lab"
	"redislab/lab/backend"
	"redislab/lab/view"
	"redislab/node/redis/bus"
)

// meetHandshakeLesson: two nodes meet, packet by packet. Then the lesson shows how a node tells others which
// slots it has.
func meetHandshakeLesson() kit.Exercise {
	return kit.Exercise{
		ID: "bus/greeting", Chapter: chapterID, Items: []int{226, 229, 230},
		After: []string{"cluster/gossip"}, Needs: []backend.Capability{backend.CanRecord},
		Topology: clusterkit.ThreeMasters, Short: clusterkit.WithGossipTimeout,
		Begin: addLoneNode,
		Steps: []kit.Step{
			{
				Name:     "meet",
				Answer:   answerWhatComesThird,
				Commands: []kit.Cmd{kit.At(node1, "CLUSTER MEET {host:node-4} {port:node-4}")},
				Look:     []kit.Cmd{kit.At(node4, "CLUSTER NODES")},
				Checks:   []kit.Check{expectHandshake().For(226), expect.Knows(node4, node1)},
			},
			{
				Name:   "slots",
				Answer: expect.AnswerByValue(clusterkit.SamplePingVal, func(p lab.BusPacket) bool { return slotMapSize(p) == slotBitmapBytes }, "all", "range"),
				Do:     clusterkit.StoreSamplePing,
				Look:   []kit.Cmd{kit.At(node1, "CLUSTER SLOTS"), kit.At(node1, "CLUSTER KEYSLOT hello")},
				Checks: []kit.Check{expectSlotBitmap().For(229), expectMaskIsModulo().For(230)},
			},
		},
	}
}

// addLoneNode starts a node that knows no others, and records the bus.
func addLoneNode(ctx context.Context, r *kit.Run) error {
	if _, err := r.Lab.AddNode(ctx, backend.NodeSpec{ID: node4, Cluster: true, Alone: true}); err != nil {
		return err
	}
	return clusterkit.RecordBus(ctx, r)
}

// handshakePackets lists the packets between node-1 and node-4.
func handshakePackets(r *kit.Run) []lab.BusPacket {
	ends := []string{node1, node4}
	return clusterkit.RecordedPackets(r, func(p lab.BusPacket) bool { return slices.Contains(ends, p.From) && slices.Contains(ends, p.To) })
}

// hasNode4Sent reports whether node-4 has sent node-1 a packet of this kind.
func hasNode4Sent(r *kit.Run, kind bus.Type) bool {
	return slices.ContainsFunc(handshakePackets(r), func(p lab.BusPacket) bool { return p.Type == kind && p.From == node4 })
}

// expectHandshake expects a MEET, a PONG in reply, and a PING in the other direction.
func expectHandshake() kit.Check {
	return expect.That("node-1 sends MEET, node-4 answers PONG and sends a PING of its own", "node-1 发送 MEET，node-4 返回 PONG，并发来自己的 PING",
		func(_ context.Context, r *kit.Run) (string, error) {
			all := handshakePackets(r)
			var lines []string
			for _, p := range all[:min(4, len(all))] {
				lines = append(lines, p.From+" → "+p.To+" "+p.Type.String())
			}
			var err error
			if len(all) < 3 || all[0].Type != bus.Meet || !hasNode4Sent(r, bus.Pong) || !hasNode4Sent(r, bus.Ping) {
				err = r.Errorf("MEET, PONG and PING have not all arrived", "MEET、PONG 和 PING 还没有到齐")
			}
			return strings.Join(lines, ", "), err
		}).In(expect.GossipWithin)
}

func answerWhatComesThird(_ context.Context, r *kit.Run) (string, error) {
	return expect.Either(hasNode4Sent(r, bus.Ping), "ping", "nothing"), nil
}

// slotBitmapBytes is the size of a map with one bit per slot.
const slotBitmapBytes = view.SlotCount / 8

// slotMapSize returns how many bytes a packet uses for its sender's slots.
func slotMapSize(p lab.BusPacket) int {
	for _, s := range p.Sections() {
		if s.Name == "slots" {
			return s.Size
		}
	}
	return 0
}

func expectSlotBitmap() kit.Check {
	return expect.Stored(clusterkit.SamplePingVal, "a ping of node-1 has 2048 bytes for its slots, in which 5461 bits are set", "node-1 的 ping 用 2048 字节表示槽，其中 5461 位为 1",
		func(r *kit.Run, p lab.BusPacket) (string, error) {
			size, bits := slotMapSize(p), p.Slots.Len()
			return r.Say("%d bytes, %d slots", "%d 字节，%d 个槽", size, bits),
				expect.ErrorIf(r, size != slotBitmapBytes || bits != 5461, "not %d bytes and %d slots", "不是 %d 字节和 %d 个槽", slotBitmapBytes, 5461)
		})
}

// expectMaskIsModulo compares two ways to compute a slot, for every possible checksum.
func expectMaskIsModulo() kit.Check {
	return expect.That("CRC16 & 16383 is the same as CRC16 modulo 16384, for all 65536 checksums", "对全部 65536 个校验值，CRC16 & 16383 与 CRC16 对 16384 取模相同",
		func(ctx context.Context, r *kit.Run) (string, error) {
			for crc := range 1 << 16 {
				if crc&(view.SlotCount-1) != crc%view.SlotCount {
					return fmt.Sprint(crc), r.Errorf("the two results differ", "两种算法的结果不同")
				}
			}
			got, err := clusterkit.VerifySlot(ctx, r, "hello", "hello")
			r.CiteSource(kit.FromRecords)
			return r.Say("computed for all 65536; hello has slot %s", "已对全部 65536 个值计算；hello 的槽是 %s", got), err
		})
}
