package sentinel

import (
	"errors"
	"reflect"
	"slices"
	"strings"
	"testing"
	"time"

	"redislab/node/redis/version"
)

func TestLoadRefuses(t *testing.T) {
	cfg := Config{Executable: func(path string) bool { return path == "/ok" }}
	for _, c := range []struct{ lines, reason string }{
		{"monitor m 127.0.0.1 1 0", "Quorum must be 1 or greater."},
		{"monitor m 127.0.0.1 1 x", "Quorum must be 1 or greater."},
		{"monitor m 127.0.0.1 65536 1", "Invalid port number."},
		{"monitor m host 1 1", "Can't resolve instance hostname."},
		{monitorLine + "\n" + monitorLine, "Duplicate master name."},
		{"monitor m 127.0.0.1 1", "Unrecognized sentinel configuration statement."},
		{"nonsense", "Unrecognized sentinel configuration statement."},
		{"myid", "Unrecognized sentinel configuration statement."},
		{monitorLine + "\ndown-after-milliseconds m", "Unrecognized sentinel configuration statement."},
		{"down-after-milliseconds m 1", "No such master with specified name."},
		{monitorLine + "\ndown-after-milliseconds m 0", "negative or zero time parameter."},
		{monitorLine + "\nfailover-timeout m -5", "negative or zero time parameter."},
		{monitorLine + "\nmaster-reboot-down-after-period m -1", "negative time parameter."},
		{monitorLine + "\nnotification-script m /no", "Notification script seems non existing or non executable."},
		{monitorLine + "\nclient-reconfig-script m /no", "Client reconfiguration script seems non existing or non executable."},
		{"myid abc", "Malformed Sentinel id in myid option."},
		{"deny-scripts-reconfig maybe", "Please specify yes or no for the deny-scripts-reconfig options."},
		{"resolve-hostnames maybe", "Please specify yes or no for the resolve-hostnames option."},
		{"announce-hostnames maybe", "Please specify yes or no for the announce-hostnames option."},
		{monitorLine + "\nknown-replica m 127.0.0.1 2\nknown-slave m 127.0.0.1 2", "Duplicate hostname and port for replica."},
		{monitorLine + "\nknown-sentinel m 127.0.0.1 2 a\nknown-sentinel m 127.0.0.1 3 a", "Duplicate runid for sentinel."},
		{monitorLine + "\nrename-command m A b\nrename-command m a c", "Same command renamed multiple times with rename-command."},
	} {
		_, err := Load(directivesOf(strings.Split(c.lines, "\n")), cfg)
		var e *LoadError
		if !errors.As(err, &e) || e.Reason != c.reason || e.Directive.Line != strings.Count(c.lines, "\n")+1 {
			t.Errorf("%q: got %v, want %q in the last line", c.lines, err, c.reason)
		}
	}
}

// everyKindOfLine returns the lines of a file that has every kind of line, in the order in which they are written.
func everyKindOfLine() []string {
	return []string{"myid " + testID, "deny-scripts-reconfig no", "resolve-hostnames yes", "announce-hostnames yes",
		"monitor m 127.0.0.1 9001 2", "down-after-milliseconds m 5000", "failover-timeout m 60000", "parallel-syncs m 3",
		"notification-script m /n", "client-reconfig-script m /c", "auth-pass m secret", "auth-user m bob",
		"master-reboot-down-after-period m 700", "config-epoch m 4", "leader-epoch m 6", "known-replica m 127.0.0.1 9002",
		"known-replica m 127.0.0.1 9003", "known-sentinel m 127.0.0.1 7001 " + runIDB, "rename-command m CONFIG guess",
		"monitor n 127.0.0.2 9101 1", "config-epoch n 0", "leader-epoch n 0",
		"current-epoch 9", `announce-ip "1.2.3.4"`, "announce-port 77", "sentinel-user u", "sentinel-pass p"}
}

// TestParseAddressesLikeC checks that the same texts are addresses as for the C library.
func TestParseAddressesLikeC(t *testing.T) {
	for host, want := range map[string]string{"127.0.0.1": "127.0.0.1", "127.1": "127.0.0.1", "10.258": "10.0.1.2",
		"10.1.258": "10.1.1.2", "2130706433": "127.0.0.1", "0x7F.1": "127.0.0.1", "0xab.1": "171.0.0.1", "010.0.0.01": "8.0.0.1",
		"0:0:0:0:0:0:0:1": "::1", "256.0.0.1": "", "1.2.3.4.5": "", "1.": "", "": "", "0b1": "", "0o7": "", "1_0": "", "08": "", "host": ""} {
		if got, err := (&Config{}).resolve(false, host); got != want || (err == nil) != (want != "") {
			t.Errorf("%q: %q, %v, want %q", host, got, err, want)
		}
	}
}

