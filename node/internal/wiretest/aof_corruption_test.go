package wiretest

import (
	"bufio"
	"context"
	"fmt"
	"log/slog"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"
	"sync"
	"testing"

	"redislab/node"
	"redislab/node/resp"
	"redislab/node/testkit/recording"
)

// aofLogLinePattern matches the lines of a server's log that are about its append-only file.
var aofLogLinePattern = regexp.MustCompile(`AOF|append only file|Fatal error: the truncated|Short read`)

// damagedAOF is an append-only log of one or two files with damage in them.
type damagedAOF struct {
	name, manifest string
	files          [2]string
}

// damagedAOFs returns logs of 20 commands, damaged as by power failures, editors and full disks.
func damagedAOFs() (all []damagedAOF) {
	const incr, two, base = "file f0 seq 1 type i\n", "file f0 seq 1 type i\nfile f1 seq 2 type i\n", "file f0 seq 1 type b\nfile f1 seq 1 type i\n"
	const dump = "REDIS0010\xfe\x00\x00\x01a\x01b\xff\x00\x00\x00\x00\x00\x00\x00\x00" // sets a to b
	var commands []string
	for i := range 20 {
		commands = append(commands, string(resp.AppendCommand(nil, "SET", fmt.Sprintf("key%d", i%10), fmt.Sprint("value", i%10))))
	}
	text, middle, set := strings.Join(commands, ""), len(strings.Join(commands[:8], "")), commands[0]
	add := func(name, manifest, first, second string) {
		all = append(all, damagedAOF{name, manifest, [2]string{first, second}})
	}
	for at := range len(set) { // each byte of a command in turn is the first one that was not written
		from, to := middle+at, middle+at+300
		add(fmt.Sprintf("300 zeros from byte %d of a command", at), incr, text[:from]+strings.Repeat("\x00", 300)+text[to:], "")
		if at%5 == 0 {
			add(fmt.Sprintf("2000 zeros from byte %d of the last command", at), incr, text+set[:at]+strings.Repeat("\x00", 2000), "")
		}
	}
	add("line feeds alone", incr, strings.ReplaceAll(text, "\r\n", "\n"), "")
	for _, tail := range []string{
		set[:20], "garbage", "\r\n", "\x00", "*", "*3", "*x", "*x\r\n", "*0\r\n", "*1x\r\n$4\r\nPING\r\n", "*3\r\n\x00\x00\x00", "*3\r\n$\x00\x00\x00", "*1\r\n$4\r\nPINGxx",
		"*1\r\n$4\r\nPING\r", "*1\r\n+4\r\n", "*1\r\n$9999\r\nPING\r\n", "*1\r\n$5\r\nMULTI\r\n" + set, "#TS:1\r\n", "#" + strings.Repeat("x", 1500) + "\r\n",
	} {
		add(fmt.Sprintf("%.60q at the end", tail), incr, text+tail, "")
		add(fmt.Sprintf("%.60q at the end of the second file", tail), two, text, set+tail)
	}
	add("RDB file and commands", base, dump+set, set)
	add("RDB file and zeros", base, dump+"\x00\x00\x00", set)
	add("RDB file and garbage", base, dump+"garbage", set)
	add("cut RDB file", base, dump[:len(dump)-3], set)
	add("cut after an RDB file", base, dump, set+set[:5])
	return all
}

// describeStart describes a start: what the server said about its log, and how much of each file is left. If the server refuses to start, only
// the first line of what it said counts.
func (d *damagedAOF) describeStart(t testing.TB, start func(dir string) (up bool, log []string)) string {
	t.Helper()
	dir := t.TempDir()
	folder := filepath.Join(dir, "appendonlydir")
	if err := os.Mkdir(folder, 0o755); err != nil {
		t.Fatal(err)
	}
	for name, text := range map[string]string{"appendonly.aof.manifest": d.manifest, "f0": d.files[0], "f1": d.files[1]} {
		if err := os.WriteFile(filepath.Join(folder, name), []byte(text), 0o644); err != nil {
			t.Fatal(err)
		}
	}
	up, log := start(dir)
	said := "starts"
	if !up {
		said = "refuses"
	}
	for _, line := range log {
		if aofLogLinePattern.MatchString(line) && (up || said == "refuses") {
			said += ": " + line
		}
	}
	// Redis takes a zero byte in a certain place for an error of the disk, whatever errno says. Its message then gives no advice.
	said = regexp.MustCompile("Unrecoverable error reading the append only file (f.): .*").ReplaceAllString(said,
		"Bad file format reading the append only file $1: make a backup of your AOF file, then use ./redis-check-aof --fix <filename.manifest>")
	for i, text := range d.files {
		left, err := os.ReadFile(filepath.Join(folder, fmt.Sprint("f", i)))
		if err != nil || !strings.HasPrefix(text, string(left)) {
			t.Errorf("%s: a file has changed: %v", d.name, err)
		}
		if lost := len(text) - len(left); lost > 0 {
			said += fmt.Sprintf("; f%d loses %d bytes", i, lost)
		}
	}
	return said
}

// startReal starts a real server that nobody can reach, and waits until it is ready or gives up.
func startReal(t testing.TB, path, dir string) (up bool, log []string) {
	t.Helper()
	cmd := exec.Command(path, "--port", "0", "--unixsocket", "socket", "--dir", dir, "--save", "", "--appendonly", "yes")
	out, err := cmd.StdoutPipe()
	if err != nil {
		t.Fatal(err)
	}
	if err := cmd.Start(); err != nil {
		t.Fatal(err)
	}
	for lines := bufio.NewScanner(out); !up && lines.Scan(); {
		_, text, warning := strings.Cut(lines.Text(), " # ")
		if warning {
			log = append(log, text)
		}
		up = strings.Contains(lines.Text(), "eady to accept connections")
	}
	_ = cmd.Process.Kill()
	_ = cmd.Wait()
	return up, log
}

// warningLog is a log handler that keeps the warnings.
type warningLog struct {
	mu    sync.Mutex
	lines []string
}

func (*warningLog) Enabled(_ context.Context, level slog.Level) bool { return level >= slog.LevelWarn }
func (w *warningLog) WithAttrs([]slog.Attr) slog.Handler             { return w }
func (w *warningLog) WithGroup(string) slog.Handler                  { return w }

func (w *warningLog) Handle(_ context.Context, r slog.Record) error {
	w.mu.Lock()
	defer w.mu.Unlock()
	w.lines = append(w.lines, r.Message)
	return nil
}

// TestCorruptAOFLikeRedis starts with damaged logs. Only a log that simply ends too early may be cut off.
func TestCorruptAOFLikeRedis(t *testing.T) {
	t.Parallel()
	said := recording.Open(t)
	for _, d := range damagedAOFs() {
		want := said.Answer(d.name, func() string {
			return d.describeStart(t, func(dir string) (bool, []string) { return startReal(t, recording.Server(), dir) })
		})
		got := d.describeStart(t, func(dir string) (bool, []string) {
			var log warningLog
			n, err := node.Start(t.Context(), node.Config{AnyPort: true, Logger: slog.New(&log),
				Args: []string{"--bind", "127.0.0.1", "--port", "0", "--dir", dir, "--save", "", "--appendonly", "yes"}})
			if err == nil {
				n.Kill()
			}
			return err == nil, log.lines
		})
		if !recording.Equal(want, got) {
			t.Errorf("%s:\nreal %s\nours %s", d.name, want, got)
		}
	}
}
