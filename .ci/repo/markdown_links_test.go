package repo

import (
	"fmt"
	"io/fs"
	"os"
	"path"
	"regexp"
	"slices"
	"strings"
	"testing"
	"testing/fstest"
	"unicode"
)

func TestLinksResolve(t *testing.T) {
	for _, problem := range brokenLinks(t, os.DirFS(top)) {
		t.Error(problem)
	}
}

func TestBrokenLinksAreFound(t *testing.T) {
	got := brokenLinks(t, fstest.MapFS{
		"a.md":     {Data: []byte("# Use `go test`, now\n[1](#use-go-test-now) [2](b/b.md#x-1) [3](b) [4](https://example.com) `[5](no)`\n```\n# code\n[6](no)\n```\n")},
		"b/b.md":   {Data: []byte("# X\n# X\n[1](../a.md#code) [2](a.md) ![3](../../a.md)\n")},
		"b/c.text": {Data: []byte("[1](no)")},
	})
	if want := []string{"b/b.md: ../a.md#code has no such heading", "b/b.md: a.md is not there", "b/b.md: ../../a.md is not there"}; !slices.Equal(got, want) {
		t.Errorf("broken links = %q, want %q", got, want)
	}
}

var (
	codeSpan     = regexp.MustCompile("`[^`]*`")
	markdownLink = regexp.MustCompile(`\]\(([^):\s]+)\)`) // without a scheme
)

// brokenLinks lists the relative links in Markdown files that lead to no file or no heading.
func brokenLinks(t *testing.T, root fs.FS) (problems []string) {
	t.Helper()
	for _, name := range filesEndingIn(t, root, ".md") {
		links, _ := linksAndAnchors(t, root, name)
		for _, link := range links {
			file, anchor, _ := strings.Cut(link, "#")
			target := name
			if file != "" {
				target = path.Join(path.Dir(name), file)
			}
			if flaw := flawOfLink(t, root, target, anchor); flaw != "" {
				problems = append(problems, fmt.Sprintf("%s: %s %s", name, link, flaw))
			}
		}
	}
	return problems
}

// flawOfLink says why a link to a file and an optional anchor is broken, or returns "".
func flawOfLink(t *testing.T, root fs.FS, file, anchor string) string {
	if _, err := fs.Stat(root, file); err != nil {
		return "is not there"
	}
	if anchor != "" && path.Ext(file) == ".md" {
		if _, anchors := linksAndAnchors(t, root, file); !slices.Contains(anchors, anchor) {
			return "has no such heading"
		}
	}
	return ""
}

// filesEndingIn returns the repository's own files with an extension.
func filesEndingIn(t *testing.T, root fs.FS, ext string) (names []string) {
	t.Helper()
	err := fs.WalkDir(root, ".", func(name string, d fs.DirEntry, err error) error {
		if err == nil && d.IsDir() && slices.Contains([]string{".git", "bin", "testdata"}, d.Name()) {
			return fs.SkipDir
		}
		if err == nil && path.Ext(name) == ext {
			names = append(names, name)
		}
		return err
	})
	if err != nil {
		t.Fatal(err)
	}
	return names
}

// linksAndAnchors returns a page's relative links, and the anchors that GitHub gives its headings. It ignores code.
func linksAndAnchors(t *testing.T, root fs.FS, name string) (links, anchors []string) {
	text, err := fs.ReadFile(root, name)
	if err != nil {
		t.Fatal(err)
	}
	inCode, seen := false, map[string]int{}
	for line := range strings.Lines(string(text)) {
		if strings.HasPrefix(strings.TrimSpace(line), "```") {
			inCode = !inCode
		}
		if !inCode && strings.HasPrefix(line, "#") {
			anchor := strings.Map(anchorRune, strings.TrimSpace(strings.TrimLeft(line, "#")))
			if seen[anchor]++; seen[anchor] > 1 {
				anchor += fmt.Sprint("-", seen[anchor]-1)
			}
			anchors = append(anchors, anchor)
		}
		if !inCode && strings.Contains(line, "](") {
			for _, m := range markdownLink.FindAllStringSubmatch(codeSpan.ReplaceAllString(line, ""), -1) {
				links = append(links, m[1])
			}
		}
	}
	return links, anchors
}

// anchorRune returns what a character of a heading becomes in its anchor, or -1 if it is left out.
func anchorRune(r rune) rune {
	switch {
	case r == ' ' || r == '-':
		return '-'
	case r == '_' || unicode.IsLetter(r) || unicode.IsDigit(r):
		return unicode.ToLower(r)
	}
	return -1
}
