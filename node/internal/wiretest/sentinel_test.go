package wiretest

import (
	"bytes"
	"context"
	"fmt"
	"io"
	"log/slog"
	"net"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/redis/go-redis/v9"

	"redislab/node"
	"redislab/node/redis/version"
	"redislab/node/testkit/freeport"
	"redislab/node/testkit/recording"
	"redislab/node/testkit/testset"
)

// await asks again and again, but leaves the processor to others in between: sentinels and servers share it.
func await(t testing.TB, what string, check func() error) {
	t.Helper()
	pause := time.NewTicker(20 * time.Millisecond)
	defer pause.Stop()
	give := time.After(2 * testTimeout)
	for {
		err := check()
		if err == nil {
			return
		}
		select {
		case <-give:
			t.Fatalf("%s: %v", what, err)
		case <-pause.C:
		}
	}
}

// replicationInfo returns INFO replication. Sentinels disconnect clients, so an error is not a failure.
func replicationInfo(c *redis.Client) (map[string]string, error) {
	text, err := c.Info(context.Background(), "replication").Result()
	fields := map[string]string{}
	for line := range strings.SplitSeq(text, "\r\n") {
		name, value, _ := strings.Cut(line, ":")
		fields[name] = value
	}
	return fields, err
}

// sentinelFile writes a sentinel.conf that watches a master as mymaster.
func sentinelFile(t testing.TB, port int, master string, quorum int, more ...string) string {
	t.Helper()
	dir := t.TempDir()
	host, masterPort := hostPort(t, master)
	lines := append([]string{
		"port " + strconv.Itoa(port), "bind 127.0.0.1", "dir " + dir,
		fmt.Sprintf("sentinel monitor mymaster %s %s %d", host, masterPort, quorum),
		"sentinel down-after-milliseconds mymaster 2000", "sentinel failover-timeout mymaster 6000",
	}, more...)
	path := filepath.Join(dir, "sentinel.conf")
	if err := os.WriteFile(path, []byte(strings.Join(lines, "\n")+"\n"), 0o644); err != nil {
		t.Fatal(err)
	}
	return path
}

// ourSentinel starts a node in sentinel mode.
func ourSentinel(t testing.TB, file string, args ...string) *node.Node {
	t.Helper()
	n, err := node.Start(context.Background(), node.Config{Args: append([]string{file, "--sentinel"}, args...), AnyPort: true, Logger: slog.New(slog.NewTextHandler(io.Discard, nil))})
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(n.Kill)
	return n
}

// realSentinel starts redis-sentinel, or skips the test.
func realSentinel(t testing.TB, file, addr string) {
	t.Helper()
	realSentinelOf(t, version.Redis70, file, addr)
}

func realSentinelOf(t testing.TB, v version.Version, file, addr string) {
	t.Helper()
	path := recording.RequireServerOf(t, v)
	cmd := exec.Command(path, file, "--sentinel")
	var out bytes.Buffer
	cmd.Stdout, cmd.Stderr = &out, &out
	if err := cmd.Start(); err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() {
		_ = cmd.Process.Kill()
		_ = cmd.Wait()
		if t.Failed() {
			t.Logf("redis-sentinel %s: %s", addr, out.String())
		}
	})
	c := testClient(t, addr)
	await(t, "redis-sentinel starts", func() error { return c.Ping(context.Background()).Err() })
}

// testSentinel is a sentinel under test.
type testSentinel struct {
	addr, file string
	c          *redis.SentinelClient
}

// startSentinels starts one sentinel per letter: o is ours and r the real one, both 7.0. a is ours without a limit, and 2, 4 and v are
// the real 7.2, 7.4 and Valkey 8.0. n is ours and 9 the real one, both Valkey 9.1; 8 is the real 8.8. more are lines of their files.
func startSentinels(t testing.TB, kinds, master string, quorum int, more ...string) []testSentinel {
	t.Helper()
	var list []testSentinel
	for _, kind := range kinds {
		list = append(list, startSentinel(t, kind, master, quorum, more...))
	}
	awaitSentinels(t, list)
	return list
}

