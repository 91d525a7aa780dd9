// Package clienterror recognizes the errors that users of Redis see: a server's replies, and the messages of client libraries, of redis-cli
// and of whatever runs the server.
//
//	m, ok := clienterror.Locate("redis.exceptions.ReadOnlyError: You can't write against a read only replica.")
//	fmt.Println(m.Kind == kinds.ReadOnly, ok) // true true
//
// To teach it a message, add a part of its text to table.go.
package clienterror

import (
	"regexp"
	"slices"
	"sync"

	"redislab/lab/base/lists"
	"redislab/lab/evidence/kinds"
)

// maxLineBytes is how much of a line is searched.
const maxLineBytes = 4 << 10

// IsGeneral reports whether any program can have such an error. It then concerns Redis only if something else in the input does.
func IsGeneral(k kinds.Kind) bool { return slices.Contains(generalKinds, k) }

// Kinds returns all kinds. Causes come before their effects.
func Kinds() []kinds.Kind {
	return lists.Map(table, func(e entry) kinds.Kind { return e.kind })
}

// Match is an error in a line.
type Match struct {
	Kind     kinds.Kind
	From, To int // line[From:To] is the error's own words. The rest of the line may have keys, values and names
}

// Locate returns the error in a line. Of several, it returns the first in Kinds.
func Locate(line string) (Match, bool) {
	line = line[:min(len(line), maxLineBytes)]
	texts, finder := allTexts()
	best, bestEnd := len(texts), 0
	var rejected []int
	for i, end := range finder.all(line) {
		switch {
		case i >= best || slices.Contains(rejected, i):
		case texts[i].appliesTo(line):
			best, bestEnd = i, end
		default:
			rejected = append(rejected, i)
		}
	}
	if best == len(texts) {
		return Match{}, false
	}
	m := Match{texts[best].kind, bestEnd - len(texts[best].words), bestEnd}
	if line[m.To-1] == ' ' {
		m.To--
	}
	return m, true
}

// MentionsRedis reports whether a line has a word that suggests Redis, such as a client's name or the default port.
func MentionsRedis(line string) bool { return hasRedisWord(line[:min(len(line), maxLineBytes)]) }

var (
	hasRedisWord = hasAny("redis", "valkey", "jedis", "lettuce", "rueidis", "sentinel", "6379", "maxretriesperrequest")

	// namesClient is the condition for words that other programs use too.
	namesClient = hasAny("redis", "valkey", "jedis", "lettuce", "rueidis", "glide", ":6379", ":26379")

	namesOtherProduct = hasAny("psycopg", "postgres", "mysql", "mongo", "jdbc", "amqp", "kafka")
	mayHaveOtherPort  = hasAny("5432", "3306", "27017") // it spares most lines the pattern
	hasOtherPort      = matches(`\b(5432|3306|27017)\b`)
)

// entry is a row of the table.
type entry struct {
	kind     kinds.Kind
	wordings []wording
}

// wording is how a client says that an error has happened.
type wording struct {
	client     string
	texts      []string // any of them
	conditions []condition
}

// condition is a test on the whole line.
type condition func(line string) bool

func of(client string, texts ...string) wording { return wording{client: client, texts: texts} }

func (w wording) when(c condition) wording {
	w.conditions = append(w.conditions, c)
	return w
}

func (w wording) unless(c condition) wording {
	return w.when(func(line string) bool { return !c(line) })
}

func matches(pattern string) condition { return regexp.MustCompile(pattern).MatchString }

// hasAny returns the condition that a line has one of some lower-case texts, in any case.
func hasAny(texts ...string) condition {
	finder := sync.OnceValue(func() *finder { return newFinder(texts) })
	return func(line string) bool { return finder().isIn(line) }
}

// text is one text of the table.
type text struct {
	kind       kinds.Kind
	words      string
	conditions []condition
}

// appliesTo reports whether a line that has the text has the error.
func (t text) appliesTo(line string) bool {
	for _, holds := range t.conditions {
		if !holds(line) {
			return false
		}
	}
	return !IsGeneral(t.kind) || !namesOtherService(line)
}

func namesOtherService(line string) bool {
	return namesOtherProduct(line) || mayHaveOtherPort(line) && hasOtherPort(line)
}

// allTexts returns the table's texts in order, and a finder that gives their indexes.
var allTexts = sync.OnceValues(func() ([]text, *finder) {
	var texts []text
	var words []string
	for _, e := range table {
		for _, w := range e.wordings {
			for _, s := range w.texts {
				texts = append(texts, text{e.kind, s, w.conditions})
				words = append(words, s)
			}
		}
	}
	return texts, newFinder(words)
})

// generalKinds are those that any program can have.
var generalKinds = []kinds.Kind{kinds.ClientProtocol, kinds.Killed, kinds.ServiceFailed, kinds.PodFailed,
	kinds.HostMemory, kinds.ClientUnresolved, kinds.ClientRefused, kinds.ClientUnreachable, kinds.ClientTimeout,
	kinds.ClientClosed, kinds.ClientPool, kinds.ClientNoConnection}
