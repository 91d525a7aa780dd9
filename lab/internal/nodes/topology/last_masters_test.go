package topology

import "testing"

func TestFindTheSentinelsChoice(t *testing.T) {
	for name, c := range map[string]struct{ first, second, monitor, want string }{
		"ports":       {"port P1", "port P2", "127.0.0.1 P2", "b"},
		"TLS":         {"port 0\ntls-port P1", "tls-port P2\nport 0", "127.0.0.1 P2", "b"},
		"a proxy":     {"port P2\nreplica-announce-port P1", "port P3\nreplica-announce-port P2", "127.0.0.1 P2", "b"},
		"own IPs":     {"port P1\nbind 10.0.0.1", "port P1\nbind ::1 10.0.0.2", "10.0.0.2 P1", "b"},
		"announced":   {"port P1", "port P1\nreplica-announce-ip 10.0.0.2", "10.0.0.2 P1", "b"},
		"a stranger":  {"port P1", "port P2", "127.0.0.1 P3", ""},
		"no decision": {"port P1", "port P1", "127.0.0.1 P1", ""},
	} {
		choice := parseChoices("sentinel monitor m " + c.monitor + " 2\nsentinel config-epoch m 1\n")["m"]
		got := choice.find([]oldServer{parseOldServer("a", c.first), parseOldServer("b", c.second)})
		if got != c.want {
			t.Errorf("%s: master = %q, want %q", name, got, c.want)
		}
	}
}
