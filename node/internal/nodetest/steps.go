package nodetest

import (
	"cmp"
	"context"
	"fmt"
	"log/slog"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"time"

	"redislab/node"
	"redislab/node/redis/version"
	"redislab/node/resp"
)

// step runs one step and returns its output, "" if it has none.
func (s *server) step(conn string, words []string) string {
	args := words[1:]
	switch words[0] {
	case "with": // with SETUP, for the next start
		s.setups[args[0]](&s.config)
	case "bounded": // limits the next start to 4 MB of memory and 1 MB of disk
		s.config.Bounds = &node.Bounds{Memory: 4 << 20, Disk: 1 << 20}
	case "start": // start [FILE] [--DIRECTIVE VALUE…] kills the node first, if it runs
		return failure(s.start(args))
	case "kill":
		s.kill()
	case "sigterm": // the result goes to the log
		go s.signal(s.running().Stop)
	case "sigint":
		go s.signal(s.running().Interrupt)
	case "pause":
		s.running().Pause()
	case "resume":
		s.running().Resume()
	case "hold": // background jobs wait for their turns from now on
		s.held = holdJobs(s.running())
	case "jobs": // the names of the jobs that wait, oldest first
		return s.held.names()
	case "turn": // turn INDEX lets one of them take a step
		s.held.giveTurn(s.number(args[0]))
	case "release": // jobs run freely again
		s.held.release()
	case "status":
		return s.status()
	case "disk": // disk full, or disk ok
		s.diskFull.Store(args[0] == "full")
	case "dataset": // dataset MEGABYTES, which the node then stands for
		return failure(s.running().SetDataSet(s.number(args[0]) << 20))
	case "copy": // copy LIMIT reports whether the node's image has data
		return s.copyImage(s.number(args[0]))
	case "wait": // wait DURATION
		d, err := time.ParseDuration(args[0])
		must(s.t, err)
		time.Sleep(d)
	case "log": // the messages and events since the last such step
		return string(s.log.take())
	case "write": // write FILE TEXT
		path := filepath.Join(s.config.WorkDir, args[0])
		must(s.t, os.MkdirAll(filepath.Dir(path), 0o700))
		must(s.t, os.WriteFile(path, []byte(args[1]), 0o600))
	case "cat": // cat FILE
		text, err := os.ReadFile(filepath.Join(s.config.WorkDir, args[0]))
		if err != nil {
			return "(no file)"
		}
		return format(text)
	case "listen": // the transcript plays this server itself, on the connection that it has accepted last
		s.listen()
	case "send": // send BYTES
		return s.client(conn).send([]byte(args[0]))
	case "read":
		return s.client(conn).read()
	case "stall": // the client stops reading
		must(s.t, s.client(conn).SetReadDeadline(time.Now()))
	case "close":
		must(s.t, s.client(conn).Close())
	case "info": // info FIELD… has the values of these fields of INFO
		return infoValues(s.step(conn, []string{"INFO", "all"}), args)
	default:
		return s.client(conn).send(resp.AppendCommand(nil, words...))
	}
	return ""
}

func (s *server) number(word string) int64 {
	n, err := strconv.ParseInt(word, 10, 64)
	must(s.t, err)
	return n
}

func (s *server) start(args []string) (err error) {
	s.kill()
	speaks, err := version.Parse(s.name)
	if err != nil {
		speaks = version.Redis70
	}
	var file []string
	if len(args) > 0 && !strings.HasPrefix(args[0], "--") {
		file, args = []string{filepath.Join(s.config.WorkDir, args[0])}, args[1:]
	}
	defaults := []string{
		"--speaks", speaks.String(), "--dir", s.config.WorkDir, "--save", "",
		"--bind", s.ip, "--port", "6379", "--protected-mode", "no", "--enable-debug-command", "yes",
		"--repl-diskless-sync-delay", "0", "--repl-ping-replica-period", "3600",
	}
	s.config.Args = slices.Concat(file, defaults, args)
	s.config.Seed++
	s.node, err = node.Start(context.Background(), s.config)
	return err
}

func (s *server) defaultConfig() node.Config {
	return node.Config{
		WorkDir: s.t.TempDir(), Net: s, Resolve: s.resolve, NoSync: true, StandIn: true, ClusterAtOnce: true,
		Logger:  slog.New(logHandler{slog.DiscardHandler, &s.log}),
		Observe: func(e node.Event) { s.log.println(e.Kind, e.Fields) },
		Disk:    func() node.DiskTrouble { return node.DiskTrouble{Full: s.diskFull.Load()} },
	}
}

func (s *server) running() *node.Node {
	if s.node == nil {
		must(s.t, s.start(nil))
	}
	return s.node
}

func (s *server) kill() {
	for _, c := range s.clients.Range {
		must(s.t, c.(*client).Close())
	}
	s.clients.Clear()
	s.held.release()
	if s.node != nil {
		s.node.Kill()
	}
}

func (s *server) signal(send func(context.Context) error) {
	s.log.println("signal:", send(context.Background()))
}

func (s *server) status() string {
	select {
	case <-s.node.Done():
		return cmp.Or(failure(s.node.Err()), "ended")
	default:
		return "running"
	}
}

func failure(err error) string {
	if err == nil {
		return ""
	}
	return fmt.Sprintf("(failed: %v)", err)
}

func infoValues(info string, fields []string) string {
	var values []string
	for _, field := range fields {
		value := "(absent)"
		if m := regexp.MustCompile(`\n` + regexp.QuoteMeta(field) + `:(.*)\r`).FindStringSubmatch(info); m != nil {
			value = m[1]
		}
		values = append(values, value)
	}
	return strings.Join(values, " ")
}

const nothing = "(nothing)"

// format returns RESP values on one line. It leaves the rest as it is, from the first byte that isn't RESP.
func format(data []byte) string {
	var texts []string
	for len(data) > 0 {
		v, size, err := resp.Parse(data)
		if err != nil || size == 0 {
			return strings.Join(append(texts, string(data)), " ")
		}
		texts = append(texts, formatValue(v))
		data = data[size:]
	}
	return strings.Join(texts, " ")
}

func formatValue(v resp.Value) string {
	if v.Null {
		return "nil"
	}
	switch v.Kind {
	case resp.SimpleError:
		return "-" + v.Text
	case resp.Integer, resp.Boolean:
		return strconv.FormatInt(v.Int, 10)
	case resp.Array, resp.Set, resp.Map, resp.Push:
		var items []string
		for _, item := range v.Items {
			items = append(items, formatValue(item))
		}
		return "[" + strings.Join(items, " ") + "]"
	}
	return cmp.Or(v.Text, `""`)
}

// logHandler writes the level and the message of each record.
type logHandler struct {
	slog.Handler
	to *buffer
}

func (logHandler) Enabled(context.Context, slog.Level) bool { return true }

func (h logHandler) Handle(_ context.Context, r slog.Record) error {
	h.to.println(r.Level, r.Message)
	return nil
}

// copyImage takes the node's image, and returns the failure, or whether the image has data.
func (s *server) copyImage(limit int64) (result string) {
	must(s.t, node.Hold(s.t.Context(), []*node.Node{s.node}, func(held []node.Held) {
		image, err := held[0].Image(limit)
		if result = failure(err); err == nil {
			result = fmt.Sprint(len(image.Data) > 0)
		}
	}))
	return result
}
