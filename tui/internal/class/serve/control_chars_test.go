package serve

import (
	"strings"
	"testing"

	gossh "golang.org/x/crypto/ssh"

	"redislab/exercises/kit"
)

func TestRejectedNameCannotControlTheScreen(t *testing.T) {
	const controls = "\u202e\u2066\u200f\u061c\u2028\u200b\u009b\x1b\n"
	r := newClass(t, nil)
	if _, err := r.dial("an"+controls+"na", gossh.Password("wrong")); err == nil {
		t.Fatal("a wrong password was accepted")
	}
	for _, text := range []string{<-r.teacherEvents, r.cfg.Roster.Overview(kit.En).LoginProblems[0]} {
		if !strings.Contains(text, "Rejected an") || strings.ContainsAny(text, controls) {
			t.Errorf("the teacher reads %q, want the rejection without control characters", text)
		}
	}
}
