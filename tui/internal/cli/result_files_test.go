//go:build unix

package cli

import (
	"os"
	"path/filepath"
	"strings"
	"testing"
	"testing/fstest"

	"redislab/node/testkit/testset"
)

// userFolder returns a folder with a user's files, and a function that runs the program there. It fails the test if one of them changes.
func userFolder(t *testing.T) (dir string, run func(args string) (int, string)) {
	testset.All.Only(t)
	record, _ := os.ReadFile("testdata/released/state/record.jsonl")
	dir, files := t.TempDir(), fstest.MapFS{}
	for name, text := range map[string]string{
		"c/a.conf": "bind 127.0.0.1\nport 6379\n", "d/b.conf": "bind 127.0.0.1\nport 6379\n", "a.scn": "topology single\n1s end\n",
		"ann.jsonl": string(record), "my-steps.csv": "a,b\n", "my.html": "<!doctype html>\n<html>", "w/death-mine.scenario": "topology single\n",
		"v/death-a.scenario": "topology single\n", "data/node-1/redis.conf": "port 1\n", "tls/ca.crt": "mine",
		"secret.scn": "topology single requirepass=SESAME1\n1s @node-1 AUTH ann SESAME2\n1s @node-1 CONFG SET masterauth SESAME3\n",
		"wrong.scn":  "topology single\n1s @node-1 AUTH \"SESAME\n",
	} {
		files[name] = &fstest.MapFile{Data: []byte(text)}
	}
	if err := os.CopyFS(dir, files); err != nil {
		t.Fatal(err)
	}
	return dir, func(args string) (int, string) {
		cmd := programCmd(t, strings.Fields(args)...)
		cmd.Dir = dir
		status, out, errOut := runProgram(t, cmd)
		for name, want := range files {
			if got, _ := os.ReadFile(filepath.Join(dir, name)); string(got) != string(want.Data) {
				t.Fatalf("%s has changed %s", args, name)
			}
		}
		return status, out + errOut
	}
}

func TestNoCommandReplacesUsersFiles(t *testing.T) {
	_, run := userFolder(t)
	for _, args := range []string{
		"explain --html c/a.conf c", "explain --html my.html c", "whatif c --html a.scn", "whatif c --out v", "run --junit a.scn a.scn",
		"grade --out ann.jsonl single/first-node", "explore single --out a.scn", "report --out ann.jsonl .", "report --out my.csv ann.jsonl",
		"up single --dir data -- true", "up single tls=yes --dir tls -- true",
	} {
		if status, out := run(args); status != exitUsage || !strings.Contains(out, "won't replace") {
			t.Errorf("%s: status %d and %q, want a refusal", args, status, out)
		}
	}
}

func TestRerunsLeaveNothingStale(t *testing.T) {
	dir, run := userFolder(t)
	cases := [][3]string{ // a command, its file, and a command after which the file would be stale
		{"run --backend sim --junit r.xml a.scn", "r.xml", "run --junit r.xml wrong.scn"},
		{"grade --backend sim --out s.json single/first-node", "s.json", "grade --out s.json nothing"},
		{"explain --html c/p.html c", "c/p.html", "explain --html c/p.html c/p.html nothing"},
		{"whatif c --out w --set appendonly=yes", "w/changed/death-a.scenario", "whatif d --out w"},
		{"whatif c --out c/new --html c/new/p.html", "c/new/p.html"},
		{"explore single --seed 1 --out e.txt", "e.txt", "explore single appendonly=yes --seed 1 --schedules 1 --out e.txt"},
	}
	for _, flags := range []string{"csv", "html", "text", "text --table steps", "text --table predictions"} {
		for _, lang := range testset.Sample(2, []string{"en", "zh"}) {
			cases = append(cases, [3]string{"report ann.jsonl --out class --lang " + lang + " --format " + flags, "class"})
		}
	}
	for _, c := range cases {
		run(c[0])
		status, out := run(c[0])
		if _, err := os.Stat(filepath.Join(dir, c[1])); err != nil || status == exitUsage {
			t.Errorf("%s, again: status %d, %v, %s; want its file", c[0], status, err, out)
		}
		if c[2] != "" {
			run(c[2])
			if _, err := os.Stat(filepath.Join(dir, c[1])); err == nil {
				t.Errorf("%s has left %s", c[2], c[1])
			}
		}
	}
}

func TestPasswordsAreNotEchoed(t *testing.T) {
	_, run := userFolder(t)
	for _, args := range []string{
		"explain redis://:SESAME@127.0.0.1:1", "up single requirepass=SESAME zones=4 --lang zh", "up ring requirepass=SESAME", "run wrong.scn",
		"run --backend sim --junit /dev/stdout --json secret.scn", "run --backend sim --lang zh secret.scn",
		"run --json a.scn -- true --password SESAME", "explore single requirepass=SESAME --seed 1",
		"explore single requirepass=SESAME -- printenv REDIS_PASSWORD UNSET",
	} {
		if _, out := run(args); strings.Contains(out, "SESAME") || !strings.Contains(out, "(hidden)") {
			t.Errorf("%s:\n%s\nwant the password hidden", args, out)
		}
	}
}

