package topology

import "testing"

func TestFindTheSentinelsChoice(t *testing.T) {
	for name, c := range map[string]struct{ first, second, monitor, want string }{
		"ports":       {"port 1", "port 2", "127.0.0.1 2", "b"},
		"TLS":         {"port 0\ntls-port 1", "tls-port 2\nport 0", "127.0.0.1 2", "b"},
		"a proxy":     {"port 2\nreplica-announce-port 1", "port 3\nreplica-announce-port 2", "127.0.0.1 2", "b"},
		"own IPs":     {"port 1\nbind 10.0.0.1", "port 1\nbind ::1 10.0.0.2", "10.0.0.2 1", "b"},
		"announced":   {"port 1", "port 1\nreplica-announce-ip 10.0.0.2", "10.0.0.2 1", "b"},
		"a stranger":  {"port 1", "port 2", "127.0.0.1 3", ""},
		"no decision": {"port 1", "port 1", "127.0.0.1 1", ""},
	} {
		choice := parseChoices("sentinel monitor m " + c.monitor + " 2\nsentinel config-epoch m 1\n")["m"]
		got := choice.find([]oldServer{parseOldServer("a", c.first), parseOldServer("b", c.second)})
		if got != c.want {
			t.Errorf("%s: master = %q, want %q", name, got, c.want)
		}
	}
}
