package cli

import (
	"context"
	"io"
	"time"

	"redislab/lab"
	"redislab/lab/say"
	"redislab/lab/view"
	"redislab/node/redis/event"
	"redislab/node/resp"
)

// printLabChanges prints a line for each death, start and promotion among a lab's events, until ctx ends.
func printLabChanges(ctx context.Context, w io.Writer, l *lab.Lab, events <-chan view.Event, lang say.Lang) {
	for {
		select {
		case <-ctx.Done():
			return
		case e, ok := <-events:
			if !ok {
				return
			}
			if change := describeChange(l, e, lang); change != "" {
				printLine(w, time.Now().Format(time.TimeOnly)+"  "+resp.EscapeControls(change))
			}
		}
	}
}

// describeChange returns "" for any other event.
func describeChange(l *lab.Lab, e view.Event, lang say.Lang) string {
	switch e.Kind {
	case view.EventKilled, view.EventStopped, view.EventExited, view.EventStarted:
		return e.In(lang)
	}
	n := l.Node(e.Node)
	if n == nil || !isPromotion(e, n.Spec().Cluster) {
		return ""
	}
	return say.Sprintf(lang, "%s is now a master, on %s", "%s 已成为主节点：%s", n.ID(), n.Addr())
}

// isPromotion takes one kind of event for each promotion. In a cluster, real Redis doesn't log a change of role.
func isPromotion(e view.Event, isCluster bool) bool {
	if !isCluster {
		return e.Kind == event.Role && e.Fields["role"] == string(view.Master)
	}
	isTakeover := e.Kind == event.ClusterManual && e.Fields["state"] == "takeover"
	return isTakeover || e.Kind == event.ClusterWon
}