func startSentinel(t testing.TB, kind rune, master string, quorum int, more ...string) (w testSentinel) {
	t.Helper()
	v := map[rune]version.Version{'o': version.Redis70, 'r': version.Redis70, 'a': version.All, '2': version.Redis72, '4': version.Redis74, 'v': version.Valkey80,
		'n': version.Valkey91, '9': version.Valkey91, '8': version.Redis88}[kind]
	if kind == 'o' || kind == 'a' || kind == 'n' {
		w.file = sentinelFile(t, freeport.For(t), master, quorum, more...)
		w.addr = ourSentinel(t, w.file, "--speaks", v.String()).Addr().String()
	} else {
		port := freeport.For(t)
		w.file, w.addr = sentinelFile(t, port, master, quorum, more...), net.JoinHostPort("127.0.0.1", strconv.Itoa(port))
		realSentinelOf(t, v, w.file, w.addr)
	}
	w.c = redis.NewSentinelClient(&redis.Options{Addr: w.addr, MaxRetries: -1, ReadTimeout: testTimeout})
	t.Cleanup(func() { w.c.Close() })
	return w
}

func awaitSentinels(t testing.TB, list []testSentinel) {
	t.Helper()
	for _, w := range list {
		await(t, "the sentinels find each other and the replicas", func() error { return w.checkReady(len(list), 2) })
	}
}

// checkReady wants the sentinel to know all others and to be able to promote any replica.
func (w testSentinel) checkReady(sentinels, replicas int) error {
	ctx := context.Background()
	m, err := w.c.Master(ctx, "mymaster").Result()
	if err != nil {
		return err
	}
	if m["num-other-sentinels"] != strconv.Itoa(sentinels-1) || m["num-slaves"] != strconv.Itoa(replicas) || m["flags"] != "master" {
		return fmt.Errorf("%s sees %s", w.addr, m)
	}
	rs, err := w.c.Replicas(ctx, "mymaster").Result()
	if err != nil {
		return err
	}
	for _, r := range rs {
		if r["flags"] != "slave" || r["master-link-status"] != "ok" {
			return fmt.Errorf("%s sees %s", w.addr, r)
		}
	}
	peers, err := w.c.Sentinels(ctx, "mymaster").Result()
	if err != nil {
		return err
	}
	for _, p := range peers {
		if p["flags"] != "sentinel" {
			return fmt.Errorf("%s sees %s", w.addr, p)
		}
	}
	return w.c.CkQuorum(ctx, "mymaster").Err()
}

// startMasterWithReplicas starts a master with two replicas.
func startMasterWithReplicas(t testing.TB, kind serverKind) (addrs []string) {
	t.Helper()
	for i := range 3 {
		// The kernel might pick the port of another test's dead master, whose replicas and sentinels would then join ours.
		var ownPort []string
		if kind.name == ourServer.name { // real servers get such a port anyway
			ownPort = []string{"--port", strconv.Itoa(freeport.For(t))}
		}
		addrs = append(addrs, kind.start(t, t.TempDir(), ownPort...))
		if i > 0 {
			replicaOf(t, testClient(t, addrs[i]), addrs[0])
		}
	}
	for _, a := range addrs[1:] {
		c := testClient(t, a)
		await(t, "the replica is online", func() error {
			if r, err := replicationInfo(c); err != nil || r["master_link_status"] != "up" {
				return fmt.Errorf("link %s, %v", r["master_link_status"], err)
			}
			return nil
		})
	}
	return addrs
}

// stopServer ends a server at once, without leave from its replicas.
func stopServer(t testing.TB, addr string) {
	t.Helper()
	c := testClient(t, addr)
	c.Do(context.Background(), "SHUTDOWN", "NOSAVE", "NOW", "FORCE")
	await(t, "the server ends", func() error {
		if c.Ping(context.Background()).Err() == nil {
			return fmt.Errorf("%s answers", addr)
		}
		return nil
	})
}

