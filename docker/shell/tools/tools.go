//go:build linux

package tools

import (
	"bufio"
	"errors"
	"fmt"
	"io"
	"maps"
	"os"
	"slices"
	"strings"
	"syscall"

	"github.com/spf13/pflag"
	"github.com/u-root/u-root/pkg/core/base64"
	"github.com/u-root/u-root/pkg/core/cat"
	"github.com/u-root/u-root/pkg/core/cp"
	"github.com/u-root/u-root/pkg/core/ls"
	"github.com/u-root/u-root/pkg/core/mkdir"
	"github.com/u-root/u-root/pkg/core/mktemp"
	"github.com/u-root/u-root/pkg/core/rm"
	"github.com/u-root/u-root/pkg/core/touch"
	"github.com/u-root/u-root/pkg/core/xargs"
)

func table() map[string]func(*call) error {
	return map[string]func(*call) error{
		"base64": uroot(base64.New), "cat": uroot(cat.New), "cp": uroot(cp.New), "ls": uroot(ls.New), "mkdir": uroot(mkdir.New), "mktemp": uroot(mktemp.New),
		"rm": uroot(rm.New), "touch": uroot(touch.New), "xargs": uroot(xargs.New),

		"basename": basename, "chmod": changeMode, "chown": chown, "dirname": dirname, "ln": ln, "mv": move,
		"awk": awk, "cut": cut, "grep": grep, "head": head, "sed": sed, "seq": seq, "tail": tail, "tee": tee, "tr": tr, "wc": wc, "yes": yes,
		"getent": getent, "hostname": hostname, "nc": nc,
		"date": date, "env": env, "id": id, "kill": kill, "printenv": printenv, "sleep": sleep, "timeout": timeout, "whoami": whoami,
	}
}

// Names returns the names of the utilities, sorted.
func Names() []string { return slices.Sorted(maps.Keys(table())) }

// Run runs the utility with one of the Names, and returns its exit status.
func Run(name string, args []string, stdin io.Reader, stdout, stderr io.Writer) int {
	c := &call{FlagSet: pflag.NewFlagSet(name, pflag.ContinueOnError), args: args, in: stdin, out: stdout, errs: stderr}
	c.SetOutput(io.Discard)
	err := table()[name](c)
	var silent status
	if err == nil || errors.As(err, &silent) {
		return int(silent)
	}
	fmt.Fprintf(stderr, "%s: %v\n", name, err)
	if name == "grep" {
		return 2 // 1 means that nothing matched
	}
	return 1
}

// ExitStatus returns the exit status of a process as a shell reports it.
func ExitStatus(state *os.ProcessState) int {
	if wait := state.Sys().(syscall.WaitStatus); wait.Signaled() {
		return 128 + int(wait.Signal())
	}
	return state.ExitCode()
}

// status is an exit status without a message.
type status int

func (s status) Error() string { return fmt.Sprint("exit status ", int(s)) }

// call is one run of a utility, which declares its options and then calls parse.
type call struct {
	*pflag.FlagSet
	args      []string
	in        io.Reader
	out, errs io.Writer
}

// many stands for any number of operands.
const many = -1

// parse reads the options, and leaves the operands in args. Its error says what this version of the utility accepts.
func (c *call) parse(operands string, least, most int) error {
	err := c.Parse(c.args)
	if c.args = c.Args(); err == nil && (len(c.args) < least || most != many && len(c.args) > most) {
		err = errors.New("wrong number of operands")
	}
	if err == nil {
		return nil
	}
	usage := []string{c.Name()}
	c.VisitAll(func(f *pflag.Flag) { usage = append(usage, "["+strings.TrimSpace("-"+f.Shorthand+" "+f.Usage)+"]") })
	return fmt.Errorf("%w. This image has only: %s", err, strings.TrimSpace(strings.Join(usage, " ")+" "+operands))
}

// option declares an option without a value.
func (c *call) option(letter, name string) *bool { return c.BoolP(name, letter, false, "") }

// inputs calls read for each file, or for standard input if there is none.
func (c *call) inputs(files []string, read func(name string, r io.Reader) error) error {
	if len(files) == 0 {
		files = []string{"-"}
	}
	for _, name := range files {
		if name == "-" {
			if err := read(name, c.in); err != nil {
				return err
			}
			continue
		}
		file, err := os.Open(name)
		if err != nil {
			return err
		}
		if err := errors.Join(read(name, file), file.Close()); err != nil {
			return err
		}
	}
	return nil
}

// lines calls use for each line of the inputs.
func (c *call) lines(files []string, use func(line string)) error {
	return c.inputs(files, func(_ string, r io.Reader) error {
		return eachLine(r, func(line string) bool { use(line); return true })
	})
}

// eachLine calls use for each line, without its line feed, until use returns false. A carriage return stays, as in the replies of INFO.
func eachLine(r io.Reader, use func(line string) bool) error {
	for lines := bufio.NewReader(r); ; {
		line, err := lines.ReadString('\n')
		if line != "" && !use(strings.TrimSuffix(line, "\n")) || err == io.EOF {
			return nil
		}
		if err != nil {
			return err
		}
	}
}
