package store

import "testing"

func TestOnlyWritesRefreshAKeyUnderLRM(t *testing.T) {
	ks := NewKeyspace(1, testRand(1))
	ks.Policy.LRM = true
	ks.Now = 1_700_000_000_000
	db, k := ks.DB(0), []byte("k")
	for name, c := range map[string]struct {
		use  func()
		want int64
	}{
		"Get":       {func() { db.Get(k) }, 90},
		"Edit":      {func() { db.Edit(k) }, 0},
		"SetExpire": {func() { db.SetExpire(k, ks.Now+1000) }, 0},
	} {
		db.Put(k, NewText("v"))
		ks.Now += 90_000
		c.use()
		if got := ks.Idle(db.Peek(k)); got != c.want {
			t.Errorf("idle after %s = %d, want %d", name, got, c.want)
		}
	}
}
