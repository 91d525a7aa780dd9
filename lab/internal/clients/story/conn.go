package story

import (
	"regexp"
	"slices"
	"strconv"
	"strings"
	"time"
	"unicode/utf8"

	"redislab/lab/internal/clients/tap"
	"redislab/lab/internal/clients/traffic"
	"redislab/lab/say"
	"redislab/node/resp"
)

// conn is what a transcript knows about a connection. The transcript's lock guards it.
type conn struct {
	route      Route
	number     int
	transcript *Transcript
	pending    []*exchange
	hasEnded   bool
	wasDropped bool // the node or the network has ended it
}

func (c *conn) observer() tap.Observer {
	return tap.Observer{
		Sent: c.noteCommand, Pushed: c.notePush, Unreadable: c.giveUp, Ended: c.end,
		Closed: c.transcript.activity.NoteOpened(c.route.Origin),
	}
}

func (c *conn) end(byNode bool) {
	c.transcript.mu.Lock()
	defer c.transcript.mu.Unlock()
	c.hasEnded, c.wasDropped = true, byNode
	c.failPending()
}

func (c *conn) failPending() {
	kind, result := "abandoned", say.Textf("no reply, the client hung up", "没有回复，客户端断开了连接")
	if c.wasDropped {
		kind, result = "lost", say.Textf("connection lost, no reply", "连接断开，没有回复")
	}
	for _, e := range c.pending {
		c.transcript.fail(e, kind, result)
		hasTimedOut := !c.wasDropped && e.endedAt.Sub(e.sentAt) >= minShownWait
		if e.name == "HELLO" && hasTimedOut && !c.route.ToSentinel { // the command behind it was never sent
			e.isHidden, e.text = false, e.name
			e.sentAt, e.seq = e.endedAt, c.transcript.lastSeq() // like a failed dial, it stands where it ends
			c.transcript.add(e)
		}
	}
	c.pending = nil
}

// giveUp hides the commands whose results will never be known. Whatever the connection does now may be progress.
func (c *conn) giveUp() {
	c.transcript.mu.Lock()
	defer c.transcript.mu.Unlock()
	for _, e := range c.pending {
		e.isHidden = true
	}
	c.pending = nil
	c.transcript.activity.NoteSuccess()
}

// chores are the commands that libraries send by themselves. ASKING isn't listed: it explains the next reply.
var chores = strings.Fields("AUTH CLIENT COMMAND HELLO INFO PING READONLY SENTINEL")

func (c *conn) newExchange(name string) *exchange {
	e := &exchange{Route: c.route, conn: c.number, sentAt: time.Now(), seq: c.transcript.lastSeq(), name: name}
	e.isHidden = c.route.ToSentinel || slices.Contains(chores, name)
	return e
}

func (c *conn) noteCommand(command tap.Command) func(resp.Value) {
	if command.IsUnsubscribe() {
		return nil
	}
	e := c.newExchange(command.Name)
	if !e.isHidden {
		e.text, e.key = CommandText(command), traffic.KeyOf(command.Args)
		e.action = adminAction(command)
	}
	c.transcript.mu.Lock()
	defer c.transcript.mu.Unlock()
	c.pending = append(c.pending, e)
	c.transcript.add(e)
	if c.hasEnded { // the tap had held the command back
		c.failPending()
	}
	return c.noteReply
}

// adminAction returns the words that say what an administrator's command does, such as "SETSLOT IMPORTING".
// It returns "" for other commands.
func adminAction(c tap.Command) string {
	hasAction := slices.Contains([]string{"CLUSTER", "CONFIG", "REPLICAOF", "SLAVEOF"}, c.Name)
	if !hasAction || len(c.Args) < 2 {
		return ""
	}
	action := strings.ToUpper(string(c.Args[1]))
	if action == "SETSLOT" && len(c.Args) > 3 {
		action += " " + strings.ToUpper(string(c.Args[3]))
	}
	return action
}

