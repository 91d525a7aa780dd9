package recording_test

import (
	"errors"
	"io"
	"net"
	"os"
	"slices"
	"strings"
	"testing"

	"redislab/node/resp"
	"redislab/node/testkit/freeport"
	"redislab/node/testkit/recording"
)

func TestPlaceholderPorts(t *testing.T) {
	port := freeport.Unused(1)
	got := recording.ReservePortsIn([]string{"1", "127.0.0.1", "1", "127.0.0.1:1", "127.0.0.1:0"})
	want := []string{"1", "127.0.0.1", port, "127.0.0.1:" + port, "127.0.0.1:0"}
	if !slices.Equal(got, want) {
		t.Errorf("ReservePortsIn = %q, want %q", got, want)
	}
	restored := recording.RestorePorts(string(resp.AppendCommand(nil, port)))
	if restored != "*1\r\n$1\r\n1\r\n" {
		t.Errorf("RestorePorts = %q, want an array with the string 1", restored)
	}
}

func TestPlayScriptsRewrites(t *testing.T) {
	t.Chdir(t.TempDir())
	const file = "testdata/script.txt"
	if err := errors.Join(os.Mkdir("testdata", 0o700), os.WriteFile(file, []byte("1\nx"), 0o600)); err != nil {
		t.Fatal(err)
	}
	recording.PlayScripts(t, true, strings.ToUpper)
	recording.PlayScripts(t, false, strings.ToUpper)
	text, _ := os.ReadFile(file)
	got, want := recording.FirstDifference("1\nx", string(text)), "line 2\n was: x\n now: X"
	if got != want {
		t.Errorf("difference = %q, want %q", got, want)
	}
}

func TestSendCommandsReturnsOnlyTheirReplies(t *testing.T) {
	client, server := net.Pipe()
	go func() {
		_, _ = server.Read(make([]byte, 1000))
		_, _ = io.WriteString(server, "+hello\r\n$6\r\nbegins\r\n:1\r\n$4\r\nends\r\n")
	}()
	got := recording.SendCommands(t, client, 2, []string{"DBSIZE"})
	if got != ":1\r\n" {
		t.Errorf("SendCommands = %q, want %q", got, ":1\r\n")
	}
}
