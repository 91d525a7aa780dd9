package reading

import (
	"cmp"
	"fmt"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"redislab/lab/base/lists"
	"redislab/lab/evidence/internal/address"
	"redislab/lab/evidence/internal/state"
	"redislab/node/redis/confline"
)

var (
	promptPattern        = regexp.MustCompile(`^(\S+:\d+)(?:\[\d+\])?>\s*(.*)`)
	cliPattern           = regexp.MustCompile(`(?i)\s(sentinel|cluster|config|info|role)(\s+\S+){0,2}$`)
	hostFlag             = regexp.MustCompile(`\s-h\s+([\w.:-]+)`)
	portFlag             = regexp.MustCompile(`\s-p\s+(\d+)`)
	unansweredPattern    = regexp.MustCompile(`^# (\S+:\d+: .+)`)
	filterPattern        = regexp.MustCompile(`\|\s*([efr]?grep|rg|findstr|head|tail|awk|sed)\b`)
	templatePattern      = regexp.MustCompile(`\{\{|\{%|<%|\$[{(A-Za-z_]`)
	rootPromptPattern    = regexp.MustCompile(`^# \S*(redis|valkey)-cli |^# (docker|kubectl) .*-cli `)
	memberPattern        = regexp.MustCompile(`^(?:\d+[:.]?\s+)?(\S+\s+\S*:\S+\s+[a-z,?]+(\s+\S+){4}\s+(dis)?connected.*)`)
	checkedPattern       = regexp.MustCompile(`^([MS]): (\S+) (\S+:\d+)$`)
	directiveNamePattern = regexp.MustCompile(`^'(sentinel )?[a-z-]+ `)
	slotRangePattern     = regexp.MustCompile(`\d+(-\d+)?`)
	elementPattern       = regexp.MustCompile(`^(?:\d+[)#]\s+)+(?:\(integer\) )?(.*)`)
)

// CollectedHeader begins a file with the replies of one node. The addresses at which other nodes know that node follow
// on the same line.
const CollectedHeader = "# redislab collect:"

// readPastedLine reads a line that is not from a log, and reports whether it understood the line.
func (f *fileReader) readPastedLine(line string, isCut bool) bool {
	prefix := prefixPattern.FindString(line)
	if words := strings.SplitAfterN(line, " ", 3); prefix == "" && len(words) == 3 && f.isStern &&
		words[0] == f.lastLabel+" " {
		prefix = words[0] + words[1]
	}
	isRejected := strings.HasPrefix(strings.TrimSpace(line[len(prefix):]), ">>> '") // the directive of a fatal error
	line = strings.TrimSpace(strings.TrimLeft(StripControls(line[len(prefix):]), "> "))
	if name := cmp.Or(StripControls(string(label([]byte(prefix)))), f.recordLabel); name != f.label {
		f.endReply()
		f.label, f.pasted = name, nil
	}
	q := rawLine{f.file.Name, f.line, line}
	if f.readDump(line, f.label) {
		return true
	}
	if f.in.pastedBytes > maxPastedBytes {
		f.overflow()
	}
	if isCut || f.in.pastedBytes > maxPastedBytes {
		return line == "" || f.readClientError(q) || f.leaveOver(q)
	}
	if name := directiveNamePattern.FindString(line); isRejected && name != "" {
		return f.readUntimedLine(logHead{isUntimed: true, message: []byte(">>> " + name + "…'")}, f.label)
	}
	if f.readCheckedNode(q) {
		return true
	}
	if f.readElement(q) {
		return true
	}
	f.endReply()
	if line == "" {
		return true
	}
	if m := unansweredPattern.FindStringSubmatch(line); m != nil && strings.HasSuffix(q.File, "missing.txt") {
		f.readUnanswered(rawLine{q.File, q.Line, m[1]})
		return true
	}
	return f.readTextLine(q)
}

