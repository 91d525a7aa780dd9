package command

import (
	"slices"
	"strings"
	"testing"

	"redislab/node/redis/version"
)

// allSpecs are the rows of every command in every version, with their sub-commands behind them.
func allSpecs() (list []*Spec) {
	for _, v := range version.Spoken() {
		for _, row := range specsOfVersion(v) {
			list = append(append(list, row), row.Subs...)
		}
	}
	return list
}

// Every command has its sentences, as many as its facts ask for, and no sentences are left over.
func TestDocsMatchSpecs(t *testing.T) {
	unused := map[string]bool{}
	for group, own := range allDocs() {
		for name := range own {
			unused[group+" "+name] = true
		}
	}
	for _, s := range allSpecs() {
		own, name := s.doc(), s.FullName()
		delete(unused, s.Group+" "+name)
		delete(unused, newerDocsGroup+" "+name)
		if own.summary == "" {
			t.Errorf("%s has no summary", name)
		}
		if changes := own.changeNotes(s.History); len(changes) != len(s.History) || len(own.history) > len(changes) {
			t.Errorf("%s: %d sentences for the versions %v", name, len(changes), s.History)
		}
		if (own.helpSyntax != "") != (s.Parent != "" && s.Added() != version.All) {
			t.Errorf("%s, added in %q: HELP shows it as %q; want a syntax exactly for sub-commands that came after 7.0", name, s.Added().Title(), own.helpSyntax)
		}
		if own.replacedBy == "" && s.Deprecated != "" {
			t.Errorf("%s: deprecated since %q, replaced by %q; want a replacement", name, s.Deprecated, own.replacedBy)
		}
		if strings.ContainsAny(s.Complexity, "KLMNS") && own.complexityNote == "" {
			t.Errorf("%s: what is counted in %s?", name, s.Complexity)
		}
		if len(own.keyNotes) > len(s.KeySpecs) {
			t.Errorf("%s: %d notes on %d key specs", name, len(own.keyNotes), len(s.KeySpecs))
		}
	}
	for _, help := range helpSyntax {
		for _, form := range help.usageLines {
			name := subcommandNameOfForm(help.container, form)
			if help.container == "debug" && allDocs()["server"][name].summary == "" {
				t.Errorf("%s has no summary", name)
			}
			delete(unused, "server "+name)
		}
	}
	for name := range unused {
		t.Errorf("%s: sentences without a command", name)
	}
}

// A reader sees whole sentences that fit a line.
func TestDocsAreFullSentences(t *testing.T) {
	for _, group := range allDocs() {
		for name, own := range group {
			for _, s := range append([]string{own.summary, own.complexityNote}, slices.Concat(own.history, own.keyNotes)...) {
				end := strings.HasSuffix(s, ".") || strings.HasPrefix(name, "debug|") && strings.HasSuffix(s, ":")
				if s != "" && !end || len(s) > 120 {
					t.Errorf("%s (%d bytes): %s; want a full sentence of at most 120 bytes", name, len(s), s)
				}
			}
		}
	}
}

func TestHelpOfSentinel(t *testing.T) {
	table, err := NewSentinelTable(version.Redis70, map[string]Handler{"sentinel|help": ReplyHelp, "sentinel|config": noopHandler})
	if err != nil {
		t.Fatal(err)
	}
	lines := run(t, table, 2, "sentinel", "help").(arrayReply)
	at := slices.Index(lines, any(statusReply("CONFIG SET <param> <value>")))
	want := arrayReply{statusReply("CONFIG GET <param>"), statusReply("    " + sentinelDocs()["sentinel|config"].summary)}
	if at < 0 || !slices.Equal(lines[at+1:at+3], want) {
		t.Errorf("both forms of CONFIG are explained together: %q; want %q", lines, want)
	}
}
