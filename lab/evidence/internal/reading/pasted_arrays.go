package reading

import (
	"cmp"
	"slices"
	"strings"

	"redislab/lab/base/lists"
	"redislab/lab/evidence/internal/state"
	"redislab/node/redis/confline"
)

// readElement reads a line of an array as redis-cli prints it: numbered in a terminal, and one string a line into a
// pipe.
func (f *fileReader) readElement(q rawLine) bool {
	var m []string
	if q.Text != "" && q.Text[0] >= '1' && q.Text[0] <= '9' {
		m = elementPattern.FindStringSubmatch(q.Text)
	}
	switch {
	case m != nil:
		for part := range strings.SplitSeq(m[1], " => ") {
			f.reply = append(f.reply, rawLine{q.File, q.Line, strings.Trim(part, `"`)})
		}
	case f.isRaw && f.continuesRawReply(q.Text):
		f.reply = append(f.reply, q)
	case slices.Contains([]string{"name", "master", "slave"}, q.Text):
		f.endReply()
		f.reply, f.isRaw = append(f.reply, q), true
	default:
		return false
	}
	f.in.pastedBytes += len(q.Text) + 100
	return true
}

func (f *fileReader) continuesRawReply(text string) bool {
	if f.reply[0].Text != "name" { // ROLE
		return text != "" && !strings.ContainsAny(text, " `") && text != "name" && len(f.reply) < 5 &&
			!strings.Contains(text, "_")
	}
	return len(f.reply)%2 == 1 || isWord(text, "-")
}

// endReply interprets the array that has just ended.
func (f *fileReader) endReply() {
	reply := f.reply
	if f.reply, f.isRaw = nil, false; len(reply) == 0 {
		return
	}
	switch first := reply[0].Text; {
	case slices.Equal(f.command[:min(2, len(f.command))], []string{"config", "get"}):
		for i := 0; i+1 < len(reply); i += 2 {
			f.readConfigPair(reply[i], reply[i+1].Text)
		}
	case slices.Equal(f.command, []string{"acl", "users"}):
		f.users = lists.Map(reply, func(q rawLine) string { return q.Text })
	case first == "count" && slices.Equal(f.command[:min(2, len(f.command))], []string{"acl", "log"}):
		f.readDenials(reply)
	case first == "name" && len(reply) >= 10:
		f.readInstances(reply)
	case first == "master" && len(reply) > 1 && state.Number([]byte(reply[1].Text[:min(9, len(reply[1].Text))])) >= 0:
		f.readInfoField(rawLine{reply[0].File, reply[0].Line, "role:master"})
	case first == "slave" && len(reply) == 5 && state.Number([]byte(reply[2].Text)) >= 0:
		link := map[bool]string{true: "up", false: "down"}[reply[3].Text == "connected"]
		for i, field := range []string{"role:slave", "master_host:" + reply[1].Text, "master_port:" + reply[2].Text,
			"master_link_status:" + link} {
			f.readInfoField(rawLine{reply[i].File, reply[i].Line, field})
			if f.pasted != nil {
				name, _, _ := strings.Cut(field, ":")
				f.pasted.InfoQuotes[name] = reply[i].quotedAs(Quotable(reply[i].Text))
			}
		}
	default:
		for _, q := range reply {
			if !f.readClientError(q) {
				f.file.AddNotUnderstood(q.Line, 1)
			}
		}
	}
}

// readConfigPair reads a name and its value from a reply to CONFIG GET.
func (f *fileReader) readConfigPair(name rawLine, value string) {
	if value == "" && isSecretDirective(name.Text) {
		return
	}
	values := []string{cmp.Or(value, `""`)}
	if name.Text == "client-output-buffer-limit" { // a file has a line for each class
		values = nil
		for class := range slices.Chunk(strings.Fields(value), 4) {
			values = append(values, strings.Join(class, " "))
		}
	}
	for _, value := range values {
		q := rawLine{name.File, name.Line, name.Text + " " + value}
		if d, ok := parseSetting(q); ok {
			f.current(state.ReplySource, q, "").addSetting(d)
		}
		f.keepForTwin(state.ReplySource, confline.Parse(q.Text))
	}
}

// readInstances reads a reply to SENTINEL MASTERS, MASTER, REPLICAS or SENTINELS.
func (f *fileReader) readInstances(reply []rawLine) {
	var all []state.Instance
	for i := 0; i+1 < len(reply); i += 2 {
		name, value := reply[i].Text, reply[i+1]
		if name == "name" {
			all = append(all, state.Instance{Fields: map[string]string{}, Quotes: map[string]state.Quote{}})
		}
		last := &all[len(all)-1]
		if name == "quorum" || name == "num-other-sentinels" || name == "num-slaves" {
			last.Quotes[name] = value.quotedAs(name + " " + Quotable(value.Text))
		}
		if last.Fields[name] = Quotable(value.Text); name == "flags" {
			last.Quote = value.quotedAs(last.Addr() + " flags " + last.Fields[name])
		}
	}
	for _, in := range all {
		if in.Addr() == "" || in.Quote.Line == 0 {
			continue
		}
		if in.HasFlag("master") {
			in.Master = in.Fields["name"]
		} else if len(f.command) == 3 && f.command[0] == "sentinel" &&
			slices.Contains([]string{"sentinels", "replicas", "slaves"}, f.command[1]) {
			in.Master = Quotable(strings.Trim(f.command[2], `"'`))
		}
		s := f.current(state.ReplySource, rawLine{Text: in.Quote.LineText}, in.Master+" "+in.Fields["name"])
		s.Instances, s.IsSentinel = append(s.Instances, in), true
	}
}
