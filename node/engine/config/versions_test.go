package config

import (
	"errors"
	"io/fs"
	"path/filepath"
	"strings"
	"testing"

	"redislab/node/redis/version"
)

// parseAs parses a file and arguments for a server that speaks usual by default.
func parseAs(usual version.Version, content string, args ...string) (*Set, error) {
	files := map[string]string{"test.conf": content, "old.conf": "speaks 7.0\n"}
	return ParseFor(usual, append([]string{"test.conf"}, args...), nil, func(path string) ([]byte, error) {
		if text, found := files[filepath.Base(path)]; found {
			return []byte(text), nil
		}
		return nil, fs.ErrNotExist
	})
}

func TestVersionSelection(t *testing.T) {
	for _, c := range []struct {
		usual   version.Version
		content string
		args    []string
		want    version.Version
	}{
		{version.All, "", nil, version.All},
		{version.Redis72, "", nil, version.Redis72},
		{version.Redis72, "speaks all", nil, version.All},
		{version.Redis72, "SPEAKS Valkey-8.0", nil, version.Valkey80},
		{version.All, "speaks 7.2\nspeaks 8.0", nil, version.Redis80},
		{version.All, "speaks 7.2", []string{"--speaks", "7.4"}, version.Redis74},
		{version.All, "include old.conf", nil, version.Redis70},
		{version.Redis70, "availability-zone a\nspeaks valkey-8.0", nil, version.Valkey80},
	} {
		s, err := parseAs(c.usual, c.content, c.args...)
		if err != nil || s.Speaks() != c.want || s.String("speaks") != c.want.String() {
			t.Errorf("%v, %q %q: error %v, or it doesn't speak %v", c.usual, c.content, c.args, err, c.want)
		}
	}
}

func TestDefaultsFollowTheLastLine(t *testing.T) {
	s, err := parseAs(version.All, "lazyfree-lazy-expire no\nspeaks valkey-8.0")
	if err != nil || s.Bool("lazyfree-lazy-expire") || !s.Bool("lazyfree-lazy-eviction") {
		t.Errorf("error %v, or the line and Valkey's default don't both count", err)
	}
}

func TestErrorsOfTheVersion(t *testing.T) {
	for _, c := range []struct {
		usual         version.Version
		content, want string
	}{
		{version.All, "speaks 6.2", "'speaks 6.2'\nargument(s) must be one of the following: all, 7.0, 7.2, 7.4, 8.0, 8.8, valkey-8.0, valkey-9.1"},
		{version.All, "set-max-listpack-value 1\nspeaks 7.0", "(Redis 7.0.15) ***\nReading the configuration file, at line 1\n"},
		{version.All, "port x\nspeaks valkey-8.0", "(Version 8.0.1) ***\nReading the configuration file, at line 1\n"},
		{version.Redis70, "set-max-listpack-value 1\nport x\nspeaks 7.2", "(Redis 7.2.6) ***\nReading the configuration file, at line 2\n"},
		{version.All, "port x\nhz y", "(Redis 7.4.1) ***\nReading the configuration file, at line 1\n"},
	} {
		_, err := parseAs(c.usual, c.content)
		if fatal := (*FatalError)(nil); !errors.As(err, &fatal) || !strings.Contains(err.Error(), c.want) {
			t.Errorf("%q: got %v, want %q in it", c.content, err, c.want)
		}
	}
}

func TestSpeaksIsHiddenAndFixed(t *testing.T) {
	s := mustParse(t, "speaks 7.2")
	if got := s.Get("spe*", "SPEAKS"); len(got) != 1 || got[0] != (Pair{"SPEAKS", "7.2"}) {
		t.Errorf("CONFIG GET: got %v, want [{SPEAKS 7.2}]", got)
	}
	err := s.ApplyAs(Caller{}, []string{"speaks", "7.4"}, nil)
	if err == nil || !strings.Contains(err.Error(), "immutable") {
		t.Errorf("CONFIG SET: got %v, want it to contain %q", err, "immutable")
	}
}

func TestRewriteKeepsTheVersion(t *testing.T) {
	for _, c := range []struct {
		content string
		args    []string
		written bool
	}{
		{"", nil, false}, // a real server must be able to read the file
		{"speaks 7.2", nil, true},
		{"speaks all", nil, true},
		{"", []string{"--speaks", "valkey-8.0"}, true},
		{"speaks 7.4", []string{"--speaks", "7.2"}, true},
	} {
		s, err := parseAs(version.Redis72, c.content, c.args...)
		if err != nil {
			t.Fatal(err)
		}
		text := string(s.Rewrite([]byte(c.content)))
		again, err := parseAs(version.Redis72, text)
		if err != nil || again.Speaks() != s.Speaks() || strings.Contains(text, "speaks") != c.written {
			t.Errorf("%q %q became %q: %v; want the same version, and speaks written: %v", c.content, c.args, text, err, c.written)
		}
	}
}

// By default, a node reads what Redis 7.0 reads, and writes nothing new unless it was told something new.
func TestDefaultStaysWithFilesOf70(t *testing.T) {
	const old = "maxmemory-samples 100\nlua-enable-deprecated-api no\ncluster-config-file \"\"\nmasterauth a\nbgsave_cpulist 0\n"
	s := mustParse(t, old, "--primaryuser", "u")
	text := string(s.Rewrite([]byte(old)))
	if again, err := parseAs(version.Redis70, text); err != nil || again.String("masteruser") != "u" {
		t.Errorf("%q: got %v, want masteruser u under Redis 7.0", text, err)
	}
}
