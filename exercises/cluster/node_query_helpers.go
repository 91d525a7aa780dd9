package cluster

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"strings"

	"redislab/exercises/kit"
	"redislab/exercises/kit/expect"
)

// nodeLine is a line of CLUSTER NODES.
type nodeLine struct {
	id, addr, flags string
	masterID        string // the ID of its master, "-" if it has none
	pingSentUnixMs  int64  // when the unanswered ping was sent, in ms of Unix time; 0 if there is none
	epoch           int64
	linkState       string
	slots           string
}

// clusterNodes returns the parsed lines of CLUSTER NODES on a node.
func clusterNodes(ctx context.Context, r *kit.Run, at string) (all []nodeLine, err error) {
	text, err := expect.Ask(ctx, r, at, "CLUSTER", "NODES")
	if err != nil {
		return nil, err
	}
	for line := range strings.Lines(text) {
		var l nodeLine
		var pongReceived int64
		if _, err := fmt.Sscan(line, &l.id, &l.addr, &l.flags, &l.masterID, &l.pingSentUnixMs, &pongReceived, &l.epoch, &l.linkState); err != nil {
			return nil, fmt.Errorf("%s: CLUSTER NODES: %w", at, err)
		}
		l.slots = strings.Join(strings.Fields(line)[8:], " ")
		all = append(all, l)
	}
	return all, nil
}

// clusterNodesLine returns a node's line about another node or about itself.
func clusterNodesLine(ctx context.Context, r *kit.Run, at, about string) (nodeLine, error) {
	all, err := clusterNodes(ctx, r, at)
	id := r.Expand("{id:" + about + "}")
	for _, l := range all {
		if l.id == id {
			return l, nil
		}
	}
	return nodeLine{}, cmp.Or(err, r.Errorf("%s does not know %s", "%s 不认识 %s", at, about))
}

// answerFunc is a Step.Answer.
type answerFunc = func(ctx context.Context, r *kit.Run) (string, error)

// answerByReply answers a question with a node's reply to a command. The pairs are the beginning of a reply and the key of the choice
// that is then right; the first pair that fits counts.
func answerByReply(node, command string, pairs ...string) answerFunc {
	return func(ctx context.Context, r *kit.Run) (string, error) {
		v, err := r.Ask(ctx, node, strings.Fields(r.Expand(command))...)
		return answerByPrefix(v.Text, pairs), err
	}
}

// answerByInfo is like answerByReply for a field of CLUSTER INFO.
func answerByInfo(node, field string, pairs ...string) answerFunc {
	return func(ctx context.Context, r *kit.Run) (string, error) {
		v, err := expect.ClusterField(ctx, r, node, field)
		return answerByPrefix(v, pairs), err
	}
}

func answerByPrefix(text string, pairs []string) string {
	for pair := range slices.Chunk(pairs, 2) {
		if strings.HasPrefix(text, pair[0]) {
			return pair[1]
		}
	}
	return ""
}

// answerByCheck answers a question with whether a check holds.
func answerByCheck(c kit.Check, holds, fails string) answerFunc {
	return func(ctx context.Context, r *kit.Run) (string, error) {
		_, err := c.Probe(ctx, r)
		return expect.Either(err == nil, holds, fails), ctx.Err()
	}
}

// answerByInfoFields answers a question whose keys are values of CLUSTER INFO: "6-3".
func answerByInfoFields(node string, fields ...string) answerFunc {
	return func(ctx context.Context, r *kit.Run) (string, error) {
		var values []string
		for _, f := range fields {
			v, err := expect.ClusterField(ctx, r, node, f)
			if err != nil {
				return "", err
			}
			values = append(values, v)
		}
		return strings.Join(values, "-"), nil
	}
}
