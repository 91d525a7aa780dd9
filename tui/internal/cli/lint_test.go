package cli

import (
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"redislab/exercises"
	"redislab/exercises/kit"
	"redislab/node/testkit/testset"
)

func TestLintAndRunAcceptEditorEncodings(t *testing.T) {
	testset.All.Only(t)
	const saved = "testdata/saved/"
	for _, c := range []struct {
		args string
		code int
		says string
	}{
		{"run --backend sim " + saved + "scenario-with-bom.txt", 0, "Acknowledged, now missing"},
		{"run --backend sim " + saved + "scenario-utf16.txt", 0, "Acknowledged, now missing"},
		{"lint " + saved + "lab-fence-with-space.md", 0, "all good"},
		{"lint " + saved + "choice-key-in-chinese.md", 0, "all good"},
		{"lint " + saved + "lesson-saved-as-utf16.md", 0, "all good"},
		{"lint " + saved + "lesson-saved-as-gbk.md", 1, "gbk.md: line 1: the text is not UTF-8"},
		{"lint " + saved + "placeholder-typo.md", 1, "typo.md:11: unknown placeholder {address:node-1}; did you mean {addr:node-1}?"},
		{"lint " + saved + "solution-command-typo.md", 1, `typo.md:16: unknown command "SETT"; did you mean SET?`},
		{"lint --lang zh " + saved, 1, `typo.md:16: 未知的命令 "SETT"`},
		{"lint " + saved + "scenario-utf16.txt", 2, "is not a lesson"},
		{"lint testdata/released/lessons/copy.zh.md", 0, "all good"},
		{"list --lessons " + saved + "placeholder-typo.md", 2, "is a file: pass its folder"},
		{"lint --help --lang zh", 0, "键不存在"},
		{"--lang zh help lint", 0, "键不存在"},
	} {
		if code, out, errOut := runProgram(t, programCmd(t, strings.Fields(c.args)...)); code != c.code || !strings.Contains(out+errOut, c.says) {
			t.Errorf("redislab %s: exit code %d, want %d and %q in\n%s%s", c.args, code, c.code, c.says, out, errOut)
		}
	}
}

func TestLintIsStricterThanRun(t *testing.T) {
	testset.All.Only(t)
	for _, c := range []struct {
		block     string
		lint, run int // exit codes
		says      string
	}{
		{"node-1> SET k {address:node-1}\nlook node-1> GTE k\ncheck reply node-1 string TYPE k", 1, 0, "是不是想写 GET？"},
		{"node-1> SETT k v\ncheck refused node-1 ERR", 0, 0, "全部通过"},
		{"look node-1> client setinfo lib-name x\ncheck up node-1", 0, 0, "全部通过"},
		{"node-1> CONFIG STE hz 5\ncheck config node-1 hz 5", 1, 1, "是不是想写 CONFIG SET？"},
		{"node-1> CONFIG SET hzz 5\nnode-1> SET k v\ncheck get node-1 k v", 1, 0, "x.md:10: node-1 拒绝了 CONFIG SET hzz 5"},
		{"node-1> SET k v\ncheck get node-1 k w", 1, 1, "步骤 a：执行解法后检查仍未通过"},
		{"node-1> PING\ncheck up node-1", 1, 0, "步骤 a：还没有执行解法"},
	} {
		dir := t.TempDir()
		if err := os.WriteFile(filepath.Join(dir, "x.md"), []byte("# T\n\nAbout.\n\n## a: A\n\nText.\n\n```lab\n"+c.block+"\n```\n"), 0o644); err != nil {
			t.Fatal(err)
		}
		if code, out, errOut := runProgram(t, programCmd(t, "lint", "--lang", "zh", dir)); code != c.lint || !strings.Contains(out, c.says) {
			t.Errorf("lint of %q: exit code %d\n%s%s\nwant code = %v, out to contain %q", c.block, code, out, errOut, c.lint, c.says)
		}
		if code, out, errOut := runProgram(t, programCmd(t, "run", "--backend", "sim", "--lessons", dir, filepath.Base(dir)+"/x")); code != c.run {
			t.Errorf("run of %q: exit code %d\n%s%s\nwant %v", c.block, code, out, errOut, c.run)
		}
	}
}

func TestLintKnowsTheCommandsOfBuiltInLessons(t *testing.T) {
	specs := knownCommands()
	for _, chapter := range exercises.Chapters() {
		for _, ex := range chapter.Lessons {
			for _, step := range ex.Steps {
				for _, c := range slices.Concat(step.Commands, step.Look) {
					words, err := kit.SplitLine(c.Line)
					if err != nil || c.Node == kit.LabNode || step.Name == "typos" { // that step misspells on purpose
						continue
					}
					if problem := commandProblem(specs, "", words); problem.En != "" {
						t.Errorf("%s, step %s: %s, want %q", ex.ID, step.Name, problem.En, "")
					}
				}
			}
		}
	}
}
