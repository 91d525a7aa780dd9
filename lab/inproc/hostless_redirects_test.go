package inproc_test

import (
	"testing"

	"redislab/lab"
	"redislab/lab/inproc"
	"redislab/lab/view"
)

func TestViewNamesTheNodeOfARedirectWithoutHost(t *testing.T) {
	topology := lab.Cluster(3, 0, lab.Set("cluster-preferred-endpoint-type", "unknown-endpoint"))
	inproc.Simulate(t, topology, func(t *testing.T, l *lab.Lab) {
		r, ok := view.ParseRedirect(l.MustNode("node-1").Do(t.Context(), "GET", "foo").Err().Error())
		if !ok {
			t.Fatal("node-1 didn't redirect")
		}
		l.Parts().Clients.Redirected(r)
		if got := l.View(t.Context()).Redirects; len(got) != 1 || got[0].To != "node-3" {
			t.Errorf("redirects = %+v, want one to node-3", got)
		}
	})
}
