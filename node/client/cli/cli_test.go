package cli

import (
	"errors"
	"io"
	"io/fs"
	"os"
	"regexp"
	"strings"
	"testing"
	"testing/fstest"
	"testing/iotest"

	"redislab/node/testkit/testset"
)

// fakeTerminal is a stream that says it is one.
type fakeTerminal struct {
	io.Reader
	strings.Builder
}

func (*fakeTerminal) Stat() (fs.FileInfo, error) {
	return fstest.MapFS{"tty": {Mode: fs.ModeDevice | fs.ModeCharDevice}}.Stat("tty")
}

func TestPromptOnTerminal(t *testing.T) {
	w := newTestEnv(t)
	w.startNode("a", "")
	tty := &fakeTerminal{Reader: strings.NewReader(w.expand(
		"ping\nconnect 127.0.0.1 {a}\nselect 2\nmulti\nincr n\nexec\nhelp get\nhello 3 auth no no\nexit\n"))}
	status, stderr := w.runWith("", tty, tty)
	got := w.restorePlaceholders(cliResult{status, regexp.MustCompile(`summary: .+|\(\d+\.\d\ds\)\n`).ReplaceAllString(tty.String(), ""), stderr})
	want := cliResult{0, "not connected> not connected> 127.0.0.1:{a}> OK\n127.0.0.1:{a}[2]> OK\n127.0.0.1:{a}[2](TX)> QUEUED\n" +
		"127.0.0.1:{a}[2](TX)> 1) (integer) 1\n127.0.0.1:{a}[2]> \n  GET key\n  \n  since: 1.0.0\n  group: string\n\n" +
		"127.0.0.1:{a}[2]> (error) WRONGPASS invalid username-password pair or user is disabled.\n127.0.0.1:{a}[2]> ",
		strings.Repeat("Could not connect to Redis at 127.0.0.1:{dead}: Connection refused\n", 2)}
	if got != want {
		t.Errorf("\n got %s\nwant %s", got, want)
	}
}

func TestNullDeviceIsNotATerminal(t *testing.T) {
	null, err := os.Open(os.DevNull)
	if err != nil {
		t.Fatal(err)
	}
	defer null.Close()
	if isTerminal(null) {
		t.Error("docker exec without -i would get a prompt")
	}
}

func TestPushOnTerminal(t *testing.T) {
	w := newTestEnv(t)
	w.startMocks(map[string]map[string]string{"a": {"ping": ">2\r\n$10\r\ninvalidate\r\n*2\r\n$1\r\nk\r\n$1\r\nl\r\n+PONG\r\n"}})
	var tty fakeTerminal
	if w.runWith("-p {a} ping", nil, &tty); tty.String() != "-> invalidate: 'k', 'l'\nPONG\n" {
		t.Errorf("output = %q, want the invalidation of k and l, then PONG", tty.String())
	}
}

// redis-cli 7.0 goes on in database 0 after a lost connection, and follows a circle of redirections for ever.
func TestSaferThanRealCLI(t *testing.T) {
	w := newTestEnv(t)
	w.startMocks(map[string]map[string]string{"a": {
		"select 3": "+OK\r\n", "end": hangUpMarker, "select 3; get k": "+three\r\n", "get circle": "-MOVED 1 127.0.0.1:{a}\r\n",
	}})
	w.expect(cliCall{"-p {a}", "select 3\nend\nget k\n"}, cliResult{0, "OK\nthree\n", "Error: Server closed the connection\n"})
	w.expect(cliCall{line: "-p {a} -c -e get circle"}, cliResult{1, "", "MOVED 1 127.0.0.1:{a}\n"})
	w.expect(cliCall{line: "-p {a} -n x ping"}, cliResult{1, "", "The option -n takes a number, not 'x'.\n"})
}

func TestUnixSocket(t *testing.T) {
	w := newTestEnv(t)
	w.startNode("a", "--unixsocket {dir}/s")
	w.expect(cliCall{line: "-s {dir}/s ping"}, cliResult{0, "PONG\n", ""})
}

func TestLargeInputAndReply(t *testing.T) {
	w := newTestEnv(t)
	w.startNode("a", "")
	w.expect(cliCall{"-p {a} --pipe", strings.Repeat("rpush l item\r\n", 20000)},
		cliResult{0, "All data transferred. Waiting for the last reply...\nLast reply received from server.\nerrors: 0, replies: 20000\n", ""})
	if got := w.run(cliCall{line: "-p {a} lrange l 0 -1"}); got.stdout != strings.Repeat("item\n", 20000) {
		t.Errorf("%d bytes, %s", len(got.stdout), got.stderr)
	}
}

