package inproc_test

import (
	"testing"

	"redislab/lab"
	"redislab/lab/inproc"

	"github.com/redis/go-redis/v9"
)

func TestPasswordEverywhere(t *testing.T) {
	for _, topology := range []lab.Topology{lab.Single(), lab.OneToMany(2), lab.Sentinel(3, 2), lab.Cluster(3, 1)} {
		t.Run(topology.Name, func(t *testing.T) {
			inproc.Simulate(t, topology, func(t *testing.T, l *lab.Lab) {
				ctx := t.Context()
				if v, err := l.MustNode("node-1").Client().Ping(ctx).Result(); err != nil {
					t.Errorf("the lab's own client: %q, %v", v, err)
				}
				switch topology.Name {
				case "sentinel":
					old := l.Master(t)
					old.Kill()
					if _, err := l.WaitFailover(ctx, lab.MyMaster, old.Addr()); err != nil {
						t.Fatal(err)
					}
					if err := l.FailoverClient(lab.MyMaster).Set(ctx, "k", "v", 0).Err(); err != nil {
						t.Error(err)
					}
				case "cluster":
					if _, err := l.MoveSlots(ctx, lab.Move{Count: 10, From: "node-1", To: "node-2"}); err != nil {
						t.Error(err)
					}
					old := l.MustNode("node-3")
					old.Kill()
					if _, err := l.WaitMasterOf(ctx, lab.KeyIn(16000), old); err != nil {
						t.Fatal(err)
					}
				}
			}, lab.WithPassword("s3cret"))
		})
	}
}

func TestTopologyTextWithAPassword(t *testing.T) {
	topology, err := lab.ParseTopology(`sentinel:1,1 requirepass=s3cret down-after-milliseconds=2000 save="60 1"`)
	if err != nil {
		t.Fatal(err)
	}
	inproc.Simulate(t, topology, func(t *testing.T, l *lab.Lab) {
		config := l.Master(t).Client().ConfigGet(t.Context(), "save").Val()
		if config["save"] != "60 1" {
			t.Errorf("save is %q, want %q", config["save"], "60 1")
		}
		if v, err := l.MustNode("node-1").Part().Probe(t.Context(), []string{"ACL", "WHOAMI"}); err != nil {
			t.Errorf("%v, %v", v, err)
		}
		stranger := redis.NewClient(&redis.Options{Addr: l.Master(t).Addr(), Dialer: l.Dialer(lab.ClientEnd), MaxRetries: -1})
		defer stranger.Close()
		if kind := lab.ErrorKind(stranger.Get(t.Context(), "k").Err()); kind != "NOAUTH" {
			t.Errorf("without the password: %q, want %q", kind, "NOAUTH")
		}
	})
}
