//go:build unix

package documents_test

import (
	"context"
	"fmt"
	"maps"
	"os"
	"os/exec"
	"path"
	"path/filepath"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"syscall"
	"testing"
	"time"

	"github.com/redis/go-redis/v9"

	"redislab/exercises/documents"
	"redislab/exercises/kit/expect"
	"redislab/lab"
	"redislab/lab/inproc"
	"redislab/lab/view"
	"redislab/node/testkit/freeport"
	"redislab/node/testkit/testset"
)

// The lines with which a learner builds a lab also work in bash, with real Redis and the lab's files.
func TestSetUpLinesWorkInARealShell(t *testing.T) {
	testset.All.Only(t)
	for _, program := range []string{"bash", "redis-server", "redis-sentinel", "redis-cli"} {
		testset.Peer(t, program)
	}
	lastSetUpSteps := map[string]string{
		documents.SingleID: "start", documents.ReplicasID: "start", documents.SentinelsID: "start",
		documents.ClusterID: "create", documents.ResizeID: "create", documents.PSyncID: "start",
		documents.ReplicaMessagesID: "full", documents.SentinelMessagesID: "hello",
		documents.ProtectID: "protect",
	}
	for _, ex := range documents.Lessons() {
		t.Run(path.Base(ex.ID), func(t *testing.T) {
			var s setUp
			inproc.Bubble(t, func(t *testing.T) { s = recordSetUp(newLearner(t, ex), lastSetUpSteps[ex.ID]) })
			if len(s.lines) > 0 {
				t.Parallel()
				s.replay(t)
			}
		})
	}
}

// The task that ends document 1 is solved in bash, and real Redis then gets through the same outage as the lab's nodes.
func TestProtectedGroupWorksInARealShell(t *testing.T) {
	testset.All.Only(t)
	for _, program := range []string{"bash", "redis-server", "redis-sentinel"} {
		testset.Peer(t, program)
	}
	var s setUp
	inproc.Bubble(t, func(t *testing.T) {
		l := atTask(t, lessonByID(documents.ProtectID).WithTask(0))
		l.enter()
		s = recordSetUp(l, l.Step().Name)
	})
	t.Parallel()
	dir, ports := s.typeLines(t)
	awaitInfo := func(n setUpNode, want string) {
		realServer{port: ports[strconv.Itoa(n.port)], password: n.password}.awaitInfo(t, want)
	}
	master, sentinels := s.nodes[0], s.nodes[3:]
	awaitInfo(s.nodes[1], "master_link_status:up")
	awaitInfo(s.nodes[2], "master_link_status:up")
	for _, n := range sentinels {
		awaitInfo(n, "slaves=2,sentinels=3")
		const retrySoon = "sentinel set mymaster failover-timeout 10000" // after a split vote
		runInBash(t, dir, fmt.Sprintf("redis-cli -p %s -a %s %s", ports[strconv.Itoa(n.port)], n.password, retrySoon))
	}
	if err := syscall.Kill(master.pid(dir), syscall.SIGKILL); err != nil {
		t.Fatal(err)
	}
	eventually(t, func() string {
		roles := strings.Join(s.realRoles(t.Context(), dir, ports), "; ")
		return expect.Either(strings.Contains(roles, "monitors "+master.id), "no failover: "+roles, "")
	})
	runInBash(t, dir, "redis-server "+master.file)
	awaitInfo(master, "master_link_status:up")
}

// setUp is how a lab was built on simulated nodes.
type setUp struct {
	nodes []setUpNode
	lines []string
	roles []string // see describeRole; sorted
}

// setUpNode is a node before the learner's first line.
type setUpNode struct {
	id, dir, file, config string
	port                  int
	isRunning             bool
	password              string // after the last line
}

func (n setUpNode) client(ports map[string]string) *redis.Client {
	return redis.NewClient(&redis.Options{Addr: "127.0.0.1:" + ports[strconv.Itoa(n.port)], Password: n.password})
}

