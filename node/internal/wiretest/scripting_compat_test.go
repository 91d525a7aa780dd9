package wiretest

import (
	"encoding/json"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"redislab/node/redis/version"
	"redislab/node/testkit/recording"

	"redislab/node/resp"
)

// TestScriptsLikeRedis runs the scripts of testdata/lua, one a line. A line in brackets is a whole command.
// A reply that is nested too deeply for resp leaves its connection unreadable, so such a script names one of its own,
// as in "b| ".
func TestScriptsLikeRedis(t *testing.T) {
	files, err := filepath.Glob("testdata/lua/*.txt")
	if err != nil || len(files) == 0 {
		t.Fatalf("found no scripts (%v), want some", err)
	}
	var cases []compatCase
	for _, file := range files {
		if testing.Short() && filepath.Base(file) == "hostile.txt" {
			continue // these scripts only compute, and the race detector makes one take most of testTimeout
		}
		text, err := os.ReadFile(file)
		if err != nil {
			t.Fatal(err)
		}
		var script strings.Builder
		for line := range strings.Lines(string(text)) {
			if conn, rest, ok := strings.Cut(line, "| "); ok && len(conn) == 1 {
				script.WriteString(conn + "| ")
				line = rest
			}
			words := []string{"eval", strings.TrimSuffix(line, "\n"), "0"}
			if strings.HasPrefix(line, `["`) {
				words = nil
				if err := json.Unmarshal([]byte(line), &words); err != nil {
					t.Fatalf("%s: %s: %v", file, line, err)
				}
			}
			script.WriteString(quotedCommand(words) + "\n")
		}
		cases = append(cases, compatCase{name: strings.TrimSuffix(filepath.Base(file), ".txt"), script: script.String()})
	}
	compare(t, cases)
}

func TestMarkedArraysLikeRedis88(t *testing.T) {
	c := compatCase{script: evalCommands(`
		return {tostring(cjson.decode_array_with_array_mt()), cjson.encode(cjson.decode('[]'))}
		cjson.decode_array_with_array_mt(true) local t = cjson.decode('[[],{},[1]]') return {cjson.encode(t), cjson.encode(getmetatable(t))}
		return cjson.encode(setmetatable({1, a = 2}, {__is_cjson_array = true}))
		return cjson.encode(setmetatable({}, {__is_cjson_array = false}))`)}
	c.compareWith(t, version.Redis88, recording.OpenOf(t, version.Redis88))
}

// quotedCommand writes a command as a line that is split into the same words again.
func quotedCommand(words []string) string {
	var line []byte
	for i, word := range words {
		if i > 0 {
			line = append(line, ' ')
		}
		line = resp.AppendQuoted(line, []byte(word))
	}
	return string(line)
}
