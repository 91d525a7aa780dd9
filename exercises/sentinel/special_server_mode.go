package sentinel

import (
	"context"
	"fmt"
	"strings"

	"redislab/exercises/kit"
	"redislab/exercises/kit/expect"
	"redislab/lab"
	"redislab/node/redis/version"
)

// sentinelModeLesson: a sentinel is a Redis server that stores no data and forwards none.
func sentinelModeLesson() kit.Exercise {
	return withLessonDefaults(kit.Exercise{
		ID: "sentinel/special-server", Items: []int{192, 193, 285},
		Since:    version.Redis70,
		After:    []string{"sentinel/first-look"},
		Topology: mixedStartMethodsTopology,
		Steps: []kit.Step{
			{
				Name:     "no-data",
				Commands: []kit.Cmd{kit.At(sentinel1, "SET name king"), kit.At(sentinel1, "SENTINEL GET-MASTER-ADDR-BY-NAME mymaster"), kit.At(node1, "SET name king")},
				Look:     []kit.Cmd{kit.At(sentinel1, "ROLE"), kit.At(sentinel1, "INFO server")},
				Checks: []kit.Check{
					expect.Get(node1, "name", "king").For(193),
					expect.Fails(sentinel1, "ERR unknown command 'SET', with args beginning with: 'name' 'king'", "SET", "name", "king").For(192),
					expect.Fails(sentinel1, "ERR unknown command 'GET', with args beginning with: 'name'", "GET", "name").For(192),
					expectInSentinelMode(sentinel1).For(192),
				},
			},
			{
				Name: "two-ways",
				Look: []kit.Cmd{kit.At(sentinel1, "ROLE"), kit.At(sentinel2, "ROLE"), kit.At(sentinel2, "INFO server")},
				Checks: []kit.Check{
					expectStartedDifferently(sentinel1, sentinel2).For(285),
					expect.Reply(sentinel1, "[sentinel [mymaster]]", "ROLE").For(285), expect.Reply(sentinel2, "[sentinel [mymaster]]", "ROLE").For(285),
					expectInSentinelMode(sentinel2).For(285),
					expect.Fails(sentinel2, "ERR unknown command 'GET'", "GET", "name").For(192, 285),
					expectMasterField(sentinel2, "num-other-sentinels", "2").For(285),
				},
			},
			{
				Name:   "directly",
				Answer: answerWhoCarriesTheData,
				Do:     writeBulkData,
				Checks: []kit.Check{
					expectSentinelThenMaster(bulkClientVal).For(193),
					expect.Both(expectBulkWentTo(node1, true), expect.Reply(node1, fmt.Sprint(bulkValueBytes), "STRLEN", "bulk:0")).For(193),
					expectBulkWentTo(sentinel1, false).For(193), expectBulkWentTo(sentinel2, false).For(193), expectBulkWentTo(sentinel3, false).For(193),
				},
			},
			{
				Name:     "without",
				Do:       startWriter,
				Commands: []kit.Cmd{kit.AtLab(strings.Join([]string{"kill", sentinel1, sentinel2, sentinel3}, " "))},
				Look:     []kit.Cmd{kit.At(node1, "LLEN "+writerListKey)},
				Checks: []kit.Check{
					expect.Down(sentinel1), expect.Down(sentinel2), expect.Down(sentinel3),
					expectWritesWithoutSentinels().For(193),
					expectNewClientFindsNoSentinel().For(193),
				},
			},
		},
	})
}

// expectInSentinelMode expects INFO to say that a server is a sentinel. Valkey has renamed the field.
func expectInSentinelMode(node string) kit.Check {
	return expect.ByVersion(version.Valkey80, expect.Info(node, "server", "redis_mode", "sentinel"), expect.Info(node, "server", "server_mode", "sentinel")).
		Named("INFO server on "+node+" says that its mode is sentinel", node+" 的 INFO server 显示运行模式是 sentinel")
}

// mixedStartMethodsTopology starts the second sentinel as redis-sentinel, and the others as redis-server with --sentinel.
func mixedStartMethodsTopology() lab.Topology {
	t := classicTopology()
	for i := range t.Nodes {
		t.Nodes[i].ByName = t.Nodes[i].ID == sentinel2
	}
	return t
}

func expectStartedDifferently(a, b string) kit.Check {
	return expect.That(a+" and "+b+" were started in different ways", a+" 与 "+b+" 的启动方式不同",
		func(_ context.Context, r *kit.Run) (string, error) {
			byName := map[string]bool{a: r.Lab.MustNode(a).Spec().ByName, b: r.Lab.MustNode(b).Spec().ByName}
			return r.Say("started as redis-sentinel: %s", "以 redis-sentinel 启动：%s", formatByNode(byName)),
				expect.ErrorIf(r, byName[a] == byName[b], "both were started in the same way", "两者的启动方式相同")
		})
}

const (
	bulkKeyCount   = 100
	bulkValueBytes = 10_000 // bytes
	bulkBytes      = bulkKeyCount * bulkValueBytes
)

const bulkClientVal kit.Key[*lab.Observer] = "bulk-client"

// bytesReceivedVal has the number of bytes that a node received during the bulk write.
func bytesReceivedVal(node string) kit.Key[int64] { return kit.Key[int64]("carried:" + node) }

// writeBulkData writes a megabyte through a client that knows only the sentinels, and counts how many bytes each node
// received meanwhile.
func writeBulkData(ctx context.Context, r *kit.Run) error {
	received := func(n *lab.Node) (int64, error) {
		return expect.Number(ctx, r, n.ID(), "stats", "total_net_input_bytes")
	}
	before := map[string]int64{}
	for _, n := range r.Lab.Nodes() {
		bytes, err := received(n)
		if err != nil {
			return err
		}
		before[n.ID()] = bytes
	}
	seen := r.Lab.NewObserver()
	bulkClientVal.Set(r, seen)
	c := seen.FailoverClient(lab.MyMaster)
	value := strings.Repeat("x", bulkValueBytes)
	for i := range bulkKeyCount {
		if err := c.Set(ctx, fmt.Sprint("bulk:", i), value, 0).Err(); err != nil {
			return err
		}
	}
	for _, n := range r.Lab.Nodes() {
		bytes, err := received(n)
		if err != nil {
			return err
		}
		bytesReceivedVal(n.ID()).Set(r, bytes-before[n.ID()])
	}
	return nil
}

// expectBulkWentTo expects a node to have received all of the data, or almost none of it.
func expectBulkWentTo(node string, all bool) kit.Check {
	en, zh := node+" was sent the whole megabyte", node+" 收到了整整 1 MB"
	if !all {
		en, zh = node+" was sent next to nothing", node+" 几乎没有收到数据"
	}
	return expect.Stored(bytesReceivedVal(node), en, zh, func(r *kit.Run, got int64) (string, error) {
		return r.Say("%s received %d bytes while %d were written", "%s 收到 %d 字节，其间共写入 %d 字节",
				node, got, bulkBytes),
			expect.ErrorIf(r, all && got < bulkBytes || !all && got > bulkBytes/4, "%d bytes were written", "共写入 %d 字节", bulkBytes)
	})
}

func answerWhoCarriesTheData(_ context.Context, r *kit.Run) (string, error) {
	maximum := int64(0)
	for _, s := range r.Lab.Sentinels() {
		maximum = max(maximum, bytesReceivedVal(s.ID()).Or(r, 0))
	}
	switch {
	case maximum >= bulkBytes:
		return "all", nil
	case maximum > bulkBytes/4:
		return "first", nil
	}
	return "nothing", nil
}
