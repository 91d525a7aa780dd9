package distribution

import (
	"bufio"
	"context"
	"io"
	"strings"

	"redislab/exercises/kit"
	"redislab/exercises/kit/expect"
	"redislab/lab"
)

// rawExchange is a request, byte by byte, and how the reply begins. A space stands for a line end.
type rawExchange struct{ request, replyPrefix string }

// respFramesLesson: six requests, written by hand, byte by byte. To build a client or a proxy, you need no more than this.
func respFramesLesson() kit.Exercise {
	missing, moved := rawExchange{"*2 $3 GET $7 {hello}", "$-1"}, rawExchange{"*2 $3 GET $3 foo", "-MOVED 12182"}
	plain := []rawExchange{
		{"*1 $4 PING", "+PONG"}, {"*3 $3 SET $5 hello $5 world", "+OK"}, {"*2 $3 GET $5 hello", "$5 world"}, {"*2 $6 STRLEN $5 hello", ":5"},
		missing,
	}
	return kit.Exercise{
		ID: "distribution/frames", Chapter: chapterID, Items: []int{331},
		Topology: func() lab.Topology { return lab.Cluster(3, 0) },
		Steps: []kit.Step{
			{
				Name:   "requests",
				Answer: expect.Answer("empty", expect.If(expectAnswered(missing), "minus-one")),
				Do:     showExchanges("frames", plain...),
				Look:   []kit.Cmd{kit.At(node1, "PING"), kit.At(node1, "GET hello")},
				Checks: append(expectAllAnswered(plain...), expect.Get(node1, "hello", "world")),
			},
			{
				Name:   "moved",
				Answer: expect.Answer("own", expect.If(expectAnswered(rawExchange{moved.request, "-"}), "error")),
				Do:     showExchanges("moved-frame", moved),
				Look:   []kit.Cmd{kit.At(node1, "GET foo")},
				Checks: append(expectAllAnswered(moved), expect.Moved(node1, node3, "GET", "foo")),
			},
		},
	}
}

// sendRaw sends a request to node-1 and returns the reply, with a space for each line end.
func sendRaw(ctx context.Context, r *kit.Run, request string) (string, error) {
	c, err := r.Lab.Dialer(lab.ClientEnd)(ctx, "tcp", r.Lab.MustNode(node1).Addr())
	if err != nil {
		return "", err
	}
	defer func() { _ = c.Close() }()
	if _, err := io.WriteString(c, strings.ReplaceAll(request, " ", "\r\n")+"\r\n"); err != nil {
		return "", err
	}
	in := bufio.NewReader(c)
	reply, err := in.ReadString('\n')
	if err == nil && reply[0] == '$' && reply[1] != '-' { // the text follows on its own line
		var text string
		text, err = in.ReadString('\n')
		reply += text
	}
	return strings.TrimSpace(strings.ReplaceAll(reply, "\r\n", " ")), err
}

// showExchanges returns a Step.Do that puts requests and replies side by side into a value for the prose.
func showExchanges(value kit.Key[string], frames ...rawExchange) expect.Action {
	return func(ctx context.Context, r *kit.Run) error {
		var lines []string
		for _, f := range frames {
			reply, err := sendRaw(ctx, r, f.request)
			if err != nil {
				return err
			}
			lines = append(lines, strings.ReplaceAll(f.request, " ", "↵")+"↵  →  "+reply)
		}
		value.Set(r, strings.Join(lines, "\n"))
		return nil
	}
}

func expectAllAnswered(frames ...rawExchange) (checks []kit.Check) {
	for _, f := range frames {
		checks = append(checks, expectAnswered(f).For(331))
	}
	return checks
}

func expectAnswered(f rawExchange) kit.Check {
	name := f.request + " → " + f.replyPrefix
	return expect.That(name, name, func(ctx context.Context, r *kit.Run) (string, error) {
		got, err := sendRaw(ctx, r, f.request)
		if err == nil && !strings.HasPrefix(got, f.replyPrefix) {
			err = r.Errorf("not %s", "不是 %s", f.replyPrefix)
		}
		if err != nil {
			return got, err
		}
		r.CiteSource(kit.FromWire)
		return r.Say("sent %s, received %s", "发送 %s，收到 %s", f.request, got), nil
	})
}