// subscribeSwitchMaster subscribes to +switch-master.
func (w testSentinel) subscribeSwitchMaster(t testing.TB) *redis.PubSub {
	t.Helper()
	ps := w.c.Subscribe(context.Background(), "+switch-master")
	t.Cleanup(func() { ps.Close() })
	if _, err := ps.Receive(context.Background()); err != nil {
		t.Fatal(err)
	}
	return ps
}

// TestSentinelsFailOver kills the master under all mixtures of sentinels and servers.
func TestSentinelsFailOver(t *testing.T) {
	testset.All.Only(t)
	t.Parallel()
	for _, c := range []struct {
		name, sentinels string
		servers         serverKind
	}{
		{"ours over ours", "ooo", ourServer},
		{"ours over real", "ooo", realRedis70},
		{"real over ours", "rrr", ourServer},
		{"two ours and a real one", "oor", ourServer},
		{"one ours and two real ones", "orr", ourServer},
	} {
		t.Run(c.name, func(t *testing.T) {
			t.Parallel()
			failOver(t, c.sentinels, startMasterWithReplicas(t, c.servers))
		})
	}
}

// TestSentinelsOfLaterVersionsFailOver has two sentinels with a quorum of two, so that no failover happens without both.
func TestSentinelsOfLaterVersionsFailOver(t *testing.T) {
	t.Parallel()
	for kinds, v := range map[string]version.Version{"a2": version.Redis72, "a4": version.Redis74, "av": version.Valkey80, "a8": version.Redis88, "n9": version.Valkey91} {
		for _, servers := range []serverKind{ourServerOf(v), realServerOf(v)} {
			t.Run(v.String()+" over "+servers.name, func(t *testing.T) {
				recording.RequireServerOf(t, v)
				t.Parallel()
				failOver(t, kinds, startMasterWithReplicas(t, servers))
			})
		}
	}
}

// TestSentinelOfLaterVersions compares what the node answers itself, and that it passes on the sub-commands of a version.
func TestSentinelOfLaterVersions(t *testing.T) {
	c := compatCase{script: `
		sentinel help
		sentinel config get
		sentinel config get announce-port log*
		sentinel get-primary-addr-by-name mymaster`, hideRules: []hideRule{hideUnusedPort}}
	for _, v := range recording.AllLater() {
		t.Run(v.String(), func(t *testing.T) {
			master := "127.0.0.1:" + unusedPort()
			got := c.runScript(t, ourSentinel(t, sentinelFile(t, 0, master, 1), "--speaks", v.String()).Addr().String())
			sameAnswersAs(t, recording.OpenOf(t, v), got, func() []exchange {
				port := freeport.For(t)
				addr := net.JoinHostPort("127.0.0.1", strconv.Itoa(port))
				realSentinelOf(t, v, sentinelFile(t, port, master, 1), addr)
				return c.runScript(t, addr)
			})
		})
	}
}

// TestSentinelLogLevel checks that SENTINEL CONFIG SET loglevel takes effect and survives a restart.
func TestSentinelLogLevel(t *testing.T) {
	file := sentinelFile(t, 0, "127.0.0.1:"+unusedPort(), 1, "logfile log")
	n := ourSentinel(t, file, "--speaks", "all")
	c := testClient(t, n.Addr().String())
	log := filepath.Join(filepath.Dir(file), "log")
	mustDo(t, c, "SENTINEL", "CONFIG", "SET", "loglevel", "warning", "announce-port", 7)
	before, err := os.ReadFile(log)
	mustDo(t, c, "SENTINEL", "FLUSHCONFIG")
	const notice = "configuration saved"
	if after, _ := os.ReadFile(log); err != nil || strings.Count(string(after), notice) != strings.Count(string(before), notice) {
		t.Errorf("%v, the log has\n%s\nwant no new %q", err, after, notice)
	}
	n.Kill()
	c = testClient(t, ourSentinel(t, file, "--speaks", "all").Addr().String())
	if got := c.Do(t.Context(), "SENTINEL", "CONFIG", "GET", "log*"); !strings.Contains(fmt.Sprint(got.Val()), "warning") {
		t.Errorf("after a restart: got %v, want the level warning", got)
	}
}

