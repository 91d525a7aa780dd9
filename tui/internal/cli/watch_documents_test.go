//go:build linux

package cli

import (
	"cmp"
	"fmt"
	"net"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"sync"
	"testing"

	"github.com/redis/go-redis/v9"

	"redislab/lab/view"
	"redislab/node/redis/version"
	"redislab/node/testkit/testset"
	"redislab/tui/internal/saved/programs"
)

const programsVariable = "REDISLAB_TEST_PROGRAMS"

// TestWatchFollowsTheDocuments types the commands of the first two source documents into bash, with our programs and with real Redis.
func TestWatchFollowsTheDocuments(t *testing.T) {
	testset.All.Only(t)
	t.Parallel()
	folders := map[string]string{"ours": "", "redis": ""}
	if os.Getenv(namespaceVariable) == "" {
		folders["redis"], folders["ours"] = filepath.Dir(testset.Peer(t, "redis-sentinel")), t.TempDir()
		node := filepath.Join(t.TempDir(), nodeProgramName)
		if out, err := exec.Command("go", "build", "-o", node, "redislab/node/cmd/redislab-node").CombinedOutput(); err != nil {
			t.Fatalf("%v\n%s", err, out)
		}
		if err := programs.Write(t.Context(), folders["ours"], node, version.Redis70); err != nil {
			t.Fatal(err)
		}
	}
	var running sync.WaitGroup // they mostly wait, so -parallel needn't hold them back
	for name, folder := range folders {
		for document, follow := range map[string]func(*reader){"first": followFirstDocument, "second": followSecondDocument} {
			running.Go(func() {
				t.Run(document+"-"+name, func(t *testing.T) {
					if document == "second" {
						testset.Release.Only(t)
					}
					if inNamespace(t, programsVariable+"="+folder) {
						r := &reader{learner: newLearner(t)}
						r.run("export PATH=$" + programsVariable + ":$PATH")
						r.startWatch(nil)
						follow(r)
					}
				})
			})
		}
	}
	running.Wait()
}

const healthy = "No known problem"