// readTextLine is readPastedLine for a line that isn't blank, and doesn't continue a list.
func (f *fileReader) readTextLine(q rawLine) bool {
	line := q.Text
	isComment := line[0] == '#' && f.isInConfig()
	if f.missingEnds == 0 && !isComment { // within a file from collect, all lines are replies
		if h, ok := f.in.Lines.findMessage(line); ok {
			return f.readUntimedLine(h, f.label)
		}
	}
	if strings.HasPrefix(line, "Can I set the above configuration?") && f.pasted != nil {
		f.pasted.IsTrimmed = true // the list above is only a plan, so it can't show what a cluster lacks
	}
	f.lastProse = f.line
	isFence := strings.HasPrefix(line, "```") || strings.HasPrefix(line, "~~~")
	if isFence || strings.HasSuffix(line, ":") || strings.HasPrefix(line, "$ ") || strings.HasPrefix(line, "==> ") ||
		line[0] == '#' && !isRemark(line) {
		f.section++
	}
	if f.isCollected && line[0] == '#' {
		f.readCollectedComment(q)
	}
	if rest, ok := strings.CutPrefix(line, LogHeader); ok {
		f.readLogHeader(rest)
		return true
	}
	if addrs, ok := strings.CutPrefix(line, CollectedHeader); ok {
		f.pasted, f.prompt, f.isCollected, f.addrs = nil, "", true, strings.Fields(Quotable(addrs))
	}
	if strings.Contains(line, "(error) ERR") {
		f.readUnknownCommand(q)
	}
	if line[0] == '#' && !rootPromptPattern.MatchString(line) {
		return isComment || f.isCollected || f.readClientError(q) ||
			f.readClusterLine(rawLine{q.File, q.Line, strings.TrimLeft(line, "# ")}) ||
			!damagedPattern.MatchString(line) || f.leaveOver(q)
	}
	if strings.HasPrefix(line, "(empty ") || f.readPrompt(line) || f.readInfoField(q) || f.readClusterLine(q) ||
		f.readMyID(q) || f.readDirective(q) ||
		f.readClientError(q) {
		return true
	}
	f.promptRun++
	if f.pasted != nil && !f.pasted.HasOwnPrompt { // the next block may be about another node
		f.pasted = nil
	}
	if isFence {
		f.pasted, f.prompt, f.command, f.isCollected, f.addrs = nil, "", nil, false, nil
		f.isTemplate, f.isFiltered, f.directives = false, false, nil
	}
	return isFence || f.leaveOver(q)
}

var (
	remarkPattern   = regexp.MustCompile(`^# [A-Za-z ,.'?!-]+$`)
	nodeWordPattern = regexp.MustCompile(`(?i)sentinel|master|primary|replica|slave|node|server|host|pod|log|redis|` +
		`valkey|other|next|first|second|third`)
)

// isRemark reports whether a line that begins with # comments on a log, and isn't the heading of another node's.
func isRemark(line string) bool {
	return remarkPattern.MatchString(line) && strings.Count(line, " ") > 2 && !nodeWordPattern.MatchString(line)
}

// leaveOver records a line that nothing has read, if it is alarming or damaged. It returns false.
func (f *fileReader) leaveOver(q rawLine) bool {
	if !templatePattern.MatchString(q.Text) || strings.Contains(q.Text, "Exception") {
		f.warn([]byte(q.Text), damagedPattern.MatchString(q.Text), nil)
	} else if f.in.template.Line == 0 {
		f.in.template = rawLine{File: q.File, Line: q.Line}
	}
	return false
}

