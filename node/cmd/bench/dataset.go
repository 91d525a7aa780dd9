package main

import (
	"context"
	"fmt"
	"math/rand/v2"
	"path/filepath"
	"strconv"
	"time"
)

// The data set: a million keys of 16 bytes with values of 100, which do not compress.
const (
	datasetKeyCount = 1_000_000
	valueSize       = 100
)

func datasetKey(i int) string { return fmt.Sprintf("key:%012d", i) }

// memoryPerKey say what the data set costs, in bytes per key.
type memoryPerKey struct{ rss, used float64 }

// filledServer returns a server of kind k that holds the data set.
func (b *bench) filledServer(ctx context.Context, k serverKind) (*server, error) {
	if s := b.filledServers[k]; s != nil {
		return s, nil
	}
	s, err := b.start(ctx, k)
	if err != nil {
		return nil, err
	}
	if b.memory[k], err = b.fillAndMeasure(ctx, s); err != nil {
		return nil, err
	}
	b.filledServers[k] = s
	return s, nil
}

// fillAndMeasure stores the data set in an empty server and returns what it costs there.
func (b *bench) fillAndMeasure(ctx context.Context, s *server) (cost memoryPerKey, err error) {
	l, err := dial(ctx, s)
	if err != nil {
		return cost, err
	}
	defer l.close()
	usedBefore, err := usedMemory(l)
	if err != nil {
		return cost, err
	}
	before := s.usage()
	keys := b.scaledSize(datasetKeyCount)
	if err := fillDataset(l, keys); err != nil {
		return cost, fmt.Errorf("filling %s: %w", s.kind, err)
	}
	usedAfter, err := usedMemory(l)
	if err != nil {
		return cost, err
	}
	after := s.usage()
	fmt.Fprint(b.progress, ".")
	return memoryPerKey{(after.rss - before.rss) / float64(keys), (usedAfter - usedBefore) / float64(keys)}, nil
}

func usedMemory(l *serverConn) (float64, error) {
	text, err := l.info("memory", "used_memory")
	if err != nil {
		return 0, err
	}
	return strconv.ParseFloat(text, 64)
}

// fillDataset sets the keys of the data set.
func fillDataset(l *serverConn, keys int) error {
	random := rand.New(rand.NewPCG(1, 2))
	value := make([]byte, valueSize)
	return l.pipeline(keys, func(i int) []string {
		for j := range value {
			value[j] = byte('!' + random.IntN(90))
		}
		return []string{"SET", datasetKey(i), string(value)}
	})
}

func measureMemory(ctx context.Context, b *bench) ([]resultRow, error) {
	for _, k := range []serverKind{redis, ours} {
		if _, err := b.filledServer(ctx, k); err != nil {
			return nil, err
		}
	}
	a, r := b.memory[ours], b.memory[redis]
	return []resultRow{
		{label: "memory per key (RSS)", unit: "B", ours: a.rss, real: r.rss, limit: limit{ratioAtMost, 1.5}},
		{label: "memory per key (used_memory)", unit: "B", ours: a.used, real: r.used, limit: limit{}},
	}, nil
}

// measureSave times BGSAVE, from the command to the end of the save.
func measureSave(ctx context.Context, b *bench) ([]resultRow, error) {
	took := map[serverKind]float64{}
	for _, k := range []serverKind{redis, ours} {
		s, err := b.filledServer(ctx, k)
		if err != nil {
			return nil, err
		}
		if took[k], err = timeSave(ctx, s); err != nil {
			return nil, fmt.Errorf("saving on %s: %w", k, err)
		}
	}
	return []resultRow{{label: "RDB save (BGSAVE)", unit: "s", ours: took[ours], real: took[redis]}}, nil
}

func timeSave(ctx context.Context, s *server) (float64, error) {
	l, err := dial(ctx, s)
	if err != nil {
		return 0, err
	}
	defer l.close()
	began := time.Now()
	if _, err := l.do("BGSAVE"); err != nil {
		return 0, err
	}
	if err := l.awaitInfo(ctx, "persistence", "rdb_bgsave_in_progress", "0"); err != nil {
		return 0, err
	}
	took := time.Since(began).Seconds()
	status, err := l.info("persistence", "rdb_last_bgsave_status")
	if err == nil && status != "ok" {
		err = fmt.Errorf("rdb_last_bgsave_status is %s", status)
	}
	return took, err
}

// measureRDBLoad times the start with the data set's file, until PING is answered.
func measureRDBLoad(ctx context.Context, b *bench) ([]resultRow, error) {
	took := map[serverKind]float64{}
	for _, k := range []serverKind{redis, ours} {
		s, err := b.filledServer(ctx, k)
		if err != nil {
			return nil, err
		}
		if _, err := timeSave(ctx, s); err != nil {
			return nil, err
		}
		if took[k], err = b.timeLoad(ctx, s); err != nil {
			return nil, err
		}
	}
	return []resultRow{{label: "RDB load (start to PONG)", unit: "s", ours: took[ours], real: took[redis]}}, nil
}

func (b *bench) timeLoad(ctx context.Context, saved *server) (float64, error) {
	dir := saved.dir
	began := time.Now()
	s, err := b.startIn(ctx, saved.kind, dir, "--logfile", filepath.Join(dir, "log2"))
	if err != nil {
		return 0, err
	}
	defer s.kill()
	took := time.Since(began).Seconds()
	return took, s.expectKeys(ctx, b.scaledSize(datasetKeyCount))
}

func (s *server) expectKeys(ctx context.Context, keys int) error {
	got, err := s.countKeys(ctx)
	if err == nil && got != keys {
		err = fmt.Errorf("%s has %d keys instead of %d", s.kind, got, keys)
	}
	return err
}

func (s *server) countKeys(ctx context.Context) (int, error) {
	text, err := s.doOnce(ctx, "DBSIZE")
	if err != nil {
		return 0, err
	}
	return strconv.Atoi(text)
}
