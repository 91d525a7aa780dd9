//go:build linux

package tools

import (
	"bytes"
	"errors"
	"fmt"
	"io"
	"os"
	"strings"
)

func sed(c *call) error {
	quiet, extended, alsoExtended := c.option("n", "quiet"), c.option("E", "regexp-extended"), c.option("r", "extended")
	inPlace, given := c.option("i", "in-place"), c.StringArrayP("expression", "e", nil, "SCRIPT")
	backup := ""
	for i, arg := range c.args {
		if strings.HasPrefix(arg, "-i.") {
			c.args[i], backup = "-i", arg[2:]
		}
	}
	text, err := c.program("SCRIPT [FILE...]", given)
	if err != nil {
		return err
	}
	edits, err := (&script{text, *extended || *alsoExtended}).edits()
	if err != nil {
		return err
	}
	if !*inPlace {
		var lines []string
		err := c.lines(c.args, func(line string) { lines = append(lines, line) })
		applyEdits(c.out, edits, lines, *quiet)
		return err
	}
	if len(c.args) == 0 {
		return errors.New("no input files")
	}
	for _, file := range c.args {
		var lines []string
		if err := c.lines([]string{file}, func(line string) { lines = append(lines, line) }); err != nil {
			return err
		}
		var edited bytes.Buffer
		applyEdits(&edited, edits, lines, *quiet)
		if err := replaceFile(file, edited.Bytes(), backup); err != nil {
			return err
		}
	}
	return nil
}

// replaceFile gives a file new content by renaming. With a suffix, it keeps the old file under a name with that suffix.
func replaceFile(path string, content []byte, suffix string) error {
	info, err := os.Stat(path)
	if err != nil {
		return err
	}
	next := fmt.Sprint(path, ".sed", os.Getpid())
	defer os.Remove(next)
	if err := errors.Join(os.WriteFile(next, content, info.Mode().Perm()), os.Chmod(next, info.Mode().Perm())); err != nil {
		return err
	}
	keepOwner(next, info)
	if suffix != "" {
		if err := os.Rename(path, path+suffix); err != nil {
			return err
		}
	}
	return os.Rename(next, path)
}

func applyEdits(out io.Writer, edits []*edit, lines []string, quiet bool) {
	for _, e := range edits {
		e.inRange = false
	}
	for i, line := range lines {
		if quit := editLine(out, edits, line, i+1, i == len(lines)-1, quiet); quit {
			return
		}
	}
}

// editLine prints what the edits make of a line, and reports whether one of them was q.
func editLine(out io.Writer, edits []*edit, line string, number int, last, quiet bool) (quit bool) {
	appended, deleted := "", false
	for _, e := range edits {
		if deleted || quit || e.selects(line, number, last) == e.negated {
			continue
		}
		switch e.verb {
		case 'a':
			appended += e.text + "\n"
		case 'i':
			fmt.Fprintln(out, e.text)
		case 'c':
			if deleted = true; !e.inRange {
				fmt.Fprintln(out, e.text)
			}
		case 'd':
			deleted = true
		case 'p':
			fmt.Fprintln(out, line)
		case 'q':
			quit = true
		case 's':
			var replaced bool
			if line, replaced = e.substitute(line); replaced && e.print {
				fmt.Fprintln(out, line)
			}
		}
	}
	if !deleted && !quiet {
		appended = line + "\n" + appended
	}
	fmt.Fprint(out, appended)
	return quit
}

// selects reports whether the addresses include a line. It must see the lines in order.
func (e *edit) selects(line string, number int, last bool) bool {
	if e.from == nil {
		return true
	}
	began := e.inRange
	if !began && !e.from.matches(line, number, last) {
		return false
	}
	if e.to != nil {
		passed := e.to.line > 0 && number >= e.to.line
		e.inRange = !passed && !((began || e.to.re == nil) && e.to.matches(line, number, last))
	}
	return true
}

func (a *address) matches(line string, number int, last bool) bool {
	if a.re != nil {
		return a.re.MatchString(line)
	}
	return a.line == number || a.line == 0 && last
}

func (e *edit) substitute(line string) (result string, replaced bool) {
	var b []byte
	done := 0
	for i, match := range e.re.FindAllStringSubmatchIndex(line, -1) {
		if i+1 == e.nth || i+1 > e.nth && e.every {
			b = e.re.ExpandString(append(b, line[done:match[0]]...), e.text, line, match)
			done, replaced = match[1], true
		}
	}
	return string(b) + line[done:], replaced
}