func recordSetUp(l *learner, lastStep string) (s setUp) {
	for _, n := range l.Lab().Nodes() {
		config, err := os.ReadFile(n.ConfigFile())
		l.must(err)
		file := filepath.Join(n.ID(), filepath.Base(n.ConfigFile()))
		s.nodes = append(s.nodes, setUpNode{
			id: n.ID(), dir: n.Dir(), file: file, config: string(config), port: n.Port(),
			isRunning: n.State() == view.StateUp,
		})
	}
	isBuilt := slices.ContainsFunc(s.nodes, func(n setUpNode) bool { return !n.isRunning })
	if isBuilt != (lastStep != "") {
		l.t.Fatalf("the learner starts nodes: %t, but the last step of the set-up is %q", isBuilt, lastStep)
	}
	for isBuilt {
		for _, c := range l.Commands() {
			s.lines = append(s.lines, c.Line)
		}
		l.takeStep()
		isBuilt = l.Step().Name != lastStep && l.Next()
	}
	for i, n := range l.Lab().Nodes() {
		if i < len(s.nodes) {
			s.nodes[i].password = n.ClientOptions(lab.ClientEnd).Password
		}
		if n.State() == view.StateUp {
			s.roles = append(s.roles, describeRole(l.t.Context(), n.ID(), n.Client(), s.nameOfPort))
		}
	}
	slices.Sort(s.roles)
	return s
}

func (s setUp) nameOfPort(port string) string {
	for _, n := range s.nodes {
		if strconv.Itoa(n.port) == port {
			return n.id
		}
	}
	return port
}

// describeRole says what a node is. In a cluster it names no replica's master, since redis-cli draws that.
func describeRole(ctx context.Context, id string, c *redis.Client, nameOfPort func(string) string) string {
	info := c.InfoMap(ctx)
	if info.Item("Server", "redis_mode") == "sentinel" {
		fields := regexp.MustCompile(`address=.*:(\d+),slaves=(\d+),sentinels=(\d+)`).
			FindStringSubmatch(info.Item("Sentinel", "master0"))
		if fields == nil {
			return id + " monitors nothing"
		}
		return fmt.Sprintf("%s monitors %s with %s sentinels", id, nameOfPort(fields[1]), fields[3])
	}
	role := info.Item("Replication", "role")
	switch {
	case info.Item("Server", "redis_mode") == "cluster":
		state, _, _ := strings.Cut(c.ClusterInfo(ctx).Val(), "\r\n")
		return id + " " + role + " " + state
	case role == "slave":
		master := nameOfPort(info.Item("Replication", "master_port"))
		return id + " replicates " + master + ", link " + info.Item("Replication", "master_link_status")
	}
	return id + " " + role
}

// replay writes the nodes' files to a new folder, with free ports, and types the lines into bash.
func (s setUp) replay(t *testing.T) {
	dir, ports := s.typeLines(t)
	s.awaitRoles(t, dir, ports)
}

// typeLines returns the folder, and the free ports by those that they replace.
func (s setUp) typeLines(t *testing.T) (dir string, ports map[string]string) {
	dir, ports = t.TempDir(), map[string]string{}
	for _, n := range s.nodes {
		ports[strconv.Itoa(n.port)] = strconv.Itoa(freeport.For(t))
	}
	withFreePorts := func(text string) string {
		return regexp.MustCompile(`\b\d{4,5}\b`).ReplaceAllStringFunc(text, func(number string) string {
			if port, ok := ports[number]; ok {
				return port
			}
			return number
		})
	}
	t.Cleanup(func() { s.killDaemons(dir) })
	for _, n := range s.nodes {
		config := strings.ReplaceAll(withFreePorts(strings.ReplaceAll(n.config, n.dir, "DIR")), "DIR", dir+"/"+n.id)
		if strings.Contains(config, "cluster-config-file") { // a free port plus 10000 may be no port at all
			config += fmt.Sprintln("cluster-port", freeport.For(t))
		}
		if !strings.Contains(config, "pidfile") { // the default is outside of the test's folder
			config += "pidfile " + strings.TrimSuffix(filepath.Base(n.file), ".conf") + ".pid\n"
		}
		if err := os.Mkdir(filepath.Join(dir, n.id), 0o700); err != nil {
			t.Fatal(err)
		}
		if err := os.WriteFile(filepath.Join(dir, n.file), []byte(config), 0o600); err != nil {
			t.Fatal(err)
		}
		if n.isRunning {
			runInBash(t, dir, "redis-server "+n.file+" --daemonize yes --pidfile redis.pid")
		}
	}
	for _, line := range s.lines {
		runInBash(t, dir, withFreePorts(line))
		s.awaitStarted(t, dir, ports, line)
	}
	return dir, ports
}

