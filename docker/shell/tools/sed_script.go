//go:build linux

package tools

import (
	"errors"
	"fmt"
	"regexp"
	"strconv"
	"strings"
)

// edit is a command of sed.
type edit struct {
	from, to *address // nil if not given
	negated  bool
	verb     byte
	text     string // of a, i and c; for s, a template for Regexp.Expand

	re           *regexp.Regexp // the rest is for s
	nth          int
	every, print bool

	inRange bool
}

// address selects lines by an expression or by a number.
type address struct {
	re   *regexp.Regexp
	line int // 0 for the last one
}

// script is the part of a sed script that has not been read yet.
type script struct {
	rest     string
	extended bool
}

func (s *script) edits() (edits []*edit, err error) {
	for s.skip("; \t\n"); s.rest != ""; s.skip("; \t\n") {
		e, err := s.edit()
		if err != nil {
			return nil, err
		}
		edits = append(edits, e)
	}
	return edits, nil
}

func (s *script) edit() (e *edit, err error) {
	e = &edit{}
	if e.from, err = s.address(); err == nil && e.from != nil && s.take(",") {
		if e.to, err = s.address(); err == nil && e.to == nil {
			err = errors.New("an address must follow the comma")
		}
	}
	if err != nil {
		return nil, err
	}
	s.skip(" ")
	e.negated = s.take("!")
	if s.rest == "" {
		return nil, errors.New("missing command")
	}
	switch e.verb, s.rest = s.rest[0], s.rest[1:]; e.verb {
	case 'd', 'p', 'q':
	case 'a', 'i', 'c':
		if s.skip(" "); s.take(`\`) {
			s.take("\n")
		}
		e.text, s.rest, _ = strings.Cut(s.rest, "\n")
		e.text = unescape(e.text)
	case 's':
		err = s.substitution(e)
	default:
		return nil, fmt.Errorf("unknown command %q. This image has only: a c d i p q s", e.verb)
	}
	if s.skip(" \t"); err == nil && e.text == "" && s.rest != "" && !strings.ContainsAny(s.rest[:1], ";\n") {
		err = fmt.Errorf("extra characters after command: %s", s.rest)
	}
	return e, err
}

func (s *script) address() (*address, error) {
	if s.take("$") {
		return &address{}, nil
	}
	if s.take("/") {
		pattern, err := s.upTo('/', true)
		if err != nil {
			return nil, err
		}
		re, err := s.compile(pattern, s.take("I"))
		return &address{re: re}, err
	}
	digits := s.skip("0123456789")
	if digits == "" {
		return nil, nil
	}
	line, err := strconv.Atoi(digits)
	if line == 0 {
		err = errors.New("lines are counted from 1")
	}
	return &address{line: line}, err
}

func (s *script) substitution(e *edit) error {
	if s.rest == "" {
		return errors.New("unterminated s command")
	}
	delimiter := s.rest[0]
	s.rest = s.rest[1:]
	pattern, err := s.upTo(delimiter, true)
	if err != nil {
		return err
	}
	replacement, err := s.upTo(delimiter, false)
	if err != nil {
		return err
	}
	flags := s.skip("gpiI0123456789")
	if s.rest != "" && !strings.ContainsAny(s.rest[:1], "; \t\n") {
		return fmt.Errorf("unknown flag %q of s. This image has only: g i p NUMBER", s.rest[0])
	}
	e.nth, _ = strconv.Atoi(strings.Trim(flags, "gpiI")) // none is the first
	e.nth, e.every, e.print, e.text = max(e.nth, 1), strings.Contains(flags, "g"), strings.Contains(flags, "p"), template(replacement)
	e.re, err = s.compile(pattern, strings.ContainsAny(flags, "iI"))
	return err
}

func (s *script) compile(pattern string, ignoreCase bool) (*regexp.Regexp, error) {
	if pattern == "" {
		return nil, errors.New("empty regular expression")
	}
	return compile(translate(pattern, s.extended), ignoreCase)
}

// upTo reads a pattern or a replacement, and the delimiter after it.
func (s *script) upTo(delimiter byte, isPattern bool) (string, error) {
	var b strings.Builder
	for s.rest != "" {
		part := s.rest[:1]
		switch {
		case part[0] == delimiter:
			s.rest = s.rest[1:]
			return b.String(), nil
		case part == "[" && isPattern:
			part = bracket(s.rest)
		case part == `\` && len(s.rest) > 1:
			part = s.rest[:2]
		}
		if s.rest = s.rest[len(part):]; isPattern && part == `\`+string(delimiter) {
			part = "[" + string(delimiter) + "]"
		}
		b.WriteString(part)
	}
	return "", fmt.Errorf("missing %c", delimiter)
}

// take reads a prefix, and reports whether it was there.
func (s *script) take(prefix string) (ok bool) {
	s.rest, ok = strings.CutPrefix(s.rest, prefix)
	return ok
}

// skip reads and returns as many of these characters as there are.
func (s *script) skip(characters string) string {
	all := s.rest
	s.rest = strings.TrimLeft(all, characters)
	return all[:len(all)-len(s.rest)]
}

// template returns a replacement of sed in the syntax of Regexp.Expand.
func template(replacement string) string {
	return regexp.MustCompile(`(?s)\\.|[&$]`).ReplaceAllStringFunc(replacement, func(part string) string {
		switch last := part[len(part)-1]; {
		case part == "&":
			return "${0}"
		case last == '$':
			return "$$"
		case '0' <= last && last <= '9':
			return "${" + string(last) + "}"
		}
		return unescape(part)
	})
}

// unescape replaces \n, \r and \t, and removes the backslash before other characters.
func unescape(text string) string {
	return strings.NewReplacer(`\n`, "\n", `\r`, "\r", `\t`, "\t", `\\`, `\`, `\`, "").Replace(text)
}
