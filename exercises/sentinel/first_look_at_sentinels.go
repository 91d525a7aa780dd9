package sentinel

import (
	"context"
	"fmt"
	"slices"
	"strings"

	"redislab/exercises/internal/program"
	"redislab/exercises/internal/replkit"
	"redislab/exercises/kit"
	"redislab/exercises/kit/expect"
	"redislab/lab"
	"redislab/lab/backend"
)

// firstLookLesson: which processes run, what a sentinel says about them, and what its file must contain.
func firstLookLesson() kit.Exercise {
	const monitor = "sentinel monitor mymaster {host:node-1} {port:node-1} 2"
	ex := withLessonDefaults(kit.Exercise{
		ID: "sentinel/first-look", Items: []int{30, 32, 33, 38, 284},
		After:    []string{"replication/master-dies"},
		Topology: fullFileAndShortFilesTopology,
		Begin:    expect.Sequence(program.Unstarted("", sentinel1), program.Unstarted("sentinel monitor", sentinel2, sentinel3)),
		Steps: []kit.Step{
			{
				Name: "start",
				Commands: []kit.Cmd{
					program.Append("sentinel-2/sentinel.conf", monitor), program.Append("sentinel-3/sentinel.conf", monitor),
					program.Each(3, program.Sentinel("sentinel-$i")),
				},
				Look: []kit.Cmd{kit.AtLab("cat sentinel-1/sentinel.conf")},
				Checks: []kit.Check{
					expectWatchesTheMaster(sentinel1), expectWatchesTheMaster(sentinel2), expectWatchesTheMaster(sentinel3),
					expectMasterField(sentinel2, "quorum", "2"), expectMasterField(sentinel3, "quorum", "2"),
				},
			},
			{
				Name: "listening",
				Look: []kit.Cmd{kit.At(sentinel1, "SENTINEL MASTERS"), kit.At(sentinel2, "SENTINEL MASTERS"), kit.At(sentinel3, "SENTINEL MASTERS")},
				Checks: []kit.Check{
					expectAllListen(3, 3).For(30, 38),
					expectWatchesTheMaster(sentinel1).For(30), expectWatchesTheMaster(sentinel2).For(30), expectWatchesTheMaster(sentinel3).For(30),
				},
			},
			{
				Name: "fields",
				Look: []kit.Cmd{kit.At(sentinel1, "SENTINEL MASTER mymaster"), kit.At(node1, "INFO server")},
				Checks: []kit.Check{
					expectMasterField(sentinel1, "name", lab.MyMaster).For(32),
					expectAllReportNode(sentinel1).For(32),
					expectRunIDIsTheNodes(sentinel1).For(32),
					expectMasterField(sentinel1, "flags", "master").For(32),
				},
			},
			{
				Name:   "file",
				Look:   []kit.Cmd{kit.At(sentinel1, "SENTINEL MASTER mymaster"), kit.At(sentinel2, "SENTINEL MASTER mymaster")},
				Checks: expectDocumentedSettings(),
			},
			{
				Name:   "shorten",
				Answer: answerWhoElseShortens,
				Commands: []kit.Cmd{
					kit.At(sentinel1, "SENTINEL SET mymaster down-after-milliseconds 5000"),
					kit.AtLab("stop " + sentinel1), program.Sentinel(sentinel1),
				},
				Look: []kit.Cmd{kit.At(sentinel1, "SENTINEL MASTER mymaster"), kit.At(sentinel2, "SENTINEL MASTER mymaster")},
				Checks: []kit.Check{
					expect.Restarted(sentinel1),
					expectMasterField(sentinel1, "down-after-milliseconds", "5000").For(33),
					expectMasterField(sentinel2, "down-after-milliseconds", "30000").For(33),
					expectConfigFileHas(sentinel1, "sentinel down-after-milliseconds mymaster 5000", true).For(284),
				},
			},
		},
	})
	ex.Short = nil // the lesson is about these very values and waits for none of them
	return ex
}

// fullFileAndShortFilesTopology starts the first sentinel with the complete file from the source documents, and the others with only "sentinel
// monitor". All of them rewrite their files with what they find out.
func fullFileAndShortFilesTopology() lab.Topology {
	w := backend.Watch{Name: lab.MyMaster, Master: node1, Quorum: 2}
	full := w
	full.Settings = timeoutDirectives()
	return lab.OneToMany(2).WithSentinels(1, full).WithSentinels(2, w).Unassembled().WithSplitPorts(firstDataPort, firstSentinelPort)
}