func (c *conn) noteReply(v resp.Value) {
	c.transcript.mu.Lock()
	defer c.transcript.mu.Unlock()
	e := c.pending[0]
	c.pending = c.pending[1:]
	switch {
	case v.Err() != nil:
		code, _, _ := strings.Cut(v.Text, " ")
		c.transcript.fail(e, code, say.Text{En: shorten(v.Text, maxErrorWidth)})
	case strings.HasSuffix(e.name, "SUBSCRIBE"):
		c.transcript.succeed(e, "OK")
	default:
		c.transcript.succeed(e, replyText(v))
	}
}

func (c *conn) notePush(p tap.Push) {
	if !p.IsMessage() {
		return
	}
	e := c.newExchange(messageName)
	e.key, e.text = p.Channel, "message on "+word(p.Channel)
	c.transcript.mu.Lock()
	defer c.transcript.mu.Unlock()
	c.transcript.add(e)
	c.transcript.succeed(e, replyText(p.Payload))
}

// The names of the exchanges that are not commands.
const (
	messageName = "message" // for a subscriber
	dialName    = "connect"
)

// How much of commands and replies a line shows.
const (
	maxWordWidth    = 20
	maxKeyWidth     = 30
	maxScriptWidth  = 6
	maxCommandWidth = 36
	maxReplyWidth   = 24
	maxErrorWidth   = 56
)

// CommandText returns a command as it is typed, shortened.
func CommandText(c tap.Command) string {
	name, text, width := c.Name, c.Name, len(c.Name)
	for i, arg := range c.Args[1:] {
		next := word(string(arg[:min(len(arg), 8*maxWordWidth)]))
		if len(arg) > maxWordWidth && string(arg) == traffic.KeyOf(c.Args) {
			next = quote(shortenKey(string(arg)))
		} else if i == 0 && strings.HasPrefix(name, "EVALSHA") {
			next = shorten(next, maxScriptWidth)
		} else if i == 0 && strings.HasPrefix(name, "EVAL") || i == 1 && name == "SCRIPT" {
			next = "(script)"
		}
		if width >= maxCommandWidth {
			return text + " …"
		}
		text += " " + next
		width += 1 + min(len(next), maxWordWidth) // a long key leaves room for the options
	}
	return text
}

// MessageText returns the channel and payload of a message, shortened.
func MessageText(p tap.Push) string {
	return quote(shortenKey(p.Channel)) + " (" + replyText(p.Payload) + ")"
}

// word returns an argument as it is typed, shortened.
func word(arg string) string { return quote(shorten(arg, maxWordWidth)) }

// longID matches a UUID or a hash. Its group is the beginning.
var longID = regexp.MustCompile(`([[:xdigit:]]{4})[[:xdigit:]-]{12,}`)

// shortenKey keeps the end, where long keys differ.
func shortenKey(key string) string {
	runes := []rune(key)
	if len(runes) > maxKeyWidth {
		runes = []rune(longID.ReplaceAllString(key, "$1…"))
	}
	if len(runes) <= maxKeyWidth {
		return string(runes)
	}
	return "…" + string(runes[len(runes)-maxKeyWidth:])
}

func quote(arg string) string {
	needsQuotes := func(r rune) bool { return r == ' ' || !strconv.IsPrint(r) }
	if arg == "" || !utf8.ValidString(arg) || strings.ContainsFunc(arg, needsQuotes) {
		return strconv.Quote(arg)
	}
	return arg
}

func replyText(v resp.Value) string {
	switch {
	case v.Null:
		return "nil"
	case v.Kind == resp.BulkString:
		return strconv.Quote(shorten(v.Text, maxWordWidth))
	case v.Kind != resp.Array && v.Kind != resp.Map && v.Kind != resp.Set:
		return shorten(v.Raw(), maxReplyWidth)
	}
	var items []string
	for _, item := range v.Items {
		if len(strings.Join(items, " ")) >= maxReplyWidth {
			items = append(items, "…")
			break
		}
		items = append(items, replyText(item))
	}
	return "[" + shorten(strings.Join(items, " "), maxErrorWidth) + "]"
}

func shorten(text string, width int) string {
	count := 0
	for i := range text {
		if count++; count > width {
			return text[:i] + "…"
		}
	}
	return text
}
