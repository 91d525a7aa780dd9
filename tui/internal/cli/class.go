package cli

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"math"
	"net"
	"os"
	"path/filepath"
	"runtime/debug"
	"strings"
	"sync"

	"redislab/exercises"
	"redislab/exercises/kit"
	"redislab/exercises/play"
	"redislab/lab/backend"
	"redislab/lab/inproc"
	"redislab/lab/say"
	"redislab/node/base/process"
	"redislab/tui/internal/class/plan"
	"redislab/tui/internal/class/roster"
	"redislab/tui/internal/class/serve"
	"redislab/tui/internal/class/teacher"
	"redislab/tui/internal/page/app"
	"redislab/tui/internal/saved/state"
	"redislab/tui/internal/ui/container"
	"redislab/tui/internal/ui/i18n"
	"redislab/tui/internal/ui/ports"
	"redislab/tui/internal/ui/widget"
)

// classroom joins the parts of a running class.
type classroom struct {
	classFlags
	login             serve.Credentials
	plan              plan.Plan
	course            classCourse   // as it was when the class began
	lastValidChapters []kit.Chapter // the teacher's own lessons at that time
	roster            *roster.Roster
	memoryBudget      *inproc.Budget
	capabilities      backend.Capabilities // of a student's lab
	scriptSlots       chan struct{}        // limits the long scripts that run at a time in all labs together
	joinedStudents    sync.Map             // the students who have logged in since the class began
	backendByStudent  sync.Map             // the latest backend of each student

	sshAddr, webAddr   *net.TCPAddr
	advertisedAddr     publicAddr
	inContainer        bool
	hostKeyFingerprint string
}

// maxLongScripts is how many long scripts may run at a time.
const maxLongScripts = 2

// newClassroom reads the teacher's files, so that mistakes show now and not when the first student logs in.
func newClassroom(f classFlags) (c *classroom, err error) {
	c = &classroom{classFlags: f, memoryBudget: inproc.NewBudget(int64(f.totalMemoryMB) << 20), scriptSlots: make(chan struct{}, maxLongScripts)}
	c.inContainer = container.Inside()
	if c.advertisedAddr, err = parsePublicAddr(f.publicAddr); err != nil {
		return nil, asUsageError(err)
	}
	if c.plan, err = f.readPlan(); err != nil {
		return nil, asUsageError(err)
	}
	c.lang, c.lessonDirs = cmp.Or(f.lang, string(c.plan.Lang)), c.plan.LessonDirs
	lang, err := c.language()
	if err != nil {
		return nil, err
	}
	c.lang = string(lang)
	if c.login, err = f.readLogin(); err != nil {
		return nil, errors.New(say.In(lang, err)) // the plan may have chosen the language
	}
	all, err := c.chapters()
	if err != nil {
		return nil, err
	}
	c.lastValidChapters = all[len(all)-len(c.lessonDirs):]
	c.roster = roster.New(exercises.SummarizeChapters(all...), f.stuckAfter)
	if c.course, err = c.buildCourse(all); err != nil {
		return nil, asUsageError(err)
	}
	if c.stateDir, err = state.Dir(f.stateDir, os.Getenv); err != nil {
		return nil, err
	}
	if err := c.checkStateDir(); err != nil {
		return nil, errors.New(say.In(lang, err))
	}
	b := c.newBackend()
	c.capabilities = b.Capabilities()
	return c, b.Close()
}

// checkStateDir makes sure that the students' progress can be saved, also where another user has held an earlier class.
func (c *classroom) checkStateDir() error {
	if err := makeStateDir(c.stateDir); err != nil {
		return err
	}
	students := filepath.Dir(state.StudentDir(c.stateDir, "x"))
	if _, err := os.Stat(students); err != nil {
		return nil // the first student creates it
	}
	return makeStateDir(students)
}

// baseMemoryBytes is what the program needs beside the labs, generously.
const baseMemoryBytes = 512 << 20

