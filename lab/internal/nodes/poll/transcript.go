package poll

import (
	"context"
	"slices"
	"strings"

	"redislab/lab/internal/nodes/adminconn"
	"redislab/node/resp"
)

// Exchange is a command and its reply.
type Exchange struct {
	Command []string
	Reply   resp.Value
}

// Transcript is what a node says about itself and its peers. It begins with INFO ALL.
type Transcript struct {
	Exchanges []Exchange
	Err       error // why there are no exchanges
}

// Transcribe polls the nodes, and returns the transcripts of those whose poll has ended in time. Only one goroutine
// may call it at a time.
func (p *Poller) Transcribe(ctx context.Context, nodes []Node) map[Node]Transcript {
	p.mu.Lock()
	p.transcripts = map[Node]Transcript{}
	p.mu.Unlock()
	for range 2 { // a poll that was under way may have made none
		p.Poll(ctx, nodes, Timeout, true)
		nodes = slices.DeleteFunc(slices.Clone(nodes), func(n Node) bool { return !p.lacksTranscript(n) })
	}
	p.mu.Lock()
	defer p.mu.Unlock()
	all := p.transcripts
	p.transcripts = nil
	return all
}

func (p *Poller) lacksTranscript(n Node) bool {
	p.mu.Lock()
	defer p.mu.Unlock()
	_, has := p.transcripts[n]
	return p.transcripts != nil && !has
}

// transcribe adds a transcript to a poll, if Transcribe waits for one. infoErr is the error of the poll's INFO.
func (p *Poller) transcribe(ctx context.Context, n Node, status *nodePollState, infoErr error) {
	if !p.lacksTranscript(n) {
		return
	}
	t := Transcript{Err: infoErr}
	if infoErr == nil {
		t = status.transcriber.ask(ctx, n, status.conn)
	}
	p.mu.Lock()
	defer p.mu.Unlock()
	if p.transcripts != nil {
		p.transcripts[n] = t
	}
}

// transcriber makes the transcripts of one process.
type transcriber struct {
	refused []Exchange // it repeats these and doesn't ask again, since each refusal counts on the node
}

func (r *transcriber) ask(ctx context.Context, n Node, conn *adminconn.Conn) (t Transcript) {
	send := func(commands ...[]string) (last resp.Value) {
		commands = slices.DeleteFunc(commands, func(c []string) bool {
			i := slices.IndexFunc(r.refused, func(e Exchange) bool { return slices.Equal(e.Command, c) })
			if i >= 0 {
				t.Exchanges = append(t.Exchanges, r.refused[i])
			}
			return i >= 0
		})
		if t.Err != nil || len(commands) == 0 {
			return last
		}
		var replies []resp.Value
		replies, t.Err = conn.Do(ctx, commands...)
		for i, reply := range replies {
			if strings.HasPrefix(reply.Text, "ERR unknown command") || strings.HasPrefix(reply.Text, "NOPERM") {
				r.refused = append(r.refused, Exchange{commands[i], reply})
			}
			t.Exchanges, last = append(t.Exchanges, Exchange{commands[i], reply}), reply
		}
		return last
	}
	info := send([]string{"INFO", "ALL"})
	switch {
	case len(t.Exchanges) > 0 && t.Exchanges[0].Reply.Err() != nil:
		t.Err = t.Exchanges[0].Reply.Err()
	case n.Spec().Sentinel:
		for _, master := range send([]string{"SENTINEL", "MYID"}, []string{"SENTINEL", "MASTERS"}).Items {
			name := master.Fields()["name"]
			send([]string{"SENTINEL", "REPLICAS", name}, []string{"SENTINEL", "SENTINELS", name})
		}
	case strings.Contains(info.Text, "\ncluster_enabled:1") && !strings.Contains(info.Text, "\nloading:1"):
		send([]string{"CONFIG", "GET", "*"}, []string{"CLUSTER", "INFO"}, []string{"CLUSTER", "NODES"})
	default:
		send([]string{"CONFIG", "GET", "*"})
	}
	if !strings.Contains(info.Text, "\ntotal_error_replies:0\r") { // a sentinel has no other record of what it refused
		send([]string{"ACL", "USERS"}, []string{"ACL", "LOG"})
	}
	if t.Err != nil {
		t.Exchanges = nil
	}
	return t
}
