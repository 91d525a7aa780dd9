package containers

import (
	"bytes"
	"context"
	"io"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/containerd/errdefs"
	"github.com/moby/moby/api/pkg/stdcopy"
	"github.com/moby/moby/api/types/container"
	"github.com/moby/moby/client"

	"redislab/tui/internal/ui/widget"
)

const (
	maxLines     = 500
	maxLineBytes = 1000
	maxHeadBytes = 64 << 10
	maxTailBytes = 4 << 20
)

// lastLines is the end of a log.
type lastLines struct {
	lines []string // never changed, only replaced
	count int      // of all lines so far
}

func (l lastLines) with(added []string) lastLines {
	if len(added) == 0 {
		return l
	}
	all := slices.Concat(l.lines, added)
	return lastLines{all[max(0, len(all)-maxLines):], l.count + len(added)}
}

// logTail is the end of what a container has printed, and what all of that has shown.
type logTail struct {
	whole  lastLines
	byPort map[string]lastLines
	lastAt time.Time

	showsServer bool
	ports       []string // on which servers have started, the latest first
	portByPID   map[string]string
	zone        *time.Location // of the times in the lines
}

// of returns the lines of the server at one of a container's ports.
func (t *logTail) of(port string, ports serverPorts) lastLines {
	if len(t.ports) <= 1 && (port == ports.certain || len(ports.all) == 1) {
		return t.whole
	}
	return t.byPort[port]
}

// update adds the new lines. The first time, it also reads how the server started, which may be long ago.
func (t *logTail) update(ctx context.Context, engine *client.Client, c container.InspectResponse) error {
	options := client.ContainerLogsOptions{Tail: strconv.Itoa(maxLines)}
	if t.lastAt.IsZero() {
		t.byPort, t.portByPID = map[string]lastLines{}, map[string]string{}
		head, err := readLog(ctx, engine, c, client.ContainerLogsOptions{}, maxHeadBytes)
		if err != nil {
			return err
		}
		for line := range strings.Lines(head) {
			t.learn(splitTime(line))
		}
	} else {
		options.Since = t.lastAt.Add(time.Nanosecond).Format(time.RFC3339Nano)
	}
	tail, err := readLog(ctx, engine, c, options, maxTailBytes)
	var added []string
	addedByPort := map[string][]string{}
	for line := range strings.Lines(tail) {
		at, text := splitTime(line)
		if at.After(t.lastAt) {
			t.lastAt = at
		}
		t.learn(at, text)
		port := t.portByPID[pidOf(text)]
		added, addedByPort[port] = append(added, text), append(addedByPort[port], text)
	}
	t.whole = t.whole.with(added)
	for port, lines := range addedByPort {
		t.byPort[port] = t.byPort[port].with(lines)
	}
	return err
}

// readLog returns "" if the container's logging driver keeps nothing. Each line begins with the engine's time.
func readLog(ctx context.Context, engine *client.Client, c container.InspectResponse, o client.ContainerLogsOptions,
	maxBytes int64) (string, error) {
	o.ShowStdout, o.ShowStderr, o.Timestamps = true, true, true
	stream, err := engine.ContainerLogs(ctx, c.ID, o)
	isBeingRemoved := errdefs.IsNotFound(err) || errdefs.IsConflict(err)
	if isBeingRemoved || errdefs.IsNotImplemented(err) {
		return "", nil
	}
	if err != nil {
		return "", err
	}
	defer func() { _ = stream.Close() }() // nothing was written
	var text bytes.Buffer
	if limited := io.LimitReader(stream, maxBytes); c.Config.Tty {
		_, _ = text.ReadFrom(limited) // the rest comes with the next call
	} else {
		_, _ = stdcopy.StdCopy(&text, &text, limited)
	}
	return text.String()[:bytes.LastIndexByte(text.Bytes(), '\n')+1], nil
}

func splitTime(line string) (at time.Time, text string) {
	stamp, text, _ := strings.Cut(line, " ")
	at, _ = time.Parse(time.RFC3339Nano, stamp) // zero is never the latest
	return at, strings.Clone(widget.StripControls(strings.TrimRight(text[:min(len(text), maxLineBytes)], "\r\n")))
}

var (
	headPattern = regexp.MustCompile(`^\d+:[MSXC] (\d\d \w{3} \d{4} \d\d:\d\d:\d\d)`)
	portPattern = regexp.MustCompile(`(?:Running mode=\w+, port=|    Port: )([1-9]\d*)`)
)

// pidOf returns the text before a line's first colon, which in a server's line is its process ID.
func pidOf(text string) string {
	pid, _, _ := strings.Cut(text, ":")
	return pid
}

func (t *logTail) learn(at time.Time, text string) {
	if m := portPattern.FindStringSubmatch(text); m != nil {
		port, former := m[1], t.portByPID[pidOf(text)] // a restarted container has the same PIDs
		t.ports = slices.DeleteFunc(t.ports, func(p string) bool { return p == port || p == former })
		t.ports = slices.Insert(t.ports, 0, port)
		t.portByPID[pidOf(text)] = port
	}
	m := headPattern.FindStringSubmatch(text)
	if m == nil {
		return
	}
	t.showsServer = true
	if local, err := time.Parse("02 Jan 2006 15:04:05", m[1]); err == nil && !at.IsZero() {
		t.zone = time.FixedZone("", int(local.Sub(at).Round(15*time.Minute).Seconds()))
	}
}
