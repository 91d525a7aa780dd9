package faults_test

import (
	"errors"
	"net"
	"slices"
	"strconv"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/redis/go-redis/v9"

	"redislab/lab"
	"redislab/lab/commands"
	"redislab/lab/inproc"
	"redislab/lab/internal/tests/labtest"
	"redislab/lab/view"
)

const namedSentinels = "sentinel names=yes down-after-milliseconds=2000"

func countLogLines(n *lab.Node, text string) int {
	return strings.Count(strings.Join(n.Logs(), "\n"), text)
}

// timeOf returns how long a command takes at a node, and its error.
func timeOf(t *testing.T, n *lab.Node, args ...any) (time.Duration, error) {
	c := redis.NewClient(func() *redis.Options {
		o := n.ClientOptions(lab.ClientEnd)
		o.ReadTimeout, o.MaxRetries = time.Minute, -1
		return o
	}())
	defer c.Close()
	began := time.Now()
	err := c.Do(t.Context(), args...).Err()
	return time.Since(began), err
}

func TestLookupHost(t *testing.T) {
	inproc.Simulate(t, labtest.TopologyOf(t, "one-to-one names=yes"), func(t *testing.T, l *lab.Lab) {
		n := l.MustNode("node-2")
		first := n.Host()
		for _, c := range []struct {
			lines []string
			want  func() string // "" for no such host
			takes time.Duration
		}{
			{[]string{"dns node-2 stale", "new-ip node-2", "dns node-2 stale"}, func() string { return first }, 0},
			{[]string{"dns node-2 ok"}, n.Host, 0},
			{[]string{"dns * slow 3s", "dns node-2 missing"}, func() string { return "" }, 3 * time.Second},
			{[]string{"heal", "kill node-2"}, n.Host, 0},
			{[]string{"dns node-2 missing", "repair node-2"}, n.Host, 0},
			{[]string{"dns * missing", "settle"}, n.Host, 0},
			{[]string{"dns * missing", "reset"}, func() string { return first }, 0},
		} {
			labtest.DoAll(t, l, c.lines...)
			began := time.Now()
			ip, err := l.Parts().Fleet.Names.LookupHost(t.Context(), "Node-2.lab")
			if ip != c.want() || (err != nil) != (ip == "") || time.Since(began) != c.takes {
				t.Errorf("after %q: %q, %v after %s; want %q after %s", c.lines, ip, err, time.Since(began), c.want(), c.takes)
			}
		}
		_, err := l.Parts().Clients.Dial(t.Context(), lab.ClientEnd, "node-9.lab:6379")
		if dns, ok := errors.AsType[*net.DNSError](err); !ok || !dns.IsNotFound {
			t.Errorf("dialling an unknown name: %v, want no such host", err)
		}
	})
}

func TestDNSCommandRefusesBadInput(t *testing.T) {
	for _, line := range []string{"dns", "dns node-1", "dns node-1 late", "dns node-1 slow", "dns node-1 slow 0s", "dns node-1 slow 1h", "dns node-1 ok 1s"} {
		if _, err := commands.Parse(line); err == nil || !strings.Contains(err.Error(), "usage: dns NODE") {
			t.Errorf("%q: %v, want an error with the usage", line, err)
		}
	}
}

func TestDNSFaultSaysWhenNoNodeUsesNames(t *testing.T) {
	for topology, want := range map[string]bool{"one-to-one": true, "one-to-one names=yes": false} {
		inproc.Simulate(t, labtest.TopologyOf(t, topology), func(t *testing.T, l *lab.Lab) {
			labtest.DoAll(t, l, "dns node-1 missing")
			got := slices.ContainsFunc(l.Events(), func(e view.Event) bool { return e.Kind == view.EventDNS && strings.Contains(e.Text, "names=yes") })
			if got != want {
				t.Errorf("%s: the event advises names=yes: %v, want %v", topology, got, want)
			}
		})
	}
}

func TestReplicaLooksUpItsMasterForEveryAttempt(t *testing.T) {
	inproc.Simulate(t, labtest.TopologyOf(t, "one-to-one names=yes"), func(t *testing.T, l *lab.Lab) {
		replica := l.MustNode("node-2")
		labtest.DoAll(t, l, "kill node-1", "wait 100ms", "new-ip node-1", "wait-ready 3s", "dns node-1 missing", "dns node-1 slow 4s", "kill node-1", "wait 100ms")
		if took, err := timeOf(t, replica, "PING"); err != nil || took != 3900*time.Millisecond {
			t.Errorf("PING during a look-up: %v after %s, want PONG after 3.9s", err, took)
		}
		if took, err := timeOf(t, replica, "PING"); err != nil || took != 0 {
			t.Errorf("PING between two look-ups: %v after %s, want PONG at once", err, took)
		}
		if countLogLines(replica, "Unable to connect to MASTER: Invalid argument") == 0 {
			t.Errorf("the log lacks the failed attempt: %q", replica.Logs())
		}
		labtest.DoAll(t, l, "settle 10s")
	})
}

