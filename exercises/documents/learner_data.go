package documents

import (
	"context"
	"fmt"
	"hash/crc32"
	"maps"
	"slices"
	"strings"

	"redislab/exercises/kit"
	"redislab/exercises/kit/expect"
)

// Outside a cluster, the learner may write any key. So the checks compare whole data sets.

// readData returns a node's keys with their values. Keys of other types than string all have the same value.
func readData(ctx context.Context, r *kit.Run, node string) (map[string]string, error) {
	n, err := r.Node(node)
	if err != nil {
		return nil, err
	}
	keys, err := n.Client().Keys(ctx, "*").Result()
	if err != nil || len(keys) == 0 {
		return nil, err
	}
	slices.Sort(keys)
	values, err := n.Client().MGet(ctx, keys...).Result()
	r.Cite(ctx, "", "")
	data := map[string]string{}
	for i, v := range values {
		data[keys[i]] = fmt.Sprint(v)
	}
	return data, err
}

func expectAnyKey(node string) kit.Check {
	return expect.That(node+" has your key", node+" 上有你写入的键", func(ctx context.Context, r *kit.Run) (string, error) {
		data, err := readData(ctx, r, node)
		if err != nil {
			return "", err
		}
		r.Cite(ctx, "", r.Say("all its keys; any of them counts", "它全部的键，任何一个都算"))
		return countKeys(r, data), expect.ErrorIf(r, len(data) == 0, "expected at least 1", "至少应有 1 个")
	})
}

func countKeys(r *kit.Run, data map[string]string) string {
	return r.Say("%s", "%s 个键", kit.Count(len(data), "key", "keys"))
}

func expectCopy(replica, master string) kit.Check {
	return expect.That(replica+" has the same data as "+master, replica+" 的数据与 "+master+" 相同",
		func(ctx context.Context, r *kit.Run) (string, error) {
			want, err := readData(ctx, r, master)
			if err != nil {
				return "", err
			}
			got, err := readData(ctx, r, replica)
			if err != nil {
				return "", err
			}
			if !maps.Equal(got, want) {
				return countKeys(r, got), r.Errorf("the data differs", "数据不同")
			}
			for _, node := range []string{master, replica} {
				r.CiteFrom(ctx, r.Expand(node), "", r.Say("all their keys", "这是全部的键"))
			}
			return countKeys(r, got), nil
		}).In(expect.SyncWithin)
}

// needData needs a key on a master, if that runs.
func needData(master string) kit.Need {
	return ifRunning(master, func(ctx context.Context, r *kit.Run) error {
		count, err := expect.Ask(ctx, r, master, "DBSIZE")
		if err != nil || count != "0" {
			return err
		}
		return kit.Unmetf("your keys are gone from %s", "%s 上你的键都不见了", master).RepairedBy(cli(master, "set name king"))
	})
}

// newWrite is the task to write anything new to node-1.
type newWrite struct {
	before kit.Role // a checksum of each key with its value, when the step began
	city   kit.Role // a value that the key city didn't have then
}

// newWriteOf returns the task for a step. source is a node that has the data when the step begins.
func newWriteOf(step, source, city string) newWrite {
	checksums := func(ctx context.Context, r *kit.Run) ([]string, error) {
		data, err := readData(ctx, r, source)
		var sums []string
		for key, value := range data {
			sums = append(sums, entryChecksum(key, value))
		}
		return []string{strings.Join(sums, " ")}, err
	}
	unusedCities := func(ctx context.Context, r *kit.Run) ([]string, error) {
		data, err := readData(ctx, r, source)
		return slices.DeleteFunc([]string{city, "oslo"}, func(c string) bool { return c == data["city"] }), err
	}
	return newWrite{
		before: kit.Role{Name: step + "-data", Candidates: checksums},
		city:   kit.Role{Name: step + "-city", Default: city, Candidates: unusedCities},
	}
}

func entryChecksum(key, value string) string {
	return fmt.Sprintf("%08x", crc32.ChecksumIEEE([]byte(key+"\x00"+value)))
}

func (w newWrite) command() kit.Cmd { return cli(node1, "set city "+w.city.String()) }

func (w newWrite) check() kit.Check {
	return expect.That("node-1 has a new key or value", "node-1 上有新的键或值",
		func(ctx context.Context, r *kit.Run) (string, error) {
			data, err := readData(ctx, r, node1)
			if err != nil {
				return "", err
			}
			isOld := map[string]bool{}
			for sum := range strings.FieldsSeq(w.before.In(r)) {
				isOld[sum] = true
			}
			for _, key := range slices.Sorted(maps.Keys(data)) {
				if !isOld[entryChecksum(key, data[key])] {
					seen := r.Say("new: %q", "新写入：%q", key)
					r.Cite(ctx, "", seen)
					return seen, nil
				}
			}
			return countKeys(r, data), r.Errorf("nothing new since the step began", "这一步开始后没有新的写入")
		})
}
