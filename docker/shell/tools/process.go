//go:build linux

package tools

import (
	"cmp"
	"errors"
	"fmt"
	"math"
	"os"
	"os/exec"
	"os/signal"
	"os/user"
	"regexp"
	"strconv"
	"strings"
	"syscall"
	"time"

	"golang.org/x/sys/unix"
)

// duration reads a time such as 0.5, 10s, 2m or infinity.
func duration(text string) (time.Duration, error) {
	number, unit := text, 1.0
	for suffix, seconds := range map[string]float64{"s": 1, "m": 60, "h": 3600, "d": 86400} {
		if rest, ok := strings.CutSuffix(text, suffix); ok {
			number, unit = rest, seconds
		}
	}
	n, err := strconv.ParseFloat(number, 64)
	if err != nil || n < 0 || math.IsNaN(n) {
		return 0, fmt.Errorf("invalid time interval: %s", text)
	}
	return time.Duration(min(n*unit*float64(time.Second), math.MaxInt64/2)), nil
}

func sleep(c *call) error {
	if err := c.parse("TIME", 1, 1); err != nil {
		return err
	}
	d, err := duration(c.args[0])
	time.Sleep(d)
	return err
}

func timeout(c *call) error {
	c.SetInterspersed(false)
	if err := c.parse("TIME COMMAND...", 2, many); err != nil {
		return err
	}
	limit, err := duration(c.args[0])
	if err != nil {
		return err
	}
	signals := make(chan os.Signal, 1)
	signal.Notify(signals, syscall.SIGTERM, syscall.SIGINT)
	cmd := exec.Command(c.args[1], c.args[2:]...)
	cmd.Stdin, cmd.Stdout, cmd.Stderr = c.in, c.out, c.errs
	if err := cmd.Start(); err != nil {
		return err
	}
	terminate := func() { _ = cmd.Process.Signal(syscall.SIGTERM) } // it may have ended just now
	go func() { <-signals; terminate() }()
	timer := time.AfterFunc(cmp.Or(limit, math.MaxInt64), terminate)
	_ = cmd.Wait() // the state says how it ended
	if !timer.Stop() {
		return status(124)
	}
	return status(ExitStatus(cmd.ProcessState))
}

func env(c *call) error {
	empty, unset := c.option("i", "ignore-environment"), c.StringArrayP("unset", "u", nil, "NAME")
	c.SetInterspersed(false)
	if err := c.parse("[NAME=VALUE...] [COMMAND...]", 0, many); err != nil {
		return err
	}
	search := os.Getenv("PATH")
	if *empty {
		os.Clearenv()
	}
	var err error
	for _, name := range *unset {
		err = errors.Join(err, os.Unsetenv(name))
	}
	for ; len(c.args) > 0 && strings.Contains(c.args[0], "="); c.args = c.args[1:] {
		name, value, _ := strings.Cut(c.args[0], "=")
		err = errors.Join(err, os.Setenv(name, value))
	}
	if err != nil {
		return err
	}
	environment := os.Environ()
	if len(c.args) == 0 {
		for _, variable := range environment {
			fmt.Fprintln(c.out, variable)
		}
		return nil
	}
	if err := os.Setenv("PATH", cmp.Or(os.Getenv("PATH"), search)); err != nil {
		return err
	}
	path, err := exec.LookPath(c.args[0])
	if err != nil {
		return err
	}
	return syscall.Exec(path, c.args, environment)
}

func printenv(c *call) error {
	if err := c.parse("[NAME]", 0, 1); err != nil {
		return err
	}
	if len(c.args) == 0 {
		fmt.Fprintln(c.out, strings.Join(os.Environ(), "\n"))
		return nil
	}
	value, ok := os.LookupEnv(c.args[0])
	if !ok {
		return status(1)
	}
	fmt.Fprintln(c.out, value)
	return nil
}

func kill(c *call) error {
	name, pids := "TERM", c.args
	if len(pids) > 1 && pids[0] == "-s" {
		name, pids = pids[1], pids[2:]
	} else if len(pids) > 0 && strings.HasPrefix(pids[0], "-") {
		name, pids = pids[0][1:], pids[1:]
	}
	number, err := strconv.Atoi(name)
	if err != nil {
		number = int(unix.SignalNum("SIG" + strings.TrimPrefix(strings.ToUpper(name), "SIG")))
	}
	if err != nil && number == 0 || len(pids) == 0 {
		return errors.New("invalid operands. This image has only: kill [-SIGNAL | -s SIGNAL] PID...")
	}
	for _, text := range pids {
		pid, err := strconv.Atoi(text)
		if err != nil {
			return fmt.Errorf("%s is not a process ID. In this shell, only wait accepts $!", text)
		}
		if err := syscall.Kill(pid, syscall.Signal(number)); err != nil {
			return fmt.Errorf("%d: %w", pid, err)
		}
	}
	return nil
}

func id(c *call) error {
	onlyUser, onlyGroup := c.option("u", "user"), c.option("g", "group")
	if err := c.parse("", 0, 0); err != nil {
		return err
	}
	switch {
	case *onlyUser:
		fmt.Fprintln(c.out, os.Geteuid())
	case *onlyGroup:
		fmt.Fprintln(c.out, os.Getegid())
	default:
		fmt.Fprintf(c.out, "uid=%d gid=%d\n", os.Geteuid(), os.Getegid())
	}
	return nil
}

func whoami(c *call) error {
	if err := c.parse("", 0, 0); err != nil {
		return err
	}
	u, err := user.LookupId(strconv.Itoa(os.Geteuid()))
	if err == nil {
		fmt.Fprintln(c.out, u.Username)
	}
	return err
}

func date(c *call) (err error) {
	utc := c.option("u", "utc")
	if err := c.parse("[+FORMAT]", 0, 1); err != nil {
		return err
	}
	now := time.Now()
	if *utc {
		now = now.UTC()
	}
	format, ok := strings.CutPrefix(cmp.Or(c.Arg(0), "+%a %b %e %T %Z %Y"), "+")
	if !ok {
		return errors.New("a format begins with +")
	}
	layouts := map[string]string{"%Y": "2006", "%m": "01", "%d": "02", "%e": "_2", "%H": "15", "%M": "04", "%S": "05", "%F": time.DateOnly,
		"%T": time.TimeOnly, "%a": "Mon", "%b": "Jan", "%Z": "MST", "%z": "-0700", "%%": "%"}
	text := regexp.MustCompile(`%.`).ReplaceAllStringFunc(format, func(verb string) string {
		if verb == "%s" {
			return strconv.FormatInt(now.Unix(), 10)
		}
		if layouts[verb] == "" {
			err = fmt.Errorf("unknown format %s. This image has only: %%Y %%m %%d %%e %%H %%M %%S %%F %%T %%a %%b %%Z %%z %%s", verb)
		}
		return now.Format(layouts[verb])
	})
	if err == nil {
		fmt.Fprintln(c.out, text)
	}
	return err
}
