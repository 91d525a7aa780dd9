package bus

import (
	"context"
	"errors"
	"slices"
	"strings"

	"redislab/exercises/internal/clusterkit"
	"redislab/exercises/kit"
	"redislab/exercises/kit/expect"
	"redislab/lab"
	"redislab/lab/backend"
	"redislab/node/redis/bus"
)

// messageTypesLesson: how the bus carries a message for subscribers and a manual failover.
func messageTypesLesson() kit.Exercise {
	return kit.Exercise{
		ID: "bus/kinds", Chapter: chapterID, Items: []int{243, 248},
		After: []string{"bus/pings"}, Needs: []backend.Capability{backend.CanRecord},
		Topology: func() lab.Topology { return lab.Cluster(3, 1) }, Short: clusterkit.WithGossipTimeout,
		Begin: clusterkit.RecordBus,
		Steps: []kit.Step{
			{
				Name:     "publish",
				Answer:   expect.AnswerByValue(messageTextVal, func(text string) bool { return text == "hello" }, "yes", "no"),
				Do:       subscribeAtNode6,
				Commands: []kit.Cmd{kit.At(node1, "PUBLISH news hello")},
				Look:     []kit.Cmd{kit.At(node6, "PUBSUB CHANNELS"), kit.At(node1, "CLUSTER INFO")},
				Checks: []kit.Check{
					expectMessageReceived().For(248), expectPublishBroadcast().For(248), expect.BusMessagesRise(node6, "publish_received"),
				},
				Pitfalls: []kit.Pitfall{{Name: "sharded", Commands: []kit.Cmd{kit.At(node1, "SPUBLISH {1bz}news hello"), kit.At(node1, "PUBLISH new hello")}}},
			},
			{
				Name:     "failover",
				Answer:   answerHowManyTypes,
				Commands: []kit.Cmd{kit.At(node5, "CLUSTER FAILOVER")},
				Look:     []kit.Cmd{kit.At(node1, "CLUSTER INFO")},
				Checks: []kit.Check{
					clusterkit.SlotTakenOver(clusterkit.FirstSlot1, node5),
					expectSixMessageTypes(bus.MFStart, bus.AuthRequest, bus.AuthAck, bus.Publish, bus.Ping, bus.Pong).For(243),
				},
			},
		},
	}
}

const messageTextVal kit.Key[string] = "news-text"

// subscribeAtNode6 subscribes to the channel at node-6 and stores the first message.
func subscribeAtNode6(ctx context.Context, r *kit.Run) error {
	n, err := r.Node(node6)
	if err != nil {
		return err
	}
	sub := n.Client().Subscribe(ctx, "news")
	if _, err := sub.Receive(ctx); err != nil {
		return errors.Join(err, sub.Close())
	}
	r.Background(func(ctx context.Context) {
		defer func() { _ = sub.Close() }()
		select {
		case m, ok := <-sub.Channel():
			if ok {
				messageTextVal.Set(r, m.Payload)
			}
		case <-ctx.Done():
		}
	})
	return nil
}

func expectMessageReceived() kit.Check {
	return expect.That("the subscriber at node-6 gets the message", "node-6 上的订阅者收到消息", func(_ context.Context, r *kit.Run) (string, error) {
		text := messageTextVal.Or(r, "")
		if text == "" {
			return "", r.Errorf("no message has arrived", "还没有收到消息")
		}
		return r.Say("the subscriber at node-6 received %q", "node-6 上的订阅者收到了 %q", text), nil
	}).In(expect.GossipWithin)
}

func expectPublishBroadcast() kit.Check {
	return expect.That("node-1 has sent it to all five others", "node-1 把它发给了其他五个节点", func(_ context.Context, r *kit.Run) (string, error) {
		told := clusterkit.RecordedPackets(r, func(p lab.BusPacket) bool { return p.Type == bus.Publish && p.From == node1 })
		var receivers []string
		for _, p := range told {
			receivers = append(receivers, p.To)
		}
		slices.Sort(receivers)
		seen := r.Say("%s from node-1, to [%s]", "node-1 发出 %s 个 publish 包，发往 [%s]",
			kit.Count(len(told), "publish packet", "publish packets"), strings.Join(slices.Compact(receivers), ", "))
		return seen, expect.ErrorIf(r, len(told) < 5, "fewer than 5", "不到 5 个")
	}).In(expect.GossipWithin)
}

// recordedPacketTypes lists the kinds of packets recorded so far.
func recordedPacketTypes(r *kit.Run) (kinds []string) {
	for _, p := range clusterkit.BusRecorderVal.Or(r, nil).Packets() {
		if !slices.Contains(kinds, p.Type.String()) {
			kinds = append(kinds, p.Type.String())
		}
	}
	return kinds
}

const packetTypesVal kit.Key[string] = "kinds"

func expectSixMessageTypes(want ...bus.Type) kit.Check {
	return expect.That("the bus has carried six types of messages or more", "总线上出现过六种以上的消息", func(_ context.Context, r *kit.Run) (string, error) {
		kinds := recordedPacketTypes(r)
		var err error
		for _, kind := range want {
			if !slices.Contains(kinds, kind.String()) {
				err = r.Errorf("no message of type %s", "没有 %s 类消息", kind)
			}
		}
		seen := strings.Join(kinds, ", ")
		packetTypesVal.Set(r, seen)
		return seen, err
	}).In(clusterkit.LongElectionTimeout)
}

func answerHowManyTypes(_ context.Context, r *kit.Run) (string, error) {
	return expect.Either(len(recordedPacketTypes(r)) > 5, "more", "five"), nil
}
