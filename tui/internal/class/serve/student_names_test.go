package serve

import (
	"crypto/ed25519"
	"net/netip"
	"os"
	"strings"
	"testing"
	"time"

	gossh "golang.org/x/crypto/ssh"

	"redislab/tui/internal/saved/state"
)

// waitForEvent waits until the teacher gets news with a text, and forgets the earlier ones.
func (r *classroom) waitForEvent(want string) {
	r.t.Helper()
	var got []string
	for stuck := time.After(time.Minute); ; {
		select {
		case text := <-r.teacherEvents:
			if got = append(got, text); strings.Contains(text, want) {
				return
			}
		case <-stuck:
			r.t.Fatalf("the teacher was told %q, not %q", got, want)
		}
	}
}

func newKey(t *testing.T, label string) (gossh.Signer, StudentKey) {
	t.Helper()
	_, private, err := ed25519.GenerateKey(nil)
	if err != nil {
		t.Fatal(err)
	}
	signer, err := gossh.NewSignerFromKey(private)
	if err != nil {
		t.Fatal(err)
	}
	key, err := labelledKey(signer.PublicKey(), label)
	if err != nil {
		t.Fatal(err)
	}
	return signer, key
}

func TestSecondStudentOfAName(t *testing.T) {
	r := newClass(t, nil)
	first := r.openTerminal("zhangwei")
	first.waitForText("zhangwei typed []")
	second, third := r.openTerminal("zhangwei"), r.openTerminal("zhangwei")
	second.waitForText("call me zhangwei-2")
	third.waitForText("call me zhangwei-2")
	second.press("n")
	second.waitForText("Your name in this class is zhangwei-2")
	r.waitForEvent("Another zhangwei, from 127.0.0.1, is now called zhangwei-2")
	third.press("n")
	third.waitForText("zhangwei-3 typed []")
	first.press("a")
	first.waitForText("zhangwei typed [a]")

	second.hangUp()
	again := r.openTerminal("zhangwei")
	again.waitForText("2  I am zhangwei-2")
	again.press("2")
	again.waitForText("zhangwei-2 typed")
}

func TestWhenIdentityIsAsked(t *testing.T) {
	dir := t.TempDir()
	for _, name := range []string{"once", "twice", "twice-2", "anna", "anna-2"} { // students of last week
		if err := os.MkdirAll(state.StudentDir(dir, name), 0o755); err != nil {
			t.Fatal(err)
		}
	}
	_, key := newKey(t, "anna-2") // the password must not lead there
	r := newClass(t, func(c *Config) { c.StateDir, c.Login.Keys = dir, []StudentKey{key} })
	here := netip.MustParseAddr("127.0.0.1")
	r.lastAddr["dropped"], r.lastAddr["elsewhere"] = here, here.Next()
	for name, want := range map[string]bool{"new": false, "once": false, "twice": true, "anna": false, "dropped": false, "elsewhere": true} {
		if asked := r.identify(&terminalConn{name: name, remoteAddr: here}) == ""; asked != want {
			t.Errorf("%s is asked: %v, want %v", name, asked, want)
		}
	}
}

func TestKeysOfOneName(t *testing.T) {
	one, key1 := newKey(t, "Administrator@LAPTOP-1")
	two, key2 := newKey(t, "Administrator@LAPTOP-2")
	desktop, key3 := newKey(t, "Administrator@DESKTOP") // the first student's other computer
	dir := t.TempDir()
	r := newClass(t, func(c *Config) { c.StateDir, c.Login.Keys = dir, []StudentKey{key1, key2, key3} })
	r.openTerminal("Administrator", one).waitForText("administrator typed")
	for _, c := range []struct {
		key          gossh.Signer
		answer, name string
	}{{two, "n", "administrator-2"}, {desktop, "1", "administrator"}} {
		s := r.openTerminal("Administrator", c.key)
		s.waitForText("Who are you?")
		s.press(c.answer)
		s.waitForText(c.name + " typed")
	}
	r.end()

	r = newClass(t, func(c *Config) { c.StateDir, c.Login.Keys = dir, []StudentKey{key3, key2, key1} }) // next week, nobody is asked
	r.openTerminal("Administrator", two).waitForText("administrator-2 typed")
	r.openTerminal("administrator-2", two).waitForText("administrator-2 typed")
	r.openTerminal("Administrator", desktop).waitForText("administrator typed")
	if _, err := r.dial("administrator-2", gossh.PublicKeys(one), gossh.Password(password)); err == nil {
		t.Error("somebody else has logged in as administrator-2")
	}
}

func TestManyKeysBeforeThePassword(t *testing.T) {
	_, key := newKey(t, "bo")
	r := newClass(t, func(c *Config) { c.Login.Keys = []StudentKey{key} })
	var agent []gossh.Signer
	for range 20 {
		signer, _ := newKey(t, "anna")
		agent = append(agent, signer)
	}
	if _, err := r.dial("anna", gossh.PublicKeys(agent...), gossh.Password(password)); err != nil {
		t.Error(err)
	}
	tried := 0
	guess := gossh.PasswordCallback(func() (string, error) {
		if tried++; tried > maxPasswordTries {
			return password, nil
		}
		return "guess", nil
	})
	if _, err := r.dial("anna", gossh.RetryableAuthMethod(guess, 20)); err == nil {
		t.Errorf("a connection may try %d passwords, want an error", tried)
	}
}

func TestRejectedLoginsHaveReasons(t *testing.T) {
	own, key := newKey(t, "bo")
	other, _ := newKey(t, "bo")
	for _, c := range []struct {
		password, user string
		way            gossh.AuthMethod
		want           string
	}{
		{password, "anna\x1b", gossh.Password("x"), "Rejected anna  from 127.0.0.1: wrong password"},
		{password, "bo", gossh.Password(password), "needs its key"},
		{password, "anna", gossh.PublicKeys(other), "no password was typed"},
		{"", "bo", gossh.PublicKeys(other), "wrong key"},
		{"", "bob", gossh.PublicKeys(own), "this key has the name bo"},
		{"", "bo", gossh.Password("x"), "offered no key"},
		{"", "anna", gossh.PublicKeys(other), "no key has this name"},
	} {
		r := newClass(t, func(cfg *Config) { cfg.Login = Credentials{c.password, []StudentKey{key}} })
		if _, err := r.dial(c.user, c.way); err == nil {
			t.Errorf("%s: logged in", c.want)
		}
		r.waitForEvent(c.want)
	}
}

func TestSeatLimitPerAddress(t *testing.T) {
	r := newClass(t, func(c *Config) { c.MaxSeatsPerAddr = 1 })
	anna := r.openTerminal("anna")
	anna.waitForText("anna typed")
	r.openTerminal("anna2").waitForText("its limit of names: anna.")
	r.waitForEvent("Rejected anna2")
	r.Dismiss("anna")
	anna.waitForText("Your teacher has closed your lab")
	r.openTerminal("anna2").waitForText("anna2 typed")

	r = newClass(t, func(c *Config) { c.MaxStudents = 10 })
	r.openTerminal("bo").waitForText("bo typed")
	for _, want := range []string{"bo-2 typed", "bo-3 typed", "limit of names: bo, bo-2, bo-3."} {
		s := r.openTerminal("bo")
		s.waitForText("Who are you?")
		s.press("n")
		s.waitForText(want)
	}
}
