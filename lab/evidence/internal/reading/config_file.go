package reading

import (
	"path/filepath"
	"regexp"
	"strings"

	"redislab/lab/base/lists"
	"redislab/lab/base/secret"
	"redislab/lab/evidence/configcheck"
	"redislab/lab/evidence/internal/state"
	"redislab/lab/view"
	"redislab/node/redis/confline"
)

const byteOrderMark = "\ufeff"

var (
	telltaleDirectives = strings.Fields("cluster-enabled replicaof slaveof masterauth requirepass appendonly dbfilename")
	commonDirectives   = strings.Fields("port bind daemonize dir logfile pidfile")
	productPattern     = regexp.MustCompile(`(?i)redis|valkey|sentinel`)
	mayHoldPassword    = regexp.MustCompile(`(?i)pas|aut|auh|req|^\W*user`) // also in a misspelt directive
	firstWordPattern   = regexp.MustCompile(`(sentinel )?[a-z-]+`)
)

// ConfigFile reads a file that was found on the watcher's machine. It returns false for a template, and for the file
// of another program. A bad line is left to the server's parser: see Refusal.
func ConfigFile(path, text string) (state.ConfigFile, bool) {
	f := state.ConfigFile{Path: path, CommentedMaster: commentedMaster(text)}
	for line := range confline.All(strings.TrimPrefix(text, byteOrderMark)) {
		name, args := line.Name(), lists.Map(line.Args(), StripControls)
		switch {
		case len(args) == 0 || args[0] == "=":
			continue
		case line.HasPrefix("vars currentEpoch"), strings.Contains(line.Text, "${"), strings.Contains(line.Text, "{{"):
			return f, false
		case args[0] != "" && (isSecretDirective(name) || secretPattern.MatchString(name)):
			args, line.Text = []string{secret.Hidden}, name+" "+secret.Hidden
		case yesNoDirective.MatchString(name):
			args[0] = strings.ToLower(args[0])
		}
		q := state.NewQuote(path, line.Num, Quotable(line.Text))
		f.Settings = append(f.Settings, state.Setting{Name: name, Args: args, Quote: q})
		f.IsSentinel = f.IsSentinel || line.Words[0] == "sentinel"
	}
	common := len(lists.Filter(commonDirectives, func(name string) bool { return f.Value(name) != "" }))
	hasTelltale := f.IsSentinel || len(f.All(telltaleDirectives...)) > 0
	isNamedForPort := f.Value("port") != "" && strings.Contains(filepath.Base(path), f.Value("port"))
	isNamedForRedis := isNamedForPort || common > 0 && productPattern.MatchString(path)
	return f, hasTelltale || isNamedForRedis || common > 2
}

// commentedMaster returns the first comment that would be a replicaof line with a real address.
func commentedMaster(text string) state.FileLine {
	for i, raw := range strings.Split(text, "\n") {
		raw = strings.TrimSpace(raw)
		rest, isComment := strings.CutPrefix(raw, "#")
		d, _ := parseSetting(rawLine{Text: rest})
		namesMaster := d.Name == "replicaof" || d.Name == "slaveof"
		if isComment && namesMaster && !strings.ContainsAny(d.Args[0], "<[{$") {
			return state.FileLine{Number: i + 1, Shown: Quotable(raw)}
		}
	}
	return state.FileLine{}
}

// CROnlyError stands for the parser's error about a file with CR-only line ends. If such a file begins with a comment,
// the parser has no error: it ignores all settings.
func CROnlyError() view.ConfigError {
	return view.ConfigError{Line: 1, Reason: "Redis reads a file with CR-only line ends as one line: save it with LF"}
}

// Refusal returns the parser's error about a file without any password, or the zero value if no line is to blame.
func Refusal(path string, lines []string, e view.ConfigError) state.Refusal {
	if e.Line < 1 || e.Line > len(lines) {
		return state.Refusal{}
	}
	line := confline.Parse(lines[e.Line-1])
	shown := Quotable(line.Text)
	if mayHoldPassword.MatchString(line.String()) || isSecretDirective(line.Name()) {
		shown = firstWordPattern.FindString(line.Name()) + " " + secret.Hidden
	}
	return state.Refusal{
		FileLine: state.FileLine{Number: e.Line, Shown: shown}, Quote: state.NewQuote(path, e.Line, shown),
		Reason:     Quotable(configcheck.Config{Lines: lines}.Describe(e).Reason),
		HasBOM:     strings.HasPrefix(line.Text, byteOrderMark),
		HasComment: strings.Contains(shown, " #") && e != CROnlyError(),
	}
}