// current returns the source that a pasted line belongs to. once names what a node says only once, so that a new source
// begins if it is repeated.
func (f *fileReader) current(kind state.SourceKind, q rawLine, once string) *rawSource {
	f.in.pastedBytes += 2*len(q.Text) + 300
	if f.pasted != nil && f.pasted.Kind == kind && (once == "" || !f.pasted.seen[once]) {
		f.pasted.seen[once] = true
		return f.pasted
	}
	s := f.newSource(kind)
	if s == nil {
		s, f.in.pastedBytes = &rawSource{Source: &state.Source{Kind: kind}}, maxPastedBytes+1
	}
	s.Info, s.InfoQuotes, s.Members = map[string]string{}, map[string]state.Quote{}, map[string]state.Quote{}
	s.seen, s.Label, s.PromptRun = map[string]bool{once: true}, f.label, f.promptRun
	if s.HasOwnPrompt = kind == state.ReplySource && f.prompt != ""; s.HasOwnPrompt {
		if _, s.Port = address.Split(f.prompt); !address.IsOnEveryHost(f.prompt) && !address.IsMasked(f.prompt) {
			s.Addr = f.prompt
		} else if !f.isCollected && address.IsOnEveryHost(f.prompt) {
			s.Prompt = f.prompt
		}
		if s.IsCollected = f.isCollected; len(f.addrs) > 0 {
			s.Addr, s.Aliases = f.addrs[0], f.addrs[1:]
		} else if s.IsCollected && address.IsPlain(f.prompt) {
			s.Dialed = f.prompt
		}
	}
	f.pasted = s
	return s
}

// readMyID reads the reply to SENTINEL MYID.
func (f *fileReader) readMyID(q rawLine) bool {
	id := strings.Trim(q.Text, `"`)
	if !address.IsID(id) || !slices.Equal(f.command, []string{"sentinel", "myid"}) {
		return false
	}
	s := f.current(state.ReplySource, q, "myid")
	s.ID, s.IDQuote, s.IsSentinel = id, q.quoted(), true
	return true
}

// readPrompt reads redis-cli's prompt, or a shell command that runs redis-cli. Such a line may hold a password, so it
// is never quoted.
func (f *fileReader) readPrompt(line string) bool {
	var addr, command string
	if !strings.Contains(line, ">") && !strings.Contains(line, "-cli ") {
		return false
	}
	if f.isInConfig() && isSecretDirective(confline.Parse(line).Name()) { // as in: user app-client on >sesame
		return false
	}
	if m := promptPattern.FindStringSubmatch(line); m != nil {
		addr, command = address.Join(address.Split(m[1])), m[2]
	} else if shell, args, ok := strings.Cut(line, "-cli"); ok {
		if shell != f.shell {
			f.shell = shell
			f.promptRun++
		}
		host, port := hostFlag.FindStringSubmatch(args), portFlag.FindStringSubmatch(args)
		if port != nil || host != nil {
			addr = address.Join(cmp.Or(lists.Last(host), "127.0.0.1"), cmp.Or(lists.Last(port), "6379"))
		}
		command, f.pasted = cliPattern.FindString(args), nil
	} else {
		return false
	}
	f.in.errors.mentionRedis = true
	if addr != f.prompt {
		f.promptRun++
		f.pasted = nil
		if f.prompt != "" { // the header was about the node before
			f.isCollected, f.addrs = false, nil
		}
	}
	f.prompt, f.isFiltered = addr, filterPattern.MatchString(line)
	f.setCommand(strings.Fields(command))
	return true
}

func (f *fileReader) setCommand(words []string) {
	f.command = slices.Clone(words)
	for i := range min(2, len(f.command)) {
		f.command[i] = strings.ToLower(f.command[i])
	}
}

// readUnknownCommand reads the error ERR, which matters only as the reply to CONFIG GET.
func (f *fileReader) readUnknownCommand(q rawLine) {
	if f.pasted != nil && len(f.command) >= 3 && f.command[0] == "config" {
		f.pasted.NoConfig = q.quotedAs("(error) ERR")
	}
}

// isWord reports whether text consists of lower-case letters, digits and the given separators, and begins with a
// letter.
func isWord(text, separators string) bool {
	return text != "" && text[0] >= 'a' && text[0] <= 'z' && !strings.ContainsFunc(text, func(r rune) bool {
		return (r < 'a' || r > 'z') && (r < '0' || r > '9') && !strings.ContainsRune(separators, r)
	})
}

