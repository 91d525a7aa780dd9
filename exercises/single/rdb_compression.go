package single

import (
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"strings"

	"redislab/exercises/internal/replkit"
	"redislab/exercises/kit"
	"redislab/exercises/kit/expect"
	"redislab/lab"
	"redislab/lab/backend"
)

const (
	sizeCompressedVal        kit.Key[int64]  = "size-on"    // long values, compressed
	sizeUncompressedVal      kit.Key[int64]  = "size-off"   // long values, not compressed
	sizeRatioVal             kit.Key[string] = "size-ratio" // sizeUncompressedVal divided by sizeCompressedVal, for the explanation
	shortSizeUncompressedVal kit.Key[int64]  = "short-off"
	shortSizeCompressedVal   kit.Key[int64]  = "short-on"
)

// rdbCompressionLesson: the snapshot file is compressed, value by value.
func rdbCompressionLesson() kit.Exercise {
	return kit.Exercise{
		ID: "single/rdb-compression", Chapter: chapterID, Items: []int{4},
		After: []string{"single/first-node"},
		Topology: func() lab.Topology { // by default it would save after five minutes
			return lab.Single().With(backend.Directive{Name: "save", Value: `""`})
		},
		Steps: []kit.Step{
			{
				Name:     "on",
				Do:       replkit.FillKeys("node-1", "doc", 200, strings.Repeat(`{"city":"Paris","visits":17},`, 70)),
				Commands: []kit.Cmd{kit.At("node-1", "SAVE")},
				Look:     []kit.Cmd{kit.At("node-1", "CONFIG GET rdbcompression")},
				Checks: []kit.Check{
					expect.Config("node-1", "rdbcompression", "yes").For(4),
					expectSnapshotExists(),
				},
			},
			{
				Name:   "off",
				Answer: answerHowMuchBigger,
				Commands: []kit.Cmd{
					kit.At("node-1", "CONFIG SET rdbcompression no"),
					kit.At("node-1", "SAVE"),
				},
				Checks: []kit.Check{expect.Config("node-1", "rdbcompression", "no").For(4), expectSnapshotGrew()},
			},
			{
				Name: "short",
				Do:   writeShortValues,
				Commands: []kit.Cmd{
					kit.At("node-1", "CONFIG SET rdbcompression yes"),
					kit.At("node-1", "SAVE"),
				},
				Answer: answerHowMuchSaved,
				Checks: []kit.Check{
					expect.Config("node-1", "rdbcompression", "yes"),
					expect.Info("node-1", "persistence", "rdb_changes_since_last_save", "0"),
					expectSnapshotSameSize(),
				},
			},
		},
	}
}

// rdbFileSize returns the size of the node's RDB file.
func rdbFileSize(ctx context.Context, r *kit.Run) (int64, error) {
	n, err := r.Node("node-1")
	if err != nil {
		return 0, err
	}
	name, err := expect.ConfigValue(ctx, r, "node-1", "dbfilename")
	if err != nil {
		return 0, err
	}
	r.CiteSource(kit.FromFiles)
	st, err := os.Stat(filepath.Join(n.Dir(), name))
	if errors.Is(err, os.ErrNotExist) {
		return 0, r.Errorf("there is no file %s", "没有文件 %s", name)
	}
	if err != nil {
		return 0, err
	}
	return st.Size(), nil
}

func expectSnapshotExists() kit.Check {
	return expect.That("the snapshot is on disk", "快照文件已写到磁盘",
		func(ctx context.Context, r *kit.Run) (string, error) {
			n, err := rdbFileSize(ctx, r)
			if err != nil {
				return "", err
			}
			sizeCompressedVal.Set(r, n)
			r.Measure("RDB bytes, compressed", "RDB 字节数（压缩）", n)
			return r.Say("%d bytes", "%d 字节", n), nil
		}).For(4)
}

func expectSnapshotGrew() kit.Check {
	return expect.That("the new snapshot is at least twice as big", "新快照至少是原来的两倍大",
		expect.Using(sizeCompressedVal, func(ctx context.Context, r *kit.Run, before int64) (string, error) {
			n, err := rdbFileSize(ctx, r)
			if err != nil {
				return "", err
			}
			seen := r.Say("%d bytes before, %d now", "之前 %d 字节，现在 %d", before, n)
			if n < 2*before {
				return seen, r.Errorf("the file is not twice as big", "文件还不到原来的两倍")
			}
			sizeUncompressedVal.Set(r, n)
			sizeRatioVal.Set(r, fmt.Sprintf("%.1f", float64(n)/float64(before)))
			r.Measure("RDB bytes, not compressed", "RDB 字节数（不压缩）", n)
			return seen, nil
		})).For(4)
}

func answerHowMuchBigger(_ context.Context, r *kit.Run) (string, error) {
	off, err := sizeUncompressedVal.Get(r)
	on := sizeCompressedVal.Or(r, 0)
	switch {
	case off < 2*on:
		return "same", err
	case off <= 10*on:
		return "some-times", err
	}
	return "many-times", err
}

// writeShortValues replaces the data with values that are too short to compress. It saves them without compression, for comparison.
func writeShortValues(ctx context.Context, r *kit.Run) error {
	fill := replkit.FillKeys("node-1", "doc", 500, strings.Repeat("a", 20))
	if err := expect.Sequence(kit.Lines(kit.At("node-1", "FLUSHALL")), fill, kit.Lines(kit.At("node-1", "SAVE")))(ctx, r); err != nil {
		return err
	}
	n, err := rdbFileSize(ctx, r)
	if err != nil {
		return err
	}
	shortSizeUncompressedVal.Set(r, n)
	// Write once more, so that the size of the next save differs from this one.
	_, err = expect.Ask(ctx, r, "node-1", "SET", "doc:0", strings.Repeat("b", 20))
	return err
}

func expectSnapshotSameSize() kit.Check {
	return expect.That("the snapshot of short values is as big as before", "短值的快照和原来一样大",
		expect.Using(shortSizeUncompressedVal, func(ctx context.Context, r *kit.Run, before int64) (string, error) {
			n, err := rdbFileSize(ctx, r)
			shortSizeCompressedVal.Set(r, n)
			if err == nil && (n < before-before/20 || n > before+before/20) {
				err = r.Errorf("the sizes differ by more than a twentieth", "两者相差超过二十分之一")
			}
			return r.Say("%d bytes without compression, %d with", "不压缩 %d 字节，压缩 %d", before, n), err
		})).For(4)
}

// answerHowMuchSaved compares the sizes that expectSnapshotSameSize has measured.
func answerHowMuchSaved(_ context.Context, r *kit.Run) (string, error) {
	off, on := shortSizeUncompressedVal.Or(r, 0), shortSizeCompressedVal.Or(r, 0)
	switch saved := off - on; {
	case off <= 0 || on <= 0 || saved < -off/20:
		return "", r.Errorf("the file had %d bytes without compression and has %d with it", "文件不压缩时 %d 字节，压缩后 %d 字节", off, on)
	case saved > off/2:
		return "half", nil
	case saved > off/10:
		return "tenth", nil
	}
	return "nothing", nil
}
