package cli

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"slices"
	"strconv"
	"strings"
	"time"

	tea "github.com/charmbracelet/bubbletea"
	"github.com/charmbracelet/lipgloss"
	"github.com/mattn/go-isatty"
	"github.com/muesli/termenv"

	"redislab/exercises"
	"redislab/exercises/kit"
	"redislab/exercises/play"
	"redislab/lab"
	"redislab/lab/backend"
	"redislab/lab/collect"
	"redislab/lab/say"
	"redislab/tui/internal/lesson/headless"
	"redislab/tui/internal/lesson/session"
	"redislab/tui/internal/page"
	"redislab/tui/internal/page/app"
	"redislab/tui/internal/page/follow"
	"redislab/tui/internal/page/lesson"
	"redislab/tui/internal/saved/kept"
	"redislab/tui/internal/saved/state"
	"redislab/tui/internal/ui/container"
	"redislab/tui/internal/ui/i18n"
	"redislab/tui/internal/ui/ports"
	"redislab/tui/internal/ui/terminput"
	"redislab/tui/internal/ui/widget"
	"redislab/tui/internal/watch"
)

// learnerStore is the store in the form that the pages need.
type learnerStore struct{ *state.Store }

// Finish records that a lesson was finished now.
func (l learnerStore) Finish(lesson, mode string) error {
	return l.Store.Finish(lesson, mode, time.Now())
}

// RecordAttempt records an attempt that ends now.
func (l learnerStore) RecordAttempt(a state.Attempt) error {
	a.At = time.Now().UTC().Truncate(time.Second)
	return l.Store.RecordAttempt(a)
}

// storeWithLabs is a store that also deletes the kept labs when the progress is reset.
type storeWithLabs struct {
	app.Store
	labs *kept.Labs
}

func (s storeWithLabs) Reset() error { return errors.Join(s.Store.Reset(), s.labs.Forget()) }

// keepLabs makes the hands-on lessons keep their nodes in the state folder, and continue with them.
func keepLabs(cfg *app.Config, stateDir, backend string) {
	cfg.KeptLabs = kept.In(stateDir, backend)
	cfg.Store = storeWithLabs{cfg.Store, cfg.KeptLabs}
}

// openTUI runs the terminal program. However the program ends, no lab is left running.
func openTUI(ctx context.Context, s settings) (err error) {
	s.writeQueue = new(state.WriteQueue)
	if s.ctx = ctx; s.inContainers() {
		defer delayExit(ctx)()
	}
	stop := s.showBackendProgress(os.Stderr)
	cfg, reg, err := newAppConfig(s)
	if stop(); err != nil {
		return headless.StartError(ctx, err)
	}
	if !isTerminal() {
		return errors.New("this is not a terminal: without one, use redislab list, redislab run or redislab up (see redislab --help)")
	}
	if cfg.WhyUnsaved != nil { // the screen has room for only one line, but this text is still there afterwards
		fmt.Fprintln(os.Stderr, say.Sprintf(cfg.Lang, "redislab: warning: %v", "redislab: 警告：%v", cfg.WhyUnsaved))
	}
	dir, _ := state.Dir(s.stateDir, os.Getenv) // without a folder, the queue stays empty
	if cfg.WhyUnsaved == nil {                 // a class keeps no labs, since its students share one disk
		keepLabs(&cfg, dir, s.backend)
	}
	finishSaving := retrySaves(s.writeQueue, dir, os.Stdout)
	forcedExiterFromContext(ctx).exitCode.Store(exitOK) // from now on a signal is a normal end
	defer func() {
		release := delayExit(ctx)
		notKept := reg.SaveAll()
		if notKept != nil {
			forcedExiterFromContext(ctx).exitCode.Store(exitFailed)
		}
		unsaved := finishSaving()
		release()
		if err == nil && unsaved == nil && notKept == nil {
			forcedExiterFromContext(ctx).triggerShutdown() // on the screen, ctrl-c is a key
		}
		err = errors.Join(unsaved, cmp.Or(errors.Join(err, notKept), reg.CloseAll()))
	}()
	cfg.Theme, cfg.CanKeepRunning, cfg.Container = terminalTheme(s.asciiOnly), true, container.Name()
	cfg.SearchFaults = searchFromScreen
	cfg.StartWatching = func() follow.Source {
		own, _ := watchOptions(nil, connectFlags{timeout: collect.DefaultTimeout}) // these flags are valid
		return watch.Start(ctx, *cmp.Or(s.watching, &own))
	}
	flags := cmp.Or(s.practice, new(practiceFlags))
	cfg.OpenWorkspace, cfg.ExerciseID = flags.opener, flags.exerciseID
	if s.watching != nil {
		cfg.OnlyPage = page.OpenWatch
	} else if s.practice != nil {
		cfg.OnlyPage = page.OpenPractice
	}
	screen := app.New(cfg)
	defer screen.ClosePractice()
	if err = runScreen(ctx, os.Stdin, screen, tea.WithMouseCellMotion()); err != nil || !screen.KeepsLabRunning() {
		return err
	}
	for _, l := range reg.Labs() {
		if err := headless.KeepRunning(ctx, os.Stdout, l, screen.Lang()); err != nil {
			return err
		}
	}
	return nil
}

