package lesson

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"time"

	"redislab/exercises/kit"
	"redislab/lab"
	"redislab/lab/view"
	"redislab/node/redis/event"
	"redislab/tui/internal/lesson/transcript"
	"redislab/tui/internal/ui/i18n"
	"redislab/tui/internal/ui/widget"
)

const (
	maxHeadlines = 100             // more than any panel has rows
	echoTime     = 3 * time.Second // within which other nodes report the same news
)

// headline is an event in words. It is worded at once, since its addresses may soon belong to other nodes or to none.
type headline struct {
	seq  uint64
	at   time.Time
	text kit.Text
	tone transcript.Tone
}

// headlines are the latest events that are worth telling, the oldest first.
type headlines []headline

// with returns the list with an event added, unless that isn't worth telling or only repeats the latest news.
func (all headlines) with(e view.Event, v view.View) headlines {
	text, tone := labNews(e)
	if text.En == "" {
		text, tone = nodeNews(e, v)
		if text.En == "" || all.hasToldSince(e.At.Add(-echoTime), text) {
			return all
		}
	}
	return append(all[max(0, len(all)+1-maxHeadlines):], headline{e.Seq, e.At, text, tone})
}

func (all headlines) hasToldSince(since time.Time, text kit.Text) bool {
	return slices.ContainsFunc(all, func(h headline) bool { return h.text == text && h.at.After(since) })
}

// upTo returns the headlines of the events up to one.
func (all headlines) upTo(seq uint64) headlines {
	i := slices.IndexFunc(all, func(h headline) bool { return h.seq > seq })
	if i >= 0 {
		return all[:i]
	}
	return all
}

// labNews words what the lab has done. It returns no text for other events.
func labNews(e view.Event) (kit.Text, transcript.Tone) {
	switch e.Kind {
	case view.EventStarted:
		return i18n.Format(i18n.EventStartedFmt, e.Node), transcript.Plain
	case view.EventKilled, view.EventStopped, view.EventExited, view.EventPaused, view.EventDamaged, lab.EventFault,
		view.EventPowerOff, view.EventMoveStopped:
		return inBoth(e.In), transcript.Bad
	case view.EventResumed, view.EventRepaired, view.EventHealed, view.EventJoin, view.EventLeave, view.EventMoved,
		view.EventNewIP:
		return inBoth(e.In), transcript.Plain
	}
	return kit.Text{}, transcript.Plain
}

// nodeNews words the turns of a failover, which several nodes may report. It returns no text for other events.
func nodeNews(e view.Event, v view.View) (kit.Text, transcript.Tone) {
	fields := e.Fields
	switch {
	case e.Kind == view.EventSentinel:
		return sentinelNews(e, cmp.Or(v.NodeAt(fields["addr"]), fields["addr"]))
	case e.Kind == view.EventOutage:
		return ofShard(fields["shard"], i18n.EventWritesFail), transcript.Bad
	case e.Kind == view.EventWriting:
		return ofShard(fields["shard"], i18n.EventWritesWork), transcript.Good
	case e.Kind == event.ClusterFail:
		return i18n.Format(i18n.EventAgreedDownFmt, fields["node"]), transcript.Warning
	case e.Kind == event.ClusterElection:
		return i18n.Format(i18n.EventAsksForVotesFmt, e.Node), transcript.Plain
	case isPromotion(e):
		return i18n.Format(i18n.EventPromotedFmt, e.Node), transcript.Good
	case e.Kind == event.Role && v.NodeAt(fields["master"]) != "":
		return i18n.Format(i18n.EventReplicatesFmt, e.Node, v.NodeAt(fields["master"])), transcript.Plain
	case e.Kind == event.LinkUp:
		return i18n.Format(i18n.EventSyncedFmt, e.Node), transcript.Plain
	}
	return kit.Text{}, transcript.Plain
}

// ofShard says which shard of a cluster some news is about. Without a cluster, there is no shard.
func ofShard(shard string, news kit.Text) kit.Text {
	if shard == "" {
		return news
	}
	return i18n.Format(i18n.EventOfShardFmt, shard, news)
}

// isPromotion reports whether a replica has become a master. A real server says so only in its log's own words.
func isPromotion(e view.Event) bool {
	if e.Kind == event.Role {
		return e.Fields["role"] == string(view.Master) || strings.Contains(e.Text, "MODE enabled")
	}
	return e.Kind == event.ClusterWon
}

// sentinelNews words a sentinel's event about a master.
func sentinelNews(e view.Event, master string) (kit.Text, transcript.Tone) {
	name := e.Fields["name"]
	switch {
	case e.Fields["role"] != string(view.Master):
	case name == event.SDown:
		return i18n.Format(i18n.EventSuspectsFmt, e.Node, master), transcript.Plain
	case name == event.ODown:
		return i18n.Format(i18n.EventAgreedDownFmt, master), transcript.Warning
	case name == event.ElectedLeader:
		return i18n.Format(i18n.EventLeadsFmt, e.Node), transcript.Plain
	case name == event.AbortNotElected, name == event.AbortNoReplica, name == event.AbortTimeout:
		return i18n.Format(i18n.EventAbortsFmt, e.Node), transcript.Warning
	}
	return kit.Text{}, transcript.Plain
}

// latestEvents returns a heading and the latest events that fit whole, in at most h lines.
func (p *programPane) latestEvents(w, h int) (lines []string) {
	const maxLinesEach = 2
	t, lang := p.common.Theme, p.common.Lang
	heading := []string{"", t.Title.Render(i18n.LatestEventsTitle.In(lang))}
	for _, news := range slices.Backward(p.seen.headlines) {
		elapsed := max(0, news.at.Sub(p.seen.startTime))
		at := fmt.Sprintf("%2d:%02d ", elapsed/time.Minute, elapsed%time.Minute/time.Second)
		text := transcript.Printable(oneLine(news.text.In(lang)))
		wrapped := widget.WrapStyled(news.tone.Style(t), text, w-len(at))
		wrapped = truncateLines(wrapped, maxLinesEach)
		if len(heading)+len(lines)+len(wrapped) > h {
			break
		}
		lines = append(widget.Indent(t.Faint.Render(at), wrapped), lines...)
	}
	if len(lines) == 0 {
		return nil
	}
	return append(heading, lines...)
}
