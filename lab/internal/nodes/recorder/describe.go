package recorder

import (
	"bytes"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"redislab/lab/base/secret"
	"redislab/lab/message"
	"redislab/lab/say"
	"redislab/lab/view/rule"
	"redislab/node/resp"
)

const (
	idLen       = 40
	maxWords    = 8
	maxValueLen = 32  // characters of a key or a value
	maxTextLen  = 120 // characters of any other word
)

func describeFrame(h message.Header, f frame, known names) (m message.Message) {
	switch {
	case f.isSnapshot:
		m.Note = say.Textf("RDB snapshot, %d bytes", "RDB 快照，%d 字节", f.size)
	case h.Kind == message.Info && f.head[0] == '$':
		m.Text = printable("… "+infoExcerpt(f.head)+" …", 2*maxTextLen)
	case !f.isArray:
		line, _, _ := strings.Cut(string(f.head), "\r\n")
		line, _, _ = strings.Cut(line, ", with args") // the error for an unknown command repeats even a password
		m.Text, m.Note = printable(shortIDs(line), maxTextLen), noteOnDualChannel(line)
	case h.Kind == message.Write:
		m.Text = joinWords(f.words(), maxValueLen)
	case h.Kind == message.Migrate:
		words := f.words()
		m.Text = joinWords(words[:min(len(words), 2)], maxValueLen) + " …" // the value is binary
	case h.IsReply:
		m.Text, m.Note = joinWords(withShortIDs(f.words()), maxTextLen), noteOnAnswer(h.Kind, f.words(), known)
	default:
		m.Text = joinWords(withShortIDs(withoutPassword(h, f)), maxTextLen)
	}
	if !f.isSnapshot && f.size > len(f.head) {
		m.Note = say.Textf("%d bytes", "%d 字节", f.size)
	}
	return m
}

// words returns the items of an array. Of a large one, it returns those that begin within the head.
func (f frame) words() (words []string) {
	v, used, err := resp.Parse(f.head)
	if err == nil && used > 0 {
		return v.Strings()
	}
	_, rest, _ := bytes.Cut(f.head, []byte("\n"))
	for len(rest) > 0 {
		var text []byte
		text, rest = cutBulk(rest)
		words = append(words, string(text))
	}
	return words
}

// withoutPassword returns the words of a request. A sentinel's unknown command may be AUTH under another name.
func withoutPassword(h message.Header, f frame) []string {
	words := f.words()
	isHarmless := f.is("config", "rewrite") || f.is("client", "kill") || f.is("script", "kill")
	isUnknown := h.Link == rule.Sentinel && h.Kind == message.Other && !isHarmless
	if len(words) > 1 && (f.is("auth") || f.is("hello") || isUnknown) {
		return []string{words[0], secret.Hidden}
	}
	return words
}

// noteOnAnswer explains a reply to is-master-down-by-addr: whether the master is down, the leader, and its epoch.
func noteOnAnswer(kind message.Kind, words []string, known names) say.Text {
	isAnswer := kind == message.Opinion || kind == message.LeaderVote
	switch {
	case !isAnswer || len(words) != 3:
		return say.Text{}
	case words[1] != "*":
		return say.Textf("votes for %s", "投票给 %s", known.of(words[1]))
	case words[0] == "1":
		return say.Textf("considers it down", "认为它已下线")
	}
	return say.Textf("doesn't consider it down", "不认为它已下线")
}

// noteOnDualChannel explains the replies of Valkey's full sync over two connections. Without them, the +CONTINUE that
// follows would look like a partial resync.
func noteOnDualChannel(reply string) say.Text {
	switch {
	case reply == "+DUALCHANNELSYNC":
		return say.Textf("full resync over two connections", "用两条连接全量复制")
	case strings.HasPrefix(reply, "$ENDOFF:"):
		return say.Textf("the snapshot's offset; PSYNC gets the rest", "快照的偏移量，其余部分由 PSYNC 获取")
	}
	return say.Text{}
}

// infoExcerpt returns the fields of INFO from which a sentinel learns who replicates whom.
func infoExcerpt(info []byte) string {
	_, section, _ := bytes.Cut(info, []byte("# Replication\r\n"))
	section, _, _ = bytes.Cut(section, []byte("#"))
	var fields []string
	for line := range strings.FieldsSeq(string(section)) {
		field, _, isReplica := strings.Cut(line, ",state=")
		if isReplica || strings.HasPrefix(line, "role:") || strings.HasPrefix(line, "master_port:") {
			fields = append(fields, field)
		}
	}
	return strings.Join(fields, " ")
}

var longID = regexp.MustCompile(`\b([0-9a-f]{4})[0-9a-f]{36}\b`)

func shortIDs(text string) string { return longID.ReplaceAllString(text, "$1…") }

func withShortIDs(words []string) []string {
	for i := range words {
		words[i] = shortIDs(words[i])
	}
	return words
}

func joinWords(words []string, maxLen int) string {
	if len(words) > maxWords {
		words = append(slices.Clip(words[:maxWords-1]), "…")
	}
	for i := range words {
		words[i] = word(words[i], maxLen)
	}
	return strings.Join(words, " ")
}

// word is like printable, and adds quotes where redis-cli would need them.
func word(text string, maxLen int) string {
	text = printable(text, maxLen)
	if text == "" || strings.ContainsAny(text, ` \`) {
		return `"` + text + `"`
	}
	return text
}

// printable shortens a text, and spells out its control characters.
func printable(text string, maxLen int) string {
	count := 0
	for i := range text {
		if count == maxLen {
			text = text[:i] + "…"
			break
		}
		count++
	}
	quoted := strconv.Quote(text)
	return quoted[1 : len(quoted)-1]
}
