package i18n_test

import (
	"io/fs"
	"os"
	"path"
	"regexp"
	"slices"
	"strings"
	"testing"
)

// chineseTerm is the one name of a thing, with the other names that people use for it.
type chineseTerm struct {
	name   string
	others *regexp.Regexp
}

func chineseTerms() []chineseTerm {
	return []chineseTerm{
		{"领头哨兵", regexp.MustCompile(`领导者|\p{Han} [Ll]eader|[Ll]eader \p{Han}`)},
		{"全量复制", regexp.MustCompile(`(全量|完整|完全)重?同步`)},
		{"部分复制", regexp.MustCompile(`(增量|部分)重?同步|增量复制`)},
		{"消息头", regexp.MustCompile(`报文?头|包头|\p{Han} header|header \p{Han}`)},
	}
}

// A lesson and the screen around it call a thing by the same name. Where a source document has another word, a text
// may add that word in brackets, right after the term.
func TestChineseHasOneTermForOneThing(t *testing.T) {
	keepsOtherNames := []string{"tui/internal/page/search_query.go", "tui/internal/lesson/headless/measure_keys.go"}
	module, terms, uses := os.DirFS("../../../.."), chineseTerms(), map[string]int{}
	gloss := regexp.MustCompile(`(哨兵|复制|消息头)\*?（[^）]*）`)
	for _, file := range filesWithTexts(t, module) {
		data, err := fs.ReadFile(module, file)
		if err != nil {
			t.Fatal(err)
		}
		if slices.Contains(keepsOtherNames, file) {
			continue
		}
		for line := range strings.Lines(string(data)) {
			start := strings.IndexFunc(line, func(r rune) bool { return r >= '一' })
			if start < 0 {
				continue
			}
			prose := gloss.ReplaceAllString(line[max(0, start-len("Leader ")):], "$1")
			for _, term := range terms {
				uses[term.name] += strings.Count(prose, term.name)
				if other := term.others.FindString(prose); other != "" {
					t.Errorf("%s says %q, want %s", file, other, term.name)
				}
			}
		}
	}
	for _, term := range terms {
		if uses[term.name] == 0 {
			t.Errorf("found no text with %s, want some", term.name)
		}
	}
}

// filesWithTexts lists the Chinese lessons, and the Go files that may have Chinese messages.
func filesWithTexts(t *testing.T, module fs.FS) (files []string) {
	for _, folder := range []string{"exercises", "lab", "node/redis/why", "tui"} {
		err := fs.WalkDir(module, folder, func(file string, _ fs.DirEntry, err error) error {
			isCode := path.Ext(file) == ".go" && !strings.HasSuffix(file, "_test.go")
			if path.Base(file) == "testdata" {
				return fs.SkipDir
			}
			if isCode || strings.HasSuffix(file, ".zh.md") {
				files = append(files, file)
			}
			return err
		})
		if err != nil {
			t.Fatal(err)
		}
	}
	return files
}