func isTerminal() bool { return isatty.IsTerminal(os.Stdin.Fd()) && isatty.IsTerminal(os.Stdout.Fd()) }

// runScreen gives the terminal to a model until the model or ctx ends. It reads the keys from keyboard.
func runScreen(ctx context.Context, keyboard *os.File, screen tea.Model, opts ...tea.ProgramOption) error {
	defer delayExit(ctx)()
	ctx, hangUp := context.WithCancel(ctx)
	defer hangUp()
	// When a terminal closes, only the first program started in it gets SIGHUP. Other programs, such as one started by
	// make, notice when they read.
	input, err := terminput.Open(keyboard, hangUp)
	if err != nil {
		return err
	}
	defer func() { _ = input.Close() }() // it can't fail
	// ctx ends with a signal or when the terminal closes, and then the program ends as it does after a key. Bubbletea's own ways
	// don't work here: its signal handler would take the signal away from ctx, and a program that is given ctx releases the
	// terminal while it still reads from it.
	opts = append(opts, tea.WithInput(input), tea.WithAltScreen(), tea.WithoutSignalHandler(),
		tea.WithFPS(widget.FramesPerSecond),
		tea.WithFilter(func(_ tea.Model, msg tea.Msg) tea.Msg {
			if _, quits := msg.(page.Quit); quits {
				time.AfterFunc(screenGrace, hangUp)
			}
			return msg
		}))
	p := tea.NewProgram(screen, opts...)
	defer context.AfterFunc(ctx, p.Quit)()
	_, err = p.Run()
	return err
}

// terminalTheme returns a theme for this terminal: its colours, NO_COLOR, dark or light. It asks the terminal for its background, which must happen
// before Bubble Tea reads from it.
func terminalTheme(asciiOnly bool) *widget.Theme {
	r := lipgloss.DefaultRenderer()
	plain := r.ColorProfile() == termenv.Ascii
	theme := widget.NewTheme(r, plain || termenv.HasDarkBackground(), plain)
	theme.ASCII = asciiOnly
	return theme
}

// newAppConfig prepares the program. It reports errors before the program takes over the screen.
func newAppConfig(s settings) (app.Config, *session.Registry, error) {
	chosen, err := findBackend(s, true)
	if err != nil {
		return app.Config{}, nil, err
	}
	return newAppConfigOn(chosen, s)
}

// taskSeed returns the seed that draws the faults of diagnoses: REDISLAB_SEED, or else a new one.
func taskSeed() uint {
	seed, err := strconv.ParseUint(os.Getenv("REDISLAB_SEED"), 10, 64)
	if err != nil {
		return uint(time.Now().UnixMilli())
	}
	return uint(seed)
}