func followFirstDocument(r *reader) {
	startAll := func(folders ...string) {
		script := "#!/bin/bash\n"
		for _, f := range folders {
			script += "cd " + f + "\n./redis-server redis.conf &\ncd ..\n"
		}
		r.write("start-all.sh", script)
		r.run("chmod +x start-all.sh")
	}
	writeServers := func(folder string, port int) {
		for i := range 3 {
			conf := fmt.Sprintf("bind 0.0.0.0\nport %d\nlogfile \"%[1]d.log\"\ndbfilename \"dump-%[1]d.rdb\"\ndaemonize yes\nrdbcompression yes\n", port+i)
			if i > 0 {
				conf += fmt.Sprintln("slaveof", documentsIP, port)
			}
			r.write(fmt.Sprintf("%s%d/redis.conf", folder, i+1), conf)
		}
	}
	cureProtectedMode := func(ports ...int) {
		r.reads("✗ Protected mode refuses connections", "put `protected-mode no` in every node's file and restart")
		r.run(`for f in redis*/redis.conf; do echo protected-mode no >> $f; done`)
		r.stop(ports...)
		r.do("./start-all.sh >/dev/null", ports...)
	}
	r.run("mkdir -p redis-5.0.7/src; cp $" + programsVariable + "/redis-{server,cli,sentinel} redis-5.0.7/src")

	r.run(`mkdir master-slave; cd master-slave; ln -s ../redis-5.0.7; mkdir redis11 redis12 redis13
		cp redis-5.0.7/src/redis-server ./redis11; cp redis-5.0.7/src/redis-server ./redis12; cp redis-5.0.7/src/redis-server ./redis13
		cp redis-5.0.7/src/redis-cli ./`)
	writeServers("redis1", 8001)
	startAll("redis11/", "redis12/", "redis13/")
	r.do("./start-all.sh >/dev/null", 8001, 8002, 8003)
	cureProtectedMode(8001, 8002, 8003)
	r.reads("✓ in sync", healthy)
	r.do("./redis-cli -p 8001 set name king")
	r.reads("1 key")

	r.run("cd ..; mkdir sentinel; cd sentinel; mkdir redis21 redis22 redis23; cp ../redis-5.0.7/src/redis-cli .")
	r.run("for d in redis2?; do cp ../redis-5.0.7/src/redis-{server,sentinel} $d; done")
	writeServers("redis2", 9001)
	startAll("redis21", "redis22", "redis23")
	r.do("./start-all.sh >/dev/null", 9001, 9002, 9003)
	cureProtectedMode(9001, 9002, 9003)
	r.reads("127.0.0.1:9001", "✓ in sync", healthy)
	startSentinels := func(monitored int) {
		for i := 1; i <= 3; i++ {
			conf := fmt.Sprintf("port 1900%d\nsentinel monitor mymaster %s %d 2\n", i, documentsIP, monitored)
			// The document lacks this line. On a slow disk the vote can split, and the next would be six minutes later.
			conf += "sentinel failover-timeout mymaster 10000\n"
			r.write(fmt.Sprintf("redis2%d/sentinel.conf", i), conf)
		}
		r.do("for d in redis2?; do (cd $d; ./redis-sentinel sentinel.conf >/dev/null &); done", 19001, 19002, 19003)
	}
	startSentinels(9002) // as the document has it
	r.reads(":9002 as the master of mymaster, but it is a replica", "`sentinel monitor` line must name the master")
	r.stop(19001, 19002, 19003)
	startSentinels(9001)
	r.reads("✓ in sync ✓ quorum ○ failover", healthy)
	r.stop(9001)
	r.reads("✓ failover", "replaced 127.0.0.1:9001 about")
	r.agrees()

	r.run("cd ..; mkdir cluster; cd cluster; mkdir redis0{1..6}; cp ../redis-5.0.7/src/redis-cli .")
	create := "echo yes | ./redis-cli --cluster create"
	for i := 1; i <= 6; i++ {
		r.run(fmt.Sprint("cp ../redis-5.0.7/src/redis-server redis0", i))
		r.write(fmt.Sprintf("redis0%d/redis.conf", i), fmt.Sprintf("cluster-enabled yes\nbind 0.0.0.0\nprotected-mode yes\nport 700%d\n", i))
		create += fmt.Sprintf(" %s:700%d", documentsIP, i)
	}
	create += " --cluster-replicas 1"
	startAll("redis01", "redis02", "redis03", "redis04", "redis05", "redis06")
	r.do("./start-all.sh >/dev/null", 7001, 7002, 7003, 7004, 7005, 7006)
	r.reads("in cluster mode but in no cluster", "--cluster create")
	r.prints(create, "DENIED")
	cureProtectedMode(7001, 7002, 7003, 7004, 7005, 7006)
	r.prints(create, "All 16384 slots covered")
	r.reads("✓ in sync ✓ slots served", healthy)
	r.prints(create, "is not empty")
}

