//go:build linux

package tools

import (
	"cmp"
	"errors"
	"fmt"
	"io"
	"math"
	"os"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"time"
)

func cut(c *call) error {
	delimiter, fields, characters := c.StringP("delimiter", "d", "\t", "CHARACTER"), c.StringP("fields", "f", "", "LIST"), c.StringP("characters", "c", "", "LIST")
	if err := c.parse("[FILE...]", 0, many); err != nil {
		return err
	}
	var ranges [][2]int
	for item := range strings.SplitSeq(cmp.Or(*fields, *characters), ",") {
		from, to, isRange := strings.Cut(item, "-")
		if !isRange {
			to = from
		}
		first, err1 := strconv.Atoi(cmp.Or(from, "1"))
		last, err2 := strconv.Atoi(cmp.Or(to, strconv.Itoa(math.MaxInt)))
		if item == "" || err1 != nil || err2 != nil || first < 1 {
			return errors.New("-f or -c needs a list such as 1,3-5")
		}
		ranges = append(ranges, [2]int{first, last})
	}
	if *fields == "" {
		*delimiter = ""
	}
	return c.lines(c.args, func(line string) {
		var kept []string
		for i, part := range strings.Split(line, *delimiter) {
			if !strings.Contains(line, *delimiter) || slices.ContainsFunc(ranges, func(r [2]int) bool { return r[0] <= i+1 && i+1 <= r[1] }) {
				kept = append(kept, part)
			}
		}
		fmt.Fprintln(c.out, strings.Join(kept, *delimiter))
	})
}

// lineCount is parse for head and tail. It also accepts -1 for -n 1.
func (c *call) lineCount() (n int, plus bool, err error) {
	text := c.StringP("lines", "n", "10", "NUMBER")
	if len(c.args) > 0 && regexp.MustCompile(`^-\d+$`).MatchString(c.args[0]) {
		c.args[0] = "-n" + c.args[0][1:]
	}
	if err := c.parse("[FILE]", 0, 1); err != nil {
		return 0, false, err
	}
	if n, err = strconv.Atoi(*text); err != nil || n < 0 {
		return 0, false, fmt.Errorf("invalid number of lines: %s", *text)
	}
	return n, strings.HasPrefix(*text, "+"), nil
}

func head(c *call) error {
	n, _, err := c.lineCount()
	if err != nil || n == 0 {
		return err
	}
	return c.inputs(c.args, func(_ string, r io.Reader) error {
		return eachLine(r, func(line string) bool {
			fmt.Fprintln(c.out, line)
			n--
			return n > 0
		})
	})
}

// followInterval is how often tail -f looks for more.
const followInterval = 250 * time.Millisecond

func tail(c *call) error {
	follow := c.option("f", "follow")
	n, fromStart, err := c.lineCount()
	if err != nil {
		return err
	}
	return c.inputs(c.args, func(name string, r io.Reader) error {
		text, err := io.ReadAll(r)
		lines := slices.Collect(strings.Lines(string(text)))
		first := len(lines) - n
		if fromStart {
			first = n - 1
		}
		fmt.Fprint(c.out, strings.Join(lines[min(max(first, 0), len(lines)):], ""))
		for *follow && name != "-" && err == nil {
			time.Sleep(followInterval)
			_, err = io.Copy(c.out, r)
		}
		return err
	})
}

func wc(c *call) error {
	wanted := []*bool{c.option("l", "lines"), c.option("w", "words"), c.option("c", "bytes")}
	if err := c.parse("[FILE]", 0, 1); err != nil {
		return err
	}
	return c.inputs(c.args, func(_ string, r io.Reader) error {
		data, err := io.ReadAll(r)
		var words []string
		for i, n := range []int{strings.Count(string(data), "\n"), len(strings.Fields(string(data))), len(data)} {
			if *wanted[i] || c.NFlag() == 0 {
				words = append(words, strconv.Itoa(n))
			}
		}
		fmt.Fprintln(c.out, strings.Join(append(words, c.args...), " "))
		return err
	})
}

func tee(c *call) error {
	appends := c.option("a", "append")
	if err := c.parse("[FILE...]", 0, many); err != nil {
		return err
	}
	writers, mode := []io.Writer{c.out}, os.O_TRUNC
	if *appends {
		mode = os.O_APPEND
	}
	for _, name := range c.args {
		file, err := os.OpenFile(name, os.O_WRONLY|os.O_CREATE|mode, 0o666)
		if err != nil {
			return err
		}
		defer file.Close()
		writers = append(writers, file)
	}
	_, err := io.Copy(io.MultiWriter(writers...), c.in)
	return err
}

func tr(c *call) error {
	remove, squeeze := c.option("d", "delete"), c.option("s", "squeeze-repeats")
	if err := c.parse("SET [SET]", 1, 2); err != nil {
		return err
	}
	from, to := characterSet(c.Arg(0)), characterSet(c.Arg(1))
	if len(to) == 0 && !*remove && !*squeeze {
		return errors.New("missing the second set")
	}
	squeezed := characterSet(c.args[len(c.args)-1])
	text, err := io.ReadAll(c.in)
	var result []byte
	for _, b := range text {
		if i := slices.Index(from, b); i >= 0 && *remove {
			continue
		} else if i >= 0 && len(to) > 0 {
			b = to[min(i, len(to)-1)]
		}
		if !*squeeze || len(result) == 0 || result[len(result)-1] != b || !slices.Contains(squeezed, b) {
			result = append(result, b)
		}
	}
	_, failed := c.out.Write(result)
	return errors.Join(err, failed)
}

// characterSet returns the characters of a set of tr, with ranges and classes spelled out.
func characterSet(set string) (all []byte) {
	set = regexp.MustCompile(`\\([0-7]{1,3}|\\)`).ReplaceAllStringFunc(set, func(escape string) string {
		if code, err := strconv.ParseUint(escape[1:], 8, 8); err == nil && code != '\\' {
			return string([]byte{byte(code)})
		}
		return `\\`
	})
	set = unescape(strings.NewReplacer("[:space:]", "\t-\r ", "[:blank:]", "\t ", "[:lower:]", "a-z", "[:upper:]", "A-Z", "[:digit:]", "0-9",
		"[:alpha:]", "A-Za-z", "[:alnum:]", "0-9A-Za-z").Replace(set))
	for i := 0; i < len(set); i++ {
		first, last := set[i], set[i]
		if i+2 < len(set) && set[i+1] == '-' {
			i += 2
			last = set[i]
		}
		for b := int(first); b <= int(last); b++ {
			all = append(all, byte(b))
		}
	}
	return all
}

func seq(c *call) error {
	var numbers []int
	for _, arg := range c.args {
		if n, err := strconv.Atoi(arg); err == nil {
			numbers = append(numbers, n)
		}
	}
	if len(numbers) != len(c.args) || len(numbers) == 0 || len(numbers) > 3 || len(numbers) == 3 && numbers[1] == 0 {
		return errors.New("invalid operands. This image has only: seq [FIRST [STEP]] LAST, with whole numbers")
	}
	first, step, last := 1, 1, numbers[len(numbers)-1]
	if len(numbers) > 1 {
		first = numbers[0]
	}
	if len(numbers) > 2 {
		step = numbers[1]
	}
	for n := first; step > 0 && n <= last || step < 0 && n >= last; n += step {
		fmt.Fprintln(c.out, n)
	}
	return nil
}

func yes(c *call) error {
	for {
		if _, err := fmt.Fprintln(c.out, cmp.Or(strings.Join(c.args, " "), "y")); err != nil {
			return err
		}
	}
}
