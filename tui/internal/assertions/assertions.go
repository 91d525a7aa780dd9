// Package assertions describes what a check really did: its go-redis calls as Go code, their replies, and what else it read.
//
//	lines := assertions.Lines(theme, lang, name, expected, result)
package assertions

import (
	"errors"
	"fmt"
	"reflect"
	"slices"
	"strings"
	"unicode"

	"github.com/redis/go-redis/v9"

	"redislab/exercises/kit"
	"redislab/tui/i18n"
	"redislab/tui/widget"
)

// The most that is shown of a call and its reply.
const (
	maxReplyLines = 8
	maxLineWidth  = 220
	maxArgWidth   = 60
)

// Lines describes the result of a check with this name. expected is what the check waits for.
func Lines(t *widget.Theme, lang kit.Lang, name, expected string, r kit.Result) []string {
	mark := t.Bad.Render("✗")
	if r.OK {
		mark = t.Good.Render("✓")
	}
	lines := []string{mark + " " + t.Bold.Render(name)}
	for i, c := range r.Trace.Calls {
		if r.Trace.Omitted > 0 && i == len(r.Trace.Calls)-1 {
			lines = append(lines, "  "+t.Faint.Render(fmt.Sprintf(i18n.MoreCalls.In(lang), r.Trace.Omitted)))
		}
		lines = append(lines, "  "+c.Node+"  "+t.Accent.Render(oneLine(goCall(c))))
		reply, omitted := shorten(replyLines(c), name+" "+expected+" "+r.Seen)
		lines = append(lines, "    → "+oneLine(reply[0]))
		for _, line := range reply[1:] {
			lines = append(lines, "      "+oneLine(line))
		}
		if omitted > 0 {
			lines = append(lines, "      "+t.Faint.Render(fmt.Sprintf(i18n.MoreReplyLines.In(lang), omitted)))
		}
	}
	for _, s := range r.Trace.Sources {
		lines = append(lines, "  "+map[kit.Source]string{
			kit.FromEvents: i18n.ReadsEvents.In(lang), kit.FromView: i18n.ReadsView.In(lang),
			kit.FromFiles: i18n.ReadsFiles.In(lang), kit.FromWire: i18n.ReadsWire.In(lang),
		}[s])
	}
	if len(lines) == 1 {
		lines = append(lines, "  "+i18n.ReadsRecords.In(lang))
	}
	lines = append(lines, "  "+i18n.ExpectedLabel.In(lang)+expected)
	if seen := r.SeenIn(lang); seen != "" {
		lines = append(lines, "  "+i18n.GotLabel.In(lang)+oneLine(seen))
	}
	return lines
}

// oneLine shortens a node's text and keeps its control characters away from the terminal.
func oneLine(s string) string {
	return widget.Truncate(strings.Join(strings.FieldsFunc(strings.ToValidUTF8(s, "·"), unicode.IsControl), " "), maxLineWidth)
}

// plainMethods are methods of go-redis whose parameters are their command's arguments.
const plainMethods = "ClientList ClusterCountKeysInSlot ClusterInfo ClusterKeySlot ClusterNodes ClusterShards ClusterSlots ConfigGet " +
	"ConfigSet DBSize Del Exists Get HGet HGetAll Incr Info Keys LLen LRange MGet Ping Publish RPush StrLen TTL Type"

// goCall returns a call as Go code. A hook sees only the command, so other methods appear as the Do that sends the same.
func goCall(c kit.Call) string {
	method, args := "Do", c.Cmd.Args()
	if _, isDo := c.Cmd.(*redis.Cmd); !isDo {
		method, args = typedMethod(args)
	}
	var words []string
	for _, a := range args {
		if b, ok := a.([]byte); ok {
			a = string(b)
		}
		if s, ok := a.(string); ok {
			a = fmt.Sprintf("%q", widget.Truncate(s, maxArgWidth))
		}
		words = append(words, fmt.Sprint(a))
	}
	if c.Raw {
		return "conn.Do(" + strings.Join(words, ", ") + ")"
	}
	return "rdb." + method + "(" + strings.Join(slices.Insert(words, 0, "ctx"), ", ") + ")"
}

func typedMethod(args []any) (method string, params []any) {
	if len(args) == 3 && args[0] == "set" {
		return "Set", []any{args[1], args[2], 0}
	}
	for n := 1; n <= min(2, len(args)); n++ {
		for m := range strings.FieldsSeq(plainMethods) {
			if strings.EqualFold(m, fmt.Sprint(args[:n]...)) {
				return m, args[n:]
			}
		}
	}
	return "Do", args
}

// replyLines returns at least one line.
func replyLines(c kit.Call) []string {
	val := reflect.ValueOf(c.Cmd).MethodByName("Val") // each type of command has its own
	switch {
	case errors.Is(c.Err, redis.Nil):
		return []string{"redis.Nil"}
	case c.Err != nil:
		return []string{"err: " + c.Err.Error()}
	case !val.IsValid():
		return []string{c.Cmd.String()}
	}
	reply := val.Call(nil)[0].Interface()
	if s, ok := reply.(string); ok && !c.Raw && !strings.Contains(s, "\n") {
		return []string{fmt.Sprintf("%q", s)}
	}
	if fields, ok := reply.(map[any]any); ok && len(fields) > maxReplyLines { // such as SENTINEL MASTER
		var lines []string
		for name, value := range fields {
			lines = append(lines, fmt.Sprintf("%v: %v", name, value))
		}
		slices.Sort(lines)
		return lines
	}
	return strings.Split(strings.TrimSpace(fmt.Sprint(reply)), "\n")
}

// shorten cuts a long reply. It keeps the "field:value" lines that the check's texts mention, and fills up with the first lines.
func shorten(lines []string, texts string) (kept []string, omitted int) {
	kept = slices.Clone(lines)
	for i := len(kept) - 1; i >= 0 && len(kept) > maxReplyLines; i-- {
		field, value, ok := strings.Cut(kept[i], ":")
		value = strings.TrimSpace(value)
		isMentioned := strings.Contains(texts, field) || len(value) > 1 && slices.Contains(strings.Fields(texts), value)
		if !ok || !isMentioned {
			kept = slices.Delete(kept, i, i+1)
		}
	}
	kept = kept[:min(len(kept), maxReplyLines)]
	return kept, len(lines) - len(kept)
}
