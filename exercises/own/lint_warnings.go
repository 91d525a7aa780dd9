package own

import (
	"regexp"
	"slices"
	"strings"

	"redislab/exercises/kit"
	"redislab/lab/base/textfile"
)

// malformedLabFence matches lines that were meant to open a lab block. With a Chinese input method, the backtick key types "·".
var malformedLabFence = regexp.MustCompile("(?i)^[`~·'‘’´]{2,}\\s*[{.]*(labs?|lba)\\b[^`~]*$")

// warnAboutFences warns of lab blocks that would be shown to the learner as text.
func (l *Lessons) warnAboutFences(file, text string) {
	for i, line := range strings.Split(text, "\n") {
		line = strings.TrimSpace(line)
		if _, language := cutFence(line); language != "lab" && malformedLabFence.MatchString(textfile.Plain(line)) {
			l.warn(file, i+1, "%q doesn't open a lab block: write ```lab, with three backticks, on a line of its own",
				"%q 不是 lab 块的开头：请单独一行写 ```lab（三个半角反引号）", line)
		}
	}
}

var (
	quotedTextPattern    = regexp.MustCompile(`"(?:\\.|[^"\\])*"|'(?:\\'|[^'])*'`)
	invisibleCharPattern = regexp.MustCompile(`[^\P{Zs} ]|[\x{200b}\x{2060}\x{feff}]`)
	curlyQuotesPattern   = regexp.MustCompile(`\s[“‘＂][^”’＂]*\s[^”’＂]*[”’＂]`)
)

// warnAboutLookalikes warns of unquoted characters in a command that look like spaces or quotes. They may be data, so they are not replaced.
func (s *labBlockParser) warnAboutLookalikes(at int, command string) {
	bare := quotedTextPattern.ReplaceAllString(command, "")
	if found := invisibleCharPattern.FindString(bare); found != "" {
		s.warn(s.file, at, "this line has a no-break, full-width or zero-width space (%U), which doesn't separate arguments: retype it, or quote the value if it belongs there",
			"这一行含有不换行空格、全角空格或零宽空格（%U），不能用来分隔参数：请改成半角空格；如果是数据的一部分，请给参数加引号", []rune(found)[0])
	}
	if found := curlyQuotesPattern.FindString(bare); found != "" {
		s.warn(s.file, at, "%s is read as several arguments: use straight quotes (\")", "%s 会被拆成多个参数：请改用半角引号（\"）", strings.TrimSpace(found))
	}
}

var placeholderLikePattern = regexp.MustCompile(`[{｛]([^{}｛｝:："]+)[:：]([^{}｛｝]+)[}｝]`)

// warnAboutMisspeltPlaceholders warns of text such as {address:node-1}. Hash tags have the same form, so only braces that name a node count. Even
// then, {lock:node-1} is a hash tag if a lab block uses it.
func (s *labBlockParser) warnAboutMisspeltPlaceholders(file string, at int, line string) {
	for _, m := range placeholderLikePattern.FindAllStringSubmatch(line, -1) {
		plain := func(s string) string { return strings.ToLower(strings.TrimSpace(textfile.Plain(s))) }
		kind, node := intendedPlaceholderKind(plain(m[1])), plain(m[2])
		switch {
		case kit.Unfilled(m[0]) != "", node == currentMasterAlias, !slices.Contains(s.nodeNames, node) && !strings.HasPrefix(node, "node-"):
		case kind != "":
			s.warn(file, at, "unknown placeholder %s; did you mean {%s:%s}?", "未知的占位符 %s；是不是想写 {%s:%s}？", m[0], kind, node)
		case !strings.Contains(s.allBlockText, m[0]):
			s.warn(file, at, "unknown placeholder %s: use addr, host, port, dir or id, as in {addr:%s}",
				"未知的占位符 %s：可用 addr、host、port、dir 或 id，例如 {addr:%s}", m[0], node)
		}
	}
}

// intendedPlaceholderKind returns the kind of placeholder of which word is a synonym or a misspelling, or "".
func intendedPlaceholderKind(word string) string {
	letters := func(s string) string { return string(slices.Compact(slices.Sorted(slices.Values([]rune(s))))) } // ignores swapped and doubled letters
	for _, names := range [][]string{
		{"addr", "address", "地址"}, {"host", "hostname", "ip", "主机"}, {"port", "端口"}, {"dir", "directory", "folder", "目录"}, {"id", "nodeid", "node-id"},
	} {
		if slices.ContainsFunc(names, func(name string) bool {
			return len(word) <= len(name)+1 && word != "" && word[0] == name[0] && letters(word) == letters(name)
		}) {
			return names[0]
		}
	}
	return ""
}
