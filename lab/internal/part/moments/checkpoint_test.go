package moments_test

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"hash/crc32"
	"net"
	"strings"
	"testing"
	"time"

	"redislab/lab"
	"redislab/lab/inproc"
	"redislab/lab/internal/tests/labtest"
	"redislab/lab/internal/tests/testkit"
	"redislab/node/redis/version"
)

func TestTTLsRunAfterCheckpointButNotAfterRemember(t *testing.T) {
	var rewind, checkpoint *lab.Moment
	inproc.Bubble(t, func(t *testing.T) {
		time.Sleep(time.Hour)
		l := lab.Run(t, lab.Single(), inproc.Sim())
		labtest.DoAll(t, l, "advance 24h", "redis-cli -p node-1 set foo 1 ex 600")
		rewind, checkpoint = labtest.RememberedMoment(t, l), labtest.CheckpointMoment(t, l)
	})
	for _, c := range []struct {
		name        string
		moment      *lab.Moment
		later, want time.Duration
	}{
		{"rewind", rewind, time.Hour, 10 * time.Minute},
		{"checkpoint", checkpoint, 4 * time.Minute, 6 * time.Minute},
		{"expired", checkpoint, time.Hour, 0},
		{"wall clock set back", checkpoint, -time.Hour, 10 * time.Minute},
	} {
		inproc.Bubble(t, func(t *testing.T) { // every bubble begins at the same time
			time.Sleep(time.Hour + c.later)
			l := lab.Run(t, lab.Topology{}, inproc.Sim(), lab.From(c.moment))
			l = labtest.ContinueAt(t, l, labtest.CheckpointMoment(t, l))
			ttl := l.MustNode("node-1").Client().TTL(t.Context(), "foo").Val()
			testkit.Equal(t, c.name, ttl.Round(time.Minute), c.want)
		})
	}
}

func TestCheckpointKeepsTheKeyTimeOfAPausedClock(t *testing.T) {
	inproc.Bubble(t, func(t *testing.T) {
		l, err := lab.Start(t.Context(), lab.Single(), inproc.New(inproc.Apart(64<<20)))
		testkit.Must(t, err)
		t.Cleanup(func() { testkit.Must(t, l.Close()) })
		labtest.DoAll(t, l, "redis-cli -p node-1 set foo 1 ex 600")
		clock, _ := l.ControlClock()
		clock.Pause()
		time.Sleep(time.Minute)
		l = labtest.ContinueAt(t, l, labtest.CheckpointMoment(t, l))
		ttl := l.MustNode("node-1").Client().TTL(t.Context(), "foo").Val()
		testkit.Equal(t, "TTL", ttl.Round(time.Minute), 10*time.Minute)
	})
}

func TestCheckpointHasNoHistory(t *testing.T) {
	inproc.Simulate(t, lab.Single(), func(t *testing.T, l *lab.Lab) {
		for range 3 { // each lab finds the stamps of the earlier ones in its data
			labtest.DoAll(t, l, "load reads 10", "load writes 10", "wait 1s")
			events := len(l.Events())
			labtest.CheckpointMoment(t, l)
			testkit.Equal(t, "events", len(l.Events()), events)
			testkit.Equal(t, "remembered moment", l.Moment(time.Hour, 2), nil)

			l = labtest.ContinueAt(t, l, labtest.RememberedMoment(t, l))
			labtest.DoAll(t, l, "wait 3s")
			r := l.Ledger().Report()
			if r.Acknowledged == 0 || r.Lost+r.Duplicated+r.Stale > 0 {
				t.Errorf("ledger = %+v, want only good writes", r)
			}

			l = labtest.ContinueAt(t, l, labtest.CheckpointMoment(t, l))
			history := []int{len(l.Events()), len(l.Scenario().Lines), len(l.Parts().Clients.Loads()), l.Ledger().Report().Acknowledged}
			testkit.Equal(t, "events, lines, loads and writes", history, []int{0, 0, 0, 0})
		}
	}, lab.WithPassword("secret"))
}

func TestCheckpointKeepsWhatRepairRestores(t *testing.T) {
	inproc.Simulate(t, labtest.TopologyOf(t, "single maxmemory=9000000"), func(t *testing.T, l *lab.Lab) {
		labtest.DoAll(t, l, "fill-memory node-1")
		l = labtest.ContinueAt(t, l, labtest.CheckpointMoment(t, l))
		labtest.DoAll(t, l, "repair node-1")
		got := l.MustNode("node-1").Client().ConfigGet(t.Context(), "maxmemory").Val()
		testkit.Equal(t, "maxmemory", got["maxmemory"], "9000000")
	})
}

func TestCheckpointKeepsTheKnownMasters(t *testing.T) {
	topology := labtest.TopologyOf(t, "sentinel:1,1 down-after-milliseconds=2000")
	inproc.Simulate(t, topology, func(t *testing.T, l *lab.Lab) {
		labtest.DoAll(t, l, "kill master", "wait-failover", "settle")
		l = labtest.ContinueAt(t, l, labtest.CheckpointMoment(t, l))
		testkit.Match(t, "wait-failover", l.Do(t.Context(), "wait-failover 2s"), "no failover…")
	})
}

func TestCheckpointAfterAMasterWasRemoved(t *testing.T) {
	inproc.Simulate(t, lab.Sentinel(1, 1), func(t *testing.T, l *lab.Lab) {
		testkit.Must(t, l.RemoveNode(t.Context(), "node-1"))
		want := len(l.Nodes())
		testkit.Equal(t, "nodes", len(labtest.ContinueAt(t, l, labtest.CheckpointMoment(t, l)).Nodes()), want)
		if _, err := l.Checkpoint(t.Context()); !errors.Is(err, lab.ErrClosed) {
			t.Errorf("checkpoint of a closed lab: %v, want ErrClosed", err)
		}
	})
}

