package sentinel

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"

	"redislab/exercises/internal/program"
	"redislab/exercises/kit"
	"redislab/exercises/kit/expect"
	"redislab/node/redis/version"
)

// The numbers of keys in the two measurements.
const (
	smallKeyCount = 1_000
	largeKeyCount = 20_000
)

// noScalingLesson: sentinels keep a data set available, but they don't distribute it.
func noScalingLesson() kit.Exercise {
	return withLessonDefaults(kit.Exercise{
		ID: "sentinel/no-scaling", Items: []int{52, 195},
		Since:    version.Redis70,
		After:    []string{"sentinel/failover"},
		Topology: threeWithFastRetryTopology,
		Steps: []kit.Step{
			{
				Name: "everywhere",
				Do: func(ctx context.Context, r *kit.Run) error {
					return errors.Join(measureSmallReload(ctx, r), r.Fill(ctx, node1, "page", largeKeyCount, pageValue))
				},
				Look: []kit.Cmd{kit.At(node1, "DBSIZE"), kit.At(node2, "DBSIZE"), kit.At(node3, "INFO memory")},
				Checks: []kit.Check{
					expectKeyCount(node1, largeKeyCount).For(52), expectKeyCount(node2, largeKeyCount).For(52), expectKeyCount(node3, largeKeyCount).For(52),
					expectSameMemory(node2).For(52), expectSameMemory(node3).For(52),
				},
			},
			{
				Name:     "one-writer",
				Commands: []kit.Cmd{kit.At(node2, "SET more 1"), kit.At(node3, "SET more 1")},
				Checks: []kit.Check{
					expect.Refused(node2, "READONLY").For(195), expect.Refused(node3, "READONLY").For(195),
				},
			},
			{
				Name:     "reload",
				Commands: []kit.Cmd{kit.At(node3, "SAVE"), kit.AtLab("kill " + node3), program.Server(node3)},
				Look:     []kit.Cmd{kit.At(node3, "INFO persistence")},
				Checks:   []kit.Check{expectReloadedMore().For(195), expect.Follows(node3, node1)},
			},
			{
				Name:     "outage",
				Do:       startWriter,
				Commands: []kit.Cmd{kit.AtLab("kill " + node1)},
				Checks: []kit.Check{
					expect.Down(node1), expectNewMasterAgreed(node1).For(195),
					expectWritesContinue().For(195),
				},
			},
		},
	})
}

// pageValue is the value of each key.
const pageValue = "a page of a hundred characters or so, all of which have to be kept by every node that there is here"

func expectKeyCount(node string, keys int) kit.Check {
	return expect.Reply(node, fmt.Sprint(keys), "DBSIZE").In(expect.SyncWithin)
}

func expectSameMemory(node string) kit.Check {
	return expect.That("the data takes as much memory on "+node+" as on the master", node+" 上的数据占用的内存与主节点相当",
		func(ctx context.Context, r *kit.Run) (string, error) {
			there, err := expect.Number(ctx, r, node1, "memory", "used_memory_dataset")
			if err != nil {
				return "", err
			}
			here, err := expect.Number(ctx, r, node, "memory", "used_memory_dataset")
			if err != nil {
				return "", err
			}
			return r.Say("%d bytes on the master, %d on %s", "主节点 %d 字节，%[3]s %[2]d 字节", there, here, node),
				expect.ErrorIf(r, here < there*7/10 || here > there*13/10, "they differ by more than 30 %%", "两者相差超过 30%%")
		}).In(expect.SyncWithin)
}

// reloadStats is what a node had to load at its start.
type reloadStats struct{ keys, bytes int64 }

const smallReloadStatsVal kit.Key[reloadStats] = "small-reload"

// measureSmallReload measures the restart of a replica with few keys.
func measureSmallReload(ctx context.Context, r *kit.Run) error {
	if err := cmp.Or(r.Fill(ctx, node1, "page", smallKeyCount, pageValue), expect.Await(expectKeyCount(node3, smallKeyCount))(ctx, r)); err != nil {
		return err
	}
	if _, err := expect.Ask(ctx, r, node3, "SAVE"); err != nil {
		return err
	}
	n := r.Lab.MustNode(node3)
	if err := n.Kill(); err != nil {
		return err
	}
	from := r.Lab.Clock().Now()
	if err := n.Restart(ctx); err != nil {
		return err
	}
	got, err := readReloadStats(ctx, r)
	smallReloadStatsVal.Set(r, got)
	r.Measure(fmt.Sprintf("restart with %d keys", smallKeyCount), fmt.Sprintf("%d 个键时的重启", smallKeyCount), r.Lab.Clock().Now().Sub(from))
	return cmp.Or(err, expect.Await(expect.Follows(node3, node1))(ctx, r)) // if it attached after the next writes, it would load all of them in a full resync
}

// readReloadStats waits until the node has loaded its file, and returns how much it loaded.
func readReloadStats(ctx context.Context, r *kit.Run) (got reloadStats, err error) {
	what := r.Say("waiting until %s has loaded its data", "等待 %s 加载数据", node3)
	err = r.Until(ctx, expect.SyncWithin, what, func(ctx context.Context) error {
		got.keys, err = expect.Number(ctx, r, node3, "persistence", "rdb_last_load_keys_loaded")
		return cmp.Or(err, expect.ErrorIf(r, got.keys == 0, "no key is loaded", "还没有加载键"))
	})
	if err != nil {
		return got, err
	}
	st, err := os.Stat(filepath.Join(r.Lab.MustNode(node3).Dir(), "dump.rdb"))
	if err != nil {
		return got, r.Errorf("the file of %s: %w", "%s 的文件：%w", node3, err)
	}
	got.bytes = st.Size()
	return got, nil
}

func expectReloadedMore() kit.Check {
	return expect.That("20 times the keys make the file and the load 20 times as large", "键多 20 倍，文件和加载量也是 20 倍",
		expect.Using(smallReloadStatsVal, func(ctx context.Context, r *kit.Run, before reloadStats) (string, error) {
			now, err := readReloadStats(ctx, r)
			if err != nil {
				return "", err
			}
			seen := r.Say("%d keys from %d bytes then, %d keys from %d bytes now", "当时 %d 个键、%d 字节，现在 %d 个键、%d 字节", before.keys, before.bytes, now.keys, now.bytes)
			if now.keys < 20*before.keys || now.bytes < 10*before.bytes {
				return seen, r.Errorf("the file has too few keys", "文件中的键太少")
			}
			r.Measure("read at the start", "启动时读入", seen)
			return seen, nil
		})).In(expect.SyncWithin)
}
