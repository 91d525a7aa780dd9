package sentinel

import (
	"context"
	"fmt"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/redis/go-redis/v9"

	"redislab/exercises/kit"
	"redislab/exercises/kit/expect"
	"redislab/lab"
	"redislab/lab/view"
)

const (
	writeInterval = 50 * time.Millisecond  // on the lab's clock
	writeTimeout  = time.Second            // time limit for one write
	waitTimeout   = 100 * time.Millisecond // the timeout that minorityWriter passes to WAIT
	writerListKey = "ledger"               // a list with one element per write
)

// writerObserverVal has seen what happened to the writer's connections and writes.
const writerObserverVal kit.Key[*lab.Observer] = "writer"

// startWriter starts a program that writes entries of the lab's ledger until the lesson is left. Its client knows only the sentinels.
// startWriter returns when the first write was acknowledged. A lesson can have only one writer.
func startWriter(ctx context.Context, r *kit.Run) error {
	seen := r.Lab.NewObserver()
	client := seen.FailoverClient(lab.MyMaster)
	push := func(ctx context.Context, _ int) error {
		_, err := r.Lab.Ledger().Push(ctx, client, writerListKey)
		return err
	}
	if err := push(ctx, 0); err != nil {
		return err
	}
	writerObserverVal.Set(r, seen)
	expect.WriteEvery(r, writeInterval, writeTimeout, push)
	return nil
}

// expectSentinelThenMaster expects a client to have connected only to sentinels before it connected to the master.
func expectSentinelThenMaster(client kit.Key[*lab.Observer]) kit.Check {
	return expect.That("the client connected to a sentinel first, then to the master", "客户端先连哨兵，再连主节点",
		expect.Using(client, func(_ context.Context, r *kit.Run, o *lab.Observer) (string, error) {
			var dialled []string
			for _, d := range o.Seen().Dials {
				dialled = append(dialled, expect.NodeAt(r, d.Addr))
			}
			master := slices.Index(dialled, node1)
			first := slices.IndexFunc(dialled, func(id string) bool { return !strings.HasPrefix(id, "sentinel-") })
			seen := r.Say("its connections, in order: [%s]; the master is %s", "它依次连接了 [%s]；主节点是 %s",
				strings.Join(dialled, ", "), node1)
			return seen, expect.ErrorIf(r, master < 1 || first != master, "that is another order", "顺序不同")
		}))
}

// expectWritesContinue expects the writer, which only knows the sentinels, to have found the new master.
func expectWritesContinue() kit.Check {
	return expect.That("the client that knows only the sentinels writes again", "只知道哨兵地址的客户端又能写了",
		expect.Using(writerObserverVal, func(_ context.Context, r *kit.Run, o *lab.Observer) (string, error) {
			outages := o.Seen().Outages
			if len(outages) == 0 {
				return r.Say("no outage", "没有中断"), r.Errorf("writes should have failed for a while", "写入应该中断过一段时间")
			}
			return r.Say("no writes for %s", "%s 无法写入", kit.Seconds(o.Unwritable())),
				expect.ErrorIf(r, outages[len(outages)-1].To.IsZero(), "writes still fail", "写入仍然失败")
		})).In(newMasterTimeout)
}

// expectWritesWithoutSentinels expects the writer to go on without an outage when all sentinels are dead, and its list on node-1 to grow.
func expectWritesWithoutSentinels() kit.Check {
	const more = 20
	const writtenBefore kit.Key[int64] = "written-when-all-were-dead"
	failed := func(r *kit.Run) bool { return len(writerObserverVal.Or(r, &lab.Observer{}).Seen().Outages) > 0 }
	c := expect.That("the connected client keeps writing without a gap", "已连接的客户端继续写入，没有中断",
		func(ctx context.Context, r *kit.Run) (string, error) {
			if failed(r) {
				return "", r.Errorf("some writes failed", "有写入失败了")
			}
			all, err := r.Lab.MustNode(node1).Client().LLen(ctx, writerListKey).Result()
			if err != nil {
				return "", err
			}
			for _, s := range r.Lab.Sentinels() {
				if s.State() == view.StateUp {
					return "", r.Errorf("%s is still running", "%s 仍在运行", s.ID())
				}
			}
			before := writtenBefore.Or(r, all)
			writtenBefore.Set(r, before)
			return r.Say("%s since all sentinels are dead", "哨兵全部宕机后写入 %s 次", kit.Count(all-before, "write", "writes")),
				expect.ErrorIf(r, all-before < more, "%d writes are needed", "需要写入 %d 次", more)
		}).In(10 * time.Second)
	c.Lost = failed
	return c
}

func expectNewClientFindsNoSentinel() kit.Check {
	return expect.That("a client that connects only now finds no sentinel to ask", "现在才来连接的客户端找不到可以询问的哨兵",
		func(ctx context.Context, r *kit.Run) (string, error) {
			c := r.Lab.FailoverClient(lab.MyMaster, func(o *redis.FailoverOptions) { o.SentinelAddrs = r.Lab.AllSentinelAddrs() })
			defer func() { _ = c.Close() }() // the lab closes the client again, which does no harm
			err := c.Ping(ctx).Err()
			if err == nil {
				return "PONG", r.Errorf("the client found the master", "客户端找到了主节点")
			}
			if kind := lab.ErrorKind(err); kind != "no-sentinel" && kind != "refused" {
				return "", err
			}
			return err.Error(), nil
		})
}

