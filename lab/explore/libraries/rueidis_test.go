package libraries

import (
	"context"
	"crypto/tls"
	"fmt"
	"net"
	"os"
	"path/filepath"
	"strconv"
	"sync"
	"testing"
	"time"

	"github.com/redis/rueidis"
	"github.com/redis/rueidis/rueidislock"

	"redislab/lab"
	"redislab/lab/check"
	"redislab/lab/explore"
	"redislab/lab/inproc"
)

// rueidisOptions returns the options that suit the topology. They are the defaults, except for the dialer and smaller buffers.
func rueidisOptions(l *lab.Lab, name string) rueidis.ClientOption {
	o := rueidis.ClientOption{
		InitAddress: nodeAddrs(l), ReadBufferEachConn: 4096, WriteBufferEachConn: 4096,
		DialCtxFn: func(ctx context.Context, addr string, _ *net.Dialer, _ *tls.Config) (net.Conn, error) {
			return l.Dialer(name)(ctx, "tcp", addr)
		},
	}
	if len(l.Sentinels()) > 0 {
		o.InitAddress, o.Sentinel.MasterSet = l.AllSentinelAddrs(), lab.MyMaster
	}
	return o
}

func newRueidis(t *testing.T, l *lab.Lab, name string) rueidis.Client {
	c := connect(func() (rueidis.Client, error) { return rueidis.NewClient(rueidisOptions(l, name)) })
	t.Cleanup(c.Close)
	return c
}

func newRueidisStore(t *testing.T, l *lab.Lab) store {
	c := newRueidis(t, l, "client-a")
	return store{
		put: func(ctx context.Context, key string, replicas int) error {
			if replicas == 0 {
				return c.Do(ctx, c.B().Set().Key(key).Value("tea").Build()).Error()
			}
			replies := c.DoMulti(ctx, c.B().Set().Key(key).Value("tea").Build(), c.B().Wait().Numreplicas(int64(replicas)).Timeout(1000).Build())
			if err := replies[0].Error(); err != nil {
				return err
			}
			got, err := replies[1].AsInt64()
			return confirmed(got, err, replicas)
		},
		has: func(ctx context.Context, key string) (bool, error) {
			return c.Do(ctx, c.B().Exists().Key(key).Build()).AsBool()
		},
	}
}

func rueidisOrders(t *testing.T, l *lab.Lab) { placeOrders(t, l, newRueidisStore(t, l)) }

func TestRueidisSingle(t *testing.T) { survives(t, singleTopology(), rueidisOrders) }

func TestRueidisSentinel(t *testing.T) { survives(t, sentinelTopology(), rueidisOrders) }

func TestRueidisCluster(t *testing.T) { survives(t, clusterTopology(), rueidisOrders) }

// rueidisPrices reads a price through the client-side cache while another client changes it. The cache may be stale during a fault, but not afterwards:
// its entries live for an hour, so only an invalidation or a new connection can bring the last price.
func rueidisPrices(t *testing.T, l *lab.Lab) {
	writer, reader := newRueidis(t, l, "client-writer"), newRueidis(t, l, "client-reader")
	write := func(price int) error {
		ctx, cancel := context.WithTimeout(t.Context(), time.Second)
		defer cancel()
		return writer.Do(ctx, writer.B().Set().Key("price").Value(strconv.Itoa(price)).Build()).Error()
	}
	read := func() (int64, error) {
		ctx, cancel := context.WithTimeout(t.Context(), time.Second)
		defer cancel()
		return reader.DoCache(ctx, reader.B().Get().Key("price").Cache(), time.Hour).AsInt64()
	}
	for price := range 20 {
		_ = write(price)
		for range 3 {
			_, _ = read()
			time.Sleep(100 * time.Millisecond)
		}
	}
	l.Settle(t)
	const last = 100
	mustRecover(t, "writing", func() error { return write(last) })
	mustRecover(t, "reading", func() error {
		price, err := read()
		if err == nil && price != last {
			return fmt.Errorf("the stale price %d", price)
		}
		return err
	})
}

func TestRueidisClientSideCache(t *testing.T) { survives(t, singleTopology(), rueidisPrices) }

func rueidisLockTurns(t *testing.T, l *lab.Lab) { rueidisLockWorkers(t, l, check.New(t).Hold) }

// rueidisLockWorkers has two programs take a lock in turns. Each works only while the lock's context lives, and for less than the lock's validity.
func rueidisLockWorkers(t *testing.T, l *lab.Lab, hold holdFunc) {
	var programs sync.WaitGroup
	var turns []func() error
	for _, name := range []string{"client-a", "client-b"} {
		locker := connect(func() (rueidislock.Locker, error) {
			return rueidislock.NewLocker(rueidislock.LockerOption{ClientOption: rueidisOptions(l, name), KeyMajority: 1, KeyValidity: 5 * time.Second})
		})
		defer locker.Close()
		takeTurn := func() error {
			ctx, cancel := context.WithTimeout(t.Context(), 10*time.Second)
			defer cancel()
			held, unlock, err := locker.WithContext(ctx, "job")
			if err != nil {
				return err
			}
			defer unlock()
			defer hold("job", name)()
			select {
			case <-held.Done():
			case <-time.After(time.Second):
			}
			return nil
		}
		turns = append(turns, takeTurn)
		programs.Go(func() {
			for range 4 {
				_ = takeTurn()
				time.Sleep(300 * time.Millisecond)
			}
		})
	}
	programs.Wait()
	l.Settle(t)
	for _, takeTurn := range turns {
		mustRecover(t, "locking", takeTurn)
	}
}

func TestRueidisLock(t *testing.T) { survives(t, singleTopology(), rueidisLockTurns) }

// rueidis asks the sentinels again when it loses one. Time must pass, even if the master that they name doesn't answer.
func TestRueidisLosesSentinelAndMaster(t *testing.T) {
	for name, fault := range map[string]string{"dead": "kill node-1", "paused": "pause node-1", "cut": "cut client-a node-1"} {
		t.Run(name, func(t *testing.T) {
			file := filepath.Join(t.TempDir(), "scenario.txt")
			scenario := "topology sentinel:3,2\n2s " + fault + "\n"
			for i, sentinel := range []string{"sentinel-1", "sentinel-2", "sentinel-3"} { // it uses one of them
				scenario += fmt.Sprintf("%ds kill %s\n%[1]d500ms restart %[2]s\n", 3+i, sentinel)
			}
			if err := os.WriteFile(file, []byte(scenario+"50s heal\n"), 0o644); err != nil {
				t.Fatal(err)
			}
			inproc.Replay(t, file, rueidisOrders, explore.On(sentinelTopology()))
		})
	}
}
