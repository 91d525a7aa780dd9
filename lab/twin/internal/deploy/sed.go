package deploy

import (
	"fmt"
	"regexp"
	"slices"
	"strings"
)

// sedCommand is a command of a sed script.
type sedCommand struct {
	address *regexp.Regexp // nil for any line
	line    int            // 0 for any line, and -1 for the last
	verb    byte           // one of sdpaic
	old     *regexp.Regexp
	text    string // for s, a template as in package regexp
	flags   string
}

var (
	sedLineAddress = regexp.MustCompile(`^(\d+|\$)`)
	sedFlags       = regexp.MustCompile(`^(?:[pI]g|g?[pI]?)`)
	sedTextStart   = regexp.MustCompile(`^ *(?:\\\n?)?`)
	sedEnd         = regexp.MustCompile(`^ *(?:[;\n]|$)`)
	sedGroup       = regexp.MustCompile(`\$\{(\d)\}`)
	sedEscape      = regexp.MustCompile(`(?s)\\.|&|\$`)

	// perlSyntax finds what Go takes for a flag, a lazy repetition or a literal, and sed doesn't.
	perlSyntax = regexp.MustCompile(`(?:^|[^\\])(?:[(*+?}]\?|\{[,}]|\{\d*,?\d*(?:[^\d,}]|$))|^\^[*+?]`)
	posixToken = regexp.MustCompile(`(?s)\[\^?\]?(?:\[:\w+:\]|[^\]])*\]|\\.|.`)
)

