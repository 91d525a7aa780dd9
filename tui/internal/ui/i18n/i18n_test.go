package i18n_test

import (
	"go/ast"
	"go/parser"
	"go/token"
	"path/filepath"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"testing"

	"redislab/lab/say"
	"redislab/lab/view"
	"redislab/lab/view/rule"
	"redislab/node/redis/why"
	"redislab/tui/internal/ui/i18n"
)

// Every text exists in both languages, and a format has the same verbs in both.
func TestEveryTextHasBothLanguages(t *testing.T) {
	texts := declaredTexts(t)
	if len(texts) < 700 {
		t.Errorf("found %d texts, want at least 700", len(texts))
	}
	for name, text := range texts {
		a, b := text.En, text.Zh
		if a == "" || b == "" {
			t.Errorf("%s is missing in a language: %q, %q", name, a, b)
		}
		if x, y := formatVerbs(a), formatVerbs(b); x != y {
			t.Errorf("%s takes %q in English and %q in Chinese", name, x, y)
		}
	}
}

// Each kind of content has one name: tour (导览), walkthrough (逐节学习), lesson (课程, counted as 课), exercise (练习)
// and playground (试验场). A course (路线) is a list of lessons.
func TestRetiredWordsStayOut(t *testing.T) {
	english := regexp.MustCompile(`(?i)\b(story|stories|scene|guided?|practice|sandbox|free play|curriculum)s?\b`)
	chinese := regexp.MustCompile(`故事|之旅|指南|沙盒|沙箱|完整演练|自由试验`)
	releasedNames := regexp.MustCompile(`(redislab|make)[ -]practice`)
	for name, text := range declaredTexts(t) {
		prose := releasedNames.ReplaceAllString(text.En, "")
		retired := append(english.FindAllString(prose, -1), chinese.FindAllString(text.Zh, -1)...)
		if len(retired) > 0 {
			t.Errorf("%s says %q, want tour, walkthrough, lesson, exercise or playground", name, retired)
		}
	}
}

// otherForm ends the name of a Plural's form for numbers other than 1.
const otherForm = ".other"

// A number before a plural noun needs a singular form, unless it is never 1.
func TestCountsHaveASingular(t *testing.T) {
	neverOne := map[string]string{
		"DiagramNodeCountFmt": "one node is named", "DiagramKeyCountFmt": "has a text for one", "DiagramSlotCountFmt": "has a text for one",
		"TopoWritesTakenFmt": "has a text for one", "DiagramKeysInOneSlot": "from two", "CaptionNoQuorumFmt": "from two",
		"CaptionNoMajorityFmt": "from two", "StuckTypos": "from three", "SlotsPerCellFmt": "no screen has 16384 cells",
		"FaultSearchProgress": "every schedule has faults", "FaultSearchFoundNothing": "it tries many",
		"CaptionLeaderCandidateFmt": "a lone sentinel has its vote at once", "SendLines": "from two",
	}
	count := regexp.MustCompile(`(of |of the |/)?%d (?:acknowledged |more )?([a-z]{2,}s)\b`)
	for name, text := range declaredTexts(t) {
		for _, found := range count.FindAllStringSubmatch(text.En, -1) {
			if isRatio := found[1] != ""; !isRatio && found[2] != "has" && !strings.HasSuffix(name, otherForm) && neverOne[name] == "" {
				t.Errorf("%s says %q for 1 too: declare it with plural", name, found[0])
			}
		}
	}
	for n, want := range []string{"%d points", "%d point", "%d points"} {
		if got := i18n.PointsFmt.For(n).En; got != want {
			t.Errorf("For(%d) = %q, want %q", n, got, want)
		}
	}
}

// declaredTexts returns the variables of the files words_*.go by name.
func declaredTexts(t *testing.T) map[string]say.Text {
	files, err := filepath.Glob("words_*.go")
	if err != nil {
		t.Fatal(err)
	}
	texts := map[string]say.Text{}
	for _, file := range files {
		for name, value := range declarations(t, file) {
			if call, ok := value.(*ast.CallExpr); ok {
				zh := stringValue(t, call.Args[len(call.Args)-1])
				if texts[name] = bilingualText(stringValue(t, call.Args[0]), zh); len(call.Args) == 3 {
					texts[name+otherForm] = bilingualText(stringValue(t, call.Args[1]), zh)
				}
			}
		}
	}
	return texts
}

// stringValue evaluates a string literal, a constant of the same file, or a concatenation of these.
func stringValue(t *testing.T, e ast.Expr) string {
	switch e := e.(type) {
	case *ast.BinaryExpr:
		return stringValue(t, e.X) + stringValue(t, e.Y)
	case *ast.Ident:
		return stringValue(t, e.Obj.Decl.(*ast.ValueSpec).Values[0])
	}
	s, err := strconv.Unquote(e.(*ast.BasicLit).Value)
	if err != nil {
		t.Fatal(err)
	}
	return s
}

// formatVerbs returns the verbs of a format without their argument numbers. Chinese may need those: %[2]s.
func formatVerbs(s string) string {
	s = regexp.MustCompile(`\[\d\]`).ReplaceAllString(s, "")
	var b strings.Builder
	for i := 0; i+1 < len(s); i++ {
		if s[i] == '%' {
			b.WriteByte(s[i+1])
		}
	}
	return b.String()
}