// TestSentinelsAreUsers has sentinels log in as users with no more rights than they need, at servers and at each other, where
// nobody else may do what it takes to fail over.
func TestSentinelsAreUsers(t *testing.T) {
	t.Parallel()
	servers := startMasterWithReplicas(t, ourServer)
	for _, addr := range servers {
		c := testClient(t, addr)
		for _, user := range []string{
			"watcher on >secret allchannels +multi +slaveof +ping +exec +subscribe +config|rewrite +role +publish +info +client|setname +client|kill +script|kill",
			"default -slaveof -replicaof -role",
		} {
			args := []any{"ACL", "SETUSER"}
			for _, word := range strings.Fields(user) {
				args = append(args, word)
			}
			if err := c.Do(context.Background(), args...).Err(); err != nil {
				t.Fatal(err)
			}
		}
	}
	failOver(t, "oor", servers, "sentinel auth-user mymaster watcher", "sentinel auth-pass mymaster secret",
		"user peer on >word allchannels +ping +publish +client|setname +sentinel|is-master-down-by-addr",
		"user default on nopass allchannels +@all -sentinel|is-master-down-by-addr", "sentinel sentinel-user peer", "sentinel sentinel-pass word")
}

func failOver(t *testing.T, kinds string, servers []string, more ...string) {
	ws := startSentinels(t, kinds, servers[0], 2, more...)
	ctx, cancel := context.WithTimeout(context.Background(), 2*testTimeout)
	defer cancel()
	var subs []*redis.PubSub
	var sentinels []string
	for _, w := range ws {
		subs = append(subs, w.subscribeSwitchMaster(t))
		sentinels = append(sentinels, w.addr)
	}
	app := redis.NewFailoverClient(&redis.FailoverOptions{MasterName: "mymaster", SentinelAddrs: sentinels, MaxRetries: -1})
	defer app.Close()
	if err := app.Set(ctx, "k", "before", 0).Err(); err != nil {
		t.Fatal(err)
	}
	awaitInSync(t, testClient(t, servers[0]), testClient(t, servers[1]))
	awaitInSync(t, testClient(t, servers[0]), testClient(t, servers[2]))
	for _, w := range ws {
		askedByCLI(t, w.addr, servers[0])
	}
	stopServer(t, servers[0])

	for _, ps := range subs {
		m, err := ps.ReceiveMessage(ctx)
		if err != nil {
			t.Fatalf("no +switch-master: %v", err)
		}
		words := strings.Fields(m.Payload)
		if len(words) != 5 || words[0] != "mymaster" || !slices.Contains(servers[1:], net.JoinHostPort(words[3], words[4])) {
			t.Fatalf("+switch-master says %q, want mymaster and the address of a former replica", m.Payload)
		}
	}
	promoted := awaitSentinelAgreement(t, ws)
	for _, w := range ws {
		askedByCLI(t, w.addr, promoted)
	}
	at := slices.Index(servers, promoted)
	if at < 1 {
		t.Fatalf("the sentinels' master is %s, servers are %s; want one of the replicas", promoted, servers)
	}
	await(t, "the client writes to the new master", func() error { return app.Set(ctx, "k", "after", 0).Err() })
	direct := testClient(t, promoted)
	await(t, "the new master has what was written", func() error {
		got, err := direct.Get(ctx, "k").Result()
		if err == nil && got != "after" {
			err = fmt.Errorf("it has %q", got)
		}
		return err
	})
	other := testClient(t, servers[3-at])
	await(t, "the other replica follows", func() error {
		r, err := replicationInfo(other)
		if err != nil || net.JoinHostPort(r["master_host"], r["master_port"]) != promoted || r["master_link_status"] != "up" {
			return fmt.Errorf("it follows %s:%s, link %s, %v", r["master_host"], r["master_port"], r["master_link_status"], err)
		}
		return nil
	})
}

