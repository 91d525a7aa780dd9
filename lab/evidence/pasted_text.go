package evidence

import (
	"cmp"
	"fmt"
	"path"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"redislab/lab/internal/carry"
	"redislab/node/resp"
)

var (
	promptPattern        = regexp.MustCompile(`^(\S+:\d+)(?:\[\d+\])?>\s*(.*)`)
	cliPattern           = regexp.MustCompile(`(?i)\s(sentinel|cluster|config|info|role)(\s+\S+){0,2}$`)
	hostFlag             = regexp.MustCompile(`\s-h\s+([\w.:-]+)`)
	portFlag             = regexp.MustCompile(`\s-p\s+(\d+)`)
	unansweredPattern    = regexp.MustCompile(`^# (\S+:\d+: .+)`)
	templatePattern      = regexp.MustCompile(`\{\{|\{%|<%|\$[{(A-Za-z_]`)
	rootPromptPattern    = regexp.MustCompile(`^# \S*(redis|valkey)-cli |^# (docker|kubectl) .*-cli `)
	memberPattern        = regexp.MustCompile(`^(?:\d+[:.]?\s+)?(\S+\s+\S*:\S+\s+[a-z,?]+(\s+\S+){4}\s+(dis)?connected.*)`)
	checkedPattern       = regexp.MustCompile(`^([MS]): (\S+) (\S+:\d+)$`)
	directiveNamePattern = regexp.MustCompile(`^'(sentinel )?[a-z-]+ `)
	slotRangePattern     = regexp.MustCompile(`\d+(-\d+)?`)
	elementPattern       = regexp.MustCompile(`^(?:\d+[)#]\s+)+(?:\(integer\) )?(.*)`)
)

// CollectedHeader begins a file with the replies of one node. The addresses at which other nodes know that node follow on the same line.
const CollectedHeader = "# redislab collect:"

// readPastedLine reads a line that is not from a log, and reports whether it understood the line.
func (f *fileReader) readPastedLine(line string, isCut bool) bool {
	prefix := prefixPattern.FindString(line)
	if words := strings.SplitAfterN(line, " ", 3); prefix == "" && len(words) == 3 && f.isStern && words[0] == f.lastLabel+" " {
		prefix = words[0] + words[1]
	}
	isRejected := strings.HasPrefix(strings.TrimSpace(line[len(prefix):]), ">>> '") // the directive of a fatal error
	line = strings.TrimSpace(strings.TrimLeft(stripControls(line[len(prefix):]), "> "))
	if name := cmp.Or(stripControls(string(label([]byte(prefix)))), f.recordLabel); name != f.label {
		f.endReply()
		f.label, f.pasted = name, nil
	}
	q := Quote{f.file.Name, f.line, line}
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
		f.readUnanswered(Quote{q.File, q.Line, m[1]})
		return true
	}
	return f.readTextLine(q)
}

// readTextLine is readPastedLine for a line that isn't blank, and doesn't continue a list.
func (f *fileReader) readTextLine(q Quote) bool {
	line := q.Text
	isComment := line[0] == '#' && f.pasted != nil && f.pasted.kind == configSource
	if f.missingEnds == 0 && !isComment { // within a file from collect, all lines are replies
		if h, ok := findMessage(line); ok {
			return f.readUntimedLine(h, f.label)
		}
	}
	f.lastProse = f.line
	isFence := strings.HasPrefix(line, "```") || strings.HasPrefix(line, "~~~")
	if isFence || strings.HasSuffix(line, ":") || strings.HasPrefix(line, "$ ") || strings.HasPrefix(line, "==> ") || line[0] == '#' && !isRemark(line) {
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
		f.pasted, f.prompt, f.isCollected, f.addrs = nil, "", true, strings.Fields(quotable(addrs))
	}
	if strings.Contains(line, "(error) ERR") {
		f.readUnknownCommand(q)
	}
	if line[0] == '#' && !rootPromptPattern.MatchString(line) {
		return isComment || f.isCollected || f.readClientError(q) || f.readClusterLine(Quote{q.File, q.Line, strings.TrimLeft(line, "# ")}) ||
			!damagedPattern.MatchString(line) || f.leaveOver(q)
	}
	if strings.HasPrefix(line, "(empty ") || f.readPrompt(line) || f.readInfoField(q) || f.readClusterLine(q) || f.readMyID(q) || f.readDirective(q) ||
		f.readClientError(q) {
		return true
	}
	f.promptRun++
	if f.pasted != nil && !f.pasted.hasOwnPrompt { // the next block may be about another node
		f.pasted = nil
	}
	if isFence {
		f.pasted, f.prompt, f.command, f.isCollected, f.addrs = nil, "", nil, false, nil
		f.isTemplate, f.directives = false, nil
	}
	return isFence || f.leaveOver(q)
}

