package sentinel

import (
	"fmt"
	"net"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"testing"
	"time"

	"redislab/node/redis/version"
	"redislab/node/testkit/freeport"
	"redislab/node/testkit/recording"
)

// oracleLines returns the configuration with which both sentinels begin. Nobody listens on the masters' ports.
func oracleLines() []string {
	return []string{"monitor m 127.0.0.1 1 2", "down-after-milliseconds m 60000", "known-replica m 127.0.0.1 2",
		"known-sentinel m 127.0.0.1 3 " + runIDB, "monitor m2 127.0.0.1 4 1", "announce-ip 127.0.0.1", "leader-epoch m 3", "current-epoch 3"}
}

// oracleCommands are sent to a real redis-sentinel and to the machine, in this order.
func oracleCommands() [][]string {
	var list [][]string
	for _, l := range []string{"FOO", "master", "MASTER nope", "MASTERS x", "REPLICAS nope", "SLAVES nope", "SENTINELS nope", "MYID x",
		"GET-MASTER-ADDR-BY-NAME m", "GET-MASTER-ADDR-BY-NAME nope", "CKQUORUM m2", "CKQUORUM nope", "FAILOVER nope", "FAILOVER m",
		"MONITOR a b 1 1", "MONITOR a 127.0.0.1 x 1", "MONITOR a 127.0.0.1 1 x", "MONITOR a 127.0.0.1 1 0", "MONITOR a 127.0.0.1 70000 1",
		"MONITOR a 127.0.0.1 -1 1", "MONITOR m 127.0.0.1 1 1", "MONITOR a 127.0.0.1 5 1", "REMOVE nope", "REMOVE a", "RESET zz*", "RESET",
		"IS-MASTER-DOWN-BY-ADDR 127.0.0.1 1 0 *", "IS-MASTER-DOWN-BY-ADDR 127.0.0.1 x 0 *", "IS-MASTER-DOWN-BY-ADDR 127.0.0.1 1 x *",
		"IS-MASTER-DOWN-BY-ADDR host 1 1 *", "IS-MASTER-DOWN-BY-ADDR 127.0.0.1 1 2 abc", "IS-MASTER-DOWN-BY-ADDR 127.0.0.1 1 5 abc",
		"IS-MASTER-DOWN-BY-ADDR 127.0.0.1 1 5 abd", "IS-MASTER-DOWN-BY-ADDR 127.0.0.1 1 4 abd", "IS-MASTER-DOWN-BY-ADDR 127.0.0.1 1 6 abd",
		"IS-MASTER-DOWN-BY-ADDR 127.0.0.1 9 6 abd", "IS-MASTER-DOWN-BY-ADDR 127.0.0.1 1", "SIMULATE-FAILURE", "SIMULATE-FAILURE x",
		"SIMULATE-FAILURE help", "SIMULATE-FAILURE CRASH-AFTER-ELECTION crash-after-promotion", "CONFIG GET *", "CONFIG GET ann*", "CONFIG GET",
		"CONFIG", "CONFIG FOO x", "CONFIG SET foo 1", "CONFIG SET announce-port x", "CONFIG SET announce-port 65536", "CONFIG SET announce-port 7",
		"CONFIG SET resolve-hostnames x", "CONFIG SET announce-hostnames yes", "CONFIG SET announce-hostnames no", "CONFIG SET sentinel-user u",
		"CONFIG SET sentinel-pass p", "CONFIG GET sentinel-*", "SET m", "SET m quorum", "SET nope quorum 1", "SET m quorum x", "SET m quorum 0",
		"SET m quorum 3 foo bar", "SET m down-after-milliseconds 0", "SET m down-after-milliseconds 4000", "SET m failover-timeout -1",
		"SET m failover-timeout 70000", "SET m parallel-syncs 0", "SET m parallel-syncs 5", "SET m notification-script /bin/true",
		"SET m client-reconfig-script /bin/true", "SET m auth-pass pw", "SET m auth-user me", "SET m rename-command a", "SET m rename-command a b",
		"SET m rename-command A c", "SET m rename-command x X", "SET m master-reboot-down-after-period -1", "SET m master-reboot-down-after-period 9",
		"SET m nonsense 1", "DEBUG", "DEBUG info-period", "DEBUG info-period 0", "DEBUG INFO-period 11000", "DEBUG foo 1", "DEBUG", "PENDING-SCRIPTS",
		"INFO-CACHE", "INFO-CACHE nope", "INFO-CACHE m2", "FLUSHCONFIG", "FLUSHCONFIG x"} {
		list = append(list, strings.Fields(l))
	}
	return append(list, []string{}, []string{"SET", "m", "rename-command", "", "b"}, []string{"SET", "m", "rename-command", "b", ""},
		[]string{"SET", "m2", "auth-pass", ""})
}

// laterCommands use what later versions have added.
func laterCommands(v version.Version) (list [][]string) {
	for _, l := range []string{"CONFIG GET sentinel-pass ANN* announce-ip *pass nope", "CONFIG GET loglevel", "CONFIG SET loglevel x", "CONFIG SET LOGLEVEL Warning",
		"CONFIG SET announce-port", "CONFIG SET announce-port 8 loglevel", "CONFIG SET announce-port 8 ANNOUNCE-PORT 9", "CONFIG SET announce-port 8 foo",
		"CONFIG SET announce-port 8 resolve-hostnames x", "CONFIG GET *", "CONFIG SET announce-port 8 sentinel-user w", "CONFIG GET * *",
		"PRIMARY nope", "PRIMARY", "PRIMARIES x", "GET-PRIMARY-ADDR-BY-NAME m", "IS-PRIMARY-DOWN-BY-ADDR 127.0.0.1 1 7 abe",
		"SET m2 primary-reboot-down-after-period 5", "SET m2 primary-reboot-down-after-period -1"} {
		list = append(list, strings.Fields(l))
	}
	if v == version.Valkey91 || v == version.Redis88 {
		for _, l := range []string{"FAILOVER m COORDINATED", "FAILOVER nope COORDINATED", "FAILOVER m x", "FAILOVER nope x", "FAILOVER nope coordinated x", "FAILOVER"} {
			list = append(list, strings.Fields(l))
		}
	}
	return list
}

