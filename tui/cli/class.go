package cli

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"net"
	"os"
	"path/filepath"
	"runtime/debug"
	"slices"
	"strings"
	"sync"

	"redislab/exercises/kit"
	"redislab/exercises/play"
	"redislab/lab"
	"redislab/lab/inproc"
	"redislab/lab/say"
	"redislab/tui/app"
	"redislab/tui/i18n"
	"redislab/tui/plan"
	"redislab/tui/ports"
	"redislab/tui/roster"
	"redislab/tui/serve"
	"redislab/tui/state"
	"redislab/tui/teacher"
	"redislab/tui/widget"
)

// classroom joins the parts of a running class.
type classroom struct {
	classFlags
	login  serve.Login
	plan   plan.Plan
	course plan.Course   // as it was when the class began
	sound  []kit.Chapter // the teacher's own lessons at that time
	roster *roster.Roster
	budget *inproc.Budget
	turns  chan struct{} // limits the long scripts that run at a time in all labs together
	came   sync.Map      // the students who have logged in since the class began

	at, webAt   *net.TCPAddr
	fingerprint string
}

// longScripts is how many long scripts may run at a time.
const longScripts = 2

// prepare reads the teacher's files, so that mistakes show now and not when the first student logs in.
func prepare(f classFlags) (c *classroom, err error) {
	c = &classroom{classFlags: f, budget: inproc.NewBudget(int64(f.totalMemory) << 20), turns: make(chan struct{}, longScripts)}
	if c.login, err = f.readLogin(); err != nil {
		return nil, err
	}
	if c.plan, err = f.readPlan(); err != nil {
		return nil, usage(err)
	}
	c.lang, c.own = cmp.Or(f.lang, string(c.plan.Lang)), c.plan.Folders
	lang, err := c.language()
	if err != nil {
		return nil, err
	}
	c.lang = string(lang)
	all, err := c.chapters()
	if err != nil {
		return nil, err
	}
	c.sound, c.roster = all[len(all)-len(c.own):], roster.New(all, f.stuck)
	if c.course, err = c.plan.Arrange(all, len(c.own)); err != nil {
		return nil, usage(err)
	}
	if c.stateDir, err = state.Dir(f.stateDir, os.Getenv); err != nil {
		return nil, err
	}
	if err := os.MkdirAll(c.stateDir, 0o755); err != nil {
		return nil, fmt.Errorf("state folder: %w; name another with --state-dir", err)
	}
	return c, nil
}

// programMemory is what the program needs beside the labs, generously.
const programMemory = 512 << 20

// run keeps the class open until ctx ends or the teacher ends it.
func (c *classroom) run(ctx context.Context, out io.Writer) error {
	// Without this, garbage could take as much again as the labs.
	debug.SetMemoryLimit(min(debug.SetMemoryLimit(-1), int64(c.totalMemory)<<20+programMemory))
	lang, news := kit.Lang(c.lang), make(chan string, 100)
	class, err := serve.New(serve.Config{
		HostKey: cmp.Or(c.hostKey, filepath.Join(c.stateDir, "host_key")), Dir: c.stateDir, Login: c.login, Roster: c.roster,
		Students: c.students, Places: c.places, Idle: c.idle, Away: c.away, Words: i18n.For(lang), Open: c.open,
		Tell: func(text string) {
			select {
			case news <- text:
			default: // nobody reads them: students must not wait for a terminal that is stopped with ctrl+s
			}
		},
	})
	if err != nil {
		return err
	}
	closeWeb, err := c.openWeb()
	if err != nil {
		return err
	}
	defer closeWeb()
	l, err := net.Listen("tcp", c.addr)
	if err != nil {
		return fmt.Errorf("the class: %w; choose another place with --addr", err)
	}
	c.at, c.fingerprint = l.Addr().(*net.TCPAddr), class.Fingerprint()
	fmt.Fprintln(out, strings.Join(append(c.welcome(lang), i18n.For(lang).ClassStop), "\n"))

	ctx, end := context.WithCancel(ctx)
	defer end()
	if c.plain || !isTerminal() || inBackground() {
		go printNews(ctx, out, news)
		return class.Serve(ctx, l)
	}
	over := make(chan error)
	go func() {
		err := class.Serve(ctx, l)
		end()
		over <- err
	}()
	t := theme()
	t.ASCII = c.ascii
	err = runScreen(ctx, teacher.New(teacher.Config{
		Roster: c.roster, Theme: t, Lang: lang, Places: c.students, Welcome: c.welcome, Memory: c.budget.Used, Dismiss: class.Dismiss,
	}))
	end()
	fmt.Fprintf(out, "\n"+i18n.For(lang).ClassEnded+"\n", c.reportLine())
	return errors.Join(err, <-over)
}

func printNews(ctx context.Context, out io.Writer, news <-chan string) {
	for {
		select {
		case text := <-news:
			fmt.Fprintln(out, text)
		case <-ctx.Done():
			return
		}
	}
}

// reportLine returns the command that reports on this class.
func (c *classroom) reportLine() string {
	words := []string{"redislab", "report", "--lang", c.lang}
	for _, dir := range c.own {
		words = append(words, "--lessons", dir)
	}
	words = append(words, c.stateDir)
	for i, w := range words {
		if strings.ContainsAny(w, " '()&") {
			words[i] = `"` + w + `"`
		}
	}
	return strings.Join(words, " ")
}

