package conformance

import (
	"testing"

	"redislab/lab"
	"redislab/lab/backend"
	"redislab/lab/view"
)

func deploymentCases() []testCase {
	return []testCase{
		{name: "orchestrator/restarts-probes-updates", requiredCapabilities: []backend.Capability{backend.CanPause}, body: testOrchestrator, isSlow: true},
		{name: "endpoint/follows-a-failover", body: testEndpoint, isSlow: true},
	}
}

func testOrchestrator(t *testing.T, b backend.Backend) {
	l := lab.Run(t, lab.Single().With(lab.Set("orchestrator", "yes"), lab.Set("restart-delay", "0s"), lab.Set("disk", "lost"), lab.Set("liveness", "2s"),
		lab.Set("appendonly", "yes"), lab.Set("appendfsync", "always")), b)
	n := l.MustNode("node-1")
	for _, fault := range []func() error{n.Pause, func() error { return l.Parts().Faults.Rollout(t.Context()) }} {
		mustSet(t, n, "k", "v")
		must(t, fault())
		must(t, l.WaitReady(withTimeout(t, waitTimeout)))
		size, err := n.Client().DBSize(withTimeout(t, waitTimeout)).Result()
		must(t, err)
		wantEqual(t, "keys after a restart without the disk", size, 0)
	}
}

func testEndpoint(t *testing.T, b backend.Backend) {
	l := startWithTLSAndPassword(t, lab.OneToOne().With(lab.Set("endpoint", "master"), lab.Set("endpoint-delay", "0s")), b)
	c := l.NewObserver().EndpointClient()
	for _, step := range []struct{ mode, from, to string }{{"master", "node-1", "node-2"}, {"any-master", "node-2", "node-1"}} {
		must(t, l.Parts().Faults.SetEndpoint(t.Context(), lab.Set("endpoint", step.mode)))
		must(t, l.WaitReady(withTimeout(t, waitTimeout)))
		must(t, l.MustNode(step.from).Do(withTimeout(t, waitTimeout), "FAILOVER").Err())
		await(t, "the endpoint leads to "+step.to, func() (any, bool) {
			role, _ := l.MustNode(step.to).Role(withTimeout(t, waitTimeout))
			err := c.Set(withTimeout(t, waitTimeout), "k", step.mode, 0).Err()
			return err, role == view.Master && err == nil
		})
		wantValue(t, l.MustNode(step.to), "k", step.mode)
	}
}
