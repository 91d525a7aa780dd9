package recording

import (
	"bytes"
	"fmt"
	"net"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"testing"
	"time"

	"redislab/node/resp"
)

// PlayScripts plays each of testdata/*.txt in a sub-test. play gets the text of a file and must return the same text. With rewrite, the file is
// changed to what play returns.
func PlayScripts(t *testing.T, rewrite bool, play func(text string) string) {
	t.Helper()
	files, err := filepath.Glob("testdata/*.txt")
	if err != nil || len(files) == 0 {
		t.Fatal("no scripts", err)
	}
	for _, file := range files {
		t.Run(strings.TrimSuffix(filepath.Base(file), ".txt"), func(t *testing.T) {
			old, err := os.ReadFile(file)
			if err != nil {
				t.Fatal(err)
			}
			now := play(string(old))
			switch {
			case now == string(old):
			case rewrite:
				err = os.WriteFile(file, []byte(now), 0o644)
			default:
				t.Errorf("%s plays differently now (go test -run Scripts -rewrite writes it anew):\n%s", file, FirstDifference(string(old), now))
			}
			if err != nil {
				t.Fatal(err)
			}
		})
	}
}

// FirstDifference says where two texts differ.
func FirstDifference(old, now string) string {
	a, b := strings.Split(old, "\n"), strings.Split(now, "\n")
	for i := range min(len(a), len(b)) {
		if a[i] != b[i] {
			return fmt.Sprintf("line %d\n was: %s\n now: %s", i+1, a[i], b[i])
		}
	}
	return fmt.Sprintf("%d lines were %d", len(b), len(a))
}

// SendCommands sends commands on c and returns the replies as they came. Two PINGs, whose replies are left out, show where they begin and end.
func SendCommands(t testing.TB, c net.Conn, proto int, commands ...[]string) string {
	t.Helper()
	var request []byte
	for _, words := range slices.Concat([][]string{{"HELLO", strconv.Itoa(proto)}, {"PING", "begins"}}, commands, [][]string{{"PING", "ends"}}) {
		request = resp.AppendCommand(request, words...)
	}
	if _, err := c.Write(request); err != nil {
		t.Fatal(err)
	}
	const begin, end = "$6\r\nbegins\r\n", "$4\r\nends\r\n"
	var got []byte
	buf := make([]byte, 1<<16)
	for !bytes.HasSuffix(got, []byte(end)) {
		_ = c.SetReadDeadline(time.Now().Add(20 * time.Second))
		n, err := c.Read(buf)
		if err != nil {
			t.Fatalf("%q: %v after %q", commands, err, got)
		}
		got = append(got, buf[:n]...)
	}
	_, reply, _ := strings.Cut(string(got), begin)
	return strings.TrimSuffix(reply, end)
}