func TestMigrateLooksUpForNewConnectionsOnly(t *testing.T) {
	inproc.Simulate(t, labtest.TopologyOf(t, "one-to-one"), func(t *testing.T, l *lab.Lab) {
		from, to := l.MustNode("node-1"), l.MustNode("node-2")
		if err := errors.Join(to.Do(t.Context(), "REPLICAOF", "NO", "ONE").Err(), from.Do(t.Context(), "MSET", "a", 1, "b", 2).Err()); err != nil {
			t.Fatal(err)
		}
		migrate := func(key string) (time.Duration, error) {
			return timeOf(t, from, "MIGRATE", to.Part().HostName(), to.Port(), key, 0, 1000, "REPLACE")
		}
		labtest.DoAll(t, l, "dns node-2 missing")
		if _, err := migrate("a"); err == nil || err.Error() != "IOERR error or timeout connecting to the client" {
			t.Errorf("MIGRATE to a missing name: %v, want IOERR", err)
		}
		labtest.DoAll(t, l, "heal", "dns node-2 slow 3s")
		for i, want := range []time.Duration{3 * time.Second, 0} {
			if took, err := migrate("ab"[i : i+1]); err != nil || took.Round(time.Second) != want {
				t.Errorf("MIGRATE %d: %v after %s, want OK after %s", i+1, err, took, want)
			}
		}
		to.Check(t, "b", "2")
	})
}

func TestSentinelsAndClientsFollowNames(t *testing.T) {
	inproc.Simulate(t, labtest.TopologyOf(t, namedSentinels), func(t *testing.T, l *lab.Lab) {
		labtest.DoAll(t, l, "new-ip *", "wait-ready 30s", "kill node-1", "dns node-1 missing", "wait-failover 30s")
		master := l.Master(t)
		want := master.Part().HostName() + ":" + strconv.Itoa(master.Port())
		if addr, err := l.Parts().Clients.MasterAddr(t.Context(), lab.MyMaster); addr != want || master.ID() == "node-1" {
			t.Errorf("the sentinels give %q, %v; want %q", addr, err, want)
		}
		c := redis.NewFailoverClient(l.FailoverOptions(lab.ClientEnd, lab.MyMaster))
		defer c.Close()
		if err := c.Set(t.Context(), "k", "v", 0).Err(); err != nil {
			t.Fatal(err)
		}
		master.Check(t, "k", "v")
	})
}

func TestSlowLookupsPutSentinelsIntoTilt(t *testing.T) {
	inproc.Simulate(t, labtest.TopologyOf(t, namedSentinels), func(t *testing.T, l *lab.Lab) {
		s := l.MustNode("sentinel-1")
		labtest.DoAll(t, l, "load writes 10", "dns * slow 50ms", "wait 20s")
		if tilts := countLogLines(s, "+tilt"); tilts != 0 {
			t.Errorf("fast enough answers caused %d times +tilt", tilts)
		}
		labtest.DoAll(t, l, "dns * slow 3s", "wait 1m")
		if countLogLines(s, "+tilt") == 0 {
			t.Errorf("the log lacks +tilt: %q", s.Logs())
		}
		if v := l.View(t.Context()).Node("node-1"); v.HostName != "node-1.lab" || v.DNS.Slow != 3*time.Second {
			t.Errorf("the view has the name %q with %v, want node-1.lab with slow 3s", v.HostName, v.DNS)
		}
		began := time.Now()
		labtest.DoAll(t, l, "pause sentinel-1", "resume sentinel-1", "kill sentinel-1", "restart sentinel-1")
		if took := time.Since(began); took != 0 {
			t.Errorf("the lab waited %s for a blocked sentinel", took)
		}
		labtest.DoAll(t, l, "settle")
		if !slices.ContainsFunc(l.Events(), func(e view.Event) bool { return e.Kind == view.EventDNS && e.Fields["state"] == "ok" }) {
			t.Error("no event reports the repair of the names")
		}
	})
}

func TestClusterRedirectsToNames(t *testing.T) {
	inproc.Simulate(t, labtest.TopologyOf(t, "cluster:3,0 names=yes"), func(t *testing.T, l *lab.Lab) {
		if err := l.MustNode("node-1").Do(t.Context(), "GET", "foo").Err(); err == nil || !strings.HasPrefix(err.Error(), "MOVED 12182 node-3.lab:") {
			t.Errorf("GET at another node: %v, want MOVED to node-3.lab", err)
		}
		c := redis.NewClusterClient(l.Parts().Clients.ClusterOptions(lab.ClientEnd))
		defer c.Close()
		if err := c.Set(t.Context(), "foo", "v", 0).Err(); err != nil {
			t.Fatal(err)
		}
		l.MustNode("node-3").Check(t, "foo", "v")
	})
}

// go-redis dials in the background, so such a look-up would outlive the lab.
func TestCloseEndsADialThatWaitsForSlowDNS(t *testing.T) {
	inproc.Simulate(t, labtest.TopologyOf(t, "single names=yes"), func(t *testing.T, l *lab.Lab) {
		labtest.DoAll(t, l, "dns * slow 30s")
		ended := make(chan error, 1)
		go func() {
			_, err := l.Parts().Clients.Dial(t.Context(), lab.ClientEnd, "node-1.lab:6379")
			ended <- err
		}()
		synctest.Wait()
		began := time.Now()
		if err := l.Close(); err != nil {
			t.Fatal(err)
		}
		if err := <-ended; err == nil || time.Since(began) > time.Second {
			t.Errorf("the dial ended with %v after %s, want an error at once", err, time.Since(began))
		}
	})
}
