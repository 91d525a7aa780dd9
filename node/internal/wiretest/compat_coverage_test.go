package wiretest

import (
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"redislab/node/testkit/recording"
)

// uncomparedCommands lists the commands of the real server that no comparison sends, or that none of them runs without an error.
var uncomparedCommands = map[string]string{
	"module|load": "there are no modules", "module|loadex": "likewise", "module|unload": "likewise",
	"config|rewrite":      "needs a file: package config compares what it writes",
	"sync":                "begins each comparison of streams, see compareStreams",
	"memory|malloc-stats": "describes Redis's allocator",
}

// TestEveryCommandIsCompared checks that the recorded comparisons contain each command of the real server at
// least once without an error.
func TestEveryCommandIsCompared(t *testing.T) {
	names := recording.Open(t).List("COMMAND LIST", func() []string {
		c := testClient(t, redisPeer(t, t.TempDir()))
		list := c.Do(t.Context(), "COMMAND", "LIST").Val().([]any)
		var names []string
		for _, name := range list {
			names = append(names, name.(string))
		}
		slices.Sort(names)
		return names
	})
	sent := recordedCommands(t)
	for _, name := range names {
		container := slices.ContainsFunc(names, func(other string) bool { return strings.HasPrefix(other, name+"|") })
		why := uncomparedCommands[name]
		switch {
		case !sent[name] && !container && why == "":
			t.Errorf("no test compares what %s does with the real server: add a case, to TestOtherCommandsLikeRedis for instance", name)
		case sent[name] && why != "":
			t.Errorf("%s is compared: take it off the list of commands that are not compared", name)
		}
	}
}

// recordedCommands returns the names of all recorded commands. Subcommands have the form command|subcommand.
func recordedCommands(t *testing.T) map[string]bool {
	t.Helper()
	names := map[string]bool{}
	for _, pattern := range []string{
		"internal/wiretest/", "engine/data/", "machine/cluster/", "engine/command/TestCommand", "engine/command/TestHelp",
	} {
		folder, begins := filepath.Split(pattern)
		files, err := filepath.Glob(filepath.Join("../..", folder, "testdata", "redis", begins+"*.txt"))
		if err != nil || len(files) == 0 {
			t.Fatalf("no recordings for %q: %v", pattern, err)
		}
		for _, file := range files {
			all, err := recording.Read(file)
			if err != nil {
				t.Fatal(err)
			}
			for _, e := range all {
				for _, line := range successfulCommands(e) {
					if folder == "machine/cluster/" {
						line = "cluster " + line
					}
					words := append(strings.Fields(strings.ToLower(line)), "", "")
					names[words[0]], names[words[0]+"|"+words[1]] = true, true
				}
			}
		}
	}
	return names
}

var (
	recordedPlayPattern = regexp.MustCompile(`^(?:\w+ \[(.*?)\]|([A-Z].*?)) → (.*)`) // the form in which a play records a command and its reply
	errorCodePattern    = regexp.MustCompile(`^(- ?)?[A-Z]{3,} `)                    // an error code
	stepPrefixPattern   = regexp.MustCompile(`^(\w\| |> |[a-z]+> |RESP\d )+`)        // prefixes that say how a command is sent
)

// successfulCommands returns the command lines of an exchange, nil if the reply is an error.
func successfulCommands(e recording.Exchange) []string {
	question, answer := e.Question, e.Answer
	if said := recordedPlayPattern.FindStringSubmatch(answer); said != nil {
		question, answer = said[1]+said[2], said[3]
	}
	if errorCodePattern.MatchString(answer) {
		return nil
	}
	question = strings.NewReplacer(`"`, "", "[", "", "]", "").Replace(stepPrefixPattern.ReplaceAllString(question, ""))
	return strings.Split(question, " ; ")
}