var (
	remarkPattern   = regexp.MustCompile(`^# [A-Za-z ,.'?!-]+$`)
	nodeWordPattern = regexp.MustCompile(`(?i)sentinel|master|primary|replica|slave|node|server|host|pod|log|redis|valkey|other|next|first|second|third`)
)

// isRemark reports whether a line that begins with # comments on a log, and isn't the heading of another node's.
func isRemark(line string) bool {
	return remarkPattern.MatchString(line) && strings.Count(line, " ") > 2 && !nodeWordPattern.MatchString(line)
}

// leaveOver records a line that nothing has read, if it is alarming or damaged. It returns false.
func (f *fileReader) leaveOver(q Quote) bool {
	if !templatePattern.MatchString(q.Text) || strings.Contains(q.Text, "Exception") {
		f.warn([]byte(q.Text), damagedPattern.MatchString(q.Text), nil)
	} else if f.in.template.Line == 0 {
		f.in.template = Quote{File: q.File, Line: q.Line}
	}
	return false
}

// current returns the source that a pasted line belongs to. once names what a node says only once, so that a new source begins if it is repeated.
func (f *fileReader) current(kind sourceKind, q Quote, once string) *source {
	f.in.pastedBytes += 2*len(q.Text) + 300
	if f.pasted != nil && f.pasted.kind == kind && (once == "" || !f.pasted.seen[once]) {
		f.pasted.seen[once] = true
		return f.pasted
	}
	s := f.newSource(kind)
	if s == nil {
		s, f.in.pastedBytes = &source{kind: kind}, maxPastedBytes+1
	}
	s.info, s.infoQuotes, s.members = map[string]string{}, map[string]Quote{}, map[string]Quote{}
	s.seen, s.label, s.promptRun = map[string]bool{once: true}, f.label, f.promptRun
	if s.hasOwnPrompt = kind == replySource && f.prompt != ""; s.hasOwnPrompt {
		if _, s.port = splitAddr(f.prompt); !isOnEveryHost(f.prompt) && !isMaskedAddr(f.prompt) {
			s.addr = f.prompt
		}
		if s.isCollected = f.isCollected; len(f.addrs) > 0 {
			s.addr, s.aliases = f.addrs[0], f.addrs[1:]
		} else if s.isCollected && plainAddrPattern.MatchString(f.prompt) {
			s.dialed = f.prompt
		}
	}
	f.pasted = s
	return s
}

// readMyID reads the reply to SENTINEL MYID.
func (f *fileReader) readMyID(q Quote) bool {
	id := strings.Trim(q.Text, `"`)
	if !isID(id) || !slices.Equal(f.command, []string{"sentinel", "myid"}) {
		return false
	}
	s := f.current(replySource, q, "myid")
	s.id, s.idQuote, s.isSentinel = id, q, true
	return true
}

