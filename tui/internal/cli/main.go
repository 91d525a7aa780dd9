// Package cli implements the commands and flags of redislab. Both tui and tui/redislab build the program; the latter exists so that
// `go install` gives it the right name.
package cli

import (
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"os/signal"
	"strings"
	"syscall"

	"github.com/redis/go-redis/v9/logging"
	"github.com/spf13/cobra"

	"redislab/docker"
	"redislab/exercises"
	"redislab/exercises/course"
	"redislab/exercises/kit"
	"redislab/exercises/walkthrough"
	"redislab/lab/base/output"
	"redislab/lab/base/secret"
	"redislab/lab/proc"
	"redislab/lab/say"
	"redislab/node/resp"
	"redislab/tui/internal/cli/quiet"
	"redislab/tui/internal/lesson/headless"
	"redislab/tui/internal/saved/state"
	"redislab/tui/internal/ui/i18n"
	"redislab/tui/internal/ui/ports"
	"redislab/tui/internal/watch"
)

// Main runs the program and ends the process.
func Main() {
	quiet.RestoreEnv()
	chooseTempDir()
	ctx, _ := signal.NotifyContext(context.Background(), os.Interrupt, syscall.SIGTERM, syscall.SIGHUP) // until the process ends
	logging.Disable()                                                                                   // otherwise go-redis writes over the screen; the lessons show the same problems
	ctx = withForcedExit(ctx)
	out, errOut := standardStreams(ctx)
	forcedExiterFromContext(ctx).exit(execute(ctx, os.Args[1:], out, errOut))
}

// The exit codes.
const (
	exitOK     = 0
	exitFailed = 1 // an error, or a check that did not hold
	exitUsage  = 2 // a wrong command line

	exitClosedOutput = 141 // what a shell reports for a program that SIGPIPE has ended
)

// usageError is a mistake on the command line.
type usageError struct{ error }

func (e usageError) Unwrap() error { return e.error }

func asUsageError(err error) error {
	if err == nil {
		return nil
	}
	return usageError{err}
}

// errLessonsFailed means that everything ran but not all checks held. The output already says which, so no error message
// follows.
var errLessonsFailed = errors.New("not all lessons passed")

func execute(ctx context.Context, args []string, out, errOut io.Writer) int {
	root := Command()
	root.SetArgs(args)
	root.SetOut(out)
	root.SetErr(errOut)
	err := root.ExecuteContext(ctx)
	var wrong usageError
	var status exitStatus
	switch {
	case errors.As(err, &status):
		return int(status)
	case err == nil:
		return exitOK
	case errors.Is(err, errLessonsFailed), isOnlyClosedOutput(err):
		return exitFailed
	}
	err = secret.HideError(err, secret.Args(args))
	name, _ := root.PersistentFlags().GetString("lang")
	lang, _ := settings{lang: name}.language()
	message := resp.EscapeControls(say.In(lang, err))
	if errors.As(err, &wrong) || errors.Is(err, output.ErrRefused) || strings.HasPrefix(err.Error(), "unknown command") {
		hint := say.Sprintf(lang, "Run redislab --help for usage.", "运行 redislab --help 查看用法。")
		if program := programWithoutDashes(args); program != "" {
			hint = say.Sprintf(lang, "To run %s in the lab, put -- before it.", "要在实验环境中运行 %s，请在它前面加上 --。", program)
		}
		_, _ = fmt.Fprintf(errOut, "redislab: %s\n%s\n", message, hint)
		return exitUsage
	}
	_, _ = fmt.Fprintf(errOut, "redislab: %s\n", message)
	return exitFailed
}

// settings are the flags that several commands share.
type settings struct {
	lang, backend, ports, node, stateDir string
	speed                                float64 // of the lab's clock
	server                               string  // the real server's program or image; "" for the usual one
	openDocumentID                       string  // the ID of the walkthrough to open at once
	openLessonID                         string  // the ID of the lesson to open at once
	openCourseID                         string  // the course of that lesson, or the course to open at once
	playground                           *kit.Exercise
	watching                             *watch.Options    // what to watch at once; nil for the usual pages
	practice                             *practiceFlags    // the exercises to open at once; nil for the usual pages
	preferSavedLang                      bool              // the learner's last choice of language takes precedence over lang
	asciiOnly                            bool              // draw with ASCII characters only
	lessonDirs                           []string          // folders with lessons written without Go
	customLessons                        []kit.Chapter     // the chapters in those folders; nil means that they are read when needed
	writeQueue                           *state.WriteQueue // writes the progress; nil for a new one
	ctx                                  context.Context   // ends the opening of a backend, which may build images; nil for never

	reportPull func(docker.PullProgress) // nil if nobody shows the progress
}

