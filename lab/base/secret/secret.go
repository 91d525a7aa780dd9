// Package secret keeps passwords out of errors, events and reports.
//
//	secret.Hide("CONFIG SET masterauth sesame")                // CONFIG SET masterauth (hidden)
//	secret.Hide("login sesame failed", "requirepass=sesame") // login (hidden) failed
//
// A password is recognized by its place in a URL, a setting, a flag or a Redis command, also if echo, printf or sed has it.
// Sources are what the user has written, such as a scenario: the passwords that are recognized there are also hidden wherever else they appear.
//
// The manual doesn't show this package's names, so it promises nothing.
package secret

import (
	"cmp"
	"net/url"
	"reflect"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"sync"

	"redislab/lab/say"
	"redislab/node/resp"
)

// Hidden stands for a password.
const Hidden = "(hidden)"

// Directives is a regular expression for the ends of the names of directives that hold a password.
const Directives = `requirepass|masterauth|primaryauth|auth-pass|sentinel-pass|file-pass`

// rule finds passwords within each match of scope. The last group of place is the password; an earlier one may be a user.
type rule struct{ scope, place *regexp.Regexp }

var rules = sync.OnceValue(func() (all []rule) {
	const (
		// A word is in $'…', or quoted and then printed with %q, or quoted, or lacks its closing quote, or is plain.
		word     = `(?:\$'(?:\\'|[^'\n])*'|\\".*?\\"|"(?:[^"\\\n]|\\.)*"|'[^'\n]*'|\\?["'][^\s:："][^"\n]*|[^\s"：]+)`
		name     = `(?:` + Directives + `|password|passwd|[-_]pass|_auth|secret|token)`
		command  = `(?:^ *|@\S+ +|> +|["']|(?:-cli|ctl) (?:.* )?)` // what stands before a Redis command
		authPass = `sentinel["']? +["']?auth-pass["']? +\S+`
		setting  = `(?:` + authPass + `|` + Directives + `)["']? +(` + word + `)`

		// Within the text of an echo or printf, a plain word ends at the closing quote, or at an escape such as \n.
		plainInText = `(?:[^\s'"\\：]|\\[^\snr"])+`
		wordInText  = `(?:'\\+''.*?'\\+''|\\+".*?\\+"|\\+'.*?\\+'|"[^"\n]*"|'[^'\n]*'|` + plainInText + `)`
		printed     = `\b(?:echo|printf) +`
		pipeToCLI   = ` *\| *\S*(?:redis|valkey)-cli\b`
	)
	compile := func(pattern string) *regexp.Regexp { // a space also stands for tabs and wide spaces
		return regexp.MustCompile(`(?im)` + strings.ReplaceAll(pattern, " +", `[\t\p{Zs}]+`))
	}
	for _, r := range [][2]string{
		// to the end of the script, which may have the old password too
		{`\bsed +.+`, `(?:` + Directives + `) +((?:"[^"\n]*"|[^'"\n])+)`},
		{printed + `.+`, `(?:` + authPass + `|(?:` + Directives + `|requ\w*pas\w*|masterau\w*)['"]?) +(` +
			wordInText + `)`}, // also mistyped
		{printed + `.+\|`, `(?:['"]|\\n|` + printed + `(?:-e +)?)auth +(` + wordInText + `)(?: +(` + wordInText + `))?`},
		{`(?:(?:\bsed +|` + printed + `).*user|--user|@\S+ +["']?user)["']? +.+`,
			` +(?:\\*"[<>#!]([^"\n]+?)\\*"|[$\\]?'(?:\\+'')?[<>#!]([^'\n]+)'|\\?[<>#!](` + plainInText + `))`},
		{printed + `.+` + pipeToCLI + `.* (?:--askpass|-x +(?:.* )?(?:auth2?|setuser|\S*(?:` + Directives + `)))\b`,
			`^` + printed + `(?:-[ne]+ +)*(?:\\?['"]%s\S* +)?(?:[$\\]?['"])?(?:\\?[<>])?` +
				`(.+?)(?:\\+n)?(?:\\?['"])?` + pipeToCLI},
		{`@\S+ +["']?(?:` + Directives + `)["']? +.+`, setting}, // a directive that was typed as a command
		{`\w:/+[^\s,]*(?:,[^\s,/]*)*@`, `^\w:/+[^:/]*:(.+)@`},
		{`(?:redis|valkey)s?://[^\s:]+@`, `//(.+)@`},
		{`(?:^|[\s"'=])[\w.-]*:[^\s/]+@[\w.-]+:\d`, `:(.+)@`},
		{`"[\w.-]*` + name + `=[^"\\\n]+"`, `=(.+)"`},
		{name + `=.+`, name + `=(` + word + `)`},
		{`-[\w-]*` + name + ` .+`, `(?:--pass|--[\w-]*` + name + `) +(` + word + `)`},
		{`(?:redis|valkey)-(?:cli|benchmark)\b.+`, ` +-a +(` + word + `)`},
		{`(?:(?:config|sentinel|@\S+ +\S+) +set +|sentinel["']? +["']?\w+-pass["']? +|>>> '|` +
			`args beginning with: ).+`, setting},
		{`"\w[^"\n]*"`, `(?:requirepass|masterauth|primaryauth) +([^\s"\\]+)`},   // a quoted line that lacks its =
		{`\bconfig +set +.+`, ` +(?:requ\S*|\w*(?:pas+|auth?)) +(` + word + `)`}, // also a mistyped name
		{command + `auth +.+`, `\bauth +(` + word + `)(?: +(` + word + `))?`},
		{`\bhello +\d.+`, `\bauth +(?:` + word + ` +)?(` + word + `)`},
		{`\bmigrate +.+`, `\b(?:auth|auth2 +` + word + `) +(` + word + `)`},
		{`(?:\bsetuser +|\buser=|>>> '["']?user["']? +).+`, `"[<>#!]([^"]+)"|'[<>#!]([^']+)'| +[<>#!]([^\s"'：]+)`},
	} {
		all = append(all, rule{compile(r[0]), compile(r[1])})
	}
	return all
})