// Everything that has a name in the code needs a word in both languages. This test finds new names
// without one.
func TestEveryEnumValueHasText(t *testing.T) {
	for _, c := range rule.Classes() {
		if i18n.TrafficClassNames[c].Incomplete() {
			t.Errorf("class %s has %#v, want both languages", c, i18n.TrafficClassNames[c])
		}
	}
	for _, state := range []view.NodeState{view.StateUp, view.StateKilled, view.StateStopped, view.StatePaused} {
		if i18n.NodeStateNames[state].Incomplete() {
			t.Errorf("state %s has %#v, want both languages", state, i18n.NodeStateNames[state])
		}
	}
	for name, value := range declarations(t, "../../../../node/redis/why/why.go") {
		if strings.HasPrefix(name, "Rule") && i18n.FailoverRuleNames[stringValue(t, value)].Incomplete() {
			t.Errorf("rule %s has %#v, want both languages", name, i18n.FailoverRuleNames[stringValue(t, value)])
		}
	}
	codes := declarations(t, "../../../../node/redis/why/codes.go")
	formats := codes["formatByCode"].(*ast.CompositeLit).Elts
	delete(codes, "formatByCode")
	for name, value := range codes {
		text := why.Say(why.Code(stringValue(t, value))).Text() // each missing argument leaves one %
		if text.En == "" || text.En == text.Zh || strings.Count(text.Zh, "%") != strings.Count(text.En, "%") {
			t.Errorf("%s is %q and %q, want two formats with as many arguments", name, text.En, text.Zh)
		}
	}
	if len(codes) < 20 || len(formats) != len(codes) {
		t.Errorf("%d codes and %d formats, want a format for each of at least 20 codes", len(codes), len(formats))
	}
}

func TestReasonTextHasBothLanguages(t *testing.T) {
	reason := why.Reason{Rule: why.RuleNotAgreed, Parts: []why.Phrase{why.Say(why.MasterAnswers)}}
	if got, want := reason.Text(), reason.Parts[0].Text(); got != want || got.Incomplete() || got.En == got.Zh {
		t.Errorf("Text() = %#v, want %#v, with both languages", got, want)
	}
}

// declarations returns the values of a file's constants and variables by name.
func declarations(t *testing.T, file string) map[string]ast.Expr {
	t.Helper()
	f, err := parser.ParseFile(token.NewFileSet(), file, nil, 0)
	if err != nil {
		t.Fatal(err)
	}
	out := map[string]ast.Expr{}
	ast.Inspect(f, func(n ast.Node) bool {
		if spec, ok := n.(*ast.ValueSpec); ok && len(spec.Values) == 1 {
			out[spec.Names[0].Name] = spec.Values[0]
		}
		return true
	})
	return out
}

func TestParseLang(t *testing.T) {
	for in, want := range map[string]i18n.Lang{"en": say.En, "ZH": say.Zh} {
		if got, err := i18n.Parse(in); got != want || err != nil {
			t.Errorf("%q: %v, %v; want got = %v, no error", in, got, err, want)
		}
	}
	if _, err := i18n.Parse("fr"); err == nil || !strings.Contains(err.Error(), "use en or zh") {
		t.Errorf("an unknown language: %v; want an error containing %q", err, "use en or zh")
	}
}

func TestLangFromEnv(t *testing.T) {
	for _, c := range []struct {
		env  map[string]string
		want i18n.Lang
	}{
		{nil, say.En},
		{map[string]string{"LANG": "zh_CN.UTF-8"}, say.Zh},
		{map[string]string{"LANG": "zh_CN.UTF-8", "LC_ALL": "C.UTF-8"}, say.En},
		{map[string]string{"LC_MESSAGES": "zh_TW", "LANG": "en_US"}, say.Zh},
	} {
		if got := i18n.FromEnv(func(k string) string { return c.env[k] }); got != c.want {
			t.Errorf("%v: %v, want %v", c.env, got, c.want)
		}
	}
}

func TestLocaleHasUTF8(t *testing.T) {
	for locale, want := range map[string]bool{"": true, "C": true, "en_US.UTF-8": true, "zh_CN.utf8": true, "en_US.ISO-8859-1": false, "zh_CN.GBK": false} {
		if got := i18n.LocaleHasUTF8(func(name string) string { return map[string]string{"LANG": locale}[name] }); got != want {
			t.Errorf("%q: %v, want %v", locale, got, want)
		}
	}
}

func bilingualText(en, zh string) say.Text { return say.Text{En: en, Zh: zh} }

// In a lesson, a letter without its slash goes to the prompt. A translation mustn't lose that slash.
func TestBothLanguagesNameTheSameLessonKeys(t *testing.T) {
	lessonKey := regexp.MustCompile(`(?:^|[^\w%/])(/[a-zA-Z])\b`)
	keysIn := func(text string) (keys []string) {
		for _, found := range lessonKey.FindAllStringSubmatch(text, -1) {
			keys = append(keys, found[1])
		}
		slices.Sort(keys)
		return keys
	}
	for name, text := range declaredTexts(t) {
		if en, zh := keysIn(text.En), keysIn(text.Zh); !slices.Equal(en, zh) {
			t.Errorf("%s names %q in English and %q in Chinese", name, en, zh)
		}
	}
}
