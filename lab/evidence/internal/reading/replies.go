package reading

import (
	"regexp"
	"strconv"
	"strings"

	"redislab/lab/evidence/internal/state"
	"redislab/node/resp"
)

// Replies is what one node has just answered. It stands for a file from collect.
type Replies struct {
	Dialed    string   // the address at which it was asked
	Addrs     []string // by which others know it; may be empty
	Exchanges []Exchange
	SampleErr error // why it has no second sample of INFO; may be nil
}

// Exchange is a command and its reply.
type Exchange struct {
	Command []string
	Reply   resp.Value
}

// AddReplies adds the fresh replies of one node. Quotes refer to them by the node's address, and count their values.
func (in *Reader) AddReplies(r Replies) {
	f := in.newFileReader(r.Dialed)
	f.isCollected, f.prompt, f.addrs = true, r.Dialed, r.Addrs
	for _, e := range r.Exchanges {
		f.setCommand(e.Command)
		f.readReply(e.Reply)
		f.endReply()
	}
	if r.SampleErr != nil {
		f.readCollectedComment(f.nextQuote(collectedNoSample + r.SampleErr.Error()))
	}
	in.errors.mentionRedis = true
	in.files = append(in.files, f.file)
}

// CommandAt returns the command whose reply has the line of a quote, or "". For INFO, it names the section.
func (r Replies) CommandAt(line int) string {
	for _, e := range r.Exchanges {
		command := strings.Join(e.Command, " ")
		switch {
		case e.Reply.Err() != nil && strings.HasPrefix(e.Reply.Text, "ERR"):
			line--
		case e.Reply.Kind == resp.BulkString:
			for text := range strings.Lines(e.Reply.Text) {
				if section, ok := strings.CutPrefix(text, "# "); ok && line > 0 {
					command = "INFO " + strings.ToLower(strings.TrimSpace(section))
				}
				line--
			}
		default:
			line -= countValues(e.Reply.Items)
		}
		if line <= 0 {
			return command
		}
	}
	return ""
}

func countValues(items []resp.Value) (count int) {
	for _, item := range items {
		count += max(1, countValues(item.Items))
	}
	return count
}

func (f *fileReader) readReply(v resp.Value) {
	switch {
	case v.Err() != nil:
		if strings.HasPrefix(v.Text, "ERR") {
			f.readUnknownCommand(f.nextQuote(""))
		}
	case v.Kind == resp.BulkString:
		for line := range strings.Lines(v.Text) {
			q := f.nextQuote(strings.TrimSpace(line))
			_ = f.readInfoField(q) || f.readClusterLine(q) || f.readMyID(q) // the others are headings, or of no use
		}
	default:
		f.readItems(v.Items)
	}
}

func (f *fileReader) readItems(items []resp.Value) {
	for _, item := range items {
		if len(item.Items) > 0 {
			f.readItems(item.Items)
		} else {
			f.reply = append(f.reply, f.nextQuote(textOf(item)))
		}
	}
}

func textOf(v resp.Value) string {
	if v.Kind == resp.Integer {
		return strconv.FormatInt(v.Int, 10)
	}
	return v.Text
}

func (f *fileReader) nextQuote(text string) rawLine {
	f.file.Lines++
	f.line = f.file.Lines
	return rawLine{f.file.Name, f.line, StripControls(text)}
}

// AddUnanswered records why the node at an address gave no replies, as a line of collect's missing.txt does.
func (in *Reader) AddUnanswered(addr string, reason error) {
	f := in.newFileReader("missing.txt")
	f.readUnanswered(rawLine{f.file.Name, len(in.unanswered) + 1, addr + ": " + StripControls(reason.Error())})
}

// readUnanswered reads "ADDR: reason".
func (f *fileReader) readUnanswered(q rawLine) {
	text := Quotable(q.Text)
	addr, reason, _ := strings.Cut(text, ": ")
	u := state.Unanswered{Addr: addr, Cause: causeOf(reason), Reason: reason, Quote: q.quotedAs(text)}
	f.in.unanswered = append(f.in.unanswered, u)
	f.in.pastedBytes += len(q.Text) + 100
	isServersError := !u.IsUnreached() && !authErrorPattern.MatchString(strings.TrimPrefix(q.Text, addr+": "))
	if isServersError {
		f.readCollectError(q, addr)
	}
}

// silencePattern matches collect's reasons for a node that didn't answer at all.
var silencePattern = regexp.MustCompile(`(?i)connection refused|timeout|timed out|no route|unreachable`)

// loginPattern matches collect's reasons for a node that didn't let it log in.
var loginPattern = regexp.MustCompile(`^it (rejected the user|needs a password)`)

// errorReplyPattern matches collect's reasons for a node that answered INFO with an error, and those errors themselves.
var errorReplyPattern = regexp.MustCompile(`^(it answered|it is running in protected mode|this user may not|` +
	`(BUSY|LOADING|MISCONF|NOPERM|DENIED|ERR) )`)

// causeOf sorts collect's reason for a missing node.
func causeOf(reason string) state.Cause {
	switch {
	case reason == ElsewhereReason:
		return state.NotDialed
	case strings.HasPrefix(reason, "cannot connect: lookup "):
		return state.NoAddress
	case strings.HasSuffix(reason, "connection refused"):
		return state.NoListener
	case silencePattern.MatchString(reason):
		return state.NoAnswer
	case loginPattern.MatchString(reason):
		return state.NoLogin
	case errorReplyPattern.MatchString(reason):
		return state.ErrorReply
	}
	return state.OtherCause
}