// notPassword matches what follows AUTH in error messages, the pipes and redirections of a shell, and what is hidden already.
var notPassword = regexp.MustCompile(`^(failed:|<password>|[#>|]$|>?\S+\.(conf|acl)$|\\?["']?\(hidden\)|\\?"\\?"$|''$)`)

// replace replaces each password in text with what f returns for it. isLast is false for a word that may be the user's name.
func replace(text string, f func(password string, isLast bool) string) string {
	for _, r := range rules() {
		text = r.scope.ReplaceAllStringFunc(text, func(scope string) string {
			var b strings.Builder
			done := 0
			for _, m := range r.place.FindAllStringSubmatchIndex(scope, -1) {
				groups := slices.DeleteFunc(m[2:], func(at int) bool { return at < 0 })
				for ; len(groups) > 0 && !notPassword.MatchString(scope[groups[0]:groups[1]]); groups = groups[2:] {
					password, endsCommand := strings.CutSuffix(scope[groups[0]:groups[1]], ":") // as in "COMMAND: REPLY"
					b.WriteString(scope[done:groups[0]] + f(password, endsCommand || len(groups) == 2 || scope[groups[2]] == '|'))
					if done = groups[0] + len(password); endsCommand {
						break
					}
				}
			}
			return b.String() + scope[done:]
		})
	}
	return text
}

// passwords are known passwords in all their spellings, the longest first.
type passwords []string

func find(sources []string) (known passwords) {
	replace(strings.Join(sources, "\n"), func(written string, isLast bool) string {
		value := strings.Trim(written, `"'`)
		if words, ok := resp.SplitArgs(written); ok && len(words) == 1 {
			value = words[0]
		}
		if isLast && value != "" {
			quoted, escaped := strconv.Quote(value), resp.Quote(value)
			decoded, _ := url.PathUnescape(value)
			known = append(known, value, quoted[1:len(quoted)-1], cmp.Or(decoded, value), url.User(value).String(),
				escaped[1:len(escaped)-1], resp.EscapeControls(value))
		}
		return written
	})
	slices.SortFunc(known, func(a, b string) int { return cmp.Or(len(b)-len(a), cmp.Compare(a, b)) })
	return slices.Compact(known)
}

