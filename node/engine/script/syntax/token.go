package syntax

import "fmt"

// tokenKind is the type of a token: a character that stands for itself, or one of these.
type tokenKind int

const (
	tokAnd tokenKind = iota + 257
	tokBreak
	tokDo
	tokElse
	tokElseif
	tokEnd
	tokFalse
	tokFor
	tokFunction
	tokIf
	tokIn
	tokLocal
	tokNil
	tokNot
	tokOr
	tokRepeat
	tokReturn
	tokThen
	tokTrue
	tokUntil
	tokWhile
	tokConcat
	tokDots
	tokEqual
	tokGreaterEqual
	tokLessEqual
	tokNotEqual
	tokNumber
	tokName
	tokString
	tokEOF // end of the text
)

var kindNames = [...]string{
	"and", "break", "do", "else", "elseif", "end", "false", "for", "function", "if", "in", "local", "nil", "not", "or",
	"repeat", "return", "then", "true", "until", "while", "..", "...", "==", ">=", "<=", "~=", "<number>", "<name>",
	"<string>", "<eof>",
}

var reservedWords = func() map[string]tokenKind {
	words := map[string]tokenKind{}
	for k := tokAnd; k <= tokWhile; k++ {
		words[k.String()] = k
	}
	return words
}()

// String returns the name of the kind in error messages.
func (k tokenKind) String() string {
	switch {
	case k >= tokAnd:
		return kindNames[k-tokAnd]
	case k < ' ' || k == 127:
		return fmt.Sprintf("char(%d)", int(k))
	}
	return string([]byte{byte(k)})
}

type token struct {
	kind tokenKind
	raw  string  // of a name, string or number: as written in the text
	str  string  // of a name or string
	num  float64 // of a number
}

// String returns the token as error messages show it after "near".
func (t *token) String() string {
	switch t.kind {
	case tokName, tokString, tokNumber:
		return t.raw
	}
	return t.kind.String()
}
