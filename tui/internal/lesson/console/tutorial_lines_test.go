//go:build unix

package console

import (
	"context"
	"errors"
	"fmt"
	"net"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strconv"
	"strings"
	"syscall"
	"testing"
	"time"

	"redislab/lab"
	"redislab/lab/inproc"
	"redislab/node/testkit/testset"
)

// tutorialLine is a line as a tutorial prints it. <6379> stands for the ID of the node on that port. {at} stands for the port that is
// only the default one in the console.
type tutorialLine struct {
	folder      int // the index of the node in whose folder it is typed
	line, input string
	want        string // a pattern
	polls       bool   // it may be repeated until the nodes have caught up
}

type tutorial struct {
	topology  lab.Topology
	firstPort int
	lines     []tutorialLine
}

func tutorials() map[string]tutorial {
	const prompt, covered = "user@ubuntu:~/share/redis-cluster$ ", `\[OK\] All 16384 slots covered`
	areUp := func(first, last int) tutorialLine { // a person is slower than a daemon
		return tutorialLine{0, fmt.Sprintf("for p in {%d..%d};do redis-cli -p $p ping;done", first, last), "", `^(PONG\s*)+$`, true}
	}
	start := func(port, nodes int) (lines []tutorialLine) {
		for i := range nodes {
			lines = append(lines, tutorialLine{i, "./redis-server redis.conf &", "", "", false})
		}
		return append(lines, areUp(port, port+nodes-1))
	}
	reshard := func(from, to, slots int) tutorialLine {
		const line = "# redis-cli --cluster reshard 127.0.0.1:6379 --cluster-from <%d> --cluster-to <%d> --cluster-slots %d --cluster-yes"
		return tutorialLine{0, fmt.Sprintf(line, from, to, slots), "", "Moving slot", false}
	}
	check := func(want string) tutorialLine {
		return tutorialLine{0, "# redis-cli --cluster check 127.0.0.1:6379", "", "(?s)" + want + ".*All nodes agree.*" + covered, true}
	}
	return map[string]tutorial{
		"replicas": {lab.OneToMany(2), 8001, append(start(8001, 3), []tutorialLine{
			{0, prompt + "./redis-cli -p 8001", "set k value", "OK", false},
			{0, prompt + "./redis-cli -p 8002", "get k", "value", true},
			{0, prompt + "./redis-cli -p 8003", "info replication", "master_link_status:up", true},
		}...)},
		"cluster": {lab.Cluster(6, 0).Unassembled(), 7001, append(start(7001, 6), tutorialLine{0, "$ ./redis-cli --cluster create 127.0.0.1:7001 " +
			"127.0.0.1:7002 127.0.0.1:7003 127.0.0.1:7004 127.0.0.1:7005 127.0.0.1:7006 --cluster-replicas 1", "yes", covered, false})},
		"grow and shrink": {lab.Cluster(8, 0).Unassembled(), 6379, []tutorialLine{
			{0, "# for port in {6379..6384};do redis-server /usr/local/redis/conf/redis-${port}.conf;done", "", "", false},
			areUp(6379, 6384),
			{0, "# redis-cli --cluster create 127.0.0.1:6379 127.0.0.1:6380 127.0.0.1:6381 127.0.0.1:6382 127.0.0.1:6383 127.0.0.1:6384 " +
				"--cluster-replicas 1", "yes", covered, false},
			check("in 3 masters"),
			{0, "# redis-cli {at}cluster nodes", "", "myself,master.* 0-5460", false},
			{0, "# redis-cli {at}cluster info", "", "cluster_state:ok", true},
			{0, "# redis-cli -p 6379", "set foo bar", "MOVED 12182", true},
			{0, "# redis-cli -p 6381", "set foo bar", "OK", true},
			{0, "# redis-cli -c -p 6379", "get foo", "bar", false},
			{0, "# redis-server /usr/local/redis/conf/redis-6385.conf", "", "", false},
			{0, "# redis-server /usr/local/redis/conf/redis-6386.conf", "", "", false},
			areUp(6385, 6386),
			{0, "# redis-cli --cluster add-node 127.0.0.1:6385 127.0.0.1:6379", "", "New node added correctly", false},
			{0, "# redis-cli {at}cluster nodes    #查看各个节点的nodeID", "", "<6385> .* master", true},
			check("in 4 masters"),
			reshard(6379, 6385, 1000),
			{0, "# redis-cli -p 6385 cluster nodes | grep myself      #获取6385端口实例的nodeID", "", `^<6385> .* 0-999\s*$`, false},
			check(`\(1000 slots`),
			{0, "# redis-cli --cluster add-node 127.0.0.1:6386 127.0.0.1:6379 --cluster-slave --cluster-master-id <6385>", "", "added correctly", false},
			{0, "# redis-cli -p 6381 cluster nodes | grep <6381>", "", "10923-16383", false},
			check("replicates <6385>"),
			reshard(6381, 6379, 2731), check(`\(7192 slots`),
			reshard(6381, 6385, 1365), check(`\(2365 slots`),
			reshard(6381, 6380, 1365), check(`\(6827 slots`),
			{0, "# redis-cli --cluster del-node 127.0.0.1:6379 <6381>", "", "CLUSTER FORGET", false},
			{0, "# redis-cli -p 6383 cluster replicate <6385>", "", "OK", true},
			{0, "# redis-cli -p 6383 info replication", "", `master_port:6385\s+master_link_status:up`, true},
			{0, "# redis-cli {at}cluster nodes", "", "<6383> .* slave <6385>", true},
			{0, "# redis-cli -p 6383", "cluster failover", "OK", false},
		}},
	}
}