func followSecondDocument(r *reader) {
	r.run("mkdir -p /usr/local/redis/{conf,data,logs}")
	writeNode := func(port int) {
		r.write(fmt.Sprintf("/usr/local/redis/conf/redis-%d.conf", port), fmt.Sprintf(`bind 127.0.0.1
port %d
daemonize yes
pidfile /usr/local/redis/logs/redis_%[1]d.pid
logfile "/usr/local/redis/logs/redis_%[1]d.log"
dir /usr/local/redis/data
dbfilename dump_%[1]d.rdb
appendonly yes
appendfilename "appendonly_%[1]d.aof"
cluster-enabled yes
cluster-config-file /usr/local/redis/conf/node-%[1]d.conf
cluster-node-timeout 15000
`, port))
	}
	for port := 6379; port <= 6384; port++ {
		writeNode(port)
	}
	id := func(port int) string { return r.run(fmt.Sprint("redis-cli -p ", port, " cluster myid")) }
	reshard := func(from, to, slots int) {
		r.do(fmt.Sprintf("redis-cli --cluster reshard 127.0.0.1:6379 --cluster-from %s --cluster-to %s --cluster-slots %d --cluster-yes",
			id(from), id(to), slots))
	}
	r.do("for port in {6379..6384};do redis-server /usr/local/redis/conf/redis-${port}.conf;done", 6379, 6380, 6381, 6382, 6383, 6384)
	r.reads("in cluster mode but in no cluster")
	r.prints("echo yes | redis-cli --cluster create 127.0.0.1:6379 127.0.0.1:6380 127.0.0.1:6381 127.0.0.1:6382 127.0.0.1:6383 "+
		"127.0.0.1:6384 --cluster-replicas 1", "All 16384 slots covered")
	r.reads("✓ in sync ✓ slots served", healthy)
	r.prints("redis-cli -p 6379 set foo bar", "MOVED 12182")
	r.prints("redis-cli -p 6381 set foo bar", "OK")
	r.prints("redis-cli -c -p 6379 set hello world", "OK")

	writeNode(6385)
	writeNode(6386)
	r.do("redis-server /usr/local/redis/conf/redis-6385.conf; redis-server /usr/local/redis/conf/redis-6386.conf", 6385, 6386)
	r.prints("redis-cli --cluster add-node 127.0.0.1:6385 127.0.0.1:6379", "New node added correctly")
	r.awaitMembers(7)
	reshard(6379, 6385, 1000)
	r.reads("✓ slots moved", "slots moved so far: 1000, the last one to 127.0.0.1:6385")
	r.prints("redis-cli --cluster add-node 127.0.0.1:6386 127.0.0.1:6379 --cluster-slave --cluster-master-id "+id(6385), "New node added correctly")

	r.awaitMembers(8)
	reshard(6381, 6379, 2731)
	reshard(6381, 6385, 1365)
	reshard(6381, 6380, 1365)
	r.reads("slots moved so far: 6461")
	r.prints("redis-cli --cluster del-node 127.0.0.1:6379 "+id(6381), "Removing node")
	r.reads("in no cluster, so they answer CLUSTERDOWN: 127.0.0.1:6381") // the document expects it to shut down
	r.prints("redis-cli -p 6383 cluster replicate "+id(6385), "OK")
	r.reads("✓ in sync ✓ slots served")
	r.await(func() string { // a master may have lost its replica, but no data is lost
		for _, p := range r.shot.Groups[0].Problems {
			if p.Kind != "unprotected-master" {
				return "a false alarm: " + p.Text.En
			}
		}
		if !r.shot.Groups[0].IsJudged {
			return "the cluster isn't judged yet"
		}
		return ""
	})
	r.awaitMaster("127.0.0.1:6383", "127.0.0.1:6385")
	r.prints("redis-cli -p 6383 cluster failover", "OK")
	r.reads("✓ failover ✓ old master back", "127.0.0.1:6385 now replicates 127.0.0.1:6383")
	r.agrees()
}

// reader is a learner whose screen is compared with a probe after each command.
type reader struct {
	*learner
	running, stopped []int // ports
}

func (r *reader) write(path, text string) { r.run("cat > " + path + " <<'END'\n" + text + "END") }

// do runs a command that starts nodes on some ports, or changes the nodes.
func (r *reader) do(command string, started ...int) string {
	r.t.Helper()
	out := r.run(command)
	r.running = append(r.running, started...)
	r.stopped = slices.DeleteFunc(r.stopped, func(port int) bool { return slices.Contains(started, port) })
	r.agrees()
	return out
}

func (r *reader) prints(command, want string) {
	r.t.Helper()
	if out := r.do(command); !strings.Contains(out, want) {
		r.t.Fatalf("%s printed %q, want %q", command, out, want)
	}
}

// awaitMembers waits for the gossip, as somebody who types by hand does.
func (r *reader) awaitMembers(count int) {
	r.t.Helper()
	r.await(func() string {
		for _, n := range r.shot.Groups[0].View.Nodes {
			isMeeting := func(m view.Member) bool { return m.Health != view.HealthOK }
			if len(n.Cluster.Members) != count || slices.ContainsFunc(n.Cluster.Members, isMeeting) || !n.Cluster.OK {
				return fmt.Sprintf("%s hasn't met %d members", n.ID, count)
			}
		}
		if unmet := view.Unmet(r.shot.Groups[0].View.Readiness(nil)); len(unmet) > 0 {
			return fmt.Sprint(unmet)
		}
		return ""
	})
}

// awaitMaster waits until all nodes know a replica's master. Until then, they ignore its request for a failover.
func (r *reader) awaitMaster(replica, master string) {
	r.t.Helper()
	r.await(func() string {
		for _, n := range r.shot.Groups[0].View.Nodes {
			if m := n.Cluster.Member(replica); m == nil || m.MasterID != master {
				return fmt.Sprintf("%s doesn't know that %s replicates %s", n.ID, replica, master)
			}
		}
		return ""
	})
}