// posixRegexp returns a basic or extended regular expression in Go's syntax, or nil if it has no equivalent.
func posixRegexp(expr string, isExtended, ignoresCase bool) *regexp.Regexp {
	tokens := posixToken.FindAllString(expr, -1)
	for i, token := range tokens {
		switch {
		case !plainToken.MatchString(token):
			return nil
		case isExtended, len(token) > 2:
		case token == "^" && i > 0 && !oneOf(tokens[i-1], "( |"):
			tokens[i] = `\^`
		case len(token) == 2 && token[0] == '\\' && strings.Contains("(){}+?|", token[1:]):
			tokens[i] = token[1:]
		case strings.Contains("(){}+?|", token), token == "$" && i < len(tokens)-1 && !oneOf(tokens[i+1], `\) \|`):
			tokens[i] = `\` + token
		}
	}
	source, flags := strings.Join(tokens, ""), "(?s)"
	if ignoresCase {
		flags = "(?si)"
	}
	if perlSyntax.MatchString(source) {
		return nil
	}
	re, err := regexp.Compile(flags + source)
	if err != nil {
		return nil
	}
	re.Longest()
	return re
}

// cutDelimited returns the text up to the next delimiter that isn't escaped, and the rest.
func cutDelimited(text string, delimiter byte) (part, rest string, ok bool) {
	for i := 0; i < len(text); i++ {
		if text[i] == '\\' {
			i++
		} else if text[i] == delimiter {
			return text[:i], text[i+1:], true
		}
	}
	return "", "", false
}

// parseSed returns the commands of a script, and whether all of them are understood.
func parseSed(script string, isExtended bool) (commands []sedCommand, ok bool) {
	for {
		if script = strings.TrimLeft(script, "; \t\n"); script == "" {
			return commands, true
		}
		var c sedCommand
		if line := sedLineAddress.FindString(script); line != "" {
			c.line, script = number(line), script[len(line):]
			if c.line == 0 {
				return nil, false
			}
		} else if script[0] == '/' {
			expr, rest, _ := cutDelimited(script[1:], '/')
			if c.address, script = posixRegexp(expr, isExtended, false), rest; c.address == nil || expr == "" {
				return nil, false
			}
		}
		if script = strings.TrimLeft(script, " "); script == "" {
			return nil, false
		}
		switch c.verb, script = script[0], script[1:]; c.verb {
		case 'd', 'p':
		case 'a', 'i', 'c':
			c.text, script, _ = strings.Cut(sedTextStart.ReplaceAllString(script, ""), "\n")
			if !plainSedText.MatchString(c.text) {
				return nil, false
			}
			c.text, script = strings.ReplaceAll(c.text, `\n`, "\n"), "\n"+script
		case 's':
			if script, ok = c.parseSubstitution(script, isExtended); !ok {
				return nil, false
			}
		default:
			return nil, false
		}
		if !sedEnd.MatchString(script) {
			return nil, false
		}
		commands = append(commands, c)
	}
}

func (c *sedCommand) parseSubstitution(script string, isExtended bool) (rest string, ok bool) {
	if script == "" {
		return "", false
	}
	expr, rest, _ := cutDelimited(script[1:], script[0])
	text, rest, ok := cutDelimited(rest, script[0])
	c.flags = sedFlags.FindString(rest)
	c.old = posixRegexp(expr, isExtended, strings.Contains(c.flags, "I"))
	c.text = sedEscape.ReplaceAllStringFunc(text, func(escape string) string {
		switch last := escape[len(escape)-1:]; {
		case escape == "&":
			return "${0}"
		case last == "$":
			return "$$"
		case last == "n":
			return "\n"
		case last == "t":
			return "\t"
		case number(last) >= 0:
			return "${" + last + "}"
		default:
			return last
		}
	})
	hasEscapedDelimiter := script[0] != '/' && strings.Contains(expr, `\`+script[:1])
	if !ok || c.old == nil || expr == "" || hasEscapedDelimiter || !plainReplacement.MatchString(text) {
		return "", false
	}
	isMissing := func(group []string) bool { return number(group[1]) > c.old.NumSubexp() }
	return rest[len(c.flags):], !slices.ContainsFunc(sedGroup.FindAllStringSubmatch(c.text, -1), isMissing)
}

// sed follows substitutions, deletions and insertions of lines.
func (s shell) sed(args []string) (string, outcome) {
	var scripts, files []string
	flags, backup := "", ""
	for i, arg := range args {
		switch {
		case i > 0 && isFlag(args[i-1]) && strings.HasSuffix(args[i-1], "e") && !strings.Contains(args[i-1], "i"):
			scripts = append(scripts, arg)
		case plainSedFlag.MatchString(arg):
			letters, _, _ := strings.Cut(arg, ".")
			flags, backup = flags+letters, backup+arg[len(letters):]
		case isFlag(arg):
			s.unsupported(fmt.Sprintf("sed %.3s", arg))
		default:
			files = append(files, arg)
		}
	}
	if scripts == nil && files != nil {
		scripts, files = files[:1], files[1:]
	}
	script := strings.Join(scripts, "\n")
	commands, ok := parseSed(script, strings.ContainsAny(flags, "Er"))
	isInPlace, isQuiet := strings.Contains(flags, "i"), strings.Contains(flags, "n")
	onlyPrints := !isInPlace && printingSed.MatchString(script)
	switch {
	case onlyPrints && (!ok || len(files) > 1):
		s.takeInput()
		return s.skip("sed")
	case !ok || scripts == nil || isInPlace && len(files) == 0 || !isInPlace && len(files) > 1:
		s.unsupported("sed")
		return "", unknown
	case !isInPlace:
		text, status := s.cat(files)
		if hasUnknownLines(text) && len(files) == 0 {
			return outputOf("sed"), status
		}
		s.hasExitCode = s.hasExitCode || status == failed
		out, _ := s.runSed(commands, text, isQuiet)
		return out, status
	}
	status := succeeded
	for _, file := range files {
		if backup != "" {
			s.copyFile(file, file+backup, false)
		}
		text, _ := s.runSed(commands, s.readFile(file), isQuiet)
		_, touched := s.runSed(commands, text, isQuiet)
		status = status.and(s.editInPlace(file, text, configuresRedis.MatchString(touched)))
	}
	return "", status
}

// runSed returns the output of commands, and the lines of it that they have written.
func (s shell) runSed(commands []sedCommand, text string, isQuiet bool) (out, touched string) {
	var all, changed []string
	lines := linesOf(text)
	lacksLineEnd := false // sed leaves the last line without one, unless it prints something after that line
	for i, line := range lines {
		var after []string
		isShown, isUnended := !isQuiet, i == len(lines)-1 && !strings.HasSuffix(text, "\n")
		show := func(text string, isUnended bool) {
			all, lacksLineEnd = append(all, s.expanded(text)), isUnended
		}
		if hasUnknownLines(line) {
			return commandOutput.FindString(line), ""
		}
	script:
		for _, c := range commands {
			if s.reread(line + "\n"); s.Refusal != nil {
				return "", ""
			}
			if c.address != nil && !c.address.MatchString(line) || c.line > 0 && c.line != i+1 || c.line < 0 && i < len(lines)-1 {
				continue
			}
			switch c.verb {
			case 's':
				if c.old.MatchString(line) {
					line = s.substituteIn(line, c)
					changed = append(changed, line)
					if strings.Contains(c.flags, "p") {
						show(line, isUnended)
					}
				}
			case 'p':
				show(line, isUnended)
			case 'a':
				after, changed = append(after, c.text), append(changed, c.text)
			case 'i', 'c':
				show(c.text, false)
				changed = append(changed, c.text)
			}
			if c.verb == 'd' || c.verb == 'c' {
				isShown = false
				break script
			}
		}
		if isShown {
			show(line, isUnended)
		}
		for _, text := range after {
			show(text, false)
		}
	}
	out = s.checked(joinLines(all), nil)
	if lacksLineEnd {
		out = strings.TrimSuffix(out, "\n")
	}
	return out, joinLines(changed)
}

func (s shell) substituteIn(line string, c sedCommand) string {
	limit := 1
	if strings.Contains(c.flags, "g") {
		limit = -1
	}
	var out []byte
	end := 0
	for _, match := range c.old.FindAllStringSubmatchIndex(line, limit) {
		if !s.spend(len(c.text) + strings.Count(c.text, "${")*(match[1]-match[0])) {
			return ""
		}
		out = c.old.ExpandString(append(out, line[end:match[0]]...), c.text, line, match)
		end = match[1]
	}
	return string(out) + line[end:]
}
