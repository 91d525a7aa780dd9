//go:build linux

package tools

import (
	"errors"
	"fmt"
	"io"
	"regexp"
	"strings"
)

// search is a run of grep.
type search struct {
	*call
	re                         *regexp.Regexp
	quiet, invert, count, only *bool
	most                       *int
	matched                    bool
}

func grep(c *call) error {
	s := search{call: c, quiet: c.option("q", "quiet"), invert: c.option("v", "invert-match"), count: c.option("c", "count"),
		only: c.option("o", "only-matching"), most: c.IntP("max-count", "m", many, "NUMBER")}
	extended, fixed, ignoreCase := c.option("E", "extended-regexp"), c.option("F", "fixed-strings"), c.option("i", "ignore-case")
	word, whole, silent := c.option("w", "word-regexp"), c.option("x", "line-regexp"), c.option("s", "no-messages")
	given := c.StringArrayP("regexp", "e", nil, "PATTERN")
	patterns, err := c.program("PATTERN [FILE...]", given)
	if err != nil {
		return err
	}
	var choices []string
	for pattern := range strings.SplitSeq(patterns, "\n") {
		if *fixed {
			choices = append(choices, regexp.QuoteMeta(pattern))
		} else {
			choices = append(choices, translate(pattern, *extended))
		}
	}
	pattern := "(?:" + strings.Join(choices, "|") + ")"
	if *whole {
		pattern = "^" + pattern + "$"
	} else if *word {
		pattern = `\b` + pattern + `\b`
	}
	if s.re, err = compile(pattern, *ignoreCase); err != nil {
		return err
	}
	switch err = c.inputs(c.args, s.file); {
	case err != nil && *silent:
		return status(2)
	case err == nil && !s.matched:
		return status(1)
	}
	return err
}

// program is parse for a utility whose program is in options -e, or else in the first operand. It leaves the files in args.
func (c *call) program(operands string, given *[]string) (string, error) {
	if err := c.parse(operands, 0, many); err != nil {
		return "", err
	}
	if len(*given) > 0 {
		return strings.Join(*given, "\n"), nil
	}
	if len(c.args) == 0 {
		return "", errors.New("missing operands: " + operands)
	}
	text := c.args[0]
	c.args = c.args[1:]
	return text, nil
}

func (s *search) file(name string, r io.Reader) error {
	prefix, found := "", 0
	if len(s.args) > 1 {
		prefix = name + ":"
	}
	err := eachLine(r, func(line string) bool {
		if found == *s.most || s.re.MatchString(line) == *s.invert {
			return found != *s.most
		}
		found++
		s.matched = true
		switch {
		case *s.quiet || *s.count:
		case *s.only:
			for _, part := range s.re.FindAllString(line, -1) {
				if part != "" {
					fmt.Fprintln(s.out, prefix+part)
				}
			}
		default:
			fmt.Fprintln(s.out, prefix+line)
		}
		return !*s.quiet && found != *s.most
	})
	if *s.count && !*s.quiet {
		fmt.Fprintf(s.out, "%s%d\n", prefix, found)
	}
	return err
}