// run keeps the class open until ctx ends or the teacher ends it.
func (c *classroom) run(ctx context.Context, out io.Writer) (err error) {
	// Without this, garbage could take as much again as the labs.
	debug.SetMemoryLimit(min(cmp.Or(process.FindLimit().Bytes(), math.MaxInt64), int64(c.totalMemoryMB)<<20+baseMemoryBytes))
	lang, news := kit.Lang(c.lang), make(chan string, 100)
	report := func(text string) {
		select {
		case news <- text:
		default: // nobody reads them: students must not wait for a terminal that is stopped with ctrl+s
		}
	}
	c.writeQueue = &state.WriteQueue{OnErrorChange: func(reason error) { report(c.handleSaveError(reason).In(lang)) }}
	finishSaving := retrySaves(c.writeQueue, c.stateDir, out)
	defer func() { err = errors.Join(err, finishSaving()) }()
	class, err := serve.New(serve.Config{
		HostKeyFile: cmp.Or(c.hostKey, filepath.Join(c.stateDir, "host_key")), StateDir: c.stateDir, WriteQueue: c.writeQueue, Login: c.login, Roster: c.roster,
		MaxStudents: c.maxStudents, MaxSeatsPerAddr: c.maxSeatsPerAddr, IdleTimeout: c.idleTimeout, DisconnectTimeout: c.disconnectTimeout, Lang: lang, OpenProgram: c.openStudentProgram, NotifyTeacher: report,
	})
	if err != nil {
		return err
	}
	closeWeb, err := c.startWebPage()
	if err != nil {
		return err
	}
	defer closeWeb()
	l, err := net.Listen("tcp", c.addr)
	if err != nil {
		return fmt.Errorf("the class: %w; choose another address or port with --addr", err)
	}
	c.sshAddr, c.hostKeyFingerprint = l.Addr().(*net.TCPAddr), class.Fingerprint()
	fmt.Fprintln(out, strings.Join(append(c.welcomeLines(lang), i18n.ClassHowToStop.In(lang)), "\n"))

	ctx, end := context.WithCancel(ctx)
	defer end()
	if c.plainOutput || !isTerminal() || inBackground() {
		go printClassEvents(ctx, out, news)
		return class.Serve(ctx, l)
	}
	over := make(chan error)
	go func() {
		err := class.Serve(ctx, l)
		end()
		over <- err
	}()
	err = runScreen(ctx, os.Stdin, teacher.New(teacher.Config{
		Roster: c.roster, Theme: terminalTheme(c.asciiOnly), Lang: lang, MaxStudents: c.maxStudents,
		WelcomeLines: c.welcomeLines, LoginInstructions: c.loginInstructions, TotalMemory: c.memoryBudget.Used, MemoryOf: c.memoryOf, DismissStudent: class.Dismiss,
	}))
	end()
	fmt.Fprintf(out, "\n"+i18n.ClassEndedSeeReport.In(lang)+"\n", c.reportCommandLine())
	return errors.Join(err, <-over)
}

// handleSaveError warns the teacher in both overviews while results can't be saved. It returns the news.
func (c *classroom) handleSaveError(reason error) say.Text {
	if reason == nil {
		c.roster.SetAlert(say.Text{})
		return say.Textf("All results are saved again.", "所有成绩已重新保存。")
	}
	alert := say.Textf("Results are NOT being saved: %v. They wait in memory and are written as soon as possible. Fix this before you end the class: %s",
		"成绩未能保存：%v。成绩暂存在内存中，恢复后会自动写入。请在结束课堂前处理：%s", reason, c.stateDir)
	c.roster.SetAlert(alert)
	return alert
}

func printClassEvents(ctx context.Context, out io.Writer, news <-chan string) {
	for {
		select {
		case text := <-news:
			fmt.Fprintln(out, text)
		case <-ctx.Done():
			return
		}
	}
}

// reportCommandLine returns the command that reports on this class.
func (c *classroom) reportCommandLine() string {
	words := []string{"redislab", "report", "--lang", c.lang}
	if c.inContainer { // the container ends with the class, so the report needs a new one
		words = append([]string{"docker", "run", "--rm", "-v", "VOLUME:/data"}, words...)
	}
	for _, dir := range c.lessonDirs {
		words = append(words, "--lessons", dir)
	}
	return say.ShellWords(words...) + " " + say.ShellPath(c.stateDir)
}

