package inproc_test

import (
	"strings"
	"testing"

	"redislab/lab"
	"redislab/lab/commands"
	"redislab/lab/view"
	"redislab/node/testkit/testset"
)

// threePods is a server and a sentinel in each of three pods, after the settings of a first line.
const threePods = `
node a master pod=redis-0
node b replica-of=a pod=redis-1
node c replica-of=a pod=redis-2
node sa sentinel pod=redis-0
node sb sentinel pod=redis-1
node sc sentinel pod=redis-2`

func TestRolloutOrder(t *testing.T) {
	for text, want := range map[string]string{
		"nodes orchestrator=kubernetes names=yes\nnode r-10 master\nnode r-9,r-2 replica-of=r-10": "r-10 r-9 r-2",
		"nodes orchestrator=kubernetes names=yes\nnode a,b replica-of=c\nnode c master":           "c b a",
		"nodes orchestrator=kubernetes names=yes unready-dns=yes" + threePods:                     "sc c sb b sa a",
		"nodes restart-delay=1s\nnode s sentinel pod=p\nnode a master pod=p\nnode b replica-of=a": "b s a",
	} {
		simulateText(t, text, func(t *testing.T, l *lab.Lab) {
			mustDo(t, l, "rollout")
			during := l.Parts().Faults.IsRollingOut()
			mustDo(t, l, "wait 20s")
			if !during || l.Parts().Faults.IsRollingOut() {
				t.Errorf("IsRollingOut = %t, then %t", during, l.Parts().Faults.IsRollingOut())
			}
			wantEvents(t, l, view.EventStopped, "", strings.Fields(want)...)
		})
	}
}

func TestOnlyANewPodLosesItsIPAndEmptyDir(t *testing.T) {
	for _, c := range []struct {
		orchestrator, commands string
		moves, loses           bool
	}{
		{"kubernetes", "kill node-1", false, false},
		{"kubernetes liveness=2s", "pause node-1,wait 35s", false, false},
		{"kubernetes", "rollout", true, true},
		{"kubernetes", "kill node-1,new-ip node-1", true, true},
		{"kubernetes", "stop node-1,restart node-1", true, true},
		{"kubernetes", "power-off node-1,wait 1m,power-on node-1", true, true},
		{"yes", "stop node-1,restart node-1", false, false},
		{"no", "rollout", false, true},
	} {
		simulateText(t, "single disk=emptydir appendonly=yes orchestrator="+c.orchestrator, func(t *testing.T, l *lab.Lab) {
			n := l.Master(t)
			addr := n.Addr()
			wantWrite(t, n, "")
			mustDo(t, l, strings.Split("wait 2s,"+c.commands+",wait 5s", ",")...)
			if keys, err := n.Do(t.Context(), "DBSIZE").Int(); err != nil || (keys == 0) != c.loses || (n.Addr() != addr) != c.moves {
				t.Errorf("%+v: %d keys (%v) at %s, formerly %s", c, keys, err, n.Addr(), addr)
			}
			mustDo(t, l, "reset")
			if n.Addr() != addr {
				t.Errorf("%+v: at %s after a reset, want %s", c, n.Addr(), addr)
			}
		})
	}
}

func TestFailedLivenessSendsSIGTERMFirst(t *testing.T) {
	simulateText(t, "single orchestrator=kubernetes liveness=2s", func(t *testing.T, l *lab.Lab) {
		wantWrite(t, l.Master(t), "")
		mustDo(t, l, "pause node-1", "wait 20s")
		wantState(t, l, "node-1", view.StatePaused)
		mustDo(t, l, "resume node-1", "wait 5s")
		wantEvents(t, l, view.EventRestartDue, "", "node-1")
		l.Master(t).Check(t, "k", "1") // saved at the shutdown
	})
}

func TestUnreadyPodHasNoDNSRecord(t *testing.T) {
	for _, published := range []string{"no", "yes"} {
		simulateText(t, "nodes orchestrator=kubernetes names=yes dataset=1gb unready-dns="+published+threePods, func(t *testing.T, l *lab.Lab) {
			for _, step := range []struct {
				command string
				isReady bool
			}{
				{"kill sa", false}, {"wait 4s", true}, // the sidecar needs the name of its own pod to start
				{"kill a", false}, {"wait 5s", false}, {"wait 6s", true}, // LOADING
				{"pause a", true}, {"wait 7s", false}, {"reset", true},
			} {
				mustDo(t, l, step.command)
				if _, err := l.Parts().Fleet.Names.LookupHost(t.Context(), "a.lab"); (err == nil) != (step.isReady || published == "yes") {
					t.Errorf("unready-dns=%s, after %s: the look-up returns %v", published, step.command, err)
				}
			}
		})
	}
}

func TestKubernetesRolloutUnderLoad(t *testing.T) {
	const chart = " orchestrator=kubernetes names=yes unready-dns=yes appendonly=yes"
	for name, text := range map[string]string{
		"sentinel":                 "nodes rejoin=sentinels prestop=failover" + chart + threePods,
		"sentinel without volumes": "nodes rejoin=sentinels prestop=failover disk=emptydir" + chart + threePods,
		"cluster":                  "cluster" + chart,
		"cluster with a hook":      "cluster prestop=failover" + chart,
		"cluster by IP":            "cluster orchestrator=kubernetes appendonly=yes",
	} {
		t.Run(name, func(t *testing.T) {
			if name != "sentinel" && name != "cluster with a hook" {
				testset.All.Only(t)
			}
			simulateText(t, text, func(t *testing.T, l *lab.Lab) {
				mustDo(t, l, "load writes 20", "wait 2s", "rollout *", "wait-ready 2m")
				if strings.Contains(text, "prestop") {
					wantField(t, l.Nodes()[0], "role", "slave")
				}
				mustDo(t, l, "rollout *", "wait-ready 2m")
				for _, line := range []string{"expect no lost writes", "expect outage under 10s"} {
					if v := l.Parts().Commands.Judge(t.Context(), commands.Expectation{Line: line, AtEnd: true}, l.CountWrites); !v.OK {
						t.Errorf("%s: %s", line, v.Seen)
					}
				}
			})
		})
	}
}

func TestHookThatOnlyRequestsAFailover(t *testing.T) {
	const chart = "nodes orchestrator=kubernetes ips=own rejoin=sentinels appendonly=yes prestop=request"
	for name, c := range map[string]struct {
		pods            string
		isQuick, isSafe bool
	}{
		"the sentinel has stopped": {threePods, false, true},
		"the sentinel waits":       {strings.ReplaceAll(threePods, " sentinel ", " sentinel prestop=wait "), true, false},
	} {
		t.Run(name, func(t *testing.T) {
			simulateText(t, chart+c.pods, func(t *testing.T, l *lab.Lab) {
				mustDo(t, l, "load writes 20", "wait 2s", "rollout a", "wait-ready 2m")
				wantField(t, l.Node("a"), "role", "slave")
				for line, want := range map[string]bool{"expect outage under 1s": c.isQuick, "expect no lost writes": c.isSafe} {
					if v := l.Parts().Commands.Judge(t.Context(), commands.Expectation{Line: line, AtEnd: true}, l.CountWrites); v.OK != want {
						t.Errorf("%s = %t (%s), want %t", line, v.OK, v.Seen, want)
					}
				}
			})
		})
	}
}
