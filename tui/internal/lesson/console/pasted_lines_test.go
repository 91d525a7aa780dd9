package console

import (
	"strings"
	"testing"

	"redislab/lab"
	"redislab/lab/inproc"
)

// wantLines enters lines in turn. Each has a text that its output must contain, and the target that has the prompt afterwards.
// HOST stands for the nodes' host. The network is simulated, so no port of this machine is dialled.
func (c *labConsole) wantLines(lines [][3]string) {
	c.t.Helper()
	host, _, _ := strings.Cut(c.Target().Addr, ":")
	withHost := strings.NewReplacer("HOST", host).Replace
	for _, l := range lines {
		c.clear()
		c.enter(withHost(l[0]))
		c.waitUntil(func() bool { return !c.Busy() })
		_, out, _ := strings.Cut(c.text(), "\n")
		if !strings.Contains(out, withHost(l[1])) || l[1] == "" && out != "" || c.Target().ID != l[2] {
			c.t.Errorf("%s: got %q at %s, want %q at %s", l[0], out, c.Target().ID, l[1], l[2])
		}
	}
}

func TestPastedPrompts(t *testing.T) {
	inproc.Simulate(t, lab.OneToMany(2).WithPorts(8001), func(t *testing.T, l *lab.Lab) {
		c := newLabConsole(t, l)
		c.Know([]string{"set", "get"}, nil)
		c.wantLines([][3]string{
			{"HOST:6379> SET a 1", "OK", "node-1"},
			{"HOST:8002> set a 2", "READONLY", "node-2"},
			{"HOST:8003[1]>", "", "node-3"},
			{"HOST:8001(TX)>GET a", `"1"`, "node-1"},
			{"HOST:6380> set a 2", "READONLY", "node-1"},
			{"node-2 HOST:8002> PING", "PONG", "node-2"},
			{"192.168.199.131:8001> GET a", `"1"`, "node-1"},
			{"node-2> set a 2", "READONLY", "node-1"},
			{"redis> GET a", `"1"`, "node-1"},
			{"ECHO redis> b", "wrong number", "node-1"},
			{"$ GET a", `"1"`, "node-1"},
			{"# get a", `"1"`, "node-1"},
			{"[root@host dir]# redis-cli -p 8002 ping", "PONG", "node-1"},
			{"# Set it to 0", "", "node-1"},
			{"user@ubuntu:~/share$", "", "node-1"},
			{"user@ubuntu:~/share$ ./redis-cli -p 8003", "doesn't follow redirections", "node-3"},
			{"exit", "redis-cli has ended", "node-1"},
			{"HOST:8002> quit", "redis-cli has ended", "node-2"},
			{"redis-server --version", "Redis server v=7.", "node-2"},
			{"$ redis-server -v", "Redis server v=7.", "node-2"},
			{"redis-cli --version", "redis-cli 7.", "node-2"},
		})
	})
}

func TestExitLeavesTheConsole(t *testing.T) {
	for _, line := range []string{"exit", "QUIT", "$ exit"} {
		if _, cmd := pressKeys(t, testModel(nil), textKey(line), enterKey); cmd == nil || cmd() != (LeaveMsg{}) {
			t.Errorf("%s sends no LeaveMsg", line)
		}
	}
}

// The documents' ports are not this lab's. Each refusal names a line that works.
func TestAdviceForTutorialLines(t *testing.T) {
	inproc.Simulate(t, lab.Sentinel(1, 1).WithSplitPorts(8101, 18101), func(t *testing.T, l *lab.Lab) {
		newLabConsole(t, l).wantLines([][3]string{
			{"redis-cli -p 8002", "For node-2, use HOST:8102", "node-1"},
			{"redis-cli -p 19001 ping", "For sentinel-1, use HOST:18101", "node-1"},
			{"@node-2 slaveof HOST 8001", "use: slaveof HOST 8101", "node-1"},
			{"redis-cli --raw -p 8102 replicaof HOST 8001", "use: replicaof HOST 8101", "node-1"},
			{"@sentinel-1 sentinel monitor other 192.168.199.131 9002 2", "use: sentinel monitor other HOST 8102 2", "node-1"},
			{"redis-server /usr/local/redis/conf/redis-6380.conf", "its file is node-2/redis.conf", "node-1"},
			{"redis-sentinel my.conf", "such as sentinel-1/sentinel.conf", "node-1"},
			{"$ kill 0", "@lab kill NODE", "node-1"},
			{"kill -9 0", "@lab kill NODE", "node-1"},
			{"restart redis", "@lab restart node-1", "node-1"},
			{"$ netstat -anop | grep redis", "LISTEN  -/redis-server", "node-1"},
			{"$ ps -ef | grep redis", "netstat -tlnp", "node-1"},
			{"redis-trib.rb add-node", "redis-cli --cluster help", "node-1"},
			{"@lab kill node-2", "OK", "node-1"},
			{"@node-2 port 8002", "echo 'port 8002' >> node-2/redis.conf", "node-1"},
			{"echo 'slaveof 192.168.199.131 8001' >> node-2/redis.conf", "", "node-1"},
			{"redis-server node-2/redis.conf", "use: slaveof HOST 8101", "node-1"},
			{"echo 'slaveof HOST 8101' >> node-2/redis.conf", "", "node-1"},
			{"redis-server node-2/redis.conf --port 8002", `node-2 needs "port 8102"`, "node-1"},
			{"redis-server node-2/redis.conf", "Ready to accept", "node-1"},
		})
	})
}
