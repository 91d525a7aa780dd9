package deploy

import (
	"cmp"
	"path"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"mvdan.cc/sh/v3/expand"

	"redislab/lab/base/lists"
)

var (
	echoFlags    = regexp.MustCompile(`^-[neE]+$`)
	formatVerb   = regexp.MustCompile(`%.`)
	envReference = regexp.MustCompile(`\$(?:\{(\w+)\}|([A-Za-z_]\w*))`)
	lineCount    = regexp.MustCompile(`^-(?:n ?)?(\+?)(\d+)$`)
	cutOptions   = regexp.MustCompile(`^(?:-d ?(.) )?-f ?(\d+)(-?)(?: -d ?(.))?$`)
	awkProgram   = regexp.MustCompile(`^(?:-F ?(\S+| ) )?\s*(?:/([^/]+)/|NR ?== ?(\d+)|(END))?` +
		`\s*\{\s*print((?:\s*(?:\$(?:\d+|NF)|"[^"\\]*"|,))+)\s*;?\s*(exit)?;?\s*\}\s*$`)
	awkItem = regexp.MustCompile(`\$(?:\d+|NF)|"[^"]*"|,`)
)

// printer follows a command that only prints.
func (s shell) printer(name string, args []string) (out string, status outcome, ok bool) {
	switch {
	case name == "echo":
		out = s.echo(args)
	case name == "printf" && len(args) > 0 && args[0] != "-v":
		if !isPlainPrintf(args[0], args[1:]) || slices.ContainsFunc(args, uncomputedOutput.MatchString) {
			out, status = s.skipPrintf(args)
			return out, status, true
		}
		out = outputOf(name)
		if plainEscapes.MatchString(args[0]) {
			out = s.printf(args[0], args[1:])
		}
	case name == "yes":
		out = cmp.Or(strings.Join(args, " "), "y") + "\n"
	case name == "seq":
		out = s.seq(args)
	case name == "pwd":
		out = s.workdir + "\n"
	case name == "dirname" && len(args) == 1 && !strings.HasSuffix(args[0], "/"):
		out = path.Dir(args[0]) + "\n"
	case name == "basename" && len(args) == 1 && args[0] != "":
		out = path.Base(args[0]) + "\n"
	case name == "id" && slices.Equal(args, []string{"-u"}) && s.isRoot() && !s.image.isBitnami:
		out = "0\n"
	case name == "id" && slices.Equal(args, []string{"-u"}) && oneOf(s.user, "redis valkey"):
		out = "999\n"
	case name == "mktemp" && len(args) == 0:
		out = "/tmp/tmp." + strconv.Itoa(s.steps) + "\n"
	case oneOf(name, "id expr printenv") || name == "env" && len(args) == 0:
		out = outputOf(name)
	default:
		return "", unknown, false
	}
	return out, succeeded, true
}

func (s shell) echo(args []string) string {
	flags := ""
	if s.dialect == dash && len(args) > 0 && args[0] == "-n" {
		flags, args = args[0], args[1:]
	}
	for s.dialect != dash && len(args) > 0 && echoFlags.MatchString(args[0]) {
		flags, args = flags+args[0], args[1:]
	}
	line := strings.Join(args, " ")
	if s.dialect == dash || strings.LastIndex(flags, "e") > strings.LastIndex(flags, "E") {
		if !plainEscapes.MatchString(line) {
			return outputOf("echo")
		}
		line = s.printf(strings.ReplaceAll(line, "%", "%%"), []string{})
	}
	if strings.Contains(flags, "n") {
		return line
	}
	return line + "\n"
}

func isPlainPrintf(format string, args []string) bool {
	verbs := formatVerb.FindAllString(strings.ReplaceAll(format, "%%", ""), -1)
	for i, arg := range args {
		isNumber := verbs != nil && verbs[i%len(verbs)] == "%d"
		if isNumber && !isUnknown(arg) && !plainNumber.MatchString(arg) {
			return false
		}
	}
	return plainFormat.MatchString(format)
}

func (s shell) printf(format string, args []string) string {
	if i := slices.IndexFunc(args, isUnknown); i >= 0 && strings.Contains(format, "%d") {
		return args[i]
	}
	var parts []string
	for {
		text, used, err := expand.Format(s.config(), format, args)
		parts, args = append(parts, s.expanded(s.checked(text, err))), args[used:]
		if used == 0 || len(args) == 0 || !s.spend(len(format)) || s.Refusal != nil {
			return strings.Join(parts, "")
		}
	}
}

