package sentinel

import (
	"slices"
	"strings"
	"testing"
	"time"

	"redislab/node/resp"
)

// injectedLine is what an attacker wants to write into the file: a line of its own.
const injectedLine = "\nsentinel notification-script m /bin/sh"

// savedFile returns the last saved state as it is written to the file. It checks that each line can be read back.
func (r *fixture) savedFile() (text string, directives []Directive) {
	r.t.Helper()
	for _, o := range slices.Backward(r.out) {
		save, ok := o.(Save)
		if !ok {
			continue
		}
		for _, l := range save.Lines {
			text += l.Text + "\n"
		}
		for line := range strings.Lines(text) {
			words, ok := resp.SplitArgs(line)
			if !ok || len(words) < 2 || words[0] != "sentinel" {
				r.t.Fatalf("a line of the file is %q, want a sentinel directive", line)
			}
			directives = append(directives, Directive{Args: words[1:], Text: line})
		}
		return text, directives
	}
	r.t.Fatal("nothing was saved")
	return "", nil
}

// TestUntrustedInputAddsNoConfigLines sends invalid IDs, hosts and names to a sentinel, in all ways in which others can reach it.
func TestUntrustedInputAddsNoConfigLines(t *testing.T) {
	for _, names := range []string{"no", "yes"} {
		r := newFixture(t, Config{Resolve: func(string) (string, error) { return "127.0.0.9", nil }},
			"resolve-hostnames "+names, "announce-hostnames "+names, "monitor m 127.0.0.1 9001 2")
		r.infoByAddr["127.0.0.1:9001"] = masterInfo(runIDA)
		r.cmd("FLUSHCONFIG")
		before, _ := r.savedFile()
		r.takeOutputs()
		for _, hello := range []string{
			"127.0.0.1,7001," + runIDB[:39] + "\n,0,m,127.0.0.1,9001,0",
			"127.0.0.1,7001," + runIDB + injectedLine + ",0,m,127.0.0.1,9001,0",
			"127.0.0.1,7001,short,0,m,127.0.0.1,9001,0",
			"host" + injectedLine + ",7001," + runIDB + ",0,m,127.0.0.1,9001,0",
			"fe80::1%0" + injectedLine + ",7001," + runIDB + ",0,m,127.0.0.1,9001,0",
			"127.0.0.1,7001," + runIDB + ",9,m,fe80::1%0" + injectedLine + ",9001,9",
		} {
			r.step(Hello{hello})
		}
		r.infoByAddr["127.0.0.1:9001"] = masterInfo(runIDA) + "slave0:ip=fe80::1%0" + injectedLine + ",port=1,state=online\r\nslave1:ip=a b,port=1,state=online\r\n"
		r.tick(11 * time.Second)
		for _, name := range []string{"", "a b", "a,b", "a\tb", `a"b`, "x" + injectedLine} {
			if got := r.cmd("MONITOR", name, "127.0.0.1", "9101", "1"); got != "-ERR Invalid master name" {
				t.Errorf("the name %q: %s; want %q", name, got, "-ERR Invalid master name")
			}
		}
		if got := r.cmd("MONITOR", "x", "fe80::1%0"+injectedLine, "9101", "1"); !strings.HasPrefix(got, "-ERR ") {
			t.Errorf("a host with a line of its own: %s; want the prefix %q", got, "-ERR ")
		}
		if got := r.cmd("IS-MASTER-DOWN-BY-ADDR", "127.0.0.1", "9001", "9", "x"+injectedLine); got != "*3 :0 $1 * :0" {
			t.Errorf("a vote for nobody: %s; want %q", got, "*3 :0 $1 * :0")
		}
		r.cmd("FLUSHCONFIG")
		if after, _ := r.savedFile(); after != before {
			t.Errorf("the file had\n%s\nand has\n%s", before, after)
		}
		for _, e := range eventLines(r.takeOutputs()) {
			if strings.Contains(e, "\n") {
				t.Errorf("an event of several lines: %q", e)
			}
		}
	}
}

// TestPasswordsOfAnyKind checks that all passwords are read back unchanged, from one line each.
func TestPasswordsOfAnyKind(t *testing.T) {
	r := newFixture(t, Config{}, "monitor m 127.0.0.1 9001 2", "deny-scripts-reconfig no")
	for _, args := range [][]string{
		{"SET", "m", "auth-pass", "a b\"'\\" + injectedLine, "auth-user", "two words", "rename-command", "CONFIG", "x" + injectedLine, "notification-script", "/my scripts/n"},
		{"CONFIG", "SET", "sentinel-pass", "\x00" + injectedLine}, {"CONFIG", "SET", "sentinel-user", "é ü"}, {"CONFIG", "SET", "announce-ip", "a" + injectedLine},
	} {
		if got := r.cmd(args...); got != "+OK" {
			t.Errorf("%q: %s; want %q", args, got, "+OK")
		}
	}
	_, directives := r.savedFile()
	got, err := Load(directives, Config{})
	want := r.m.State()
	if err != nil || got.Options != want.Options || got.Masters[0].Settings.AuthPass != want.Masters[0].Settings.AuthPass ||
		got.Masters[0].Settings.Notification != "/my scripts/n" || !slices.Equal(got.Masters[0].Settings.Renames, want.Masters[0].Settings.Renames) {
		t.Errorf("read again: %v\n%+v\n%+v\nwant the same options and settings", err, got, want)
	}
}