// openStudentProgram creates a student's terminal program.
func (c *classroom) openStudentProgram(student string, theme *widget.Theme) (serve.Program, error) {
	s := c.settings
	s.backend, s.ports, s.stateDir = "inproc", ports.UseLessonPorts, state.StudentDir(c.stateDir, student)
	s.preferSavedLang, s.customLessons = true, c.lastValidChapters
	cfg, reg, err := newAppConfigOn(backendChoice{name: "inproc", open: func(settings) (backend.Backend, error) {
		b := c.newBackend()
		c.backendByStudent.Store(student, b)
		return b, nil
	}}, s)
	if err != nil {
		return serve.Program{}, err
	}
	course := c.reloadCourse()
	cfg.Lessons = course.lessons
	cfg.Chapters, cfg.HiddenChapters, cfg.HasClassPlan, cfg.FirstLessonID = course.Listed, course.Hidden, course.HasClassPlan, course.FirstLessonID
	if course.FirstLessonID == plan.Demo {
		cfg.FirstLessonID = play.DemoID
	}
	cfg.ShowStartScreen = cfg.ShowStartScreen && !course.HasClassPlan && course.FirstLessonID == "" && len(c.lessonDirs) == 0
	if _, again := c.joinedStudents.LoadOrStore(student, true); !again { // afterwards, the student's own choices count
		cfg.Lang, cfg.Mode = cmp.Or(c.plan.Lang, cfg.Lang), cmp.Or(c.plan.Mode, cfg.Mode)
		earlier, _ := state.ReadRecord(filepath.Join(s.stateDir, state.RecordFile)) // newAppConfigOn has just read it
		for _, a := range earlier {
			c.roster.RecordAttempt(student, a)
		}
	}
	cfg.Mode = cmp.Or(cfg.Mode, c.plan.Mode)
	cfg.Store = reportingStore{cfg.Store, c.roster, student}
	cfg.Theme, cfg.IsGuest, reg.ScenarioDir = theme, true, s.stateDir
	cfg.SaveSummary = func(markdown string) (string, error) {
		file, err := saveSummary(markdown, s.stateDir)
		return filepath.Base(file), err // the server's folders mean nothing to a student
	}
	cfg.Theme.ASCII = s.asciiOnly
	screen := app.New(cfg)
	return serve.Program{Model: screen, Close: func() error {
		screen.CancelBackgroundWork()
		return reg.CloseAll()
	}}, nil
}

// maxNewNodes is how many nodes a student may add to a lab.
const maxNewNodes = 4

func (c *classroom) newBackend() *inproc.Backend {
	return inproc.New(inproc.Apart(int64(c.nodeMemoryMB)<<20), inproc.Turns(c.scriptSlots),
		inproc.Within(c.memoryBudget), inproc.MaxNewNodes(maxNewNodes))
}

func (c *classroom) memoryOf(student string) int64 {
	if b, ok := c.backendByStudent.Load(student); ok {
		return c.memoryBudget.UsedBy(b.(*inproc.Backend))
	}
	return 0
}

// classCourse is a plan's course with the lessons that it was built from.
type classCourse struct {
	plan.Course
	lessons []kit.Exercise
}

func (c *classroom) buildCourse(all []kit.Chapter) (classCourse, error) {
	planned, err := c.plan.BuildCourse(exercises.SummarizeChapters(all...), len(c.lessonDirs))
	return classCourse{planned, exercises.LessonsOf(all...)}, err
}

// reloadCourse reads the teacher's lessons again. The teacher may be editing one, which must not lock students out.
func (c *classroom) reloadCourse() classCourse {
	if len(c.lessonDirs) == 0 {
		return c.course
	}
	if all, err := c.chapters(); err == nil {
		if course, err := c.buildCourse(all); err == nil {
			return course
		}
	}
	return c.course
}

// reportingStore is a student's store that passes the record on to the roster.
type reportingStore struct {
	app.Store
	roster  *roster.Roster
	student string
}

func (r reportingStore) RecordAttempt(a state.Attempt) error {
	r.roster.RecordAttempt(r.student, a)
	return r.Store.RecordAttempt(a)
}
