package console

import (
	"regexp"
	"slices"
	"strings"
	"unicode/utf8"

	"mvdan.cc/sh/v3/syntax"

	"redislab/lab/commands"
)

// maxCommandLines limits the lines of one command, because all of them are parsed again with each new one.
const maxCommandLines = 1000

var (
	// continuationPromptPattern matches what sh and zsh show before a command's further lines.
	continuationPromptPattern = regexp.MustCompile(`^(?:d?quote|pipe|for|heredoc)?>(?: |$)`)
	// foreignShellPattern matches lines for a shell that the lab doesn't run. Their further lines must not run either.
	foreignShellPattern = regexp.MustCompile(`^(?:while|until|docker\S*|podman|kubectl|ssh|valkey-\S+|if \S.*;)\s`)
)

// commandLines are the lines of one command, as they were entered.
type commandLines []string

// with returns the lines and one more. If the first one was copied with its prompt, so was the new one.
func (c commandLines) with(line string) commandLines {
	if len(c) > 0 {
		first := strings.TrimSpace(c[0])
		if _, hasShellPrompt := commands.CutShellPrompt(first); hasShellPrompt || hasNodePrompt(first) {
			line = continuationPromptPattern.ReplaceAllString(line, "")
		}
	}
	return append(slices.Clip(c), line)
}

func (c commandLines) String() string { return strings.Join(c, "\n") }

func (c commandLines) isTooLong() bool {
	return len(c) > maxCommandLines || utf8.RuneCountInString(c.String()) > maxInputLen
}

// join returns the lines as one command, and reports whether that is complete. Only quotes keep their line breaks.
func (m Model) join(lines commandLines) (command string, isComplete bool) {
	first, text := strings.TrimSpace(lines[0]), lines.String()
	body := m.address(m.readLine(first)).text
	isComment := body == ""
	if isComment { // or, after root's prompt, a program that we don't know
		body = first
	}
	body, hasShellPrompt := commands.CutShellPrompt(body)
	start := strings.LastIndex(lines[0], body)
	if body == "" || start < 0 { // a bare prompt, or prose that stands for a command
		return strings.TrimSpace(text), true
	}
	prompt, text := text[:start], text[start:]
	isShell := hasShellPrompt || commands.IsProgramLine(text) || foreignShellPattern.MatchString(text)
	joined, end := joinLines(text, isShell)
	command = strings.TrimSpace(prompt + joined)
	switch {
	case end == afterBackslash:
		return command, false
	case isComment:
		return command, true
	case !isShell:
		return command, end != inQuotes
	}
	return command, !shellWantsMore(text, end)
}

// shellWantsMore reports whether a shell would ask for another line, as it does within a pipe, loop or here-document.
func shellWantsMore(text string, end ending) bool {
	if err := parseShell(text); err != nil {
		return syntax.IsIncomplete(err) || end == inQuotes
	}
	return parseShell(text+"\n)") == nil // only an open here-document swallows a line that is so wrong
}

func parseShell(text string) error {
	_, err := syntax.NewParser().Parse(strings.NewReader(text+"\n"), "")
	return err
}

// ending is how a command's text ends.
type ending int

const (
	plainEnd ending = iota
	afterBackslash
	inQuotes
	afterApostrophe // in quotes that began within a word, as in O'Brien
)

// joinLines removes the line breaks outside quotes, and those after a backslash. It follows a shell's rules for
// quotes, or else redis-cli's. Unlike a shell, it forgives spaces after the backslash, which copying often adds.
func joinLines(text string, isShell bool) (joined string, end ending) {
	var out strings.Builder
	var quote byte // the open one, or 0
	for i := 0; i < len(text); i++ {
		c, rest := text[i], text[i+1:]
		beginsWord := i == 0 || text[i-1] == ' ' || text[i-1] == '\n'
		isEscape := c == '\\' && (quote != '\'' || !isShell && strings.HasPrefix(rest, "'"))
		switch {
		case isEscape:
			after := rest
			if quote == 0 {
				after = strings.TrimLeft(rest, " ")
			}
			switch {
			case after == "":
				return out.String(), afterBackslash
			case after[0] == '\n':
				i = len(text) - len(after)
			default:
				out.WriteString(text[i : i+2])
				i++
			}
			continue
		case quote != 0 && c == quote:
			quote, end = 0, plainEnd
		case quote != 0:
		case c == '"' || c == '\'':
			quote, end = c, afterApostrophe
			if beginsWord || isShell {
				end = inQuotes
			}
		case c == '#' && beginsWord && isShell && strings.Contains(rest, "\n"): // it would hide the later lines
			i += strings.IndexByte(rest, '\n')
			continue
		case c == '#' && beginsWord && isShell:
			return out.String() + text[i:], plainEnd
		case c == '\n':
			out.WriteString(separatorAfter(out.String()))
			continue
		case c == ' ' && text[max(0, i-1)] == '\n': // indentation
			i = len(text) - len(strings.TrimLeft(rest, " ")) - 1
			if strings.HasSuffix(out.String(), " ") {
				continue
			}
		}
		out.WriteByte(c)
	}
	if end == afterApostrophe && strings.HasSuffix(text, `\`) {
		end = afterBackslash
	}
	return out.String(), end
}

// separatorAfter returns what a shell takes instead of a line break after text.
func separatorAfter(text string) string {
	text = strings.TrimRight(text, " ")
	for _, operator := range []string{"|", "&", ";", "; do", ";do"} {
		if strings.HasSuffix(text, operator) {
			return " "
		}
	}
	return "; "
}