// follow types the lines with run, on ports from firstPort on. pause lets the nodes work between two looks.
func (tu tutorial) follow(t *testing.T, firstPort int, run func(tutorialLine) (string, bool), pause func()) {
	adapt := func(text string) string {
		text = regexp.MustCompile(`\b\d{4}\b`).ReplaceAllStringFunc(text, func(number string) string {
			if n, _ := strconv.Atoi(number); n >= tu.firstPort && n < tu.firstPort+len(tu.topology.Nodes) {
				return strconv.Itoa(n - tu.firstPort + firstPort)
			}
			return number
		})
		return regexp.MustCompile(`<\d+>`).ReplaceAllStringFunc(text, func(port string) string {
			id, _ := run(tutorialLine{line: "redis-cli --raw -p " + strings.Trim(port, "<>") + " cluster myid"})
			return strings.TrimSpace(id)
		})
	}
	for _, step := range tu.lines {
		step.line, step.want = adapt(step.line), adapt(step.want)
		for end := time.Now().Add(time.Minute); ; pause() {
			out, ok := run(step)
			if ok && regexp.MustCompile(step.want).MatchString(out) {
				break
			}
			if !step.polls || time.Now().After(end) {
				t.Fatalf("%s: want success and %q, got:\n%s", step.line, step.want, out[max(0, len(out)-2000):])
			}
		}
	}
}

func TestTutorialLinesInConsole(t *testing.T) {
	for name, tu := range tutorials() {
		for i := range tu.topology.Nodes {
			tu.topology.Nodes[i].Port = tu.firstPort + i // in a simulated network
		}
		t.Run(name, func(t *testing.T) {
			if len(tu.topology.Nodes) > 6 {
				testset.All.Only(t)
			}
			inproc.Simulate(t, tu.topology, func(t *testing.T, l *lab.Lab) {
				c := newLabConsole(t, l)
				for _, n := range l.Nodes() {
					n.Kill()
				}
				tu.follow(t, tu.firstPort, func(step tutorialLine) (string, bool) {
					c.Select(l.Nodes()[step.folder].ID())
					c.enter(strings.ReplaceAll(step.line, "{at}", ""))
					if c.waitUntil(func() bool { return !c.Busy() || c.Asking() }); step.input != "" {
						c.enter(step.input)
					}
					c.waitUntil(func() bool { return !c.Busy() })
					defer c.clear()
					_, out, _ := strings.Cut(c.text(), "\n")
					return out, !strings.Contains(out, "(error)") || strings.Contains(out, "MOVED")
				}, func() { l.Do(t.Context(), "wait 1s") })
				if err := l.Do(t.Context(), "wait-ready 30s"); err != nil {
					t.Error(err)
				}
			})
		})
	}
}