// stop ends nodes with kill, as the first document does.
func (r *reader) stop(ports ...int) {
	r.t.Helper()
	for _, port := range ports {
		r.run("kill " + r.probe(port).pid)
	}
	r.running = slices.DeleteFunc(r.running, func(port int) bool { return slices.Contains(ports, port) })
	r.stopped = append(r.stopped, ports...)
	r.agrees()
}

// probed is what a node says, read without any code of the product.
type probed struct {
	pid, role, masterPort, slots string
	isLinked                     bool
	members                      int
}

func (r *reader) probe(port int) (p probed) {
	client := redis.NewClient(&redis.Options{Addr: fmt.Sprint("127.0.0.1:", port), MaxRetries: -1, DialerRetries: 1})
	defer client.Close()
	info := client.Info(r.t.Context()).Val()
	field := func(pattern string) string {
		return cmp.Or(append(regexp.MustCompile(pattern).FindStringSubmatch(info), "", "")[1:]...)
	}
	p = probed{pid: field(`process_id:(\d+)`), role: cmp.Or(field(`redis_mode:(sentinel)`), field(`role:(\w+)`), "stopped"),
		masterPort: cmp.Or(field(`master_port:(\d+)`), field(`address=[\d.]+:(\d+)`)), isLinked: field(`master_link_status:(up)`) != ""}
	if field(`cluster_enabled:(1)`) != "" {
		info = client.ClusterNodes(r.t.Context()).Val()
		p.slots, p.members = field(`myself.* connected ?(.*)`), strings.Count(info, "@")
	}
	return p
}

// agrees waits until the pictures and the probe say the same about every node.
func (r *reader) agrees() {
	r.t.Helper()
	r.await(func() string {
		screens, nodes := r.screens(), map[string]view.NodeView{}
		for _, g := range r.shot.Groups {
			for _, n := range g.View.Nodes {
				nodes[n.ID] = n
			}
		}
		if len(nodes) != len(r.running)+len(r.stopped) {
			return fmt.Sprintf("%d nodes are shown, want %v and %v", len(nodes), r.running, r.stopped)
		}
		for _, port := range slices.Concat(r.running, r.stopped) {
			want, n := r.probe(port), nodes[fmt.Sprint("127.0.0.1:", port)]
			if (want.role == "stopped") != slices.Contains(r.stopped, port) {
				return fmt.Sprintf("the probe says that %d is %s", port, want.role)
			}
			if got := probedOf(n); got != want {
				return fmt.Sprintf("the view of %d is %+v, want %+v", port, got, want)
			}
			if got := drawnAs(screens, port); got != want.drawn() {
				return fmt.Sprintf("%d is drawn as %q, want %q", port, got, want.drawn())
			}
		}
		return ""
	})
}

func probedOf(n view.NodeView) probed {
	if n.Ended() {
		return probed{role: "stopped"}
	}
	master := n.MasterID
	if w := n.Sentinel.Master("mymaster"); w != nil {
		master = w.NodeID
	}
	p := probed{pid: fmt.Sprint(n.PID), role: strings.Replace(string(n.Role), "replica", "slave", 1), isLinked: n.LinkStatus == "up"}
	_, p.masterPort, _ = net.SplitHostPort(master)
	if me := n.Cluster.Me(); me != nil {
		p.slots, p.members = strings.Trim(fmt.Sprint(me.Slots), "[]"), len(n.Cluster.Members)
	}
	return p
}

// drawn returns the kind of box or sign that the node should have.
func (p probed) drawn() string {
	if p.role == "stopped" || p.role == "master" && p.members != 1 {
		return p.role
	}
	return "other"
}

// drawnAs reads the frame or the sign before a node's name.
func drawnAs(screens []string, port int) string {
	name := regexp.MustCompile(fmt.Sprintf(`(?m)^[┃│].*?([═╌─▼★○■□]) (?:127\.0\.0\.1|…[\d.]*):%d\b`, port))
	for _, screen := range screens {
		if m := name.FindStringSubmatch(screen); m != nil {
			return cmp.Or(map[string]string{"═": "master", "★": "master", "╌": "stopped", "■": "stopped"}[m[1]], "other")
		}
	}
	return "nothing"
}
