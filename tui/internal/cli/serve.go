package cli

import (
	"cmp"
	"errors"
	"fmt"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"redislab/node/base/process"
	"redislab/tui/internal/class/plan"
	"redislab/tui/internal/class/roster"
	"redislab/tui/internal/class/serve"
)

// classFlags are the flags of serve.
type classFlags struct {
	settings
	addr, passwordFile, keyFile, hostKey                      string
	publicAddr                                                string
	webAddrFlag, webPasswordFile                              string
	planFile, firstLesson, mode                               string
	plannedLessons                                            []string
	listOtherLessons, plainOutput                             bool
	maxStudents, maxSeatsPerAddr, nodeMemoryMB, totalMemoryMB int
	idleTimeout, disconnectTimeout, stuckAfter                time.Duration
}

const serveHelp = `Host a class over SSH. Each student gets the terminal program and a separate lab, with no other access to this machine.
Students who lose their connection can log in again under the same name and continue.
Your terminal shows each student's progress, and who is stuck.

A plan (--plan FILE) chooses the lessons. Every line is optional, and flags override the file:

  title Week 3: failover
  folder course             # your own lessons, relative to the plan; they come first
  language zh
  mode do                   # watch, do or goal
  begin sentinel/failover   # or demo; without this line, the first lesson
  others yes                # list all other lessons below
  replication/first-write   # lessons and chapters, in order: see redislab list
  sentinel/failover`

func serveCommand(root *settings) *cobra.Command {
	var f classFlags
	cmd := &cobra.Command{
		Use: "serve (--password-file FILE | --keys FILE)", Short: "Host a class over SSH, with a separate lab for each student", Args: noArgs,
		Long: serveHelp,
		Example: "  redislab serve --password-file password.txt\n  redislab serve --addr :2222 --keys authorized_keys --students 25\n" +
			"  redislab serve --addr :2222 --password-file password.txt --plan plan.txt --web 127.0.0.1:8080",
		RunE: func(cmd *cobra.Command, _ []string) error {
			f.lang, f.lessonDirs = root.lang, root.lessonDirs
			if err := f.validate(); err != nil {
				return asUsageError(err)
			}
			c, err := newClassroom(f)
			if err != nil {
				return err
			}
			defer delayExit(cmd.Context())() // the students' records
			return c.run(cmd.Context(), cmd.OutOrStdout())
		},
	}
	addASCIIFlag(cmd, &f.settings)
	flags := cmd.Flags()
	flags.StringVar(&f.addr, "addr", "127.0.0.1:2222", "address to listen on; use :2222 to accept other machines")
	flags.StringVar(&f.publicAddr, "public-addr", "", "`HOST[:PORT]` to show to students, if it differs from --addr (container, NAT or DNS name)")
	flags.StringVar(&f.passwordFile, "password-file", "", "file whose first line is the class password, valid for any name without a key")
	flags.StringVar(&f.keyFile, "keys", "", "public keys in authorized_keys format; each key's comment is the student's name")
	flags.StringVar(&f.hostKey, "host-key", "", "SSH host key, created if missing; reuse it for every class (default: host_key in the state folder)")
	flags.IntVar(&f.maxStudents, "students", 40, "max students at once")
	flags.IntVar(&f.nodeMemoryMB, "memory", 32, "max data per node in MB, regardless of maxmemory")
	flags.DurationVar(&f.idleTimeout, "idle", 30*time.Minute, "close a student's lab after this long without a key press")
	flags.DurationVar(&f.disconnectTimeout, "away", 10*time.Minute, "keep a disconnected student's lab for this long")
	flags.StringVar(&f.stateDir, "state-dir", "", "folder for the students' progress (default: $XDG_STATE_HOME/redislab or ~/.local/state/redislab)")
	flags.IntVar(&f.maxSeatsPerAddr, "places", 0, "max password logins per IP address (default: 3 per name, with any number of names)")
	flags.IntVar(&f.totalMemoryMB, "total-memory", 0, "max memory for all labs in MB (default: 75% of the machine's or container's memory)")
	flags.DurationVar(&f.stuckAfter, "stuck", roster.DefaultStuckAfter, "show a student as stuck after this long without progress")
	flags.BoolVar(&f.plainOutput, "plain", false, "log logins and logouts instead of showing the teacher's screen")
	flags.StringVar(&f.webAddrFlag, "web", "", "serve a read-only overview at this address, such as 127.0.0.1:8080; use :8080 for other devices")
	flags.StringVar(&f.webPasswordFile, "web-password-file", "", "file with the web page's password (default: web_password in the state folder, created if missing)")
	flags.StringVar(&f.planFile, "plan", "", "file with the class plan")
	flags.StringSliceVar(&f.plannedLessons, "take", nil, "comma-separated lessons and chapters for the class, in order")
	flags.StringVar(&f.firstLesson, "begin", "", "the lesson that students begin with, or demo")
	flags.StringVar(&f.mode, "mode", "", "the mode that students begin in: watch, do or goal (default: each student is asked)")
	flags.BoolVar(&f.listOtherLessons, "others", false, "list all other lessons below those of the plan")
	return cmd
}