func TestTutorialLinesInBash(t *testing.T) {
	testset.Release.Only(t)
	if _, err := exec.LookPath("bash"); err != nil {
		t.Skip(err)
	}
	program := filepath.Join(t.TempDir(), "node")
	if out, err := exec.Command("go", "build", "-o", program, "redislab/node/cmd/redislab-node").CombinedOutput(); err != nil {
		t.Fatalf("%v: %s", err, out)
	}
	for name, tu := range tutorials() {
		t.Run(name, func(t *testing.T) {
			first := freePorts(t, len(tu.topology.Nodes))
			root, pause := tu.makeFolders(t, program, first), func() { <-time.After(50 * time.Millisecond) }
			adapt := strings.NewReplacer("/usr/local/redis/conf", "..", "{at}", fmt.Sprintf("-p %d ", first))
			tu.follow(t, first, func(step tutorialLine) (string, bool) {
				ctx, cancel := context.WithTimeout(t.Context(), 3*time.Minute)
				defer cancel()
				line := regexp.MustCompile(`^\S*[$#] `).ReplaceAllString(adapt.Replace(step.line), "")
				cmd := exec.CommandContext(ctx, "bash", "-c", line)
				cmd.Dir, cmd.Stdin = filepath.Join(root, strconv.Itoa(step.folder)), strings.NewReader(step.input+"\n")
				cmd.Env = []string{"PATH=" + cmd.Dir + ":" + os.Getenv("PATH")}
				out, err := cmd.CombinedOutput()
				return string(out), err == nil
			}, pause)
		})
	}
}

// makeFolders gives each node a folder with a configuration and our program under Redis's names. The servers end with the test.
func (tu tutorial) makeFolders(t *testing.T, program string, firstPort int) string {
	root := t.TempDir()
	for i, n := range tu.topology.Nodes {
		dir := filepath.Join(root, strconv.Itoa(i))
		text := fmt.Sprintf("port %d\nbind 127.0.0.1\ndaemonize yes\ndir %q\npidfile pid\nlogfile log\nrepl-diskless-sync-delay 0\n", firstPort+i, dir)
		if n.Cluster {
			text += "cluster-enabled yes\ncluster-node-timeout 5000\n"
		} else if i > 0 {
			text += fmt.Sprintf("slaveof 127.0.0.1 %d\n", firstPort)
		}
		if err := errors.Join(os.Mkdir(dir, 0o755), os.WriteFile(dir+"/redis.conf", []byte(text), 0o644),
			os.Symlink(dir+"/redis.conf", fmt.Sprintf("%s/redis-%d.conf", root, firstPort+i)),
			os.Symlink(program, dir+"/redis-server"), os.Symlink(program, dir+"/redis-cli")); err != nil {
			t.Fatal(err)
		}
		t.Cleanup(func() {
			text, _ := os.ReadFile(dir + "/pid")
			if pid, _ := strconv.Atoi(strings.TrimSpace(string(text))); pid > 0 {
				_ = syscall.Kill(pid, syscall.SIGKILL)
			}
		})
	}
	return root
}

// freePorts returns the first of count consecutive ports that are free, together with their bus ports.
func freePorts(t *testing.T, count int) int {
	isFree := func(port int) bool {
		l, err := net.Listen("tcp", fmt.Sprintf("127.0.0.1:%d", port))
		return err == nil && l.Close() == nil
	}
	for port, run := 11000+os.Getpid()%400*10, 0; port < 20000; port++ {
		if run++; !isFree(port) || !isFree(port+10000) {
			run = 0
		} else if run == count {
			return port - count + 1
		}
	}
	t.Fatal("no free ports")
	return 0
}