// masterSideClient is the name of a client on the master's side of the network.
const masterSideClient = "client-east"

// minorityWriter is a program that writes to the master all the time. It is on the master's side of a split network.
type minorityWriter struct {
	observer  *lab.Observer
	client    *redis.Client
	sendsWait bool

	mu           sync.Mutex
	lastAckAt    time.Time
	replicated   []lab.Stamp // writes that a replica acknowledged too, according to WAIT
	unreplicated []lab.Stamp // writes that only the master acknowledged
}

const minorityWriterVal kit.Key[*minorityWriter] = "split-writer"

// startMinorityWriter returns a function that starts the writer. With wait, each write is followed by WAIT 1, and the function returns once a
// replica has acknowledged one: on a busy machine, the network could be split before that.
func startMinorityWriter(wait bool) func(context.Context, *kit.Run) error {
	return func(ctx context.Context, r *kit.Run) error {
		m, err := r.Node(node1)
		if err != nil {
			return err
		}
		b := &minorityWriter{observer: r.Lab.NewObserver(masterSideClient), sendsWait: wait}
		b.client = b.observer.Client(m)
		write := func(ctx context.Context, _ int) error { return b.write(ctx, r) }
		err = r.Until(ctx, expect.SyncWithin, "a write", func(ctx context.Context) error {
			err := b.write(ctx, r)
			if waited, _, _ := b.acked(); err == nil && wait && len(waited) == 0 {
				err = r.Errorf("no replica has acknowledged a write", "从节点还没有确认过写入")
			}
			return err
		})
		if err != nil {
			return err
		}
		minorityWriterVal.Set(r, b)
		expect.WriteEvery(r, writeInterval, writeTimeout, write)
		return nil
	}
}

func (b *minorityWriter) write(ctx context.Context, r *kit.Run) error {
	stamp, err := r.Lab.Ledger().Push(ctx, b.client, writerListKey)
	if err != nil {
		return err
	}
	now := r.Lab.Clock().Now()
	replicas := int64(0)
	if b.sendsWait { // WAIT needs the same connection, and nobody else uses this client
		replicas, err = b.client.Wait(ctx, 1, waitTimeout).Result()
	}
	b.mu.Lock()
	defer b.mu.Unlock()
	b.lastAckAt = now
	if err == nil && replicas > 0 {
		b.replicated = append(b.replicated, stamp)
	} else {
		b.unreplicated = append(b.unreplicated, stamp)
	}
	return nil
}

// acked returns the writes that a replica acknowledged too, the writes that only the master acknowledged, and the time of the
// last one.
func (b *minorityWriter) acked() (waited, alone []lab.Stamp, last time.Time) {
	b.mu.Lock()
	defer b.mu.Unlock()
	return slices.Clone(b.replicated), slices.Clone(b.unreplicated), b.lastAckAt
}

// verifyLedgerOn reads all writes back from a node and compares them with the acknowledged ones.
func verifyLedgerOn(ctx context.Context, r *kit.Run, node string) (lab.Report, error) {
	n, err := r.Node(node)
	if err != nil {
		return lab.Report{}, err
	}
	err = r.Lab.Ledger().Verify(ctx, n.Client())
	return r.Lab.Ledger().Report(), err
}

// probeLostWrites returns a probe that passes the acknowledged writes which the new master lacks to judge.
func probeLostWrites(judge func(ctx context.Context, r *kit.Run, b *minorityWriter, lost []lab.Stamp) (seen string, err error)) probeFunc {
	return expect.Using(minorityWriterVal, func(ctx context.Context, r *kit.Run, b *minorityWriter) (string, error) {
		to, err := newMasterVal.Get(r)
		if err != nil {
			return "", err
		}
		rep, err := verifyLedgerOn(ctx, r, to)
		if err != nil {
			return "", err
		}
		return judge(ctx, r, b, rep.LostStamps)
	})
}

// countCommonStamps returns how many stamps of some are also in all.
func countCommonStamps(some, all []lab.Stamp) (n int) {
	in := map[lab.Stamp]bool{}
	for _, s := range all {
		in[s] = true
	}
	for _, s := range some {
		if in[s] {
			n++
		}
	}
	return n
}

// partitionCommand returns the command that partitions the network: these nodes and the writer on one side, and all other nodes on the
// other.
func partitionCommand(t lab.Topology, ids ...string) kit.Cmd {
	var others []string
	for _, n := range t.Nodes {
		if !slices.Contains(ids, n.ID) {
			others = append(others, n.ID)
		}
	}
	return kit.AtLab(fmt.Sprintf("partition %s,%s %s", strings.Join(ids, ","), masterSideClient, strings.Join(others, ",")))
}