// askedByCLI wants redis-cli, where there is one, to get a master's address from a sentinel.
func askedByCLI(t *testing.T, sentinel, master string) {
	t.Helper()
	path, ok := testset.Optional(t, "redis-cli")
	if !ok {
		return
	}
	host, port := hostPort(t, sentinel)
	want, number := hostPort(t, master)
	out, err := exec.Command(path, "-h", host, "-p", port, "SENTINEL", "GET-MASTER-ADDR-BY-NAME", "mymaster").CombinedOutput()
	if err != nil || string(out) != want+"\n"+number+"\n" {
		t.Errorf("redis-cli at %s: %q, %v; the master is %s", sentinel, out, err, master)
	}
}

// awaitSentinelAgreement waits until all sentinels have the same master and epoch, and have written it down. With a down-after as short as
// the period of PING, a new master may be held for down before it is reached at all, and be replaced at once: so it is
// in Redis too. Hence the master that counts is the last one.
func awaitSentinelAgreement(t *testing.T, ws []testSentinel) (promoted string) {
	ctx := context.Background()
	await(t, "the sentinels agree", func() error {
		epochs, masters := map[string]bool{}, map[string]bool{}
		for _, w := range ws {
			m, err := w.c.Master(ctx, "mymaster").Result()
			if err != nil {
				return err
			}
			if m["flags"] != "master" || m["config-epoch"] == "0" || m["role-reported"] != "master" {
				return fmt.Errorf("%s sees %s", w.addr, m)
			}
			promoted = net.JoinHostPort(m["ip"], m["port"])
			epochs[m["config-epoch"]], masters[promoted] = true, true
		}
		if len(epochs) != 1 || len(masters) != 1 {
			return fmt.Errorf("config-epochs %v, masters %v", epochs, masters)
		}
		return nil
	})
	host, port := hostPort(t, promoted)
	for _, w := range ws {
		await(t, "the file names the new master", func() error {
			text, err := os.ReadFile(w.file)
			if err != nil {
				return err
			}
			if !strings.Contains(string(text), "sentinel monitor mymaster "+host+" "+port+" 2\n") {
				return fmt.Errorf("%s", text)
			}
			return nil
		})
	}
	return promoted
}

// TestOldMasterComesBackAsReplica restarts the killed master: the sentinels demote it.
func TestOldMasterComesBackAsReplica(t *testing.T) {
	testset.All.Only(t)
	t.Parallel()
	master := testNode(t)
	servers := []string{master.Addr().String()}
	for range 2 {
		servers = append(servers, testNode(t).Addr().String())
		replicaOf(t, testClient(t, servers[len(servers)-1]), servers[0])
	}
	ws := startSentinels(t, "ooo", servers[0], 2)
	ps := ws[0].subscribeSwitchMaster(t)
	master.Kill()
	ctx, cancel := context.WithTimeout(context.Background(), testTimeout)
	defer cancel()
	if _, err := ps.ReceiveMessage(ctx); err != nil {
		t.Fatal(err)
	}
	// A server is made a replica only if it was there for four hellos and says at the next INFO that it is a master. Both
	// come more often here, and a server that is slow to answer, as the machine is busy, is not held for down.
	for _, w := range ws {
		c := testClient(t, w.addr)
		for _, words := range [][]any{
			{"SENTINEL", "DEBUG", "info-period", "1000", "publish-period", "500"}, {"SENTINEL", "SET", "mymaster", "down-after-milliseconds", "10000"},
		} {
			if err := c.Do(ctx, words...).Err(); err != nil {
				t.Fatal(err)
			}
		}
	}
	_, port := hostPort(t, servers[0])
	back := testClient(t, testNode(t, "--port", port).Addr().String())
	await(t, "the old master follows the new one", func() error {
		r, err := replicationInfo(back)
		of := net.JoinHostPort(r["master_host"], r["master_port"])
		if err != nil || r["role"] != "slave" || !slices.Contains(servers[1:], of) || r["master_link_status"] != "up" {
			return fmt.Errorf("role %s, master %s, %v", r["role"], of, err)
		}
		return nil
	})
}