// expectDocumentedSettings expects the settings of the source documents at a sentinel whose file had them, and at one whose file had not.
func expectDocumentedSettings() []kit.Check {
	var all []kit.Check
	for _, row := range []struct{ name, value string }{
		{"quorum", "2"}, {"down-after-milliseconds", "30000"}, {"parallel-syncs", "1"}, {"failover-timeout", "180000"},
	} {
		items := []int{284}
		if row.name == "down-after-milliseconds" {
			items = append(items, 33)
		}
		all = append(all, expectMasterField(sentinel1, row.name, row.value).For(items...), expectMasterField(sentinel2, row.name, row.value).For(items...))
	}
	return append(all,
		expectConfigFileHas(sentinel1, "port {port:"+sentinel1+"}", true).For(284),
		expectConfigFileHas(sentinel1, "sentinel monitor mymaster {host:"+node1+"} {port:"+node1+"} 2", true).For(284),
		expectConfigFileHas(sentinel1, "sentinel down-after-milliseconds mymaster", false).For(284),
		expectConfigFileHas(sentinel1, "sentinel failover-timeout mymaster", false).For(284),
	)
}

func expectAllListen(servers, sentinels int) kit.Check {
	return expect.That(fmt.Sprintf("%d servers and %d sentinels listen and answer", servers, sentinels),
		fmt.Sprintf("%d 个服务器和 %d 个哨兵都在监听并响应", servers, sentinels),
		func(ctx context.Context, r *kit.Run) (string, error) {
			var up []string
			for _, n := range r.Lab.Nodes() {
				if _, err := expect.Send(ctx, r, n.ID(), "PING"); err != nil {
					return strings.Join(up, " "), err
				}
				if !slices.Contains(up, n.Addr()) {
					up = append(up, n.Addr())
				}
			}
			return strings.Join(up, " "),
				expect.ErrorIf(r, len(up) != servers+sentinels || len(r.Lab.Sentinels()) != sentinels, "that is another number", "数量不符")
		})
}

func expectWatchesTheMaster(sentinel string) kit.Check {
	return expectWatchedMasters("SENTINEL MASTERS on "+sentinel+" lists mymaster only", sentinel+" 的 SENTINEL MASTERS 只列出 mymaster",
		sentinel, []string{"name", "ip", "port"}, "mymaster {host:"+node1+"} {port:"+node1+"}")
}

func expectAllReportNode(sentinel string) kit.Check {
	return replkit.AboutMaster(sentinel, lab.MyMaster,
		"ip and port are those of "+node1, "ip 和 port 就是节点 "+node1+" 的",
		func(_ context.Context, r *kit.Run, f map[string]string) (string, error) {
			return "ip " + f["ip"] + ", port " + f["port"],
				expect.ErrorIf(r, expect.NodeAt(r, f["ip"]+":"+f["port"]) != node1, "%s has %s", "%s 的地址是 %s", node1, r.Expand("{addr:"+node1+"}"))
		})
}

func expectRunIDIsTheNodes(sentinel string) kit.Check {
	return replkit.AboutMaster(sentinel, lab.MyMaster,
		"runid has 40 characters and matches INFO on the master", "runid 有 40 个字符，与主节点 INFO 中的一致",
		func(ctx context.Context, r *kit.Run, f map[string]string) (string, error) {
			r.Cite(ctx, "runid: "+f["runid"], r.Say("length %d", "长度 %d", len(f["runid"])))
			own, err := expect.Field(ctx, r, node1, "server", "run_id")
			if err != nil {
				return "", err
			}
			return f["runid"], expect.ErrorIf(r, len(own) != 40 || f["runid"] != own, "the master says %q", "主节点上是 %q", own)
		})
}

func answerWhoElseShortens(ctx context.Context, r *kit.Run) (string, error) {
	short := 0
	for _, s := range r.Lab.Sentinels() {
		f, err := sentinelMasterFields(ctx, r, s.ID())
		if err != nil {
			return "", err
		}
		if f["down-after-milliseconds"] == "5000" {
			short++
		}
	}
	return []string{"none", "one", "all"}[min(short, 2)], nil
}