func (s shell) seq(args []string) string {
	bounds := lists.Map(args, number)
	if len(bounds) == 0 || len(bounds) > 2 || slices.Min(bounds) < 0 {
		return outputOf("seq")
	}
	bounds = lists.Tail(append([]int{1}, bounds...), 2)
	var out strings.Builder
	for i := bounds[0]; i <= bounds[1] && s.spend(0); i++ {
		out.WriteString(strconv.Itoa(i) + "\n")
	}
	return out.String()
}

// filter follows a command that reads text and prints text. What it doesn't understand prints an unknown text.
func (s shell) filter(name string, args []string) (out string, status outcome, ok bool) {
	line := strings.Join(args, " ")
	switch name {
	case "cat":
		out, status = s.cat(operands(args))
		return out, status, true
	case "sed":
		out, status = s.sed(args)
		return out, status, true
	case "grep", "egrep":
		out, status = s.grep(name == "egrep", args)
		return out, status, true
	case "envsubst":
		return s.envsubst(line), succeeded, true
	case "awk", "xargs":
		if line == "" || awkProgram.MatchString(line) {
			break
		}
		if name == "xargs" || isUnknown(line) || awkEffect.MatchString(line) {
			return "", unknown, false
		}
		s.takeInput()
		out, status = s.skip(name)
		return out, status, true
	case "uniq":
		if len(operands(args)) > 0 {
			return "", unknown, false
		}
	case "head", "tail", "cut", "tr", "sort", "wc", "paste", "base64", "column":
	default:
		return "", unknown, false
	}
	input := s.takeInput()
	if isUnknown(input + line) {
		return unsetVariable.FindString(input + line), succeeded, true
	}
	if out, ok = transform(name, args, input); !ok {
		out = outputOf(name)
	}
	return out, succeeded, true
}

func (s shell) cat(files []string) (out string, status outcome) {
	if len(files) == 0 {
		return s.takeInput(), succeeded
	}
	for _, file := range files {
		switch {
		case s.isAbsent(file):
			s.use(file, false)
			status = failed
		case !s.exists(file) && (imageFile.MatchString(file) || s.isUnsure):
			out += outputOf("cat")
		default:
			out = s.checked(out+s.readFile(file), nil)
		}
	}
	return out, status
}

// envsubst replaces the exported variables in the standard input, or only those that the format names.
func (s shell) envsubst(format string) string {
	name := func(use string) string { return envReference.ReplaceAllString(use, "$1$2") }
	only := lists.Map(envReference.FindAllString(format, -1), name)
	return envReference.ReplaceAllStringFunc(s.takeInput(), func(use string) string {
		if format != "" && !slices.Contains(only, name(use)) {
			return use
		}
		return s.expanded(s.env[name(use)])
	})
}

func (s shell) grep(isExtended bool, args []string) (string, outcome) {
	flags, words := flagLetters(args), operands(args)
	if len(words) == 0 || len(words) > 2 || len(words) == 2 && !s.exists(words[1]) {
		return outputOf("grep"), unknown
	}
	text, expr := "", words[0]
	if len(words) == 2 {
		text = s.readFile(words[1])
	} else {
		text = s.takeInput()
	}
	if strings.Contains(flags, "F") {
		expr, isExtended = regexp.QuoteMeta(expr), true
	}
	re := posixRegexp(expr, isExtended || strings.Contains(flags, "E"), strings.Contains(flags, "i"))
	if isUnknown(expr) || len(words) == 1 && isUnknown(text) || hasUnknownLines(text) {
		return cmp.Or(unsetVariable.FindString(text), outputOf("grep")), unknown
	}
	isInverted, isPartial := strings.Contains(flags, "v"), strings.Contains(flags, "o")
	if re == nil || strings.Trim(flags, grepFlags) != "" || isPartial && (isInverted || re.MatchString("")) {
		if !isLive(text) {
			return s.skip("grep")
		}
		return outputOf("grep"), unknown
	}
	var found []string
	for _, line := range linesOf(text) {
		if isPartial {
			found = append(found, re.FindAllString(line, -1)...)
		} else if re.MatchString(line) != isInverted {
			found = append(found, line)
		}
	}
	status := judge(found != nil, text)
	if len(words) == 2 {
		if status = certainly(found != nil); found == nil && !s.written[s.abs(words[1])].isRenewed {
			status = failedOnce
		}
	}
	if strings.Contains(flags, "q") {
		found = nil
	}
	return joinLines(found), status
}

// hasUnknownLines reports whether a text has a placeholder that may stand for whole lines.
func hasUnknownLines(text string) bool {
	return commandOutput.MatchString(commentLine.ReplaceAllString(text, ""))
}

