package reading

import (
	"path"
	"regexp"
	"slices"
	"strings"

	"redislab/lab/base/secret"
	"redislab/lab/evidence/carry"
	"redislab/lab/evidence/internal/address"
	"redislab/lab/evidence/internal/state"
	"redislab/node/redis/confline"
)

var (
	yesNoDirective = regexp.MustCompile(`^(appendonly|protected-mode|tls-(cluster|replication)|.*-(enabled|coverage|` +
		`read-only|no-failover|stale-data|bgsave-error))$`)
	keptFamily = regexp.MustCompile(`^((repl|replica|slave|cluster|min)-[a-z-]+|` +
		`sentinel (monitor|myid|[a-z]+(-[a-z]+)+))$`)
)

// isSecretDirective reports whether a directive's arguments may hold a password.
func isSecretDirective(name string) bool {
	switch name {
	case "requirepass", "masterauth", "masteruser", "primaryauth", "primaryuser", "user", "rename-command":
		return true
	}
	return strings.HasPrefix(name, "sentinel auth-") || strings.HasPrefix(name, "sentinel sentinel-") ||
		strings.HasPrefix(name, "sentinel rename-command")
}

// isKeptDirective reports whether a directive matters for availability.
func isKeptDirective(name string) bool {
	switch name {
	case "port", "bind", "save", "include", "appendonly", "appendfsync", "appenddirname", "appendfilename",
		"maxmemory", "maxmemory-policy", "maxmemory-clients", "dir", "dbfilename", "maxclients", "timeout",
		"stop-writes-on-bgsave-error", "proto-max-bulk-len", "client-query-buffer-limit", "protected-mode",
		"tls-port", "tls-cluster", "tls-replication", "replicaof", "slaveof", "client-output-buffer-limit":
		return true
	}
	return keptFamily.MatchString(name)
}

// readDirective reads a line of redis.conf or sentinel.conf. It keeps only directives that matter for availability.
func (f *fileReader) readDirective(q rawLine) bool {
	line := splitPasted(q.Text)
	if !looksLikeDirective(line) {
		return false
	}
	first := line.Words[0]
	isInConfig, isConfFile := f.isInConfig(), strings.HasSuffix(q.File, ".conf")
	if isInConfig || isConfFile || isSecretDirective(first) ||
		carry.IsPlain(carry.Name(first)) || first == "sentinel" {
		defer f.keepForTwin(state.ConfigSource, line)
	}
	if !isInConfig && !strings.Contains(first, "-") && !slices.Contains(directivesOfOneWord, first) {
		return false
	}
	q.Text = line.Text
	hasPassword := isSecretDirective(first) || strings.HasSuffix(line.Name(), "-pass")
	w := &f.in.warnings
	if hasPassword && len(w.passwords) < 20 {
		w.passwords = state.AppendNew(w.passwords, "config set "+confline.Line{Words: line.Words}.String())
	}
	d, ok := parseSetting(q)
	if templatePattern.MatchString(q.Text) && (!ok || d.Args[0] != secret.Hidden) {
		f.dropTemplate()
		return false
	}
	if f.isTemplate {
		return ok
	}
	if !ok {
		isShortAndLower := len(line.Words) <= 5 && q.Text[0] >= 'a'
		isKnown := carry.IsKnown(first) && (isConfFile || len(line.Words) == 2)
		return isInConfig && line.Quotes == confline.Balanced && (isShortAndLower || isKnown)
	}
	if line.Quotes == confline.Unbalanced { // the setting is only a guess
		f.file.AddNotUnderstood(q.Line, 1)
	}
	once := map[string]string{"port": d.Name, "sentinel myid": d.Name,
		"sentinel monitor": d.Name + " " + d.Args[0]}[d.Name]
	f.current(state.ConfigSource, q, once).addSetting(d)
	return true
}

func (f *fileReader) isInConfig() bool { return f.pasted != nil && f.pasted.Kind == state.ConfigSource }

// looksLikeDirective reports whether a line has a name and arguments, and isn't a field of JSON or the like.
func looksLikeDirective(line confline.Line) bool {
	if len(line.Words) < 2 || !isWord(line.Words[0], "-") {
		return false
	}
	isQuoted := strings.IndexAny(line.Text, `"'`) == 0
	return !isQuoted || !slices.Contains([]string{":", "=", "=>"}, line.Words[1])
}

// splitPasted splits a line without the remark that somebody may have added to a paste. In a whole file, the server's
// parser refuses such a remark. A password or a hash may begin with # too.
func splitPasted(text string) confline.Line {
	const maxTries = 8
	parts := strings.SplitN(text, " #", maxTries)
	for i := 1; i < len(parts); i++ {
		line := confline.Parse(strings.Join(parts[:i], " #"))
		minArgs := 1
		if line.Name() == "sentinel auth-pass" || line.Name() == "rename-command" {
			minArgs = 2
		}
		if line.Quotes == confline.Balanced && len(line.Args()) >= minArgs && line.Name() != "user" {
			return line
		}
	}
	return confline.Parse(text)
}

