package replkit

import (
	"context"
	"strconv"
	"strings"

	"redislab/exercises/kit"
	"redislab/exercises/kit/expect"
)

// BytesSent is what node-1 has sent to its replicas until a moment.
type BytesSent struct {
	total    int64
	byClient map[string]int64 // only with Valkey, whose 8.0.1 counts nothing but snapshots in the total
}

func ReadBytesSent(ctx context.Context, r *kit.Run) (s BytesSent, err error) {
	s.total, err = expect.Number(ctx, r, node1, "stats", "total_net_repl_output_bytes")
	if err != nil || !r.Version().IsValkey() {
		return s, err
	}
	list, err := r.Lab.MustNode(node1).Do(ctx, "CLIENT", "LIST", "TYPE", "replica").Text()
	s.byClient = map[string]int64{}
	for line := range strings.Lines(list) {
		fields := strings.Join(strings.Fields(line), ",")
		s.byClient[Field(fields, "id")], _ = strconv.ParseInt(Field(fields, "tot-net-out"), 10, 64) // 0 before Valkey 8.0
	}
	return s, err
}

// Since returns how many bytes were sent after an earlier moment.
func (s BytesSent) Since(before BytesSent) int64 {
	var streamed int64
	for id, n := range s.byClient {
		streamed += n - before.byClient[id]
	}
	return max(s.total-before.total, streamed)
}

// BytesSentDuring runs actions and returns how many bytes node-1 has sent to its replicas meanwhile.
func BytesSentDuring(ctx context.Context, r *kit.Run, actions ...expect.Action) (int64, error) {
	before, err := ReadBytesSent(ctx, r)
	if err != nil {
		return 0, err
	}
	if err := expect.Sequence(actions...)(ctx, r); err != nil {
		return 0, err
	}
	after, err := ReadBytesSent(ctx, r)
	return after.Since(before), err
}
