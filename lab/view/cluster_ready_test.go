package view

import "testing"

func TestNodesAgreeOnlyOnceHostNamesHaveSpread(t *testing.T) {
	node := func(id, reply string) NodeView {
		cluster := ParseCluster("", reply)
		cluster.NameNodes(map[string]string{"aa": "a", "bb": "b"}, nil)
		return NodeView{ID: id, HostName: HostName(id), Cluster: cluster}
	}
	b := node("b", "bb 127.0.0.1:7002@17002,b.lab myself,master - 0 0 2 connected")
	for afterPorts, want := range map[string]string{
		"":             "a does not know the host name of b",
		",,tls-port=0": "a does not know the host name of b",
		",b.lab":       "",
	} {
		a := node("a", "bb 127.0.0.1:7002@17002"+afterPorts+" master - 0 0 2 connected")
		got := describeDisagreement(a, []NodeView{b}, nil).En
		if got != want {
			t.Errorf("with %q: got %q, want %q", afterPorts, got, want)
		}
	}
}
