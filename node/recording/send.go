package recording

import (
	"bytes"
	"net"
	"redislab/node/resp"
	"slices"
	"strconv"
	"strings"
	"testing"
	"time"
)

// Talk sends commands on c and returns the replies as they came. Two PINGs, whose replies are left out, show where they begin and end.
func Talk(t testing.TB, c net.Conn, proto int, commands ...[]string) string {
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