// Memory in megabytes.
const (
	minNodeMemoryMB       = 16   // for a node of any lesson
	minTotalMemoryMB      = 64   // for a lab
	fallbackTotalMemoryMB = 4096 // for all labs, where the system doesn't say how much it has
)

// defaultTotalMemory returns the megabytes for all labs. machine and limit are in bytes, 0 if unknown or unlimited.
func defaultTotalMemory(machine, limit int64) int {
	if limit > 0 && limit < machine {
		return max(int(limit>>20)/4*3, minTotalMemoryMB)
	}
	return cmp.Or(int(machine>>20)/4*3, fallbackTotalMemoryMB)
}

// validate finds flags that make no sense, and fills in the default that depends on the machine.
func (f *classFlags) validate() error {
	f.totalMemoryMB = cmp.Or(f.totalMemoryMB, defaultTotalMemory(process.TotalMemory(), process.ContainerMemory()))
	switch {
	case f.passwordFile == "" && f.keyFile == "":
		return errors.New("who may come in? Give --password-file FILE, with a password for the class, or --keys FILE")
	case f.maxStudents < 1:
		return fmt.Errorf("--students %d: a class has one at least", f.maxStudents)
	case f.maxSeatsPerAddr < 0:
		return fmt.Errorf("--places %d: give 1 or more, or 0 for no limit", f.maxSeatsPerAddr)
	case f.nodeMemoryMB < minNodeMemoryMB:
		return fmt.Errorf("--memory %d: the lessons need %d megabytes for a node", f.nodeMemoryMB, minNodeMemoryMB)
	case f.totalMemoryMB < minTotalMemoryMB:
		return fmt.Errorf("--total-memory %d: give at least %d megabytes, and about 25 for each student", f.totalMemoryMB, minTotalMemoryMB)
	case f.stuckAfter <= 0:
		return fmt.Errorf("--stuck %v: give a time such as 3m", f.stuckAfter)
	case f.webAddrFlag == "" && f.webPasswordFile != "":
		return errors.New("--web-password-file needs a web page: add --web 127.0.0.1:8080")
	}
	return nil
}

func (f *classFlags) readLogin() (l serve.Credentials, err error) {
	if f.passwordFile != "" {
		if l.Password, err = serve.ReadPassword(f.passwordFile); err != nil {
			return l, err
		}
	}
	if f.keyFile != "" {
		l.Keys, err = serve.ReadKeys(f.keyFile)
	}
	return l, err
}

// readPlan returns the plan of the file, changed by the flags.
func (f *classFlags) readPlan() (p plan.Plan, err error) {
	if f.planFile != "" {
		if p, err = plan.Read(f.planFile); err != nil {
			return p, err
		}
	}
	if len(f.plannedLessons) > 0 {
		p.Lessons = nil
	}
	flags := [][2]string{{"take", strings.Join(f.plannedLessons, ",")}, {"begin", f.firstLesson}, {"mode", f.mode}}
	if f.planFile != "" || len(f.plannedLessons) > 0 { // without a plan, --lang is only for students who have no language yet
		flags = append(flags, [2]string{"lang", f.lang})
	}
	for _, flag := range flags {
		if name, value := flag[0], flag[1]; value != "" {
			err = errors.Join(err, p.Set(name, value, "--"+name))
		}
	}
	p.ListOtherLessons = p.ListOtherLessons || f.listOtherLessons
	absolute := func(dir string) string { abs, _ := filepath.Abs(dir); return abs }
	for _, dir := range f.lessonDirs {
		if !slices.ContainsFunc(p.LessonDirs, func(named string) bool { return absolute(named) == absolute(dir) }) {
			p.LessonDirs = append(p.LessonDirs, dir)
		}
	}
	return p, err
}