func TestEditedResultsStay(t *testing.T) {
	dir, run := userFolder(t)
	for _, c := range []struct{ args, file, old, new string }{
		{"report ann.jsonl --out", "a.csv", "\n", ",grade\n"},
		{"report ann.jsonl --out", "b.csv", "ann,", "ann (was ill),"}, // only the checksum shows this
		{"report ann.jsonl --out", "c.html", "</body>", "<p>well done</p></body>"},
		{"explore single --seed 1 --out", "e.txt", "topology single", "topology single maxmemory=1gb"},
		{"run --backend sim a.scn --junit", "r.xml", "</testsuites>", "</testsuites>\nmy notes"},
		{"grade --backend sim single/first-node --out", "s.json", "\n}", "\n}\nmy notes"},
		{"explain c --html", "p.html", "</html>", "</html>\nmy notes"},
	} {
		run(c.args + " " + c.file + " --state-dir state")
		path := filepath.Join(dir, c.file)
		text, _ := os.ReadFile(path)
		edited := strings.ReplaceAll(string(text), c.old, c.new)
		if err := os.WriteFile(path, []byte(edited), 0o644); err != nil {
			t.Fatal(err)
		}
		status, out := run(c.args + " " + c.file + " --state-dir state")
		if now, _ := os.ReadFile(path); status != exitUsage || string(now) != edited {
			t.Errorf("%s %s after an edit: status %d and %q, want a refusal", c.args, c.file, status, out)
		}
	}
}

func TestPostProcessedResultsAreBackedUp(t *testing.T) {
	dir, _ := userFolder(t)
	const sum = "redislab_checksum: 0123456789abcdef" // from before the edit
	for _, c := range []struct{ args, file, edited string }{
		{"run --backend sim a.scn --junit r.xml", "r.xml", `<testsuites name="redislab"><!-- ` + sum + " --></testsuites>"},
		{"grade --backend sim single/first-node --out s.json", "s.json", `{"redislab_checksum":"0123456789abcdef"}`},
		{"explain c --html c/p.html --lang zh", "c/p.html", "<html><!-- " + sum + " --></html>"},
	} {
		path, edited := filepath.Join(dir, c.file), c.edited
		const earlier = "an earlier backup"
		for name, text := range map[string]string{path: edited, path + ".redislab-1.bak": earlier} {
			if err := os.WriteFile(name, []byte(text), 0o644); err != nil {
				t.Fatal(err)
			}
		}

		cmd := programCmd(t, strings.Fields(c.args)...)
		cmd.Dir = dir
		status, _, errOut := runProgram(t, cmd)

		if status == exitUsage || strings.Count(errOut, c.file+".redislab-2.bak") != 1 {
			t.Errorf("%s: status %d and %q, want a verdict and one notice of the backup", c.args, status, errOut)
			continue
		}
		got := [2]string{textOf(t, path+".redislab-1.bak"), textOf(t, path+".redislab-2.bak")}
		if want := [2]string{earlier, edited}; got != want {
			t.Errorf("%s: backups = %q, want %q", c.args, got, want)
		}
		if textOf(t, path) == edited {
			t.Errorf("%s wrote no new result", c.args)
		}
	}
}

func TestResultsAreRecognizedAfterPostProcessing(t *testing.T) {
	kinds := map[string]func(string) bool{"junit": isJUnit, "score": isScore, "page": isPage, "finding": isFinding}
	const (
		checksum = "<!-- redislab_checksum: 0123456789abcdef -->"
		policy   = `<meta content="default-src 'none'; style-src 'unsafe-inline'"/>`
	)
	for _, c := range []struct{ want, text string }{
		{"junit", `<testsuites name="redislab" tests="1"><testsuite /></testsuites>`},
		{"junit", "\ufeff<?xml version='1.0'?>\r\n<!-- job 7 -->\r\n<testsuites failures='0' name='redislab'/>"},
		{"junit", `<testsuites name="nightly">` + checksum + "</testsuites>\n<!-- job 7 -->"},
		{"score", `{"lessons":[{"id":"a"}],"lessons_passed":1}`},
		{"score", `{"passed":1,"redislab_checksum":"0123456789abcdef"}`},
		{"page", "<!DOCTYPE html><html><head>" + policy + "<style>article.bad{}</style></head></html>"},
		{"page", "<!doctype html><html><p>my notes</p>" + checksum + "</html>"},
		{"", "# job 7\n# Found by a search with seed 1 and budget one-node.\ntopology single\n"},
		{"", `<testsuites name="pytest"><testsuite name="redislab"/></testsuites>`},
		{"", `My notes on <testsuites name="redislab">` + checksum},
		{"", `{"ann":{"lessons_passed":1}}`},
		{"", "<!doctype html><html>" + policy + "</html>"},
		{"", "topology single\n"},
	} {
		for kind, matches := range kinds {
			if got := matches(c.text); got != (kind == c.want) {
				t.Errorf("%q is a %s: %t, want %t", c.text, kind, got, !got)
			}
		}
	}
}
