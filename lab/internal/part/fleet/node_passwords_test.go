package fleet_test

import (
	"testing"

	"github.com/redis/go-redis/v9"

	"redislab/lab"
	"redislab/lab/inproc"
	"redislab/lab/internal/tests/labtest"
	"redislab/lab/internal/tests/testkit"
)

func TestClientsUseThePasswordsInTheFiles(t *testing.T) {
	inproc.Simulate(t, labtest.TopologyOf(t, "sentinel:3,1 down-after-milliseconds=1500 failover-timeout=5000"),
		func(t *testing.T, l *lab.Lab) {
			ctx := t.Context()
			labtest.DoAll(t, l, "stop sentinel-1 sentinel-2 sentinel-3 node-2 node-1",
				`for i in 1 2; do printf 'requirepass a\nmasterauth a\n' >> node-$i/redis.conf; done`)
			for _, s := range l.Sentinels() {
				testkit.Must(t, l.Parts().Commands.SaveConfig(s.Part(), s.Part().SavedConfig()+"sentinel auth-pass mymaster a\nrequirepass b\n"))
			}
			labtest.DoAll(t, l, "restart node-1 node-2 sentinel-1 sentinel-2 sentinel-3")
			testkit.Must(t, l.WaitReady(ctx))
			labtest.DoAll(t, l, "restart sentinel-1", "kill node-1") // the sentinel's file has a hash by now
			_, err := l.WaitFailover(ctx, lab.MyMaster, "node-1")
			testkit.Must(t, err)

			c := redis.NewFailoverClient(l.FailoverOptions(lab.ClientEnd, lab.MyMaster))
			defer func() { _ = c.Close() }()
			testkit.Must(t, c.Set(ctx, "k", "v", 0).Err())
			testkit.Equal(t, "GET on the new master", l.MustNode("node-2").Client().Get(ctx, "k").Val(), "v")
			testkit.Must(t, l.Parts().Clients.SentinelClient(l.MustNode("sentinel-1").Part()).Ping(ctx).Err())
			labtest.ExecAll(t, l, "redis-cli -p sentinel-1 ping", "NOAUTH", "redis-cli -p sentinel-1 -a b ping", "PONG")
		})
}

func TestClientsFollowAChangeOfPassword(t *testing.T) {
	inproc.Simulate(t, lab.Single(), func(t *testing.T, l *lab.Lab) {
		n := l.MustNode("node-1")
		for _, lines := range [][]string{
			{`echo "requirepass a" >> node-1/redis.conf`}, // the node is still open
			{"restart node-1"},
			{`echo "requirepass b" >> node-1/redis.conf`}, // it still wants a
			{"@node-1 config set requirepass c", "@node-1 config rewrite"},
			{`echo "requirepass d" >> node-1/redis.conf`, "restart node-1"}, // its line "user default" still says c
		} {
			labtest.DoAll(t, l, append(lines, "@node-1 client kill type normal")...)
			clients := map[string]*redis.Client{"cached": n.Client(), "new": n.Client(func(*redis.Options) {})}
			for name, c := range clients {
				if err := c.Ping(t.Context()).Err(); err != nil {
					t.Errorf("after %q, PING of the %s client: %v", lines, name, err)
				}
			}
		}
	})
}
