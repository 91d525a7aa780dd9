package containers

import (
	"fmt"
	"testing"
	"time"

	"github.com/moby/moby/api/types/container"
)

func TestPortsToDial(t *testing.T) {
	const started = "%d:M 01 Jan 2026 08:00:00.100 * Running mode=cluster, port=%[1]d."
	for _, c := range []struct {
		image, command    string
		published, logged []uint16
		want              string // all ports, and the certain one
	}{
		{"shop", "./wait.sh redis-server:6379 -- node app.js", []uint16{8080}, nil, "{[] }"},
		{"shop", "entrypoint.sh --host redis-server", []uint16{8080}, nil, "{[] }"},
		{"shop", "sh -c 'nc -z redis-server 6379 && app'", []uint16{6379}, nil, "{[] }"},
		{"redis/redis-commander", "node web", []uint16{8081}, nil, "{[] }"},
		{"own", "sh -c 'cp a b; exec gosu redis /bin/redis-server'", []uint16{6380}, nil, "{[6380] 6380}"},
		{"own", "wait.sh db:1 -- valkey-sentinel s.conf", nil, nil, "{[26379] 26379}"},
		{"redis:8", "docker-entrypoint.sh redis-server --port 7000", []uint16{7000, 9121}, nil, "{[7000] 7000}"},
		{"redis/redis-stack:7", "/entrypoint.sh", []uint16{8001, 6379}, nil, "{[6379 8001] }"},
		{"x/redis-cluster", "/start.sh", []uint16{7000, 7001, 17000, 17001}, nil, "{[7000 7001] }"},
		{"own", "/start.sh", []uint16{7000, 7001, 7002}, []uint16{7000, 7001}, "{[7001 7000 7002] 7001}"},
	} {
		e := entry{summary: container.Summary{Image: c.image, Command: c.command}}
		e.details.Config, e.log.portByPID = new(container.Config), map[string]string{}
		for _, port := range c.published {
			e.summary.Ports = append(e.summary.Ports, container.PortSummary{PrivatePort: port, PublicPort: port})
		}
		for _, port := range c.logged {
			e.log.learn(time.Time{}, fmt.Sprintf(started, port))
		}
		got := fmt.Sprint(e.findPorts(false))
		if got != c.want {
			t.Errorf("%s, %s: ports = %s, want %s", c.image, c.command, got, c.want)
		}
	}
}

func TestNamesHaveNoEscapeCodes(t *testing.T) {
	labels := map[string]string{serviceLabel: "\x1b]0;title\aca\x1b[2Jche", numberLabel: "2\x1b[31m\n"}
	got := NewLister(nil, "").nameOf("name", labels)
	if got != "cache-2" {
		t.Errorf("name = %q, want cache-2", got)
	}
}