// keepForTwin adds a directive to the source that is being read, or to the next one if that hasn't begun.
func (f *fileReader) keepForTwin(kind state.SourceKind, line confline.Line) {
	if kind == state.ReplySource && line.Quotes != confline.Balanced { // the quote is a part of the value
		return
	}
	words := line.Fields()
	if d, ok := f.in.filter.Apply(words); ok &&
		(carry.IsKnown(d.Name) || d.Name == "" || d.Args != nil || strings.HasSuffix(f.file.Name, ".conf")) {
		f.directives, f.in.pastedBytes = append(f.directives, d), f.in.pastedBytes+len(line.Text)+100
	}
	if s := f.pasted; s != nil && s.Kind == kind {
		s.Directives, f.directives = append(s.Directives, f.directives...), nil
		if len(words) == 2 && words[0] == "aclfile" {
			s.aclFile = path.Base(words[1])
		}
	}
}

// dropTemplate forgets the configuration that is being read, and ignores its other directives up to the end of its file
// or fence.
func (f *fileReader) dropTemplate() {
	if s := f.pasted; s != nil && s.Kind == state.ConfigSource {
		f.in.sources = slices.DeleteFunc(f.in.sources, func(o *rawSource) bool { return o == s })
	}
	f.pasted, f.isTemplate = nil, true
}

// valuePattern matches a possible value of a directive that takes a number, a size or a keyword.
var valuePattern = regexp.MustCompile(`^[\w%-]+$`)

var directivesOfOneWord = []string{"port", "bind", "save", "include", "appendonly", "appendfsync", "maxmemory",
	"replicaof", "slaveof", "sentinel",
	"requirepass", "masterauth", "primaryauth", "masteruser", "primaryuser", "dir", "dbfilename", "appenddirname",
	"maxclients", "timeout"}

// sentinelCommands are those without which a sentinel can't promote a replica.
var sentinelCommands = []string{"CONFIG", "SLAVEOF", "CLIENT", "MULTI", "EXEC", "INFO"}

// parseSetting returns false for a directive that doesn't matter, and for prose that begins like one.
func parseSetting(q rawLine) (state.Setting, bool) {
	line := confline.Parse(q.Text)
	name, args := StripControls(line.Name()), line.Args()
	if len(args) == 0 {
		return state.Setting{}, false
	}
	if isSecretDirective(name) {
		d := state.Setting{Name: name, Args: []string{secret.Hidden}, Quote: q.quotedAs(name + " " + secret.Hidden)}
		command := strings.ToUpper(args[0])
		if name == "rename-command" && slices.Contains(sentinelCommands, command) { // only the new name is secret
			d.Renamed, d.Quote = command, q.quotedAs(name+" "+command+" "+secret.Hidden)
		}
		return d, true
	}
	isNumber := func(i int) bool { return len(args) == i+1 && state.Number([]byte(args[i])) >= 0 }
	switch {
	case !isKeptDirective(name), len(args) > 8, hasSecret(strings.Join(args, " ")),
		name == "port" && !isNumber(0), name == "sentinel monitor" && !isNumber(3),
		strings.HasSuffix(name, "of") && !isNumber(1),
		name == "save" && args[0] != "" && !isNumber(len(args)-1),
		name == "bind" && !strings.ContainsAny(args[0], ".:*") && len(args) > 1,
		(name == "include" || name == "dir" || strings.HasSuffix(name, "name")) && len(args) > 1,
		name == "dir" && !strings.ContainsAny(args[0], `./\`),
		(name == "timeout" || name == "maxclients") && !isNumber(0), yesNoDirective.MatchString(name) &&
			(len(args) > 1 || !strings.EqualFold(args[0], "yes") && !strings.EqualFold(args[0], "no")),
		strings.HasSuffix(name, "-timeout") && !isNumber(len(args)-1),
		strings.HasPrefix(name, "maxmemory") && (len(args) > 1 || !valuePattern.MatchString(args[0])):
		return state.Setting{}, false
	}
	for i := range args {
		args[i] = Quotable(args[i]) // escapes have become bytes
	}
	if yesNoDirective.MatchString(name) {
		args[0] = strings.ToLower(args[0])
	}
	return state.Setting{Name: name, Args: args, Quote: q.quotedAs(Quotable(q.Text))}, true
}

func (s *rawSource) addSetting(d state.Setting) {
	s.Settings = append(s.Settings, d)
	s.IsSentinel = s.IsSentinel || strings.HasPrefix(d.Name, "sentinel ")
	switch {
	case d.Name == "port" && d.Args[0] != "0":
		s.Port = d.Args[0]
	case d.Name == "sentinel myid" && address.IsID(d.Args[0]):
		s.ID, s.IDQuote = d.Args[0], d.Quote
	}
}