// open creates a student's terminal program.
func (c *classroom) open(student string, theme *widget.Theme) (serve.Program, error) {
	s := c.settings
	s.backend, s.ports, s.stateDir = "inproc", ports.Lesson, state.Student(c.stateDir, student)
	s.keptFirst, s.ownRead = true, c.sound
	cfg, reg, err := configureOn(backend{name: "inproc", open: func(settings) (lab.Backend, error) {
		return inproc.New(inproc.Apart(int64(c.memory)<<20), inproc.Turns(c.turns), inproc.Within(c.budget)), nil
	}}, s)
	if err != nil {
		return serve.Program{}, err
	}
	course := c.courseNow()
	cfg.Chapters, cfg.Hidden, cfg.Planned, cfg.Begin = course.Listed, course.Hidden, course.Planned, course.Begin
	if course.Begin == plan.Demo {
		cfg.Begin = play.Demo().ID
	}
	cfg.First = cfg.First && !course.Planned && course.Begin == "" && len(c.own) == 0
	if _, again := c.came.LoadOrStore(student, true); !again { // afterwards, the student's own choices count
		cfg.Lang, cfg.Mode = cmp.Or(c.plan.Lang, cfg.Lang), cmp.Or(c.plan.Mode, cfg.Mode)
		earlier, _ := state.ReadRecord(filepath.Join(s.stateDir, state.RecordFile)) // configureOn has just read it
		for _, a := range earlier {
			c.roster.Note(student, a)
		}
	}
	cfg.Mode = cmp.Or(cfg.Mode, c.plan.Mode)
	cfg.Store = reporting{cfg.Store, c.roster, student}
	cfg.Theme, cfg.Guest, reg.Folder = theme, true, s.stateDir
	cfg.Theme.ASCII = s.ascii
	screen := app.New(cfg)
	return serve.Program{Model: screen, Close: func() error {
		screen.Abandon()
		return reg.CloseAll()
	}}, nil
}

// courseNow reads the teacher's lessons again. The teacher may be editing one, which must not lock students out.
func (c *classroom) courseNow() plan.Course {
	if len(c.own) == 0 {
		return c.course
	}
	if all, err := c.chapters(); err == nil {
		if course, err := c.plan.Arrange(all, len(c.own)); err == nil {
			return course
		}
	}
	return c.course
}

// reporting is a student's store that passes the record on to the roster.
type reporting struct {
	app.Store
	roster  *roster.Roster
	student string
}

func (r reporting) Note(a state.Attempt) error {
	r.roster.Note(r.student, a)
	return r.Store.Note(a)
}

// welcome says what students have to type. It names no password, because teachers show it on a wall.
func (c *classroom) welcome(lang kit.Lang) (lines []string) {
	w := i18n.For(lang)
	add := func(format string, args ...any) { lines = append(lines, fmt.Sprintf(format, args...)) }
	add(w.ClassReady, c.students)
	lines = append(lines, "", w.ClassTyping)
	for _, host := range hosts(c.at) {
		add("  ssh -p %d NAME@%s", c.at.Port, host)
	}
	add("")
	if c.at.IP.IsLoopback() {
		add(w.ClassOnlyHere, fmt.Sprint(c.at.Port))
	}
	if c.login.Password != "" {
		add(w.ClassPassword, c.passwordFile)
	}
	if len(c.login.Keys) > 0 {
		var names []string
		for _, k := range c.login.Keys {
			names = append(names, k.Student)
		}
		slices.Sort(names)
		add(w.ClassKeys, strings.Join(slices.Compact(names), ", "))
	}
	for _, text := range c.login.Warnings() {
		lines = append(lines, text.In(say.Lang(lang)))
	}
	lines = append(lines, w.ClassHostKey, "  "+c.fingerprint)
	if c.course.Planned {
		var ids []string
		for _, ex := range c.course.Listed[0].Lessons {
			ids = append(ids, ex.ID)
		}
		add(w.ClassPlan, len(ids), widget.Cut(strings.Join(ids, ", "), 200))
	}
	if c.webAt != nil {
		add(w.ClassWeb, c.webPasswordFile)
		for _, host := range hosts(c.webAt) {
			add("  http://%s/", net.JoinHostPort(host, fmt.Sprint(c.webAt.Port)))
		}
	}
	add(w.ClassProgress, filepath.Dir(state.Student(c.stateDir, "x")))
	return lines
}

// hosts returns the addresses at which students can reach the class.
func hosts(at *net.TCPAddr) []string {
	if !at.IP.IsUnspecified() {
		return []string{at.IP.String()}
	}
	found, _ := net.InterfaceAddrs() // after an error, the teacher has to know the address
	var out []string
	for _, a := range found {
		if n, ok := a.(*net.IPNet); ok && n.IP.To4() != nil && !n.IP.IsLoopback() && !n.IP.IsLinkLocalUnicast() {
			out = append(out, n.IP.String())
		}
	}
	if len(out) == 0 {
		out = []string{"THIS-MACHINE"}
	}
	return out
}
