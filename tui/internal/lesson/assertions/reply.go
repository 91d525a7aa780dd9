package assertions

import (
	"errors"
	"fmt"
	"reflect"
	"slices"
	"strings"

	"github.com/redis/go-redis/v9"

	"redislab/exercises/kit"
	"redislab/tui/internal/ui/widget"
)

// maxFormattedLines is enough for all of INFO, in which a check may mention any line.
const maxFormattedLines = 1000

// replyText is the beginning of a reply.
type replyText struct {
	lines []string
	count int // of the lines of the whole reply
}

func (t *replyText) isFull() bool { return len(t.lines) >= maxFormattedLines }

func (t *replyText) add(line string) {
	if !t.isFull() {
		t.lines = append(t.lines, widget.Clip(line, maxLineBytes))
	}
	t.count++
}

func replyLines(c kit.Call) []string { return formatReply(c).lines }

// formatReply returns at least one line. A map, or a list of long items, has a line for each entry.
func formatReply(c kit.Call) (text replyText) {
	val := reflect.ValueOf(c.Cmd).MethodByName("Val") // each type of command has its own
	switch {
	case errors.Is(c.Err, redis.Nil):
		text.add("redis.Nil")
	case c.Err != nil:
		text.add("err: " + c.Err.Error())
	case !val.IsValid():
		text.add(c.Cmd.String())
	default:
		text.addValue(val.Call(nil)[0].Interface(), c.Raw)
	}
	return text
}

func (t *replyText) addValue(reply any, isRaw bool) {
	switch reply := reply.(type) {
	case string:
		if isRaw || strings.Contains(reply, "\n") {
			t.addLines(reply)
		} else {
			t.add(fmt.Sprintf("%q", clipped(reply)))
		}
	case []redis.SlowLog: // lessons use it to see what a node was sent
		for _, entry := range reply {
			t.add(strings.Join(entry.Args, " "))
		}
	default:
		t.addEntries(reflect.ValueOf(reply))
	}
	if t.count == 0 {
		t.addLines(fmt.Sprint(clipped(reply)))
	}
}

func (t *replyText) addLines(s string) {
	for line := range strings.SplitSeq(strings.TrimSpace(s), "\n") {
		t.add(line)
	}
}

// addEntries adds the fields of a map, the fields of each map in a list, or the structs of a list. It adds nothing for
// other values.
func (t *replyText) addEntries(v reflect.Value) {
	if v.Kind() == reflect.Interface {
		v = v.Elem()
	}
	before := *t
	switch {
	case v.Kind() == reflect.Map:
		for entry := v.MapRange(); entry.Next() && !t.isFull(); {
			t.add(fmt.Sprintf("%v: %v", clipped(entry.Key().Interface()), clipped(entry.Value().Interface())))
		}
		slices.Sort(t.lines[len(before.lines):])
		t.count = before.count + v.Len()
	case v.Kind() == reflect.Slice && v.Type().Elem().Kind() == reflect.Struct:
		for i := 0; i < v.Len() && !t.isFull(); i++ {
			t.add(fmt.Sprint(v.Index(i)))
		}
		t.count = before.count + v.Len()
	case v.Kind() == reflect.Slice:
		for _, item := range v.Seq2() {
			t.addEntries(item)
			if t.count == before.count { // the first item has no entries
				return
			}
		}
	}
}

// clipped returns as much of a text or a list as one line can show, and any other value whole.
func clipped(value any) any {
	switch value := value.(type) {
	case string:
		return widget.Clip(value, maxLineBytes)
	case []string:
		return clippedList(value)
	case []any:
		return clippedList(value)
	}
	return value
}

func clippedList[T any](list []T) (items []any) {
	for _, item := range list[:min(len(list), maxItems)] {
		items = append(items, clipped(item))
	}
	if len(list) > maxItems {
		items = append(items, "…")
	}
	return items
}
