package script_test

import (
	"fmt"
	"os"
	"regexp"
	"slices"
	"strings"
	"testing"

	"redislab/node/engine/script"
	"redislab/node/internal/nodetest"
	"redislab/node/redis/version"
	"redislab/node/resp"
	"redislab/node/testkit/recording"
)

func TestTranscripts(t *testing.T) { nodetest.Run(t, nil) }

// TestEngineRepliesLikeRedis takes those of wiretest's scripts that need no server, with Redis's recorded replies.
func TestEngineRepliesLikeRedis(t *testing.T) {
	const testdata = "../../internal/wiretest/testdata/"
	recorded, err := recording.Read(testdata + "redis/TestScriptsLikeRedis.txt")
	if err != nil {
		t.Fatal(err)
	}
	for _, file := range []string{"language.txt", "libraries.txt"} {
		text, err := os.ReadFile(testdata + "lua/" + file)
		if err != nil {
			t.Fatal(err)
		}
		lines := strings.Split(strings.TrimSuffix(string(text), "\n"), "\n")
		question := fmt.Sprintf(`"eval" %q "0"`, lines[0])
		first := slices.IndexFunc(recorded, func(e recording.Exchange) bool {
			return recording.Equal(e.Question, question)
		})
		engine := script.New(script.Config{Host: &echoHost{}, Speaks: version.Redis70})
		for i, line := range lines {
			if needsServer.MatchString(line) {
				continue
			}
			raw := run(t, engine, line)
			reply, size, _ := resp.Parse([]byte(raw))
			if size == 0 { // the script doesn't compile
				reply = resp.Value{Kind: resp.SimpleError, Text: "ERR " + raw[1:]}
			}
			got, want := asRecorded(reply)+"\n", recorded[first+i].Answer
			if !recording.Equal(want, got) {
				t.Errorf("%s = %q, want %q", line, got, want)
			}
		}
	}
}

var needsServer = regexp.MustCompile(`^\["|^\w\| |redis\.(p?call|acl_check_cmd)`)

func asRecorded(v resp.Value) string {
	text := v.Text
	switch {
	case v.Null:
		text = "-1"
	case v.Kind == resp.Integer:
		text = fmt.Sprint(v.Int)
	case v.Kind == resp.Array:
		text = fmt.Sprint(len(v.Items))
	}
	for _, item := range v.Items {
		text += "\n" + asRecorded(item)
	}
	return fmt.Sprintf("%c %s", v.Kind, strings.ReplaceAll(text, "\n", "\n  "))
}
