package page

import (
	"slices"
	"strings"
	"unicode"

	tea "github.com/charmbracelet/bubbletea"

	"redislab/lab/base/textfile"
)

// SearchQuery is a search in a list. While Typing is set, letters are text and not keys.
type SearchQuery struct {
	Typing bool
	Text   string
}

// Active reports whether the search is being typed or already limits the list.
func (s SearchQuery) Active() bool { return s.Typing || s.Text != "" }

// Input returns what a list with this search takes.
func (s SearchQuery) Input() Input {
	if s.Active() {
		return TextInput
	}
	return KeyInput
}

// HandleKey handles a key while the search is typed, and the key that ends the search. It returns false if the
// search has no use for the key.
func (s *SearchQuery) HandleKey(key tea.KeyMsg) bool {
	switch {
	case (key.Type == tea.KeyEsc || key.Type == tea.KeyCtrlC) && s.Active():
		*s = SearchQuery{}
	case !s.Typing:
		return false
	case key.Type == tea.KeyBackspace:
		runes := []rune(s.Text)
		s.Text = string(runes[:max(0, len(runes)-1)])
	case key.Type == tea.KeyRunes || key.Type == tea.KeySpace:
		s.Text += strings.Map(func(r rune) rune { // pasted text may have several lines
			if unicode.IsControl(r) {
				return ' '
			}
			return r
		}, string(key.Runes))
	default:
		return false
	}
	return true
}

// Matches reports whether the texts together contain all words of the search, or words that mean the same.
func (s SearchQuery) Matches(texts ...string) bool { return s.CountMissingWords(texts...) == 0 }

// CountMissingWords returns how many words of the search the texts don't contain.
func (s SearchQuery) CountMissingWords(texts ...string) (n int) {
	all := strings.ToLower(strings.Join(texts, "\n"))
	for _, w := range s.words() {
		if !slices.ContainsFunc(withSynonyms(w), func(same string) bool { return strings.Contains(all, same) }) {
			n++
		}
	}
	return n
}

func (s SearchQuery) words() []string { return strings.Fields(strings.ToLower(s.Text)) }

// MatchesWithTypo reports whether the texts contain a word that the search may have misspelled.
func (s SearchQuery) MatchesWithTypo(texts ...string) bool {
	words := strings.FieldsFunc(strings.ToLower(strings.Join(texts, " ")), func(r rune) bool { return !unicode.IsLetter(r) })
	return slices.ContainsFunc(s.words(), func(w string) bool {
		return len(w) > 3 && slices.ContainsFunc(words, func(have string) bool { return textfile.Distance(w, have) <= 1+len(w)/6 })
	})
}

// withSynonyms returns a word of a search, and the words that lessons use for the same.
func withSynonyms(word string) []string {
	for _, same := range [][]string{
		{"latency", "delay", "lag", "slow", "延迟", "变慢"},
		{"loss", "lost", "丢"},
		{"memory", "maxmemory", "内存"},
		{"standby", "replica", "slave"},
		{"primary", "master", "leader"},
		{"从库", "备库", "从节点", "副本"},
		{"主库", "主节点"},
		{"丢数据", "数据丢失", "丢失"},
		{"主从切换", "主备切换", "故障转移", "切换"},
		{"全量同步", "全量复制"},
		{"增量同步", "部分同步", "增量复制", "部分复制"},
		{"高可用", "故障转移", "哨兵"},
		{"分区", "分裂", "split", "partition"},
		{"脑裂", "split-brain", "split brain"},
		{"persistence", "persist", "rdb", "append-only", "持久化"},
	} {
		if slices.Contains(same, word) {
			return same
		}
	}
	return []string{word}
}

// View returns the search line as typed so far.
func (s SearchQuery) View() string {
	if s.Typing {
		return "/" + s.Text + "▏"
	}
	return "/" + s.Text
}