func linesOf(text string) []string {
	if text == "" {
		return nil
	}
	return strings.Split(strings.TrimSuffix(text, "\n"), "\n")
}

func joinLines(lines []string) string {
	if len(lines) == 0 {
		return ""
	}
	return strings.Join(lines, "\n") + "\n"
}

// transform returns the output of a simple filter, and whether its arguments are understood.
func transform(name string, args []string, text string) (string, bool) {
	line, lines := strings.Join(args, " "), linesOf(text)
	isWhole := text == "" || strings.HasSuffix(text, "\n")
	if oneOf(name, "head tail") && !isWhole || name == "xargs" && strings.ContainsAny(text, `"'\`) {
		return "", false
	}
	switch count, cut := lineCount.FindStringSubmatch(line), cutOptions.FindStringSubmatch(line); {
	case name == "head" && count != nil && count[1] == "":
		return joinLines(lines[:min(max(number(count[2]), 0), len(lines))]), true
	case name == "tail" && count != nil && count[1] == "+":
		return joinLines(lines[min(max(number(count[2])-1, 0), len(lines)):]), true
	case name == "tail" && count != nil:
		return joinLines(lists.Tail(lines, max(number(count[2]), 0))), true
	case name == "cut" && cut != nil && number(cut[2]) > 0:
		return joinLines(lists.Map(lines, func(line string) string {
			return cutField(line, cmp.Or(cut[1], cut[4], "\t"), number(cut[2]), cut[3] != "")
		})), true
	case name == "tr" && len(args) == 2:
		return translate(args[0], args[1], text)
	case name == "xargs":
		return strings.Join(strings.Fields(text), " ") + "\n", true
	case name == "awk":
		return awk(line, lines)
	case name == "wc" && oneOf(line, "-l -w") && !isLive(text):
		return strconv.Itoa(map[string]int{"-l": strings.Count(text, "\n"), "-w": len(strings.Fields(text))}[line]) + "\n", true
	case name == "uniq" && line == "", name == "sort" && line == "-u" && len(slices.Compact(slices.Clone(lines))) == 1:
		return joinLines(slices.Compact(lines)), true
	}
	return "", false
}

func cutField(line, delimiter string, n int, withRest bool) string {
	fields := strings.Split(line, delimiter)
	switch {
	case len(fields) == 1:
		return line
	case n > len(fields):
		return ""
	case withRest:
		return strings.Join(fields[n-1:], delimiter)
	}
	return fields[n-1]
}

// translate follows tr, if it deletes characters or replaces them by one.
func translate(first, second, text string) (string, bool) {
	unescape := strings.NewReplacer(`\n`, "\n", `\r`, "\r", `\t`, "\t", "[:space:]", " \t\r\n").Replace
	from, to := unescape(first), unescape(second)
	if first == "-d" {
		from, to = to, ""
	}
	isSet := len(from) > 1 && strings.ContainsAny(from, `-[\`)
	if len(to) > 1 || isSet || second == "" {
		return "", false
	}
	for _, r := range from {
		text = strings.ReplaceAll(text, string(r), to)
	}
	return text, true
}

// awk follows a program that prints columns of some lines.
func awk(args string, lines []string) (string, bool) {
	m := awkProgram.FindStringSubmatch(args)
	if m == nil {
		return "", false
	}
	separator, row, isLast, items, exits := m[1], m[3], m[4] != "", awkItem.FindAllString(m[5], -1), m[6] != ""
	filter, split := posixRegexp(m[2], true, false), posixRegexp(separator, true, false)
	if len(separator) == 1 {
		split = regexp.MustCompile(regexp.QuoteMeta(strings.ToValidUTF8(separator, "")))
	}
	if filter == nil || split == nil || len(items) > maxDepth {
		return "", false
	}
	var out []string
	for i, line := range lines {
		if !filter.MatchString(line) || row != "" && number(row) != i+1 || isLast && i < len(lines)-1 || exits && out != nil {
			continue
		}
		columns := append([]string{line}, strings.Fields(line)...)
		if strings.TrimSpace(separator) != "" {
			columns = append(columns[:1], split.Split(line, -1)...)
		}
		out = append(out, strings.Join(lists.Map(items, func(item string) string { return awkValue(item, columns) }), ""))
	}
	return joinLines(out), true
}

func awkValue(item string, columns []string) string {
	switch n := number(item[1:]); {
	case item == ",":
		return " "
	case item == "$NF":
		return columns[len(columns)-1]
	case item[0] == '"':
		return strings.Trim(item, `"`)
	case n >= 0 && n < len(columns):
		return columns[n]
	}
	return ""
}