func (s setUp) awaitRoles(t *testing.T, dir string, ports map[string]string) {
	eventually(t, func() string {
		if got := s.realRoles(t.Context(), dir, ports); !slices.Equal(got, s.roles) {
			return fmt.Sprintf("roles = %q, want %q", got, s.roles)
		}
		return ""
	})
}

// runInBash fails if a line keeps the shell busy, as a server in the foreground does.
func runInBash(t *testing.T, dir, line string) {
	ctx, cancel := context.WithTimeout(t.Context(), 2*time.Minute)
	defer cancel()
	cmd := exec.CommandContext(ctx, "bash", "-c", line)
	cmd.Dir, cmd.SysProcAttr = dir, &syscall.SysProcAttr{Setpgid: true}
	cmd.Cancel = func() error { return syscall.Kill(-cmd.Process.Pid, syscall.SIGKILL) }
	if out, err := cmd.CombinedOutput(); err != nil {
		t.Fatalf("%s: %v\n%s", line, err, out)
	}
}

// awaitStarted waits for the servers of a line, as the time that a person needs for the next line would.
func (s setUp) awaitStarted(t *testing.T, dir string, ports map[string]string, line string) {
	for _, n := range s.nodes {
		looped := strings.Replace(n.file, n.id, n.id[:len(n.id)-1]+"$i", 1)
		starts := regexp.MustCompile(`redis-(server|sentinel) (` + n.file + `|` + regexp.QuoteMeta(looped) + `)`)
		if !starts.MatchString(line) {
			continue
		}
		c := n.client(ports)
		eventually(t, func() string {
			if err := c.Ping(t.Context()).Err(); err != nil || n.pid(dir) == 0 {
				return fmt.Sprintf("%s: PING: %v; process ID %d", n.id, err, n.pid(dir))
			}
			return ""
		})
		_ = c.Close()
	}
}

func (s setUp) realRoles(ctx context.Context, dir string, ports map[string]string) (roles []string) {
	nameOfPort := func(free string) string {
		for _, planned := range slices.Sorted(maps.Keys(ports)) {
			if ports[planned] == free {
				return s.nameOfPort(planned)
			}
		}
		return free
	}
	for _, n := range s.nodes {
		if n.pid(dir) != 0 {
			c := n.client(ports)
			roles = append(roles, describeRole(ctx, n.id, c, nameOfPort))
			_ = c.Close()
		}
	}
	slices.Sort(roles)
	return roles
}

// pid returns what the node's pidfile says, or 0.
func (n setUpNode) pid(dir string) int {
	text, _ := os.ReadFile(filepath.Join(dir, strings.TrimSuffix(n.file, ".conf")+".pid"))
	pid, _ := strconv.Atoi(strings.TrimSpace(string(text)))
	return pid
}

func (s setUp) killDaemons(dir string) {
	for _, n := range s.nodes {
		if pid := n.pid(dir); pid != 0 {
			_ = syscall.Kill(pid, syscall.SIGKILL) // it may have ended
		}
	}
}

// eventually polls until problem returns "".
func eventually(t *testing.T, problem func() string) {
	poll, deadline := time.NewTicker(50*time.Millisecond), time.Now().Add(2*time.Minute)
	defer poll.Stop()
	for last := problem(); last != ""; last = problem() {
		if time.Now().After(deadline) {
			t.Fatal(last)
		}
		<-poll.C
	}
}
