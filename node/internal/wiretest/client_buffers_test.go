package wiretest

import (
	"errors"
	"fmt"
	"io"
	"regexp"
	"strconv"
	"strings"
	"testing"
)

// TestOutputLimitLikeRedis requests more output than a client may leave unread, in one reply or in several at once.
func TestOutputLimitLikeRedis(t *testing.T) {
	const alone = "GET large\r\n"
	compareScenario(t, func(p *scenarioRun) {
		m := p.start("m", "--client-output-buffer-limit", "normal 1mb 0 0")
		m.mustDo("SETRANGE", "large", 3_000_000, "x")
		m.mustDo("SETRANGE", "part", 300_000, "x")
		for range 100 {
			m.mustDo("RPUSH", "list", strings.Repeat("x", 30_000))
		}
		for _, ask := range []string{
			alone, "PING\r\n" + alone, "LRANGE list 0 -1\r\n", strings.Repeat("GET part\r\n", 10), strings.Repeat("GET part\r\n", 2),
			"MULTI\r\n" + strings.Repeat("GET part\r\n", 10) + "EXEC\r\n", "CLIENT REPLY SKIP\r\n" + alone, "CLIENT REPLY OFF\r\n" + alone + alone + "CLIENT REPLY ON\r\n",
		} {
			conn := dialCompat(p.t, m.addr)
			if _, err := io.WriteString(conn, ask+"QUIT\r\n"); err != nil {
				p.t.Fatal(err)
			}
			got, _ := io.Copy(io.Discard, conn) // a reset ends the output too
			p.recordf("%.40q: %d bytes", ask, got)
		}
	})
}

// TestBufferSizesLikeRedis compares what CLIENT LIST says about large buffers. The sizes need not be equal, only of the same order.
func TestBufferSizesLikeRedis(t *testing.T) {
	const mb = 1 << 20
	compareScenario(t, func(p *scenarioRun) {
		m := p.start("m")
		m.mustDo("SETRANGE", "large", 20*mb, "x")
		// seen waits until a field has about the given size. Then it records which other fields have that size, and which are small.
		seen := func(name, field string, about int) {
			var line string
			eventually(p.t, field+" of "+name, func() error {
				line = regexp.MustCompile(`name=` + name + ` .*`).FindString(fmt.Sprint(m.mustDo("CLIENT", "LIST")))
				if !sameOrderOfMagnitude(sizeIn(line, field), about) {
					return errors.New(line)
				}
				return nil
			})
			for _, f := range []string{"qbuf", "argv-mem", "multi-mem", "rbs", "rbp", "obl", "omem", "tot-mem"} {
				switch have := sizeIn(line, f); {
				case have <= 64<<10:
					p.recordf("%s: %s is small", name, f)
				case sameOrderOfMagnitude(have, about):
					p.recordf("%s: %s is about %d", name, f, about)
				default:
					p.recordf("%s: %s", name, line)
				}
			}
		}
		join := func(name string) *compatConn {
			conn := dialCompat(p.t, m.addr)
			conn.step(p.t, "client setname "+name, nil)
			return conn
		}
		join("idle")
		seen("idle", "resp", 2)
		fillFrom(join("half"), 3*mb)
		seen("half", "qbuf", 3*mb)
		queue := join("queue")
		queue.step(p.t, "multi", nil)
		queue.step(p.t, "set k "+strings.Repeat("x", 2*mb), nil)
		seen("queue", "multi-mem", 2*mb)
		_, _ = io.WriteString(join("deaf"), "GET large\r\nGET large\r\n")
		seen("deaf", "omem", 40*mb)
		_, _ = io.WriteString(join("waiting"), "*3\r\n$5\r\nBLPOP\r\n$1000000\r\n"+strings.Repeat("q", 1_000_000)+"\r\n$1\r\n0\r\n")
		seen("waiting", "argv-mem", 1_000_000)
		eventually(p.t, "INFO knows of the largest buffers", func() error {
			in, out := m.info("clients")["client_recent_max_input_buffer"], m.info("clients")["client_recent_max_output_buffer"]
			if a, _ := strconv.Atoi(in); a < 2*mb || a > 10*mb {
				return errors.New(in)
			}
			if b, _ := strconv.Atoi(out); b < 20*mb || b > 80*mb {
				return errors.New(out)
			}
			return nil
		})
	})
}

// sameOrderOfMagnitude reports whether two sizes are of the same order.
func sameOrderOfMagnitude(a, b int) bool { return a >= b/4 && a <= b*4 }

func sizeIn(line, field string) int {
	found := regexp.MustCompile(` ` + field + `=(\d+)`).FindStringSubmatch(line)
	if found == nil {
		return -1
	}
	size, _ := strconv.Atoi(found[1])
	return size
}

// TestLongLinesLikeRedis sends inline commands of about the longest length allowed.
func TestLongLinesLikeRedis(t *testing.T) {
	compareScenario(t, func(p *scenarioRun) {
		m := p.start("m")
		for _, size := range []int{60_000, 100_000, 1_000_000} {
			conn := dialCompat(p.t, m.addr)
			_, _ = io.WriteString(conn, "PING "+strings.Repeat("x", size)+"\r\n")
			line, _ := conn.r.ReadString('\n')
			p.recordf("%d: %.60s", size, line)
		}
	})
}
