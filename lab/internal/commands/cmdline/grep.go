package cmdline

import (
	"regexp"
	"strings"

	"redislab/lab/say"
)

// grep is a grep in a pipeline.
type grep struct {
	pattern       *regexp.Regexp
	invert        bool
	before, after int
	hasContext    bool // groups of lines get a separator, even with -A 0
}

// grepOptionPattern matches a word of options: the flags, and then at most one option with a count.
var grepOptionPattern = regexp.MustCompile(`^-([ivE]*)(?:([ABC])(\d*))?$`)

func errGrepUsage() error {
	return say.Errorf("grep takes -i, -v, -E, -A N, -B N, -C N and one valid pattern here",
		"这里的 grep 只接受 -i、-v、-E、-A N、-B N、-C N 和一个有效的模式")
}

// parseGrep reads grep's arguments. As in GNU grep, options may follow the pattern.
func parseGrep(args []string) (stage, error) {
	var flags string
	var patterns []string
	counts := map[string]int{}
	for i := 0; i < len(args); i++ {
		if args[i] == "--" {
			patterns = append(patterns, args[i+1:]...)
			break
		}
		if args[i] == "-" || !strings.HasPrefix(args[i], "-") {
			patterns = append(patterns, args[i])
			continue
		}
		found := grepOptionPattern.FindStringSubmatch(args[i])
		if found == nil {
			return nil, errGrepUsage()
		}
		flags += found[1]
		option, digits := found[2], found[3]
		if option == "" {
			continue
		}
		if digits == "" && i+1 < len(args) {
			i++
			digits = args[i]
		}
		count, ok := parseCount(digits)
		if !ok {
			return nil, errGrepUsage()
		}
		counts[option] = count
	}
	if len(patterns) != 1 {
		return nil, errGrepUsage()
	}
	pattern, err := compileGrep(patterns[0], flags)
	if err != nil {
		return nil, errGrepUsage()
	}
	g := grep{pattern: pattern, invert: strings.Contains(flags, "v"), hasContext: len(counts) > 0}
	g.before, g.after = contextOf(counts, "B"), contextOf(counts, "A")
	return g, nil
}

// contextOf returns the count of -A or -B, or else that of -C.
func contextOf(counts map[string]int, option string) int {
	if count, ok := counts[option]; ok {
		return count
	}
	return counts["C"]
}

func compileGrep(text, flags string) (*regexp.Regexp, error) {
	if !strings.Contains(flags, "E") { // in a basic expression, the backslash makes these characters special
		swaps := []string{`\\`, `\\`}
		for _, c := range strings.Split("|+?(){}", "") {
			swaps = append(swaps, `\`+c, c, c, `\`+c)
		}
		text = strings.NewReplacer(swaps...).Replace(text)
	}
	if strings.Contains(flags, "i") {
		text = "(?i)" + text
	}
	return regexp.Compile(text)
}

func (g grep) start(emit func(string)) stageRun {
	return &grepRun{grep: g, emit: emit, held: lastLines{limit: g.before}}
}

type grepRun struct {
	grep
	emit    func(string)
	held    lastLines // since the last line that was passed on
	skipped int       // how many those are, including the ones that are no longer held
	owed    int       // lines of context after the last match
	matched bool
}

func (r *grepRun) add(line string) {
	switch {
	case r.pattern.MatchString(line) != r.invert:
		if r.hasContext && r.matched && r.skipped > len(r.held.lines) {
			r.emit("--")
		}
		r.held.drain(r.emit)
		r.emit(line)
		r.matched, r.skipped, r.owed = true, 0, r.after
	case r.owed > 0:
		r.emit(line)
		r.owed--
	default:
		r.held.add(line)
		r.skipped++
	}
}

func (r *grepRun) isDone() bool { return false }

func (r *grepRun) end() bool { return r.matched }