func TestBrokenStreams(t *testing.T) {
	w := newTestEnv(t)
	w.startNode("a", "")
	status, stderr := w.runWith("-p {a} --pipe", iotest.ErrReader(errors.New("gone")), io.Discard)
	if status != 1 || stderr != "Error reading from stdin: Gone\n" {
		t.Errorf("stdin fails: %d, %q", status, stderr)
	}
	waiting, more := io.Pipe()
	defer more.Close()
	status, stderr = w.runWith("-p {a} --pipe", io.MultiReader(strings.NewReader("quit\r\n"), waiting), io.Discard)
	if status != 1 || stderr != "Error: Server closed the connection\n" {
		t.Errorf("the server hangs up while stdin is open: %d, %q", status, stderr)
	}
	nobody, stdout := io.Pipe()
	nobody.Close()
	if status, stderr = w.runWith("-p {a} -r 1000 ping", nil, stdout); status != 1 || strings.Count(stderr, "standard output") != 1 {
		t.Errorf("stdout fails: %d, %q", status, stderr)
	}
}

func TestUnsupportedIsRefused(t *testing.T) {
	w := newTestEnv(t)
	for line, what := range map[string]string{
		"--hotkeys": "the option --hotkeys", "--rdb x": "the option --rdb", "--cluster backup x": "--cluster backup",
		"--cluster check x --cluster-copy": "the option --cluster-copy", "sync": "the replication stream that follows SYNC",
	} {
		w.expect(cliCall{line: line}, cliResult{1, "", unsupportedError(what).Error() + "\n"})
	}
	for _, line := range []string{"--help", "-h"} {
		w.expect(cliCall{line: line}, cliResult{0, "redis-cli 7.4.1\n" + usage, ""})
	}
	w.expect(cliCall{line: "--cluster help"}, cliResult{1, clusterUsage, ""})
}

// Each option in the help of the real redis-cli is either in ours or refused.
func TestEveryOptionIsKnown(t *testing.T) {
	testset.Peer(t, "redis-cli")
	w := newTestEnv(t)
	if got := w.runReal(cliCall{line: "--version"}).stdout; !strings.HasPrefix(got, "redis-cli 7.") {
		t.Skipf("the options are those of Redis 7, not of %s", got)
	}
	help := w.runReal(cliCall{line: "--help"}).stdout + w.runReal(cliCall{line: "--cluster help"}).stdout
	found := regexp.MustCompile(`(?m)^ +(--?\w[\w-]*)`).FindAllStringSubmatch(help, -1)
	if len(found) < 70 {
		t.Fatalf("only %d options in\n%s", len(found), help)
	}
	for _, o := range found {
		name := o[1]
		documented := regexp.MustCompile(" " + name + "[ ,]").MatchString(usage)
		parsed := new(options).setFlag(name) || new(options).setValue(name, "1") == nil || name == "-u" || name == "--help" || name == "--version"
		if documented != parsed || parsed == isUnsupported(name) {
			t.Errorf("%s: in the help %t, parsed %t, refused %t", name, documented, parsed, isUnsupported(name))
		}
	}
}

// The results are those of redis-cli 7.4.1.
func TestOptionsAfterRedis70(t *testing.T) {
	w := newTestEnv(t)
	w.startNode("a", "")
	for line, want := range map[string]cliResult{
		"-p {a} -t 60.5 -4 ping":        {0, "PONG\n", ""},
		"-p {a} -6 ping":                {0, "PONG\n", ""},
		"-p {a} --scan --count 5":       {0, "", ""},
		"-p {a} --scan --count 0":       {1, "", "SCAN error: ERR syntax error\n"},
		"-t -1 ping":                    {1, "", "Invalid connection timeout for -t.\n"},
		"-4 -6 ping":                    {1, "", "Options -4 and -6 are mutually exclusive.\n"},
		"-p {a} -t 0.000000001 ping":    {1, "", "Could not connect to Redis at 127.0.0.1:{a}: Connection timed out\n"},
		"REDISLAB_SPEAKS=7.2 --version": {0, "redis-cli 7.2.6\n", ""},
	} {
		w.expect(cliCall{line: line}, want)
	}
}