var infoFieldPattern = regexp.MustCompile(
	`^(role|run_id|tcp_port|process_id|server_time_usec|uptime_in_seconds|(redis|valkey)_version|(redis|server)_mode|` +
		`connected_slaves|(master|slave|db)\d+|` +
		`(master|slave|sentinel|cluster|repl|errorstat|cmdstat|rdb|aof|used|mem|total|sync)_\w+|maxmemory\w*|loading|` +
		`(connected|blocked)_clients|evicted_keys|latest_fork_usec|rejected_connections)$`)

var statusFieldPattern = regexp.MustCompile(`^((rdb|aof)_last_\w+_status|master_link_status)$`)

// isStatusField reports whether a field of INFO has a word such as ok or down.
func isStatusField(name string) bool {
	if name == "cluster_state" {
		return true
	}
	return strings.HasSuffix(name, "_status") && statusFieldPattern.MatchString(name)
}

// largeClientPattern matches a line of CLIENT LIST with a megabyte or more of unsent replies.
var largeClientPattern = regexp.MustCompile(` omem=(\d{7,18}) .*(cmd=[a-z|]{1,30})`)

// readInfoField reads a line of INFO or CLUSTER INFO, or a large client of CLIENT LIST.
func (f *fileReader) readInfoField(q rawLine) bool {
	if m := largeClientPattern.FindStringSubmatch(q.Text); m != nil {
		s := f.current(state.ReplySource, q, "")
		s.Info["omem"], s.InfoQuotes["omem"] = m[1], q.quotedAs("… omem="+m[1]+" … "+m[2])
		return true
	}
	name, value, ok := strings.Cut(strings.ReplaceAll(q.Text, "**", ""), ":") // people make a field bold
	if !ok || !isWord(name, "_.|-") && !strings.HasPrefix(name, "errorstat_") || strings.HasPrefix(value, " ") {
		return false
	}
	isInInfo := f.pasted != nil && len(f.pasted.Info) > 0
	isField := isInInfo || infoFieldPattern.MatchString(name)
	isTemplate := strings.ContainsAny(value, "{<$") && templatePattern.MatchString(value)
	if !isField || isTemplate {
		return false
	}
	value, _, _ = strings.Cut(value, " #") // somebody's remark
	value = strings.TrimSpace(value)
	q.Text = name + ":" + value
	if isStatusField(name) && !slices.Contains([]string{"ok", "err", "up", "down", "fail"}, value) {
		f.warn([]byte(q.Text), true, nil)
	}
	if value == "" {
		return f.pasted != nil
	}
	once := name
	if name == "module" || strings.HasPrefix(name, "listener") {
		once = ""
	}
	if f.isCollected && slices.Equal(f.command, []string{"cluster", "info"}) { // Valkey 9 has these fields in INFO too
		once = "cluster info " + name
	}
	isOfSentinel := strings.HasPrefix(name, "sentinel_") ||
		strings.HasPrefix(name, "master") && strings.HasPrefix(value, "name=")
	if s := f.pasted; s != nil &&
		(isOfSentinel && s.Info["role"] != "" || name == "role" && s.Info["sentinel_masters"] != "") {
		f.pasted = nil // one section each, of a server and of a sentinel
	}
	s := f.current(state.ReplySource, q, once)
	q.Text = Quotable(q.Text)
	_, value, _ = strings.Cut(q.Text, ":")
	s.Info[name], s.InfoQuotes[name] = value, q.quoted()
	switch {
	case name == "tcp_port":
		s.Port = value
	case name == "valkey_version":
		s.Version = "Valkey " + value
	case name == "redis_version":
		s.Version = cmp.Or(s.Version, "Redis "+value)
	case value == "sentinel" && strings.HasSuffix(name, "_mode") || isOfSentinel:
		s.IsSentinel = true
	}
	return true
}