// newAppConfigOn is like newAppConfig with a given backend, which --backend need not know.
func newAppConfigOn(chosen backendChoice, s settings) (app.Config, *session.Registry, error) {
	var cfg app.Config
	at, err := ports.Parse(s.ports)
	if err != nil {
		return cfg, nil, asUsageError(err)
	}
	lang, err := s.language()
	if err != nil {
		return cfg, nil, err
	}
	store, err := s.openStore()
	if err != nil {
		return cfg, nil, err
	}
	caps, err := probeCapabilities(chosen, s)
	if err != nil {
		return cfg, nil, err
	}
	all, err := s.chapters()
	if err == nil && s.playground != nil {
		err = caps.CheckSettings(s.playground.Topology().Nodes...)
	}
	if err != nil {
		return cfg, nil, err
	}
	cfg = app.Config{
		Lang: lang, Backend: s.backend, ServerVersion: caps.Server,
		Lessons: exercises.LessonsOf(all...), Chapters: exercises.SummarizeChapters(all...),
		Claims: exercises.Items(), Store: learnerStore{store.Store},
	}
	cfg.Demo, cfg.ShowStartScreen = play.Demo(), s.openLessonID == "" || s.openCourseID != ""
	cfg.WhyUnsaved, cfg.Seed = store.whyUnsaved, taskSeed()
	saved := store.Settings()
	cfg.LastLessonID, _, _ = exercises.Current(saved.Lesson, "", "")
	cfg.LastWalk, cfg.OpenDocumentID = saved.Walk, s.openDocumentID
	cfg.OpenLessonID, cfg.OpenCourseID = s.openLessonID, s.openCourseID
	if l, err := i18n.Parse(saved.Lang); err == nil && (s.lang == "" || s.preferSavedLang) {
		cfg.Lang = l
	}
	cfg.StartupNotice = strings.TrimSpace(store.notice + " " + caps.Warning().In(cfg.Lang))
	if mode := kit.Mode(saved.Mode); slices.Contains(kit.Modes(), mode) {
		cfg.Mode = mode
	}
	cfg.MissingCapabilities = func(ex kit.Exercise) []backend.Capability { return caps.Missing(ex.Needs...) }
	cfg.CheckServerVersion = func(ex kit.Exercise) error { return kit.WrongVersion(ex, caps) }
	reg := session.NewRegistry()
	cfg.SaveSummary = func(markdown string) (string, error) { return saveSummary(markdown, ".", store.dir) }
	chooser := ports.NewChooser(at, strings.HasPrefix(chosen.name, "docker") || caps.OwnPorts) // containers have addresses of their own
	cfg.OpenSession = func(ex kit.Exercise, mode kit.Mode, l i18n.Lang) (lesson.Session, error) {
		b, err := chosen.open(s)
		if err != nil {
			return nil, err
		}
		var opened *session.Session
		opened = reg.Open(ex, b, mode, l, kit.WithTopology(func(t lab.Topology) lab.Topology {
			t, opened.BusyPorts = chooser.Choose(ex.ID, t)
			return t
		}))
		return opened, nil
	}
	return cfg, reg, nil
}

// openedStore is a learner's store, and what the learner must know about it.
type openedStore struct {
	*state.Store
	dir        string
	notice     string // about a damaged file
	whyUnsaved error  // nil unless the store is only in memory
}

// openStore falls back to memory if the default state folder can't be written. A folder that somebody named must work.
func (s settings) openStore() (openedStore, error) {
	dir, err := state.Dir(s.stateDir, os.Getenv)
	if err == nil {
		err = makeStateDir(dir)
	}
	if err != nil && s.stateDir != "" {
		return openedStore{}, err
	}
	if err != nil {
		return openedStore{Store: state.OpenInMemory(dir), dir: dir, whyUnsaved: err}, nil
	}
	store, notice, err := cmp.Or(s.writeQueue, new(state.WriteQueue)).OpenStore(dir)
	return openedStore{Store: store, dir: dir, notice: notice}, err
}

// chapters returns the playgrounds and the curriculum. A playground from the command line replaces the built-in one of the same
// kind.
func (s *settings) chapters() ([]kit.Chapter, error) {
	ch := play.Chapter()
	for i := range ch.Lessons {
		if s.playground != nil && ch.Lessons[i].ID == s.playground.ID {
			ch.Lessons[i] = *s.playground
		}
	}
	all, err := s.curriculum()
	return append([]kit.Chapter{ch}, all...), err
}

// warnAboutServer prints the warning about a backend's real server, if there is one.
func (s settings) warnAboutServer(w io.Writer, caps backend.Capabilities) {
	if s.ctx != nil && s.ctx.Err() != nil { // ctrl-c also ends a server that is being asked for its version
		return
	}
	if lang, _ := s.language(); caps.Warning().En != "" { // the caller has reported a bad language
		fmt.Fprintln(w, say.Sprintf(lang, "redislab: warning: %s", "redislab: 警告：%s", caps.Warning()))
	}
}

// probeCapabilities returns what a backend can do, before any lesson needs it.
func probeCapabilities(chosen backendChoice, s settings) (backend.Capabilities, error) {
	b, err := chosen.open(s)
	if err != nil {
		return backend.Capabilities{}, err
	}
	caps := b.Capabilities()
	if err := b.Close(); err != nil {
		return caps, fmt.Errorf("backend %s: %w", chosen.name, err)
	}
	return caps, nil
}
