package explore

import (
	"testing"
	"time"

	"redislab/lab"
	"redislab/lab/internal/clients/history"
	"redislab/lab/say"
	"redislab/lab/view"
)

// Visitor returns the lab's own program, for people who bring none. For half a minute it writes 20 times a second, as the program of a playground does. It
// fails, in the given language, if an acknowledged write is lost.
func Visitor(lang say.Lang) func(*testing.T, *lab.Lab) {
	return func(t *testing.T, l *lab.Lab) {
		writeAndSettle(t, l, lang)
		time.Sleep(5 * time.Second) // the program looks for its writes every two seconds
		if r := l.Ledger().Report(); r.Lost > 0 {
			err := say.Errorf("%d of %d acknowledged writes are lost", "%[2]d 次已确认的写入中丢失了 %[1]d 次", r.Lost, r.Acknowledged)
			t.Error(say.In(lang, l.Ledger().History().Report(history.Violation{Rule: history.LostWrite, Err: err})))
		}
	}
}

// Recovery is like [Visitor], but accepts lost writes. It fails only if the lab doesn't recover after all faults have ended.
func Recovery(lang say.Lang) func(*testing.T, *lab.Lab) {
	return func(t *testing.T, l *lab.Lab) { writeAndSettle(t, l, lang) }
}

func writeAndSettle(t *testing.T, l *lab.Lab, lang say.Lang) {
	if err := l.Load(view.LoadWrites, 20); err != nil {
		t.Fatal(say.In(lang, err))
	}
	time.Sleep(30 * time.Second)
	_ = l.Load(view.LoadWrites, 0) // it was possible a moment ago
	l.Settle(t)
}