// readClusterLine reads a line of CLUSTER NODES or nodes.conf.
func (f *fileReader) readClusterLine(q rawLine) bool {
	if strings.HasPrefix(q.Text, "vars currentEpoch ") && f.pasted != nil {
		f.pasted.Kind, f.pasted = state.ConfigSource, nil
		return true
	}
	m := memberPattern.FindStringSubmatch(q.Text)
	if m == nil {
		if f.pasted != nil && len(f.pasted.Members) > 0 && len(q.Text) >= 8 &&
			strings.Trim(q.Text[:min(len(q.Text), 40)], "0123456789abcdef") == "" {
			f.pasted.IsTrimmed, f.pasted.IsUnfiltered = true, false // the line is cut, so a node is missing
		}
		return false
	}
	words := strings.Fields(m[1])
	id, isMasked := words[0], address.IsMaskedID(words[0])
	if isMasked {
		id = fmt.Sprintf("?%d-%d", len(f.in.files), q.Line)
	}
	s := f.current(state.ReplySource, q, id)
	s.IsTrimmed = s.IsTrimmed || f.isFiltered || isMasked // a masked list doesn't say whose replica a node is
	s.IsUnfiltered = s.IsUnfiltered || q.Line == 1 || slices.Equal(f.command, []string{"cluster", "nodes"})
	if pong, err := strconv.ParseInt(words[5], 10, 64); err == nil {
		s.LastPong = max(s.LastPong, pong)
	}
	s.memberLines = append(s.memberLines, id+" "+strings.Join(words[1:], " "))
	if addr, rest, ok := strings.Cut(words[1], ","); ok { // the fields after the host name make the line too long to read
		host, _, _ := strings.Cut(rest, ",")
		words[1] = strings.TrimSuffix(addr+","+host, ",")
	}
	q.Text = Quotable(strings.Join(words, " "))
	s.Members[id] = q.quoted()
	if strings.Contains(words[2], "myself") {
		s.ID, s.IDQuote = id, q.quoted()
	}
	return true
}

// readCheckedNode reads the lines about a node in the output of redis-cli --cluster check. It collects them as a line
// of CLUSTER NODES.
func (f *fileReader) readCheckedNode(q rawLine) bool {
	c := &f.checked
	switch name, value, _ := strings.Cut(q.Text, " "); {
	case c.Line > 0 && strings.HasPrefix(name, "slots:"):
		c.Text += " " + strings.Join(slotRangePattern.FindAllString(name, -1), " ")
	case c.Line > 0 && name == "replicates":
		c.Text = strings.Replace(c.Text, " - ", " "+value+" ", 1)
	case c.Line > 0 && value == "additional replica(s)":
	default:
		f.endCheckedNode()
		m := checkedPattern.FindStringSubmatch(q.Text)
		if m == nil {
			return strings.HasPrefix(q.Text, "[OK] ")
		}
		*c = rawLine{q.File, q.Line,
			m[2] + " " + m[3] + " " + map[string]string{"M": "master", "S": "slave"}[m[1]] + " - 0 0 0 connected"}
	}
	return true
}

func (f *fileReader) endCheckedNode() {
	q := f.checked
	if f.checked = (rawLine{}); q.Line == 0 || !f.readClusterLine(q) {
		return
	}
	s := f.pasted
	id, _, _ := strings.Cut(lists.Last(s.memberLines), " ")
	q.Text = Quotable(strings.Join(strings.Fields(strings.Replace(q.Text, " 0 0 0 connected", "", 1)), " "))
	s.Members[id], s.IsUnfiltered, s.IsChecked = q.quoted(), true, true
	if s.Addr == "" && len(s.Members) == 1 { // redis-cli begins with the node that it asked
		s.Addr = strings.Fields(q.Text)[1]
	}
}
