package backend_test

import (
	"cmp"
	"io"
	"strings"
	"testing"
	"time"

	"redislab/lab/backend"
	"redislab/lab/base/lists"
	"redislab/lab/internal/tests/testkit"
	"redislab/node/redis/version"
)

// spec returns a node with settings such as "hz=1". With a leading "m.", a setting is for the watched master m.
func spec(settings string) backend.NodeSpec {
	s := backend.NodeSpec{ID: "a", Watches: []backend.Watch{{Name: "m"}}}
	for word := range strings.FieldsSeq(settings) {
		word, isOfWatch := strings.CutPrefix(word, "m.")
		list := &s.Directives
		if isOfWatch {
			list = &s.Watches[0].Settings
		}
		name, value, _ := strings.Cut(word, "=")
		*list = append(*list, backend.Directive{Name: name, Value: value})
	}
	return s
}

func TestSettingsAreChecked(t *testing.T) {
	can := backend.Capabilities{RealRedis: true, Version: version.Redis70, Server: "Redis 7.0.1", DataSets: true}
	for settings, want := range map[string]string{
		"HZ=1 module.option=1 speaks=7.0 m.parallel-syncs=0": "<nil>",
		"dataset=1gb pod=p orchestrator=yes liveness=1s":     "<nil>",

		"maxmemry=1":              "…the closest known one is maxmemory",
		"failover-timeout=1":      "…is a setting of sentinels, not of data nodes…",
		"m.hz=1":                  "…is a setting of data nodes, not of sentinels…",
		"m.failover-timeout=5s":   "…give a whole number of milliseconds…",
		"orchestrator=kubernetes": "node a: orchestrator=kubernetes is not supported…",
		"restart-delay=-1s":       `bad value "-1s" for the setting restart-delay…`,
		"liveness=1s":             "…add orchestrator=yes",
		"speaks=1":                `a node can't speak "1"…`,
		"speaks=7.2":              "…is to speak Redis 7.2, but the real server is Redis 7.0.1…",
	} {
		s := spec(settings)
		err := cmp.Or(s.ValidateVersion(), s.ValidateDeployment(), can.CheckSettings(s), can.CheckVersions(s))
		testkit.Match(t, settings, err, want)
	}
	can.Version = version.Redis80 // it may know more names than the lab
	testkit.Must(t, can.CheckSettings(spec("novelty=1")))
}

func TestExplainRefusal(t *testing.T) {
	s := spec("hz=x hzz=1 m.auth-user=u")
	for log, want := range map[string]string{
		">>> 'hz x'\nnot a number":                            `bad value "x" for the setting hz: not a number`,
		">>> 'hzz 1'\nBad directive":                          `unknown setting "hzz"…`,
		">>> 'sentinel auth-user m u'\nUnrecognized sentinel": "this version of the server refuses…",
		">>> 'port 1'\nin use":                                "<nil>",
		"out of memory":                                       "<nil>",
	} {
		testkit.Match(t, log, s.ExplainRefusal(io.EOF, []string{log}), want)
	}
}

func TestNodeSpec(t *testing.T) {
	s := spec(`requirepass=old RequirePass="new" disk=lost DISK=kept names=yes speaks=7.2 enable-debug-command=yes`)
	testkit.Equal(t, "Password", s.Password(), "new")
	testkit.Equal(t, "uses disk", s.Uses("disk"), false)
	testkit.Equal(t, "HasOwnIP", s.HasOwnIP(), true)
	speaks, _ := backend.CutSpeaks(s.Directives)
	testkit.Match(t, "CutSpeaks", speaks, "[{speaks 7.2}]")
	testkit.Equal(t, "Redis 6.2 omits", lists.Filter(s.Directives, backend.Capabilities{
		RealRedis: true, Version: version.Redis62,
	}.Omits), s.Directives[2:])
	testkit.Equal(t, "sentinels", lists.Filter(s.Directives, backend.Directive.IsForSentinelsToo), s.Directives[2:6])
	for want, s := range map[string]backend.NodeSpec{
		"master, data": {}, "replica, cluster": {Follows: "a", Cluster: true}, "sentinel, sentinel": {Sentinel: true},
	} {
		testkit.Equal(t, "Role, PortGroup", testkit.List(s.Role(), s.PortGroup()), want)
	}
}

func TestDescriptions(t *testing.T) {
	a := backend.Answer{To: "get", Late: time.Second, Error: "OOM", Times: 2}
	testkit.Equal(t, "Answer", a.String(), "get after 1s by an error: OOM (2 times)")
	testkit.Match(t, "ServerName", backend.Capabilities{Version: version.Redis72}.ServerName(), "Redis 7.2")
}