var (
	ordinary = regexp.MustCompile(`^([a-z]+|\d+)$`)
	token    = regexp.MustCompile(`\(hidden\)|[\w-]+`)
)

// minLength is the length below which a password is hidden only in its place: "1" would take the figures with it.
const minLength = 4

func (known passwords) hide(text string) string {
	for _, p := range known {
		switch {
		case len(p) < minLength || !strings.Contains(text, p):
		case ordinary.MatchString(p): // "pass" must leave "passed" alone
			text = token.ReplaceAllStringFunc(text, func(word string) string {
				if word == p {
					return Hidden
				}
				return word
			})
		default:
			text = strings.ReplaceAll(text, p, Hidden)
		}
	}
	return replace(text, func(string, bool) string { return Hidden })
}

// IsIn reports whether text has a password. A file with such a text should be readable only by its owner.
func IsIn(text string) bool { return Hide(text) != text }

// Hide returns text without passwords.
func Hide(text string, sources ...string) string { return find(sources).hide(text) }

// HideText is like Hide for a text in both languages.
func HideText(t say.Text, sources ...string) say.Text {
	known := find(sources)
	return say.Text{En: known.hide(t.En), Zh: known.hide(t.Zh)}
}

// HideError returns an error that wraps err, and has its text without passwords. It returns err itself if there is nothing to hide.
func HideError(err error, sources ...string) error {
	if err == nil {
		return nil
	}
	text := say.Text{En: err.Error(), Zh: say.In(say.Zh, err)}
	if hidden := HideText(text, sources...); hidden != text {
		return say.Errorf("%s%.0w", "%[1]s", hidden, err)
	}
	return err
}

// Args returns the arguments of a program as a source. An argument may be a password with spaces, or a whole script.
func Args(args []string) string {
	words := make([]string, len(args))
	for i, arg := range args {
		words[i] = resp.Word(arg)
	}
	return strings.Join(words, " ") + "\n" + strings.Join(args, "\n")
}

// HideAll returns a copy of a result without passwords in any string that exported fields, slices, maps and pointers lead to. It must
// have no cycles. What programs match on stays: map keys, named string types, and the fields ID, File, Node, Status and Verdict.
func HideAll[T any](result T, sources ...string) T {
	find(sources).hideIn(reflect.ValueOf(&result).Elem())
	return result
}

func (known passwords) hideIn(v reflect.Value) {
	if !v.CanSet() || v.IsZero() {
		return
	}
	hiddenCopy := func(old reflect.Value) reflect.Value {
		fresh := reflect.New(old.Type()).Elem()
		fresh.Set(old)
		known.hideIn(fresh)
		return fresh
	}
	switch v.Kind() {
	case reflect.String:
		if text, ok := v.Interface().(string); ok {
			v.SetString(known.hide(text))
		}
	case reflect.Pointer:
		v.Set(hiddenCopy(v.Elem()).Addr())
	case reflect.Slice:
		v.Set(reflect.AppendSlice(v.Slice3(0, 0, 0), v))
		for _, item := range v.Seq2() {
			if arg, ok := item.Interface().(string); ok && slices.Contains(known, arg) { // however short
				item.SetString(Hidden)
			}
			known.hideIn(item)
		}
	case reflect.Map:
		fresh := reflect.MakeMap(v.Type())
		for key, value := range v.Seq2() {
			fresh.SetMapIndex(key, hiddenCopy(value))
		}
		v.Set(fresh)
	case reflect.Struct:
		for i := range v.NumField() {
			if !slices.Contains([]string{"ID", "File", "Node", "Status", "Verdict"}, v.Type().Field(i).Name) {
				known.hideIn(v.Field(i))
			}
		}
	}
}
