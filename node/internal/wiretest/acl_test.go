package wiretest

import (
	"context"
	"log/slog"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"redislab/node"
	"redislab/node/testkit/recording"
)

// aclErrorPattern finds the errors that a real server logs before it gives up.
var aclErrorPattern = regexp.MustCompile(`(?m)# (Error loading ACL rule.*|Spaces not allowed.*|Aborting Redis startup.*|Configuring Redis with users.*)$`)

// TestInvalidUsersFailStartup compares the errors about users that cannot be loaded.
func TestInvalidUsersFailStartup(t *testing.T) {
	said := recording.Open(t)
	for _, c := range []struct{ conf, users string }{
		{"user a on +nosuch", ""},
		{"user a on +@nosuch", ""},
		{"user a on &b\nacl-pubsub-default allchannels", ""},
		{`user "a b" on`, ""},
		{"aclfile missing.acl", ""},
		{"aclfile users.acl\nuser x on", "user a on"},
		{"aclfile users.acl", "user a on +nosuch\nuser a on\nnonsense"},
		{"aclfile users.acl", "user  a on"},
	} {
		files := compatCase{files: map[string]string{"redis.conf": c.conf, "users.acl": c.users}}
		dir := files.makeDir(t)
		n, err := node.Start(context.Background(), node.Config{Args: []string{filepath.Join(dir, "redis.conf"), "--port", "0", "--dir", dir}, WorkDir: dir, AnyPort: true,
			Logger: slog.New(slog.DiscardHandler)})
		if err == nil {
			n.Kill()
			t.Errorf("%q starts, want an error", c)
			continue
		}
		want := said.Answer(c.conf+"\n"+c.users, func() string {
			cmd := exec.Command(recording.RequireServer(t), "redis.conf", "--port", "0", "--unixsocket", "s")
			cmd.Dir = files.makeDir(t)
			out, _ := cmd.CombinedOutput() // it fails and prints the reason
			found := aclErrorPattern.FindSubmatch(out)
			if found == nil {
				t.Fatalf("%q: %s; want the output to give the reason", c, out)
			}
			return string(found[1])
		})
		got, _, _ := strings.Cut(err.Error(), ". Create the file") // advice that Redis does not give
		if !recording.Equal(want, got) {
			t.Errorf("%q:\nredis %s\nours  %s", c, want, got)
		}
	}
}

// TestACLRulesThatCrashRedis sends commands that crash a real server.
func TestACLRulesThatCrashRedis(t *testing.T) {
	c := compatCase{files: map[string]string{"users.acl": "user default on nopass ~* &* +@all\n", "open/users.acl": "user a on (+get ~a*\nuser b on"}}
	dir := c.makeDir(t)
	n := testNodeIn(t, dir, "--aclfile", "users.acl", "--enable-protected-configs", "yes")
	conn := dialCompat(t, n.Addr().String())
	for _, step := range []struct{ line, want string }{
		{"config set dir " + filepath.Join(dir, "open"), "+ OK"},
		{"acl load", "- ERR users.acl:1: Unmatched parenthesis in selector definition. WARNING: ACL errors detected, no change to the previously active ACL rules was performed"},
		{"acl users", "* 1\n  $ default"},
		{"hello 3", "% 7"},
		{"subscribe x", "> 3"},
		{"acl setuser default resetchannels", "+ OK"}, // sent by the client that loses the channel
		{"ping", "closed"},
	} {
		if got := conn.step(t, step.line, nil); !strings.HasPrefix(got, step.want) {
			t.Errorf("%s: %s, want %s", step.line, got, step.want)
		}
	}
}

// TestFailedSaveKeepsTheFile deletes the folder that ACL SAVE writes to, and then saves to the old folder again.
func TestFailedSaveKeepsTheFile(t *testing.T) {
	const text = "user default on nopass ~* &* +@all\n"
	c := compatCase{files: map[string]string{"users.acl": text, "file": ""}}
	dir := c.makeDir(t)
	n := testNodeIn(t, dir, "--aclfile", "users.acl", "--enable-protected-configs", "yes")
	conn := dialCompat(t, n.Addr().String())
	if err := os.Mkdir(filepath.Join(dir, "gone"), 0o755); err != nil {
		t.Fatal(err)
	}
	conn.step(t, "acl setuser a on", nil)
	conn.step(t, "config set dir "+filepath.Join(dir, "gone"), nil)
	if err := os.Remove(filepath.Join(dir, "gone")); err != nil {
		t.Fatal(err)
	}
	if got := conn.step(t, "acl save", nil); !strings.HasPrefix(got, "- ERR There was an error trying to save the ACLs") {
		t.Errorf("got %q, want the prefix %q", got, "- ERR There was an error trying to save the ACLs")
	}
	conn.step(t, "config set dir "+dir, nil)
	if got := conn.step(t, "acl save", nil); got != "+ OK\n" {
		t.Errorf("got %q, want %q", got, "+ OK\n")
	}
	saved, err := os.ReadFile(filepath.Join(dir, "users.acl"))
	if want := "user a on resetchannels -@all\n" + text; err != nil || string(saved) != want {
		t.Errorf("got %q, %v; want %q", saved, err, want)
	}
}
