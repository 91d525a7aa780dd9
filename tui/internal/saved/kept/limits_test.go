package kept

import (
	"encoding/binary"
	"errors"
	"fmt"
	"os"
	"slices"
	"strings"
	"testing"

	"redislab/exercises/documents"
)

func TestPruningDropsWhatFreesSpace(t *testing.T) {
	const kB, mB = 1 << 10, 1 << 20
	for name, c := range map[string]struct {
		sizes        []int64 // oldest first; the IDs count from 0, and the last has got furthest
		spared, want []ID
	}{
		"all fit":          {sizes: []int64{2 * kB, 100 * mB, 100 * mB}},
		"one large step":   {sizes: []int64{2 * kB, 2 * kB, 100 * mB, 100 * mB, 100 * mB}, want: []ID{"2"}},
		"growing slowly":   {sizes: []int64{70 * mB, 71 * mB, 72 * mB, 73 * mB, 74 * mB}, want: []ID{"0", "1"}},
		"one is enough":    {sizes: []int64{10 * mB, 10 * mB, 150 * mB, 100 * mB}, want: []ID{"2"}},
		"just over":        {sizes: []int64{2 * kB, 10 * mB, 250 * mB}, want: []ID{"1"}},
		"spared don't fit": {[]int64{2 * kB, 200 * mB, 200 * mB, 200 * mB}, []ID{"1"}, []ID{"2"}},
	} {
		var all []Checkpoint
		for i, size := range slices.Backward(c.sizes) {
			all = append(all, Checkpoint{ID: ID(fmt.Sprint(i)), Step: i, number: i + 1, size: size})
		}
		got := toDrop(all, DefaultLimit, c.spared)
		if !slices.Equal(got, c.want) {
			t.Errorf("%s: dropped = %v, want %v", name, got, c.want)
		}
	}
}

func TestAnOversizedFileIsRefused(t *testing.T) {
	for _, id := range []ID{"write.json", "0001.write.left.A.gz"} {
		h := In(t.TempDir(), "inproc").Of(documents.SingleID)
		file := h.path(id)
		err := errors.Join(os.MkdirAll(h.dir, 0o700), os.WriteFile(file, nil, 0o600), os.Truncate(file, maxContentBytes+1))
		if err != nil {
			t.Fatal(err)
		}
		_, _, err = h.Open(h.Lesson, h.Current().Start())
		if !strings.Contains(fmt.Sprint(err), "too large") {
			t.Errorf("%s: error = %v, want that the file is too large", id, err)
		}
	}
}

func TestUnpackingStopsAtTheStatedSize(t *testing.T) {
	file, err := content{lab: make([]byte, 1<<20)}.encode()
	if err != nil {
		t.Fatal(err)
	}
	for _, stated := range []uint32{10, maxContentBytes + 1} {
		binary.LittleEndian.PutUint32(file[len(file)-4:], stated)
		if _, err := decode(file); !errors.Is(err, errWrongSize) {
			t.Errorf("with a stated size of %d: error = %v, want %v", stated, err, errWrongSize)
		}
	}
}