func TestReadCheckpointReadsExportsAndIndentedJSON(t *testing.T) {
	inproc.Simulate(t, lab.Single(), func(t *testing.T, l *lab.Lab) {
		labtest.DoAll(t, l, "redis-cli -p node-1 set foo 1", "isolate node-1")
		checkpoint, err := l.Checkpoint(t.Context())
		testkit.Must(t, err)
		var indented bytes.Buffer
		testkit.Must(t, json.Indent(&indented, checkpoint, "", " "))
		export, err := l.Export(t.Context())
		testkit.Must(t, err)
		for wantFaults, data := range [][]byte{export, indented.Bytes()} {
			m, err := lab.ReadCheckpoint(data)
			testkit.Must(t, err)
			l = labtest.ContinueAt(t, l, m)
			testkit.Equal(t, "foo", l.MustNode("node-1").Client().Get(t.Context(), "foo").Val(), "1")
			testkit.Equal(t, "faults", len(l.Faults()), wantFaults)
		}
	})
}

func TestReadCheckpointRefusesBadData(t *testing.T) {
	inproc.Simulate(t, lab.Single(), func(t *testing.T, l *lab.Lab) {
		labtest.DoAll(t, l, "isolate node-1")
		data, err := l.Checkpoint(t.Context())
		testkit.Must(t, err)
		var file struct{ State json.RawMessage }
		testkit.Must(t, json.Unmarshal(data, &file))
		edited := func(from, to string) string { // with a matching checksum
			state := bytes.ReplaceAll(file.State, []byte(from), []byte(to))
			return fmt.Sprintf(`{"checkpoint":1,"crc32":%d,"state":%s}`, crc32.ChecksumIEEE(state), state)
		}
		for i, c := range []struct{ data, want string }{
			{"", "damaged"},
			{"null", "no version"},
			{`{"checkpoint":1}`, "damaged"},
			{`{"checkpoint":2,"state":[]}`, "newer redislab"},
			{`{"version":1}`, "damaged"},
			{`{"version":2}`, "newer redislab"},
			{string(data[:len(data)/2]), "damaged"},
			{strings.Replace(string(data), `"up"`, `"killed"`, 1), "checksum"},
			{edited(`"redis.conf"`, `"../redis.conf"`), "damaged: node node-1"},
			{edited(`"node-1"`, `"../node-1"`), "damaged: node ID"},
			{edited(`"up"`, `"asleep"`), "damaged: node node-1"},
			{edited(l.MustNode("node-1").Addr(), "nowhere"), "damaged: node node-1"},
			{edited(`"addresses":{`, `"addresses":{"used_ips":-1,`), "damaged"},
			{edited(`"cut"`, `"fray"`), "damaged"},
		} {
			_, err := lab.ReadCheckpoint([]byte(c.data))
			testkit.Match(t, fmt.Sprint("case ", i), err, "…"+c.want+"…")
		}
	})
}

func TestARestoredDeadNodeRefusesConnections(t *testing.T) {
	l := inproc.Run(t, lab.Single())
	labtest.DoAll(t, l, "kill node-1")
	m := labtest.CheckpointMoment(t, l)
	testkit.Must(t, l.Close())
	l, err := lab.Start(t.Context(), m.Topology(), inproc.New(), lab.From(m))
	testkit.Must(t, err)
	t.Cleanup(func() { testkit.Must(t, l.Close()) })
	if conn, err := net.Dial("tcp", l.MustNode("node-1").Addr()); err == nil {
		t.Errorf("the dead node's port accepts a connection, want it refused (closing: %v)", conn.Close())
	}
	labtest.DoAll(t, l, "restart node-1", "redis-cli -p node-1 ping")
}

func TestCheckpointWithTLSNamesTLS(t *testing.T) {
	inproc.Simulate(t, lab.Single(), func(t *testing.T, l *lab.Lab) {
		_, err := l.Checkpoint(t.Context())
		if !errors.Is(err, lab.ErrUnsupported) || !strings.Contains(err.Error(), "with TLS") {
			t.Errorf("error = %v, want ErrUnsupported because of TLS", err)
		}
	}, lab.WithTLS())
}

func TestAnUnreadableMomentNamesItsServer(t *testing.T) {
	for _, save := range []func(*lab.Lab, context.Context) ([]byte, error){(*lab.Lab).Checkpoint, (*lab.Lab).Export} {
		var data []byte
		var err error
		t.Setenv(version.Variable, version.Valkey91.String())
		inproc.Simulate(t, lab.Single(), func(t *testing.T, l *lab.Lab) { data, err = save(l, t.Context()) })
		testkit.Must(t, err)
		moment, err := lab.ReadCheckpoint(data)
		testkit.Must(t, err)

		t.Setenv(version.Variable, version.Redis70.String())
		inproc.Bubble(t, func(t *testing.T) {
			l, err := lab.Start(t.Context(), lab.Topology{}, inproc.Sim(), lab.From(moment))
			if err == nil {
				testkit.Must(t, l.Close())
			}
			const want = "Valkey 9.1.0 saved these nodes, and Redis 7.0"
			if !strings.Contains(fmt.Sprint(err), want) {
				t.Errorf("error = %v, want %q", err, want)
			}
		})
	}
}