// readPrompt reads redis-cli's prompt, or a shell command that runs redis-cli. Such a line may hold a password, so it is never quoted.
func (f *fileReader) readPrompt(line string) bool {
	var addr, command string
	if !strings.Contains(line, ">") && !strings.Contains(line, "-cli ") {
		return false
	}
	if m := promptPattern.FindStringSubmatch(line); m != nil {
		addr, command = joinAddr(splitAddr(m[1])), m[2]
	} else if shell, args, ok := strings.Cut(line, "-cli"); ok {
		if shell != f.shell {
			f.shell = shell
			f.promptRun++
		}
		host, port := hostFlag.FindStringSubmatch(args), portFlag.FindStringSubmatch(args)
		if port != nil || host != nil {
			addr = joinAddr(cmp.Or(lastOf(host), "127.0.0.1"), cmp.Or(lastOf(port), "6379"))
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
	f.prompt = addr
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
func (f *fileReader) readUnknownCommand(q Quote) {
	if f.pasted != nil && len(f.command) >= 3 && f.command[0] == "config" {
		f.pasted.noConfig = Quote{q.File, q.Line, "(error) ERR"}
	}
}

func lastOf(list []string) string {
	if len(list) == 0 {
		return ""
	}
	return list[len(list)-1]
}

// isWord reports whether text consists of lower-case letters, digits and the given separators, and begins with a letter.
func isWord(text, separators string) bool {
	return text != "" && text[0] >= 'a' && text[0] <= 'z' && !strings.ContainsFunc(text, func(r rune) bool {
		return (r < 'a' || r > 'z') && (r < '0' || r > '9') && !strings.ContainsRune(separators, r)
	})
}

var infoFieldPattern = regexp.MustCompile(
	`^(role|run_id|tcp_port|process_id|server_time_usec|uptime_in_seconds|(redis|valkey)_version|(redis|server)_mode|connected_slaves|(master|slave|db)\d+|` +
		`(master|slave|sentinel|cluster|repl|errorstat|cmdstat|rdb|aof|used|mem|total|sync)_\w+|maxmemory\w*|loading|(connected|blocked)_clients|evicted_keys|latest_fork_usec|rejected_connections)$`)

var statusFieldPattern = regexp.MustCompile(`^((rdb|aof)_last_\w+_status|master_link_status|cluster_state)$`)

// largeClientPattern matches a line of CLIENT LIST with a megabyte or more of unsent replies.
var largeClientPattern = regexp.MustCompile(` omem=(\d{7,18}) .*(cmd=[a-z|]{1,30})`)

// readInfoField reads a line of INFO or CLUSTER INFO, or a large client of CLIENT LIST.
func (f *fileReader) readInfoField(q Quote) bool {
	if m := largeClientPattern.FindStringSubmatch(q.Text); m != nil {
		s := f.current(replySource, q, "")
		s.info["omem"], s.infoQuotes["omem"] = m[1], Quote{q.File, q.Line, "… omem=" + m[1] + " … " + m[2]}
		return true
	}
	name, value, ok := strings.Cut(q.Text, ":")
	if !ok || !isWord(name, "_.|-") && !strings.HasPrefix(name, "errorstat_") || strings.HasPrefix(value, " ") {
		return false
	}
	if !infoFieldPattern.MatchString(name) && (f.pasted == nil || len(f.pasted.info) == 0) || templatePattern.MatchString(value) {
		return false
	}
	value, _, _ = strings.Cut(value, " #") // somebody's remark
	value = strings.TrimSpace(value)
	q.Text = name + ":" + value
	if statusFieldPattern.MatchString(name) && !slices.Contains([]string{"ok", "err", "up", "down", "fail"}, value) {
		f.warn([]byte(q.Text), true, nil)
	}
	if value == "" {
		return f.pasted != nil
	}
	once := name
	if name == "module" || strings.HasPrefix(name, "listener") {
		once = ""
	}
	isOfSentinel := strings.HasPrefix(name, "sentinel_") || strings.HasPrefix(name, "master") && strings.HasPrefix(value, "name=")
	if s := f.pasted; s != nil && (isOfSentinel && s.info["role"] != "" || name == "role" && s.info["sentinel_masters"] != "") {
		f.pasted = nil // one section each, of a server and of a sentinel
	}
	s := f.current(replySource, q, once)
	q.Text = quotable(q.Text)
	_, value, _ = strings.Cut(q.Text, ":")
	s.info[name], s.infoQuotes[name] = value, q
	switch {
	case name == "tcp_port":
		s.port = value
	case name == "valkey_version":
		s.version = "Valkey " + value
	case name == "redis_version":
		s.version = cmp.Or(s.version, "Redis "+value)
	case value == "sentinel" && strings.HasSuffix(name, "_mode") || isOfSentinel:
		s.isSentinel = true
	}
	return true
}

// readClusterLine reads a line of CLUSTER NODES or nodes.conf.
func (f *fileReader) readClusterLine(q Quote) bool {
	if strings.HasPrefix(q.Text, "vars currentEpoch ") && f.pasted != nil {
		f.pasted.kind, f.pasted = configSource, nil
		return true
	}
	m := memberPattern.FindStringSubmatch(q.Text)
	if m == nil {
		if f.pasted != nil && len(f.pasted.members) > 0 && len(q.Text) >= 8 && strings.Trim(q.Text[:min(len(q.Text), 40)], "0123456789abcdef") == "" {
			f.pasted.isTrimmed, f.pasted.isUnfiltered = true, false // the line is cut, so a node is missing
		}
		return false
	}
	words := strings.Fields(m[1])
	id, isMasked := words[0], isMaskedID(words[0])
	if isMasked {
		id = fmt.Sprintf("?%d-%d", len(f.in.files), q.Line)
	}
	s := f.current(replySource, q, id)
	s.isTrimmed = s.isTrimmed || isMasked // it doesn't say whose replica a node is
	s.isUnfiltered = s.isUnfiltered || q.Line == 1 || slices.Equal(f.command, []string{"cluster", "nodes"})
	if pong, err := strconv.ParseInt(words[5], 10, 64); err == nil {
		s.lastPong = max(s.lastPong, pong)
	}
	s.memberLines = append(s.memberLines, id+" "+strings.Join(words[1:], " "))
	if addr, rest, ok := strings.Cut(words[1], ","); ok { // the fields after the host name make the line too long to read
		host, _, _ := strings.Cut(rest, ",")
		words[1] = strings.TrimSuffix(addr+","+host, ",")
	}
	q.Text = quotable(strings.Join(words, " "))
	s.members[id] = q
	if strings.Contains(words[2], "myself") {
		s.id, s.idQuote = id, q
	}
	return true
}

// readCheckedNode reads the lines about a node in the output of redis-cli --cluster check. It collects them as a line of CLUSTER NODES.
func (f *fileReader) readCheckedNode(q Quote) bool {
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
		*c = Quote{q.File, q.Line, m[2] + " " + m[3] + " " + map[string]string{"M": "master", "S": "slave"}[m[1]] + " - 0 0 0 connected"}
	}
	return true
}

func (f *fileReader) endCheckedNode() {
	q := f.checked
	if f.checked = (Quote{}); q.Line == 0 || !f.readClusterLine(q) {
		return
	}
	s := f.pasted
	id, _, _ := strings.Cut(lastOf(s.memberLines), " ")
	q.Text = quotable(strings.Join(strings.Fields(strings.Replace(q.Text, " 0 0 0 connected", "", 1)), " "))
	s.members[id], s.isUnfiltered, s.isChecked = q, true, true
	if s.addr == "" && len(s.members) == 1 { // redis-cli begins with the node that it asked
		s.addr = strings.Fields(q.Text)[1]
	}
}

var (
	secretDirective = regexp.MustCompile(`^(requirepass|(master|primary)(auth|user)|user|rename-command|sentinel (auth-|sentinel-|rename-command).*)$`)
	yesNoDirective  = regexp.MustCompile(`^(appendonly|protected-mode|tls-(cluster|replication)|.*-(enabled|coverage|read-only|no-failover|stale-data|bgsave-error))$`)
	keptDirective   = regexp.MustCompile(`^(port|bind|save|include|append(only|fsync|dirname|filename)|maxmemory(-policy|-clients)?|dir|dbfilename|maxclients|timeout|` +
		`stop-writes-on-bgsave-error|proto-max-bulk-len|client-query-buffer-limit|protected-mode|tls-(port|cluster|replication)|` +
		`(replica|slave)of|client-output-buffer-limit|(repl|replica|slave|cluster|min)-[a-z-]+|` +
		`sentinel (monitor|myid|parallel-syncs|[a-z]+(-[a-z]+)+))$`)
)

// readDirective reads a line of redis.conf or sentinel.conf. It keeps only directives that matter for availability.
func (f *fileReader) readDirective(q Quote) bool {
	first, _, hasArgs := strings.Cut(q.Text, " ")
	if first = strings.ToLower(first); !hasArgs || !isWord(first, "-") {
		return false
	}
	isInConfig := f.pasted != nil && f.pasted.kind == configSource
	if isInConfig || strings.HasSuffix(q.File, ".conf") || secretDirective.MatchString(first) || carry.IsPlain(carry.Name(first)) || first == "sentinel" {
		defer f.keepForTwin(configSource, q.Text)
	}
	if !isInConfig && !strings.Contains(first, "-") && !slices.Contains(directivesOfOneWord, first) {
		return false
	}
	q.Text, _, _ = strings.Cut(q.Text, " #")
	if secretDirective.MatchString(first) || strings.Contains(q.Text, "-pass ") {
		if w := &f.in.warnings; len(w.passwords) < 20 {
			w.passwords = appendNew(w.passwords, "config set "+q.Text)
		}
	}
	d, ok := parseSetting(q)
	if templatePattern.MatchString(q.Text) && (!ok || d.Args[0] != Hidden) {
		f.dropTemplate()
		return false
	}
	if f.isTemplate {
		return ok
	}
	if !ok {
		return isInConfig && strings.Count(q.Text, " ") < 5 && q.Text[0] >= 'a'
	}
	once := map[string]string{"port": d.Name, "sentinel myid": d.Name, "sentinel monitor": d.Name + " " + d.Args[0]}[d.Name]
	f.current(configSource, q, once).addSetting(d)
	return true
}

// keepForTwin adds a directive to the source that is being read, or to the next one if that hasn't begun.
func (f *fileReader) keepForTwin(kind sourceKind, line string) {
	if !strings.HasPrefix(line, "user ") && !strings.ContainsAny(line, `"'`) { // there, # begins a hash or is part of a value
		line, _, _ = strings.Cut(line, " #")
	}
	words, _ := resp.SplitArgs(line)
	if d, ok := f.in.filter.Apply(words); ok && (carry.IsKnown(d.Name) || d.Name == "" || d.Args != nil || strings.HasSuffix(f.file.Name, ".conf")) {
		f.directives, f.in.pastedBytes = append(f.directives, d), f.in.pastedBytes+len(line)+100
	}
	if s := f.pasted; s != nil && s.kind == kind {
		s.directives, f.directives = append(s.directives, f.directives...), nil
		if len(words) == 2 && words[0] == "aclfile" {
			s.aclFile = path.Base(words[1])
		}
	}
}

// dropTemplate forgets the configuration that is being read, and ignores its other directives up to the end of its file or fence.
func (f *fileReader) dropTemplate() {
	if s := f.pasted; s != nil && s.kind == configSource {
		f.in.sources = slices.DeleteFunc(f.in.sources, func(o *source) bool { return o == s })
	}
	f.pasted, f.isTemplate = nil, true
}

// valuePattern matches a possible value of a directive that takes a number, a size or a keyword.
var valuePattern = regexp.MustCompile(`^[\w%-]+$`)

var directivesOfOneWord = []string{"port", "bind", "save", "include", "appendonly", "appendfsync", "maxmemory", "replicaof", "slaveof", "sentinel",
	"requirepass", "masterauth", "primaryauth", "masteruser", "primaryuser", "dir", "dbfilename", "appenddirname", "maxclients", "timeout"}

// parseSetting returns false for a directive that doesn't matter, and for prose that begins like one.
func parseSetting(q Quote) (Setting, bool) {
	words, ok := resp.SplitArgs(q.Text)
	if !ok {
		words = strings.Fields(q.Text)
	}
	if len(words) > 2 && strings.EqualFold(words[0], "sentinel") {
		words = append([]string{words[0] + " " + words[1]}, words[2:]...)
	}
	if len(words) < 2 {
		return Setting{}, false
	}
	name, args := stripControls(strings.ToLower(words[0])), words[1:]
	if secretDirective.MatchString(name) {
		q.Text = name + " " + Hidden
		if command := strings.ToUpper(args[0]); name == "rename-command" && slices.Contains(sentinelCommands, command) { // only the new name is secret
			q.Text = name + " " + command + " " + Hidden
		}
		return Setting{name, []string{Hidden}, q}, true
	}
	isNumber := func(i int) bool { return len(args) == i+1 && number([]byte(args[i])) >= 0 }
	switch {
	case !keptDirective.MatchString(name), len(args) > 8, secretPattern.MatchString(strings.Join(args, " ")),
		name == "port" && !isNumber(0), name == "sentinel monitor" && !isNumber(3), strings.HasSuffix(name, "of") && !isNumber(1),
		name == "save" && args[0] != "" && !isNumber(len(args)-1), name == "bind" && !strings.ContainsAny(args[0], ".:*") && len(args) > 1,
		(name == "include" || name == "dir" || strings.HasSuffix(name, "name")) && len(args) > 1, name == "dir" && !strings.ContainsAny(args[0], `./\`),
		(name == "timeout" || name == "maxclients") && !isNumber(0), yesNoDirective.MatchString(name) && (len(args) > 1 || !strings.EqualFold(args[0], "yes") && !strings.EqualFold(args[0], "no")),
		strings.HasSuffix(name, "-timeout") && !isNumber(len(args)-1), strings.HasPrefix(name, "maxmemory") && (len(args) > 1 || !valuePattern.MatchString(args[0])):
		return Setting{}, false
	}
	for i := range args {
		args[i] = quotable(args[i]) // SplitArgs has turned escapes into bytes
	}
	q.Text = quotable(q.Text)
	return Setting{name, args, q}, true
}

func (s *source) addSetting(d Setting) {
	s.settings = append(s.settings, d)
	s.isSentinel = s.isSentinel || strings.HasPrefix(d.Name, "sentinel ")
	switch {
	case d.Name == "port" && d.Args[0] != "0":
		s.port = d.Args[0]
	case d.Name == "sentinel myid" && isID(d.Args[0]):
		s.id, s.idQuote = d.Args[0], d.Quote
	}
}

// readElement reads a line of an array as redis-cli prints it: numbered in a terminal, and one string a line into a pipe.
func (f *fileReader) readElement(q Quote) bool {
	var m []string
	if q.Text != "" && q.Text[0] >= '1' && q.Text[0] <= '9' {
		m = elementPattern.FindStringSubmatch(q.Text)
	}
	switch {
	case m != nil:
		for part := range strings.SplitSeq(m[1], " => ") {
			f.reply = append(f.reply, Quote{q.File, q.Line, strings.Trim(part, `"`)})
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
		return text != "" && !strings.ContainsAny(text, " `") && text != "name" && len(f.reply) < 5 && !strings.Contains(text, "_")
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
	case first == "name" && len(reply) >= 10:
		f.readInstances(reply)
	case first == "master" && len(reply) > 1 && number([]byte(reply[1].Text[:min(9, len(reply[1].Text))])) >= 0:
		f.readInfoField(Quote{reply[0].File, reply[0].Line, "role:master"})
	case first == "slave" && len(reply) == 5 && number([]byte(reply[2].Text)) >= 0:
		link := map[bool]string{true: "up", false: "down"}[reply[3].Text == "connected"]
		for i, field := range []string{"role:slave", "master_host:" + reply[1].Text, "master_port:" + reply[2].Text, "master_link_status:" + link} {
			f.readInfoField(Quote{reply[i].File, reply[i].Line, field})
			if f.pasted != nil {
				name, _, _ := strings.Cut(field, ":")
				f.pasted.infoQuotes[name] = Quote{reply[i].File, reply[i].Line, quotable(reply[i].Text)}
			}
		}
	default:
		for _, q := range reply {
			if !f.readClientError(q) {
				f.file.notUnderstood(q.Line, 1)
			}
		}
	}
}

// readConfigPair reads a name and its value from a reply to CONFIG GET.
func (f *fileReader) readConfigPair(name Quote, value string) {
	if value == "" && secretDirective.MatchString(name.Text) {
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
		q := Quote{name.File, name.Line, name.Text + " " + value}
		if d, ok := parseSetting(q); ok {
			f.current(replySource, q, "").addSetting(d)
		}
		f.keepForTwin(replySource, q.Text)
	}
}

// readInstances reads a reply to SENTINEL MASTERS, MASTER, REPLICAS or SENTINELS.
func (f *fileReader) readInstances(reply []Quote) {
	var all []instance
	for i := 0; i+1 < len(reply); i += 2 {
		name, value := reply[i].Text, reply[i+1]
		if name == "name" {
			all = append(all, instance{fields: map[string]string{}, quotes: map[string]Quote{}})
		}
		last := &all[len(all)-1]
		if name == "quorum" || name == "num-other-sentinels" || name == "num-slaves" {
			last.quotes[name] = Quote{value.File, value.Line, name + " " + quotable(value.Text)}
		}
		if last.fields[name] = quotable(value.Text); name == "flags" {
			last.quote = Quote{value.File, value.Line, last.addr() + " flags " + last.fields[name]}
		}
	}
	for _, in := range all {
		if in.addr() == "" || in.quote.Line == 0 {
			continue
		}
		if in.hasFlag("master") {
			in.master = in.fields["name"]
		} else if len(f.command) == 3 && f.command[0] == "sentinel" && slices.Contains([]string{"sentinels", "replicas", "slaves"}, f.command[1]) {
			in.master = quotable(strings.Trim(f.command[2], `"'`))
		}
		s := f.current(replySource, in.quote, in.master+" "+in.fields["name"])
		s.instances, s.isSentinel = append(s.instances, in), true
	}
}
