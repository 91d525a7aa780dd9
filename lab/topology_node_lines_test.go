package lab_test

import (
	"errors"
	"strings"
	"testing"

	"redislab/lab"
	"redislab/lab/commands"
	"redislab/lab/inproc"
)

func TestTopologyMistakesNameTheirLine(t *testing.T) {
	for text, want := range map[string]string{
		"topology sentinel\n# why\nnode node-9 replica-priority=0": "line 3: node node-9: the topology has no such node",
		"node a master\nnode b replica-of=c\nnode d master":        `line 2: node "b" follows "c"`,
		"node a master\nnode b replica-of=a slave":                 `line 2: node b: "slave" is neither a role nor a setting`,
		"node a slots=1-x":                                              "line 1: node a: \"1-x\" is not a list of slots",
		"topology sentinel node-7.save=1":                               "the topology has no node node-7",
		"topology sentinel zones=3 hosts=2":                             "3 zones need at least as many hosts",
		"topology sentinel zones=many":                                  "zones is a number from 1 to 6",
		"topology sentinel zone=3":                                      "here write zones=NUMBER",
		"node a master zones=west":                                      "here write zone=NAME",
		"node a master zone=a":                                          "would mean both a node and a zone",
		"node a master zone=x host=h\nnode b replicaof=a zone=y host=h": `line 2: "h" would mean both a host in x and a host in y`,
		"topology sentinel ips=new":                                     "use shared, own, changing",
		"topology sentinel liveness=5s":                                 "add orchestrator=yes",
		"topology single\n1s kill node-1\nnode a master":                "line 3: lines about nodes belong right after the topology",
		"topology single\nexpect node-2 down":                           `line 2: the topology has no node "node-2"`,
	} {
		if _, err := lab.ParseScenario(text); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%q: got error %v, want %q", text, err, want)
		}
	}
}

// playOnSim plays a scenario in simulated time, and returns the error of Play.
func playOnSim(t *testing.T, text string) (err error) {
	t.Helper()
	s, err := lab.ParseScenario(text)
	if err != nil {
		t.Fatal(err)
	}
	if again, _ := lab.ParseScenario(s.String()); again.String() != s.String() {
		t.Errorf("the scenario reads back as\n%s", again)
	}
	topology, _ := s.Topology()
	inproc.Simulate(t, topology, func(t *testing.T, l *lab.Lab) { err = s.Play(t.Context(), l) })
	return err
}

func TestZonesAndHostsFailAsOne(t *testing.T) {
	if err := playOnSim(t, `topology sentinel zones=3 down-after-milliseconds=2000
		node node-2 replica-priority=0
		node node-3 port=12003
		3s  kill sentinel-1
		3s  kill zone-a
		4s  expect node-1 down
		4s  expect node-2 up
		10s expect master node-3
		10s restart zone-a
		30s isolate host-3
		40s expect master node-1
		40s expect sentinel-3 never logs +sdown master mymaster 127.0.0.1 12003
		40s expect sentinel-3 logs +sdown sentinel at least 3 times
		40s heal host-3 *
		60s expect sentinel-3 logs +switch-master at least 2 times`); err != nil {
		t.Error(err)
	}
}

func TestSymptomsThatDontShowAreUnmet(t *testing.T) {
	lines := []string{"outage over 1s", "node-1 down", "node-1 logs panic", "any never logs ready to accept", "node-1 logs ready to accept at least 2 times"}
	err := playOnSim(t, "topology single\n2s end\nexpect "+strings.Join(lines, "\nexpect "))
	for _, line := range lines {
		if !errors.Is(err, commands.ErrUnmet) || !strings.Contains(err.Error(), line) {
			t.Errorf("got %v, want %q to be unmet", err, line)
		}
	}
}

func TestOrchestratorLeavesNodesWithoutPowerAlone(t *testing.T) {
	if err := playOnSim(t, `topology one-to-one orchestrator=yes zones=2
		1s  kill zone-a
		1s  power-off zone-b
		30s expect node-1 up
		30s expect node-2 down
		30s power-on zone-b
		31s kill node-2
		40s expect node-2 up`); err != nil {
		t.Error(err)
	}
}
