package serve

import (
	"crypto/subtle"
	"fmt"
	"net"
	"slices"
	"strings"

	"github.com/charmbracelet/ssh"
	gossh "golang.org/x/crypto/ssh"

	"redislab/lab/base/textfile"
	"redislab/lab/say"
	"redislab/tui/internal/ui/i18n"
	"redislab/tui/internal/ui/widget"
)

// Credentials says who may log in. A student who has a key uses it, under the key's name. All others use the password of the class, under
// any other name.
type Credentials struct {
	Password string // "" if the class has none
	Keys     []StudentKey
}

// keyComments lists the comments of the keys that have a name.
func (l Credentials) keyComments(name string) (all []string) {
	for _, k := range l.Keys {
		if k.Student == name {
			all = append(all, k.comment)
		}
	}
	return all
}

// Warnings lists the names that several keys have.
func (l Credentials) Warnings() (all []say.Text) {
	for _, k := range l.Keys {
		labels := l.keyComments(k.Student)
		text := say.Textf("%d keys have the name %s (%s). Whoever comes later is asked, and becomes %[2]s-2 if they are somebody else.",
			"有 %d 个密钥的名字都是 %s（%s）。后登录的人需要确认身份；如果不是同一个人，就改叫 %[2]s-2。", len(labels), k.Student, widget.StripControls(strings.Join(labels, ", ")))
		if len(labels) > 1 && !slices.Contains(all, text) {
			all = append(all, text)
		}
	}
	return all
}

// The attempts to log in on one connection. ssh offers every key of its agent before it asks for a password, and each key counts as an attempt.
const (
	maxAuthAttempts  = 100
	maxPasswordTries = 6
)

// loginState is how a connection's login has gone so far. Only the connection's goroutine uses it.
type loginState struct {
	user                    string
	passwordTries, keyTries int
	otherKeyOwner           string // the student of a key that was offered under another name
}

// installAuth makes a server check passwords and keys, and report whom it rejects.
func (c *Class) installAuth(s *ssh.Server) error {
	s.ServerConfigCallback = func(ctx ssh.Context) *gossh.ServerConfig {
		return &gossh.ServerConfig{MaxAuthTries: maxAuthAttempts, AuthLogCallback: func(conn gossh.ConnMetadata, _ string, _ error) {
			pendingConnOf(ctx).user = conn.User()
		}}
	}
	s.ConnectionFailedCallback = func(conn net.Conn, _ error) {
		if caller, ok := conn.RemoteAddr().(pendingConnAddr); ok {
			c.reportAbandonedLogin(caller.pendingConn)
		}
	}
	if c.cfg.Login.Password != "" {
		s.PasswordHandler = c.checkPassword
		s.BannerHandler = func(ctx ssh.Context) string { // otherwise ssh would only call the right password wrong
			if student, _ := StudentName(ctx.User()); c.names.hasKey(student) {
				return fmt.Sprintf(i18n.ClassNeedsKey.In(c.cfg.Lang)+"\n", student)
			}
			return ""
		}
	}
	if len(c.cfg.Login.Keys) > 0 || c.cfg.Login.Password == "" { // without any way to log in, the library would admit everybody
		s.PublicKeyHandler = func(ctx ssh.Context, key ssh.PublicKey) bool {
			pendingConnOf(ctx).keyTries++
			if i := slices.IndexFunc(c.cfg.Login.Keys, func(k StudentKey) bool { return ssh.KeysEqual(k.key, key) }); i >= 0 {
				pendingConnOf(ctx).otherKeyOwner = c.cfg.Login.Keys[i].Student
			}
			return c.names.keyOf(ctx.User(), key) != nil
		}
	}
	return nil
}

func (c *Class) checkPassword(ctx ssh.Context, password string) bool {
	caller := pendingConnOf(ctx)
	student, _ := StudentName(ctx.User())                               // the terminal says what is wrong with a name
	plain := func(s string) []byte { return []byte(textfile.Plain(s)) } // a Chinese input method may type full-width letters
	switch caller.passwordTries++; {
	case caller.passwordTries > maxPasswordTries:
		_ = caller.Close()
	case c.names.hasKey(student): // the whole class knows the password, so it must not open the screen of a student who has a key
		c.reportRejected(ctx.User(), caller, say.Textf("this name needs its key, not the password", "这个名字必须用密钥登录，不能用密码"))
	case subtle.ConstantTimeCompare(plain(password), plain(c.cfg.Login.Password)) != 1:
		c.reportRejected(ctx.User(), caller, say.Textf("wrong password", "密码错误"))
	default:
		if caller.otherKeyOwner != "" {
			c.warnTeacher(say.Textf("%s used the password, but offered the key of %s", "%s 用密码登录，但提供过 %s 的密钥", student, caller.otherKeyOwner))
		}
		return true
	}
	return false
}

// reportAbandonedLogin reports a connection that ended without a login, unless its wrong passwords are reported already.
func (c *Class) reportAbandonedLogin(caller *pendingConn) {
	student, _ := StudentName(caller.user)
	var why say.Text
	switch {
	case caller.user == "" || caller.passwordTries > 0:
		return
	case caller.otherKeyOwner != "" && caller.otherKeyOwner != student:
		why = say.Textf("this key has the name %s", "这个密钥对应的名字是 %s", caller.otherKeyOwner)
	case c.names.hasKey(student) && caller.keyTries > 0:
		why = say.Textf("wrong key", "密钥不对")
	case c.names.hasKey(student):
		why = say.Textf("ssh offered no key", "ssh 没有提供密钥")
	case c.cfg.Login.Password == "":
		why = say.Textf("no key has this name", "没有这个名字的密钥")
	default:
		why = say.Textf("no password was typed", "没有输入密码")
	}
	c.reportRejected(caller.user, caller, why)
}

// reportRejected tells the teacher about a login that failed.
func (c *Class) reportRejected(user string, conn net.Conn, why say.Text) {
	if runes := []rune(user); len(runes) > maxNameLen {
		user = string(runes[:maxNameLen]) + "…"
	}
	c.warnTeacher(say.Textf("Rejected %s from %v: %s", "已拒绝 %s（%v）：%s", widget.StripControls(user), addressOf(conn), why))
}
