package serve

import (
	"cmp"
	"errors"
	"fmt"
	"io"
	"slices"
	"strings"

	"github.com/charmbracelet/ssh"

	"redislab/lab/say"
	"redislab/tui/internal/ui/i18n"
)

// refusal says why somebody who has logged in gets no place.
type refusal struct {
	studentText string
	teacherText say.Text
}

func (r refusal) Error() string { return r.studentText }

// handleSession handles a student's terminal, from the login until the connection or the program ends.
func (c *Class) handleSession(session ssh.Session) {
	v, caller := newTerminalConn(session), pendingConnOf(session.Context())
	defer v.closeAfterGoodbye()
	s, err := c.admit(v)
	c.limiter.unregister(caller) // only now, so that nobody stays at the question for ever
	if s != nil {
		defer func() {
			c.mu.Lock()
			defer c.mu.Unlock()
			c.terminalCounts[s.name]--
		}()
	}
	if err == nil {
		s.serveTerminal(v)
		return
	}
	why := say.Textf("%v", "%v", err)
	if r, ok := errors.AsType[refusal](err); ok {
		why = r.teacherText
	}
	c.reportRejected(session.User(), caller, why)
	v.restoreAndPrint(err.Error())
}

// errAmbiguousName means that only the visitor can tell which student they are.
var errAmbiguousName = errors.New("the name is in use")

// admit finds out who a visitor is and returns their seat. If it returns one, even with an error, the visit is counted there.
func (c *Class) admit(v *terminalConn) (s *seat, err error) {
	lang, user := c.cfg.Lang, v.session.User()
	terminal, sizes, ok := v.session.Pty()
	if !ok {
		return nil, refusal{i18n.ClassNoTerminal.In(lang), say.Textf("ssh has no terminal", "ssh 没有分配终端")}
	}
	go v.watchResize(sizes)
	if v.name, err = StudentName(user); err != nil {
		return nil, refusal{fmt.Sprintf(i18n.ClassInvalidName.In(lang), user), say.Textf("not a valid name", "名字不符合要求")}
	}
	v.key = c.names.keyOf(user, v.session.PublicKey())
	s, err = c.seatFor(v, terminal.Term, func() string { return c.identify(v) })
	if !errors.Is(err, errAmbiguousName) {
		return s, err
	}
	same, err := c.askIdentity(v)
	if errors.Is(err, io.EOF) {
		return nil, refusal{"", say.Textf("the name is in use, and the student didn't say who they are", "名字已有人使用，学生没有确认身份")}
	}
	moved := false
	s, err = c.seatFor(v, terminal.Term, func() string {
		_, moved = c.lastAddr[same]
		_, next := c.namesakes(v) // again, because somebody else may have answered first
		return cmp.Or(same, next)
	})
	switch {
	case err != nil:
	case same == "":
		c.warnTeacher(say.Textf("Another %s, from %v, is now called %s", "又有一位 %s（%v），改名为 %s", v.name, v.remoteAddr, s.name))
		c.cfg.Roster.SendMessage(s.name, fmt.Sprintf(i18n.NameAssigned.In(lang), s.name))
	case moved:
		c.warnTeacher(say.Textf("%s continues on another terminal, from %v", "%s 换了一个终端继续（%v）", s.name, v.remoteAddr))
	}
	return s, err
}

// seatFor returns the seat of the student whom who names, and creates it if necessary. who runs with mu held, so that two visitors cannot both
// take a free name.
func (c *Class) seatFor(v *terminalConn, term string, who func() string) (*seat, error) {
	c.mu.Lock()
	name := who()
	for c.seats[name] != nil && !c.seats[name].resetDisconnectTimer() { // the old program is ending
		gone := c.seats[name].done
		c.mu.Unlock()
		<-gone
		c.mu.Lock()
		name = who()
	}
	s, exists := c.seats[name]
	var err error
	switch {
	case c.closed:
		err = errors.New(i18n.ClassOver.In(c.cfg.Lang))
	case name == "":
		err = errAmbiguousName
	case v.key == nil && c.names.hasKey(name): // a key has got this name since the password was checked
		err = errors.New(i18n.ClassLogInAgain.In(c.cfg.Lang))
	case !exists:
		err = c.checkCapacity(v)
	}
	if err == nil && v.key != nil && c.names.owner(*v.key) == "" {
		c.names.setOwner(*v.key, name, c.cfg.WriteQueue)
	}
	if err != nil {
		c.mu.Unlock()
		return nil, err
	}
	c.terminalCounts[name]++
	c.lastAddr[name] = v.remoteAddr
	if exists {
		c.mu.Unlock()
		return s, nil
	}
	s = newSeat(c.cfg, name, v.name)
	c.seats[name] = s
	c.wg.Add(1)
	taken := len(c.seats)
	c.mu.Unlock()
	c.notifyTeacher(i18n.ClassStudentJoined.In(c.cfg.Lang), name, v.session.RemoteAddr(), taken, c.cfg.MaxStudents)
	return s, c.startProgram(s, term)
}

// maxSeatsPerName is how many places one address may take under the same name.
const maxSeatsPerName = 3

// checkCapacity returns a refusal if a visitor may not have a new place. The caller holds mu.
func (c *Class) checkCapacity(v *terminalConn) error {
	lang := c.cfg.Lang
	if len(c.seats) >= c.cfg.MaxStudents {
		text := fmt.Sprintf(i18n.ClassFull.For(c.cfg.MaxStudents).In(lang), c.cfg.MaxStudents)
		return refusal{text, say.Textf("the class is full (--students %d)", "课堂已满（--students %d）", c.cfg.MaxStudents)}
	}
	if v.key != nil { // a key has one student, and so one place
		return nil
	}
	var held, namesakes []string
	for name, s := range c.seats {
		if c.lastAddr[name] == v.remoteAddr && !c.names.hasKey(name) {
			if held = append(held, name); s.loginName == v.name {
				namesakes = append(namesakes, name)
			}
		}
	}
	switch {
	case len(namesakes) >= maxSeatsPerName:
		held = namesakes
	case c.cfg.MaxSeatsPerAddr == 0 || len(held) < c.cfg.MaxSeatsPerAddr:
		return nil
	}
	slices.Sort(held)
	list := strings.Join(held, ", ")
	return refusal{fmt.Sprintf(i18n.ClassTooManyNames.In(lang), list), say.Textf("this address has all its places (%s)", "该地址的名额已用完（%s）", list)}
}