func TestLoadAndSave(t *testing.T) {
	read := slices.Clone(everyKindOfLine())
	for i, l := range read {
		read[i] = strings.ReplaceAll(l, `"`, "")
	}
	slices.Reverse(read) // the order matters only among lines of the same kind
	r := newFixture(t, Config{}, read[:len(read)-1]...)
	s := r.m.State()
	slices.Reverse(s.Masters)
	slices.Reverse(s.Masters[0].Replicas)
	timing := DefaultTiming()
	var lines []string
	for _, l := range s.lines(&timing, version.All) {
		if l.Default {
			t.Errorf("%s is not the default", l.Text)
		}
		lines = append(lines, strings.TrimPrefix(l.Text, "sentinel "))
	}
	if !slices.Equal(lines, everyKindOfLine()) {
		t.Errorf("written:\n%s\nwant %q", strings.Join(lines, "\n"), everyKindOfLine())
	}
	again, err := Load(directivesOf(func() []string {
		for i := range lines {
			lines[i] = strings.ReplaceAll(lines[i], `"`, "")
		}
		return lines
	}()), Config{})
	if err != nil || !reflect.DeepEqual(again, s) {
		t.Errorf("read again: %v\n%+v\n%+v\nwant both equal", err, again, s)
	}
}

// TestLargeNumbers checks that large numbers are read back from the file. After some of them, Redis cannot start with its own file, or
// reads other numbers.
func TestLargeNumbers(t *testing.T) {
	const most = "9223372036854775807"
	r := newFixture(t, Config{}, "monitor m 127.0.0.1 9001 2")
	if got := r.cmd("SET", "m", "down-after-milliseconds", most, "failover-timeout", most, "master-reboot-down-after-period", "3000000000"); got != "+OK" {
		t.Errorf("got %q, want %q", got, "+OK")
	}
	for _, n := range []string{"2147483648", "4294967296", most} {
		if got := r.cmd("SET", "m", "quorum", n); got != "-ERR Invalid argument '"+n+"' for SENTINEL SET 'quorum'" {
			t.Errorf("got %v, want the error for an invalid quorum", got)
		}
		if got := r.cmd("MONITOR", "x", "127.0.0.1", "1", n); got != "-ERR Quorum must be 1 or greater." {
			t.Errorf("got %q, want %q", got, "-ERR Quorum must be 1 or greater.")
		}
	}
	text, directives := r.savedFile()
	again, err := Load(directives, Config{})
	if !strings.Contains(text, "down-after-milliseconds m "+most) || err != nil || !reflect.DeepEqual(again.Masters, r.m.State().Masters) {
		t.Errorf("read again: %v\n%+v\nfrom\n%s\nwant the same masters, with down-after-milliseconds %s", err, again, text, most)
	}
}

func TestLinesOfDefaults(t *testing.T) {
	s := State{MyID: testID, Masters: []MasterState{{Name: "m", Host: "h", Port: 1, Settings: defaultSettings(&Timing{DefaultDownAfter: 30 * time.Second, DefaultFailoverTimeout: 3 * time.Minute}, 2)}}}
	timing := DefaultTiming()
	want := []Line{{"sentinel myid " + testID, false}, {"sentinel deny-scripts-reconfig yes", true}, {"sentinel resolve-hostnames no", true},
		{"sentinel announce-hostnames no", true}, {"sentinel monitor m h 1 2", false}, {"sentinel config-epoch m 0", false},
		{"sentinel leader-epoch m 0", false}, {"sentinel current-epoch 0", false}}
	if got := s.lines(&timing, version.All); !slices.Equal(got, want) {
		t.Errorf("got %v, want %v", got, want)
	}
}

// TestEveryWrittenLineKindIsOwned checks that every kind of line that is written is in the list by which old lines are removed.
func TestEveryWrittenLineKindIsOwned(t *testing.T) {
	always := []string{"sentinel myid", "sentinel deny-scripts-reconfig", "sentinel resolve-hostnames", "sentinel announce-hostnames", "sentinel current-epoch"}
	for _, l := range everyKindOfLine() {
		kind := "sentinel " + strings.Fields(l)[0]
		if slices.Contains(Owned(), kind) == slices.Contains(always, kind) {
			t.Errorf("%s: want it in exactly one of Owned and always", kind)
		}
	}
}

// TestPromotedReplicaInFile checks that a leader that dies after the promotion finds the new master in its file.
func TestPromotedReplicaInFile(t *testing.T) {
	r := newFixture(t, Config{}, "monitor m 127.0.0.1 9001 1", "known-replica m 127.0.0.1 9002", "known-replica m 127.0.0.1 9003")
	r.infoByAddr["127.0.0.1:9001"] = masterInfo(runIDA)
	r.infoByAddr["127.0.0.1:9002"] = replicaInfo(runIDB, "127.0.0.1", 9001)
	r.tick(3 * time.Second)
	r.cmd("FAILOVER", "m")
	r.tick(500 * time.Millisecond)
	r.infoByAddr["127.0.0.1:9002"] = masterInfo(runIDB)
	r.takeOutputs()
	for len(eventLines(r.out)) == 0 {
		r.tick(100 * time.Millisecond)
	}
	for _, o := range r.takeOutputs() {
		if s, ok := o.(Save); ok {
			m := s.State.Masters[0]
			if m.Port != 9002 || m.ConfigEpoch != 1 || !slices.Equal(m.Replicas, []HostPort{{"127.0.0.1", 9001}, {"127.0.0.1", 9003}}) {
				t.Errorf("saved %+v, want port 9002, epoch 1 and the replicas 9001 and 9003", m)
			}
			return
		}
	}
	t.Error("the promotion is not saved")
}