// Command returns the program as its command line sees it.
func Command() *cobra.Command {
	var s settings
	root := &cobra.Command{
		Use:           "redislab [LESSON]",
		Short:         "Learn how Redis fails over, on live nodes",
		Long:          rootHelp,
		Args:          s.acceptLessonArg,
		SilenceErrors: true, SilenceUsage: true,
		RunE: func(cmd *cobra.Command, _ []string) error { return openTUI(cmd.Context(), s) },
	}
	root.SetFlagErrorFunc(func(_ *cobra.Command, err error) error { return asUsageError(err) })
	root.CompletionOptions.HiddenDefaultCmd = true // redislab completion bash
	root.Version = versionText()
	root.SetVersionTemplate("{{.Version}}\n")
	root.SuggestionsMinimumDistance = 2
	f := root.PersistentFlags()
	f.StringVar(&s.lang, "lang", "", "language: en or zh (default: from your locale)")
	f.StringArrayVar(&s.lessonDirs, "lessons", nil, "add your own lessons from `DIR`; see redislab lint --help")
	addOpenFlags(root, &s)
	addCommands(root, &s)
	hideBoolValues(root)
	return root
}

// showProgress is headless.StartProgress for a text that doesn't change.
func (s settings) showProgress(w io.Writer, activity say.Text) (stop func()) {
	lang, _ := s.language() // the command reports a wrong language
	return headless.StartProgress(w, func() string { return activity.In(lang) })
}

func addBackendFlags(cmd *cobra.Command, s *settings, at string) {
	f := cmd.Flags()
	f.StringVar(&s.backend, "backend", "inproc", "where the nodes run:"+backendNames()+"\n")
	f.StringVar(&s.node, "node", "", "path of redislab-node for --backend proc (default: next to this program or on PATH)")
	f.StringVar(&s.server, "server", "", "server program for --backend redis, or image for docker-redis\n(default program: $"+proc.ServerVariable+", or redis-server or valkey-server on PATH)")
	f.StringVar(&s.ports, "ports", at, "ports for the nodes:"+ports.Usage()+"\n")
}

// acceptLessonArg handles the optional argument, which is the ID of a lesson, a walkthrough or a course.
func (s *settings) acceptLessonArg(cmd *cobra.Command, args []string) error {
	if len(args) != 1 {
		return noArgs(cmd, args)
	}
	all, err := s.chapters()
	if err != nil {
		return err
	}
	found, err := headless.MatchLessons(exercises.SummarizeChapters(all...), args)
	_, isDocument := walkthrough.Find(args[0])
	_, isCourse := course.Find(exercises.Courses(), args[0])
	switch {
	case err == nil && len(found) == 1:
		s.openLessonID = found[0].ID
		return nil
	case isDocument:
		s.openDocumentID = args[0]
		return nil
	case isCourse:
		s.openCourseID = args[0]
		return nil
	case err == nil:
		return asUsageError(fmt.Errorf("%s has %d lessons: name one of them, such as %s", args[0], len(found), found[0].ID))
	case strings.Contains(args[0], "/"):
		return asUsageError(err)
	}
	return noArgs(cmd, args)
}

// noArgs rejects arguments for a command that takes none. For the root command, such an argument is an unknown
// command.
func noArgs(cmd *cobra.Command, args []string) error {
	if len(args) == 0 {
		return nil
	}
	if cmd.HasParent() {
		return asUsageError(fmt.Errorf("%s takes no arguments, not %q", cmd.Name(), args[0]))
	}
	if near := cmd.SuggestionsFor(args[0]); len(near) > 0 {
		return asUsageError(fmt.Errorf("unknown command %q; did you mean %s?", args[0], strings.Join(near, " or ")))
	}
	return asUsageError(fmt.Errorf("unknown command %q", args[0]))
}

// language returns the language from the flag or, without one, from the environment.
func (s settings) language() (kit.Lang, error) {
	if s.lang == "" {
		return i18n.FromEnv(os.Getenv), nil
	}
	l, err := i18n.Parse(s.lang)
	return l, asUsageError(err)
}

// withLanguage returns a RunE that passes the chosen language to run, or fails if that language is unknown.
func (s *settings) withLanguage(run func(*cobra.Command, []string, kit.Lang) error) func(*cobra.Command, []string) error {
	return func(cmd *cobra.Command, args []string) error {
		lang, err := s.language()
		if err != nil {
			return err
		}
		return run(cmd, args, lang)
	}
}
