package recording

import (
	"regexp"
	"strconv"
	"strings"

	"redislab/node/testkit/freeport"
)

// Tests of parsers and state machines open no sockets, and use the ports 1 to 9 as stand-ins for "nobody listens there". A real server
// would dial them, so it gets reserved ports instead, and its answers are translated back before they are compared or recorded.
const placeholderPorts = 9

var loopbackPorts = regexp.MustCompile(`(127\.0\.0\.1[: ]"? ?)(\d+)(?:(@)(\d+))?\b`)

// ReservePorts replaces the stand-in ports in addresses such as "127.0.0.1 1" and "127.0.0.1:1@2" with reserved ones.
func ReservePorts(text string) string {
	return loopbackPorts.ReplaceAllStringFunc(text, func(addr string) string {
		m := loopbackPorts.FindStringSubmatch(addr)
		return m[1] + reservedPort(m[2]) + m[3] + reservedPort(m[4])
	})
}

// ReservePortsIn is ReservePorts for the words of a command.
func ReservePortsIn(words []string) (out []string) {
	for i, word := range words {
		if i > 0 && words[i-1] == "127.0.0.1" {
			word = reservedPort(word)
		}
		out = append(out, ReservePorts(word))
	}
	return out
}

// reservedPort returns the reserved port for a stand-in, and any other text unchanged. Redis keeps 32 bits of a port: 4294967297 is port 1.
func reservedPort(port string) string {
	n, _ := strconv.ParseUint(port, 10, 64)
	low := n % (1 << 32)
	if low < 1 || low > placeholderPorts {
		return port
	}
	unused, _ := strconv.ParseUint(freeport.Unused(int(low)), 10, 64)
	return strconv.FormatUint(n-low+unused, 10)
}

// RestorePorts puts the stand-ins back into a real server's answer. It corrects the length of a RESP string that is a port or ends in one.
func RestorePorts(answer string) string {
	for n := 1; n <= placeholderPorts; n++ {
		port, standIn := freeport.Unused(n), strconv.Itoa(n)
		if !strings.Contains(answer, port) {
			continue
		}
		answer = regexp.MustCompile(`\$\d+\r\n([\d.]+:)?`+port+`\r`).ReplaceAllStringFunc(answer, func(bulk string) string {
			text := strings.Replace(strings.Fields(bulk)[1], port, standIn, 1)
			return "$" + strconv.Itoa(len(text)) + "\r\n" + text + "\r"
		})
		answer = regexp.MustCompile(`\b`+port+`\b`).ReplaceAllString(answer, standIn)
	}
	return answer
}
