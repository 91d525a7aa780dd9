package cli

import (
	"context"
	"fmt"
	"io"
	"os"
	"os/exec"
	"os/signal"
	"runtime"
	"slices"
	"strconv"
	"strings"
	"syscall"
	"time"

	"github.com/spf13/cobra"

	"redislab/lab"
	"redislab/lab/base/clock"
	"redislab/lab/control"
	"redislab/lab/say"
)

const programHelp = `COMMAND finds the nodes in REDIS_URL, REDIS_NODES, REDIS_SENTINELS and REDIS_MASTER_NAME,
and the control API in REDISLAB_URL: see redislab ctl --help.`

// cutProgram splits the arguments at "--" into the lab's own and the user's program, which is nil if there is none. Dashes before the
// first argument, before a setting or at the end only end the flags.
func cutProgram(cmd *cobra.Command, args []string) (own, program []string, err error) {
	at := cmd.ArgsLenAtDash()
	if at <= 0 || at == len(args) || strings.Contains(args[at], "=") {
		return args, nil, nil
	}
	return args[:at], args[at:], control.Program{Args: args[at:]}.Find()
}

// programWithoutDashes returns an argument that looks like a program before which "--" is missing, or "".
func programWithoutDashes(args []string) string {
	if len(args) < 3 || !slices.Contains([]string{"up", "run", "play", "explore"}, args[0]) || slices.Contains(args, "--") {
		return ""
	}
	for i, word := range args[2:] {
		if _, err := exec.LookPath(word); err == nil && args[i+1] != "--server" && args[i+1] != "--node" {
			return word
		}
	}
	return ""
}

// exitStatus is the error of a command that ends with the status of the user's program, which has said why.
type exitStatus int

func (s exitStatus) Error() string { return "exit status " + strconv.Itoa(int(s)) }

// runInForeground runs the user's program, and returns its exit status. Signals, which end ctx, go to the program, and the lab stays while
// the program cleans up. The program is killed if labCtx ends for another reason, such as a timeout.
func runInForeground(ctx, labCtx context.Context, s *control.Server, p control.Program) (status int, err error) {
	defer delayExit(ctx)()
	forcedExiterFromContext(ctx).isQuiet.Store(true)
	passedOn := []os.Signal{syscall.SIGTERM, syscall.SIGHUP, syscall.SIGQUIT}
	if !terminalInterruptsChildren() { // a second interrupt would cut the program's clean-up short
		passedOn = append(passedOn, os.Interrupt)
	}
	signals := make(chan os.Signal, len(passedOn))
	signal.Notify(signals, passedOn...)
	defer signal.Stop(signals)
	if p.Signals = signals; ctx.Err() != nil {
		return 0, say.Errorf("%s has not started: %w", "%s 尚未启动：%w", p.Args[0], ctx.Err())
	}
	p.Stdout, p.Stderr = inheritable(p.Stdout), inheritable(p.Stderr)
	life, kill := context.WithCancel(context.Background())
	defer kill()
	defer context.AfterFunc(labCtx, func() {
		if ctx.Err() == nil {
			kill()
		}
	})()
	if status, err = s.Run(life, p); status != exitOK { // for an exit that can't wait for the lab to close
		forcedExiterFromContext(ctx).exitCode.Store(int32(status))
	}
	return status, err
}

const parentPollInterval = 100 * time.Millisecond

// shutDownWithParent has the effect of a signal when the parent process has ended, even by kill -9.
func shutDownWithParent(ctx context.Context, parent int) {
	defer forcedExiterFromContext(ctx).triggerShutdown()
	if runtime.GOOS == "windows" { // there the parent's ID never changes, but anybody can wait for a process
		if p, err := os.FindProcess(parent); err == nil {
			if _, err := p.Wait(); err == nil {
				return
			}
		}
	}
	for os.Getppid() == parent && (clock.Wall{}).Sleep(ctx, parentPollInterval) == nil {
	}
}

// speedValue is the flag --speed.
type speedValue struct{ speed *float64 }

func (v speedValue) String() string { return strconv.FormatFloat(*v.speed, 'g', -1, 64) }

func (speedValue) Type() string { return "FACTOR" }

func (v speedValue) Set(text string) (err error) {
	if *v.speed, err = strconv.ParseFloat(text, 64); err != nil || !(*v.speed >= clock.MinSpeed && *v.speed <= clock.MaxSpeed) {
		return fmt.Errorf("give a number from %v to %v", clock.MinSpeed, clock.MaxSpeed)
	}
	return nil
}

func addSpeedFlag(cmd *cobra.Command, s *settings) {
	s.speed = 1
	cmd.Flags().Var(speedValue{&s.speed}, "speed", "run the nodes' clock this much faster; divide your own timeouts by $REDISLAB_SPEED")
}

// applySpeed sets the speed of the lab's clock. If the backend has no such clock, it says so on w, and the same tests still run.
func (s settings) applySpeed(w io.Writer, l *lab.Lab) {
	if c, ok := l.ControlClock(); ok {
		c.SetSpeed(s.speed)
	} else if lang, _ := s.language(); s.speed != 1 && !l.Backend().Capabilities().SimulatedTime {
		fmt.Fprintln(w, say.Sprintf(lang, "redislab: backend %s runs on the machine's clock, so the speed stays 1", "redislab: 后端 %s 使用机器的时钟，速度保持为 1", s.backend))
	}
}
