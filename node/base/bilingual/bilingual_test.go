package bilingual_test

import (
	"testing"

	"redislab/node/base/bilingual"
)

func TestText(t *testing.T) {
	for _, c := range []struct {
		text       bilingual.Text
		inChinese  string
		incomplete bool
	}{
		{bilingual.Text{En: "slot", Zh: "槽"}, "槽", false},
		{bilingual.Text{En: "slot"}, "slot", true},
		{bilingual.Text{Zh: "槽"}, "槽", true},
	} {
		got := [...]any{c.text.In(bilingual.En), c.text.In(bilingual.Zh), c.text.Incomplete()}
		want := [...]any{c.text.En, c.inChinese, c.incomplete}
		if got != want {
			t.Errorf("In(En), In(Zh), Incomplete of %#v = %v, want %v", c.text, got, want)
		}
	}
}