// TestAgainstRealSentinel compares the replies and the written file with those of a real sentinel of each version.
func TestAgainstRealSentinel(t *testing.T) {
	for _, v := range append(recording.AllLater(), version.Redis70) {
		t.Run(v.String(), func(t *testing.T) { againstRealSentinel(t, v) })
	}
}

func againstRealSentinel(t *testing.T, v version.Version) {
	said := recording.OpenOf(t, v)
	var conn net.Conn
	var file string
	if said.Live() {
		conn, file = startSentinel(t, v)
	}
	r := newFixture(t, Config{Port: 1, Speaks: v}, oracleLines()...)
	compare := func(proto int, args []string, keep func(string) string) {
		want := said.Answer(fmt.Sprintf("RESP%d %q", proto, args), func() string { return keep(ask(t, conn, proto, args)) })
		r.step(Command{ID: 1, Proto: proto, Args: args})
		var got string
		for _, o := range r.takeOutputs() {
			if a, ok := o.(Answer); ok {
				got = keep(string(a.Reply))
			}
		}
		if !recording.Equal(want, got) {
			t.Errorf("SENTINEL %q, RESP%d:\n got %q\nwant %q", args, proto, got, want)
		}
	}
	for _, args := range append(oracleCommands(), laterCommands(v)...) {
		compare(2, args, strings.Clone)
		compare(3, args, strings.Clone)
	}
	for _, args := range [][]string{{"MASTER", "m"}, {"MASTER", "m2"}, {"PRIMARY", "m2"}, {"REPLICAS", "m"}, {"SENTINELS", "m"}} {
		compare(2, args, normalizeReply)
	}
	if v == version.Redis88 || v == version.Valkey91 {
		names := func(info string) string {
			return strings.Join(regexp.MustCompile(`sentinel_\w+:`).FindAllString(info, -1), " ")
		}
		view := r.m.View()
		want := said.Answer("INFO", func() string { return names(recording.SendCommands(t, conn, 2, []string{"INFO", "sentinel"})) })
		if got := names(view.InfoSection(view.At)); !recording.Equal(want, got) {
			t.Errorf("INFO has %s, want %s", got, want)
		}
	}
	compareFile(t, r, said.List("file", func() []string { return sentinelLines(t, file) }))
}

// sentinelLines returns the sentinel lines of a file, sorted.
func sentinelLines(t *testing.T, file string) (lines []string) {
	text, err := os.ReadFile(file)
	if err != nil {
		t.Fatal(err)
	}
	for line := range strings.Lines(recording.RestorePorts(string(text))) {
		if line = strings.TrimSpace(line); strings.HasPrefix(line, "sentinel ") {
			lines = append(lines, line)
		}
	}
	slices.Sort(lines)
	return lines
}

// compareFile compares the lines that the machine would save with those of the real file.
func compareFile(t *testing.T, r *fixture, want []string) {
	var got []string
	state := r.m.State()
	for _, l := range state.lines(&r.m.timing, r.m.cfg.Speaks) {
		if !l.Default || slices.Contains(want, l.Text) { // a default is written only where the line once had another value
			got = append(got, l.Text)
		}
	}
	slices.Sort(got)
	if !slices.Equal(got, want) {
		t.Errorf("file:\n%s\nwant\n%s", strings.Join(got, "\n"), strings.Join(want, "\n"))
	}
}

// normalizeReply keeps the names of fields, and the values that do not depend on the time.
func normalizeReply(reply string) string {
	words := strings.Split(reply, "\r\n")
	for i := 0; i+2 < len(words); i++ {
		switch words[i] {
		case "last-ping-sent", "last-ok-ping-reply", "last-ping-reply", "role-reported-time", "last-hello-message", "flags", "link-pending-commands":
			words[i+1], words[i+2] = "", ""
		}
	}
	return strings.Join(words, " ")
}

// startSentinel starts a real sentinel on a free port.
func startSentinel(t *testing.T, v version.Version) (net.Conn, string) {
	path := recording.RequireServerOf(t, v)
	port := freeport.For(t)
	file := filepath.Join(t.TempDir(), "sentinel.conf")
	text := fmt.Sprintf("port %d\nbind 127.0.0.1\nsentinel myid %s\n", port, testID)
	for _, line := range oracleLines() {
		text += "sentinel " + recording.ReservePorts(line) + "\n"
	}
	if err := os.WriteFile(file, []byte(text), 0o600); err != nil {
		t.Fatal(err)
	}
	cmd := exec.Command(path, file, "--sentinel")
	if err := cmd.Start(); err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() {
		_ = cmd.Process.Kill()
		_ = cmd.Wait()
	})
	for deadline := time.Now().Add(20 * time.Second); ; {
		c, err := net.Dial("tcp", "127.0.0.1:"+strconv.Itoa(port))
		if err == nil {
			t.Cleanup(func() { c.Close() })
			return c, file
		}
		if time.Now().After(deadline) {
			t.Fatal("redis-sentinel does not come up: ", err)
		}
	}
}

// ask sends a SENTINEL command and returns its reply.
func ask(t *testing.T, c net.Conn, proto int, args []string) string {
	t.Helper()
	return recording.RestorePorts(recording.SendCommands(t, c, proto, append([]string{"SENTINEL"}, recording.ReservePortsIn(args)...)))
}
