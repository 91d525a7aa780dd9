//go:build linux

package tools

import (
	"cmp"
	"fmt"
	"regexp"
	"strconv"
	"strings"
)

// awk runs the programs that pick fields out of lines, as in getent hosts redis | awk '{ print $1 }'.
func awk(c *call) error {
	separator := c.StringP("field-separator", "F", " ", "SEPARATOR")
	if err := c.parse("PROGRAM [FILE...]", 1, many); err != nil {
		return err
	}
	const term = `\$\d+|\$NF|"[^"]*"|,`
	program := regexp.MustCompile(`^\s*(?:/((?:[^/\\]|\\.)+)/|NR\s*==\s*(\d+))?\s*(?:\{\s*print((?:\s*(?:` + term + `))*)\s*(;\s*exit)?\s*;?\s*\})?\s*$`).FindStringSubmatch(c.args[0])
	if program == nil {
		return fmt.Errorf(`cannot run %q. This image has only programs like these: {print $1}, /PATTERN/ {print $2 ":" $NF; exit}, NR==1 {print $1, $2}`, c.args[0])
	}
	selected, err := compile(translate(program[1], true), false)
	if err != nil {
		return err
	}
	split, err := splitter(*separator)
	if err != nil {
		return err
	}
	terms := regexp.MustCompile(term).FindAllString(cmp.Or(program[3], "$0"), -1)
	number, exited := 0, false
	return c.lines(c.args[1:], func(line string) {
		if number++; !exited && selected.MatchString(line) && (program[2] == "" || program[2] == strconv.Itoa(number)) {
			fmt.Fprintln(c.out, evaluate(terms, append([]string{line}, split(line)...)))
			exited = program[4] != ""
		}
	})
}

// splitter returns the function that splits a line into fields.
func splitter(separator string) (func(string) []string, error) {
	if separator == " " {
		return func(line string) []string {
			return strings.FieldsFunc(line, func(r rune) bool { return r == ' ' || r == '\t' })
		}, nil
	}
	if len(separator) == 1 {
		separator = regexp.QuoteMeta(separator)
	}
	re, err := compile(translate(separator, true), false)
	return func(line string) []string { return re.Split(line, -1) }, err
}

// evaluate returns what print prints. The first field is the whole line.
func evaluate(terms, fields []string) string {
	var b strings.Builder
	for _, term := range terms {
		switch n, err := strconv.Atoi(term[1:]); {
		case term == ",":
			b.WriteByte(' ')
		case term == "$NF":
			b.WriteString(fields[len(fields)-1])
		case term[0] == '"':
			b.WriteString(unescape(term[1 : len(term)-1]))
		case err == nil && n < len(fields):
			b.WriteString(fields[n])
		}
	}
	return b.String()
}
