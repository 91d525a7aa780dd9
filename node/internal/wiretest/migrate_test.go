package wiretest

import (
	"context"
	"fmt"
	"strconv"
	"strings"
	"testing"

	"github.com/redis/go-redis/v9"

	"redislab/node/testkit/freeport"
)

// TestMigrate moves keys between our nodes and real ones, and compares replies with those of a
// real server that does the same.
func TestMigrate(t *testing.T) {
	t.Parallel()
	for _, p := range masterReplicaPairs {
		t.Run(p.master.name+"-to-"+p.replica.name, func(t *testing.T) {
			ctx := context.Background()
			fa, ta := p.master.start(t, t.TempDir()), p.replica.start(t, t.TempDir())
			from, to := testClient(t, fa), testClient(t, ta)
			host, port := hostPort(t, ta)
			ownHost, ownPort := hostPort(t, fa)
			from.MSet(ctx, "a", "1", "b", "2", "c", "3", "d", "4", "e", "5")
			from.Expire(ctx, "b", 3600e9)
			from.RPush(ctx, "l", "x", "y")
			closed := freeport.For(t)
			for _, step := range []struct {
				words string
				want  string
			}{
				{"migrate H P none 0 1000", "NOKEY"},
				{"migrate H P a 0 1000 copy", "OK"},
				{"migrate H P a 0 1000", "ERR Target instance replied with error: BUSYKEY Target key name already exists."},
				{"migrate H P a 0 1000 replace", "OK"},
				{"migrate H P b 7 1000", "OK"},
				{"migrate H P c 99 1000", "ERR Target instance replied with error: ERR DB index is out of range"},
				{"migrate H P c x 1000", "ERR value is not an integer or out of range"},
				{"migrate H P c 0 x", "ERR value is not an integer or out of range"},
				{"migrate H P c 0 1000 foo", "ERR syntax error"},
				{"migrate H P c 0 1000 keys c", "ERR When using MIGRATE KEYS option, the key argument must be set to the empty string"},
				{"migrate H P c 0 1000 auth x", "ERR Target instance replied with error: ERR AUTH <password> called without any password configured for the default user. Are you sure your configuration is correct?"},
				{"migrate 127.0.0.1 CLOSED c 0 1000", "IOERR error or timeout writing to target instance"},
				{"migrate OWNHOST OWNPORT c 0 1000", "IOERR error or timeout reading to target instance"},
				{"set d there", "OK"}, // on the target, see below
				{"migrate H P EMPTY 0 1000 keys c d e", "ERR Target instance replied with error: BUSYKEY Target key name already exists."},
				{"migrate H P l 0 1000", "OK"},
			} {
				var args []any
				for _, w := range strings.Fields(step.words) {
					switch w {
					case "H":
						w = host
					case "P":
						w = port
					case "OWNHOST":
						w = ownHost
					case "OWNPORT":
						w = ownPort
					case "EMPTY":
						w = ""
					}
					if w == "CLOSED" {
						args = append(args, closed)
						continue
					}
					args = append(args, w)
				}
				c := from
				if args[0] == "set" {
					c = to
				}
				got, err := c.Do(ctx, args...).Text()
				if err != nil {
					got = err.Error()
				}
				if strings.TrimSpace(got) != step.want {
					t.Errorf("%s: got %q, want %q", step.words, got, step.want)
				}
			}
			if got := from.InfoMap(ctx, "stats").Val()["Stats"]["migrate_cached_sockets"]; got != "1" {
				t.Errorf("%s connections are kept for the next migration, want 1", got)
			}
			if got := to.ClientKillByFilter(ctx, "SKIPME", "yes").Val(); got == 0 {
				t.Error("the kept connection was not there to be killed")
			}
			if got, err := from.Do(ctx, "migrate", host, port, "d", 0, 1000, "replace").Text(); got != "OK" {
				t.Errorf("after the kept connection was lost: %s, %v; want %q", got, err, "OK")
			}
			from.Set(ctx, "d", "5", 0)
			if got := from.Keys(ctx, "*").Val(); len(got) != 2 {
				t.Errorf("left at home: %v, want c and d: the target has them already", got)
			}
			if got := to.LRange(ctx, "l", 0, -1).Val(); len(got) != 2 {
				t.Errorf("the list arrived as %v, want 2 elements", got)
			}
			seven := redis.NewClient(&redis.Options{Addr: ta, DB: 7, ReadTimeout: testTimeout})
			defer seven.Close()
			if ttl := seven.TTL(ctx, "b").Val(); ttl.Seconds() < 3500 {
				t.Errorf("b arrived with %v to live, want at least 3500s", ttl)
			}
		})
	}
}

// TestMigrateInATransaction dials while the lock is held.
func TestMigrateInATransaction(t *testing.T) {
	from, to := testNode(t), testNode(t)
	_, port := hostPort(t, to.Addr().String())
	conn := dialRaw(t, from)
	conn.send("SET k v\r\nMULTI\r\nMIGRATE 127.0.0.1 " + port + " k 0 60000\r\nEXISTS k\r\nEXEC\r\n")
	conn.expect("+OK\r\n+OK\r\n+QUEUED\r\n+QUEUED\r\n*2\r\n+OK\r\n:0\r\n")
	conn = dialRaw(t, to)
	conn.send("GET k\r\n")
	conn.expect("$1\r\nv\r\n")
}

// TestWriteAfterAPostponedMigrate has both wait for the end of a pause: the write comes after the key has moved, not while it moves.
func TestWriteAfterAPostponedMigrate(t *testing.T) {
	from, to := testNode(t), testNode(t)
	_, port := hostPort(t, to.Addr().String())
	pauser, mover, writer := dialRaw(t, from), dialRaw(t, from), dialRaw(t, from)
	observer := testClient(t, from.Addr().String())
	waiting := func(want int) {
		eventually(t, "the command waits", func() error {
			got, _ := strconv.Atoi(info(t, observer, "clients")["blocked_clients"])
			if got != want {
				return fmt.Errorf("%d wait, want %d", got, want)
			}
			return nil
		})
	}
	pauser.send("SET k old\r\nCLIENT PAUSE 100000 WRITE\r\n")
	pauser.expect("+OK\r\n+OK\r\n")
	mover.send("MIGRATE 127.0.0.1 " + port + " k 0 60000\r\n")
	waiting(1)
	writer.send("SET k new\r\nGET k\r\n")
	waiting(2)
	pauser.send("CLIENT UNPAUSE\r\n")
	pauser.expect("+OK\r\n")
	mover.expect("+OK\r\n")
	writer.expect("+OK\r\n$3\r\nnew\r\n")
	pauser.send("GET k\r\n")
	pauser.expect("$3\r\nnew\r\n")
	there := dialRaw(t, to)
	there.send("GET k\r\n")
	there.expect("$3\r\nold\r\n")
}
