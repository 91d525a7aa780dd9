package deploy

import (
	"context"
	"io/fs"
	"maps"
	"math/rand/v2"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"
	"testing"
	"time"

	"github.com/compose-spec/compose-go/v2/types"

	"redislab/node/testkit/testset"
)

// grammar has the choices for each symbol. In a choice, «name» stands for one choice of that symbol.
type grammar map[string][]string

// inSubset yields scripts that the model must follow. They all begin by setting a.conf, b.conf, $a, $b and $n.
var inSubset = grammar{
	"script": {"«options»\na=port; b='x  y'; n=3\nprintf 'port 1\\nbind h1 h2\\n# hz 5«end»' > b.conf\n" +
		"«print» > a.conf\na=«word»\n«statement»\n«statement»\n«statement»\n«start»"},
	"options": {"", "", "set -e", "set -eu", "set -x", "set -o errexit"},
	"end":     {`\n`, `\n`, ""},
	"start": {
		"exec redis-server «word» «word»", `redis-server «word» "$@"`, "«test» && exec redis-server «word»",
	},
	"word": {
		"port", "6379", "'a  b'", `"$a"`, "$a", "$b", `"$b"`, `x${b}y`, `"${none:-d e}"`, "${none:-d e}", `""`, `a\ b`,
		"${a:+--set $n}", `"${b%% *}"`, `${b#x}`, "${#b}", "$((n * 2 + 1))", "$(($n % 2))", `"$#"`, `"$*"`, "$ROLE",
		`"\$a\""`, `"$(«print»)"`, "$(«print» | «filter»)", "`echo $n`", `"$(«filter» < b.conf)"`, `"$?"`, `'p&q'`,
		`"${1:-none}"`,
	},
	"print": {
		"echo «word» «word»", "echo -n «word» z", `echo 'k\tv\nl'`, `echo -e 'k 1\nl 2'`,
		`printf '%s %s\n' «word» «word» z`, `printf 'n %d%%\n' $n`, "printf %s «word»", "seq 2", `echo 'a\.b'`,
	},
	"filter": {
		"sed «sed»", "sed «sed»", "sed -n «sed»", "sed -e «sed» -e «sed»", "sed -E «extended»", "cat", "tr -d ' '",
		"tr x y", "cut -d' ' -f2", "grep -v '^#'", "grep -oE '[0-9]+'", "wc -l",
	},
	"sed": {
		"'«address»s/«regexp»/«replacement»/«flag»'", `"s|h1|$n|"`, "'«address»d'", "'«address»p'",
		"'«address»a new 1'", `'«address»i\first'`, "'«address»c other'", "'s/1/2/;s/2/3/g'", `'s/\(.\) \(.\)/\2 \1/'`,
	},
	"address": {"", "", "1", "$", "/port/", "/^#/"},
	"regexp": {
		"port", "^# *", "[0-9]", ".*", "h.", "x*", "$", "^", `[[:space:]]\+`, "[^ ]*$", `h\{1,2\}`, "a+", `\s`, `o\|h`,
		"1^",
	},
	"replacement": {"", "X", "&&", `\&`, `a\nb`, `\/`, "$1", `\t`},
	"flag":        {"", "g", "p", "I"},
	"extended":    {`'s/(port|bind) +(.*)/\1=\2/'`, "'s/h[0-9]?/H/g'", `'s/^#? ?hz.*/hz 9/'`},
	"test": {
		`[ "$a" = port ]`, `[ -n "$a" ]`, `test -z "${none:-}"`, "[ $n -gt 2 ]", "[ ! $n -eq 3 ]", "[ -f a.conf ]",
		"true", "false", `[ "$b" != x -a $n -lt 9 ]`, "echo $b | grep -q y", "! «test»", "(exit 1)",
	},
	"file": {"a.conf", "b.conf"},
	"simple": {
		"a=«word»", "b=«word»«word»", "n=$((n + 1))", "export a", "«print» > «file»", "«print» >> «file»",
		"«print» >&2", "sed -i «sed» «file»", "sed -i.bak «sed» «file»", "«filter» < a.conf > b.conf",
		"«filter» < b.conf > t; mv t b.conf", "cp b.conf a.conf", "«print» | tee -a a.conf > /dev/null",
		"set -- «word» «word» z; shift", "«test»", "echo $? >> a.conf", `echo "$(«filter» < b.conf)" > b.conf`,
		"«print» | read -r a", "read -r a b < b.conf", "mkdir -p d/e; «print» > d/e/f", `a=$(false; echo on)`,
		`b=2 sh -c 'echo "${a:-}$b$0" "$@"' zero «word» >> a.conf`, "touch c; rm c", "false; a=$?",
	},
	"statement": {
		"«simple»", "«simple»", "«simple»", "«simple»", "«test» && { «simple»; }", "«test» || { «simple»; }",
		"if «test»; then «simple»; else «simple»; fi",
		"for i in «word» 2; do «simple»; «test» || continue; echo $i >> a.conf; done",
		"case «word» in port | 6*) «simple» ;; ?) ;; *) «simple» ;; esac", "( «simple»; «simple»)",
		"{ «print»; «print»; } > a.conf", "f() { local a=«word»; «simple»; «test» || return 1; b=$a; }; f «word»",
		"cat > «file» <<E\nk $a \\$b \"$n\"\n$(seq $n)\nE", "cat >> «file» <<'E'\nk $a \\$\nE",
		"cat > «file» <<-E\n\tk $n\n\tE", `while read -r k v; do a="$a$v"; done < b.conf`,
		`cat b.conf | while read -r k v; do a=$k; echo "$v" >> a.conf; done`, `{ read -r a; read -r b; } < b.conf`,
		`i=0; while [ $i -lt 2 ]; do i=$((i + 1)); «simple»; done`, `while [ $# -gt 0 ]; do a=$a$1; shift; done`,
		`eval "a=\$n"`,
	},
}

// inBash adds what only bash has.
var inBash = grammar{
	"options": {"set -eo pipefail"},
	"word":    {`"${b/x/z}"`, `${b:1:3}`, `$'a\tb'`, `"${b^^}"`},
	"test":    {"[[ $a == p* && -n $b ]]", "((n > 3))", `[ "$a" == port ]`},
	"simple": {
		"a+=«word»", `l=(«word» 2); l+=(3); a="${l[1]} ${#l[@]}"`, "read -r a b <<< «word»",
		`IFS=, read -ra l <<< 1,,3; a=${l[2]}`,
	},
	"print":     {"echo v{1..2}"},
	"statement": {"for ((i = 0; i < 2; i++)); do «simple»; done", "function g { «simple»; }; g"},
}

// beyondSubset adds what the model may refuse: other syntax, other flags, and mistakes.
var beyondSubset = grammar{
	"options": {
		"set -f", "set -C", "set -o pipefail", "set -a", "IFS=:", "IFS=", "umask 22", "set -n", "set -u; unset ROLE",
	},
	"word": {
		"*", "?.conf", "[ab].conf", "$none", "${!a}", "$((08))", "$((a))", "$((n ** 2))", "$((n++))", "{a,b}",
		"$(< b.conf)", "$-", "a::b", `'\c'`, `'\x41'`, `'\0101'`, `"\\"`, "-n", "-e", "$_", "${a:?}", `$"a"`,
		"$((n / 0))", "$(cat none)", "$LINENO", "'\"q'", "$(exit 3)$?", `"$IFS"`, "!", "=", "${none=z}",
		"$(dirname a/b/)", "$(basename «word»)", `$(echo e >&2)`, "$(($none + 1))",
	},
	"print": {
		"echo -ne «word»", "echo -n -e «word»", "echo -E «word»", `printf '%5s|%b\n' «word» «word»`, "printf «word»",
		"printf %d «word»", `printf '\x41\101\"'`, "printf -- «word»", "cat -n b.conf", "cat - < b.conf",
		"cat b.conf b.conf", "seq -w 9 10", "echo «word»", `printf '%-9s %03d %.1f\n' «word» $n «word»`,
		`printf '%*s%c%x' $n «word» «word» «word»`,
	},
	"filter": {
		"head -n 1", "tail -n 1", "tail -n +2", "head -c 3", "sort", "sort -o a.conf", "uniq", "tr a-z A-Z",
		"tr -s ' '", "grep -c o", "grep -w h", "grep -o 'x*'", "grep «word»", "sed -z «sed»", "sed --posix «sed»",
		"cut -c1", "xargs", "sed «word»", "wc -w",
	},
	"sed": {
		"'s/h/H/2'", "'y/h/H/'", "'1,2d'", "'1!d'", "'/a/{p}'", "'s/a/b'", "'s/a/b/w c'", "q", `'s|o\|h|X|'`,
		`"s/port/$a/"`, `"s/1/$b/"`, "'0d'", "'$a'", `'a\  two'`, `'a x\ty'`, "'//d'", "'s/a/b/gg'", "'d x'", "N",
	},
	"regexp": {
		`\<h`, `h\>`, `\d`, "*", "^*", `\(h\)\1`, `[\n]`, `[\.]`, "[", `\(`, `\w*`, `h\?`, `h\{,2\}`, `\bh`, `\n`,
		"[]h]", `\x68`, "h**",
	},
	"replacement": {`\U&`, `\1`, `\0`, `\r`, `\x41`, `\\`, "/"},
	"extended": {
		"'s/h.*?1/X/'", "'s/(?i)H/X/'", "'s/{N}/X/'", "'s/h{2/X/'", "'s/(h|h1)(1?)/\\2/'", "'s/+/X/'", "'s/h|/X/g'",
	},
	"test": {
		"[ $a = port ]", "[ $none = x ]", `[ "$a" -eq 1 ]`, "[ a = a", "[ «word» ]", "[ -n «word» ]",
		"[ «word» = «word» ]", "[ -f c ]", "[ -s «file» ]", "[ -d d ]", "grep -q port «file»", "[[ $a =~ ^p ]]",
		"[ a \\< b ]", "false | true", "cd d", "mkdir d", "rm c",
	},
	"file": {"c", "d", "d/c", "$b", "$none"},
	"simple": {
		"«filter» < b.conf > b.conf", "sed «sed» a.conf > a.conf", "cat b.conf | «filter» | tee b.conf",
		"«print» &> «file»", "«print» 2> «file»", "«print» > a.conf > b.conf", "«print» 3> «file»",
		"«print» >| «file»", "{ «print» >&2; } > «file» 2>&1", "exec > a.conf", "shift 3", "local a", "readonly a",
		"unset a", "unset -f a", "return", "break", "exit «word»", "cp «file» «file»", "mv «file» «file»",
		"cp -n a.conf «file»", "rm «file»", "rm -f *.conf", "rm -rf d", "a=1 :", "a=1 eval :", "source ./a.conf",
		"let n++", "declare -i n; n=n+1", "read a < «file»", "read -n 1 a < b.conf", "sed -ie «sed» «file»",
		"a=«word» & wait", "touch -c c", "echo a\r", "printf -v a x", "set «word»", "a=$(set -e; false; echo on)",
		"«test» || exit 1", "export a=$b", "mkdir d; cd d", "alias echo=false", "«print»", "«print» | «filter»",
		"«filter» < b.conf || true", "printf %-9s «word»", "printf %5d «word»", "a=$(printf %5s «word»)",
	},
	"statement": {
		"case a in a) «simple» ;& b) «simple» ;; esac", "f() { return 3; }; f || a=$?",
		"for i in 1 2; do (break); «simple»; done", "{ «simple»; «simple»; } > «file»",
		"{ head -n 1; cat; } < b.conf > a.conf", "if a=$(«simple»; «simple»); then «simple»; fi",
		"f() { for i in 1; do «test»; done; }; f || a=no", "f() { break; }; for i in 1 2; do f; a=$i; done",
		"{ «simple»; } | «filter»",
	},
}

var symbol = regexp.MustCompile(`«\w+»`)

// generate returns a script and its shell. Those with an even seed stay within the subset.
func generate(seed int) (script, shell string) {
	random := rand.New(rand.NewPCG(uint64(seed), 0))
	shell = []string{"dash", "bash"}[seed/2%2]
	var derive func(name string, depth int) string
	derive = func(name string, depth int) string {
		choices := inSubset[name]
		isBeyond := seed%2 == 1 && random.IntN(7) == 0
		if isBeyond && beyondSubset[name] != nil && random.IntN(5) > 0 {
			choices = beyondSubset[name]
		} else if inBash[name] != nil && (isBeyond || shell == "bash" && random.IntN(5) == 0) {
			choices = inBash[name]
		}
		choice := choices[random.IntN(len(choices))]
		if name == "word" && depth > 4 {
			choice = "w"
		}
		return symbol.ReplaceAllStringFunc(choice, func(s string) string {
			return derive(strings.Trim(s, "«»"), depth+1)
		})
	}
	return strings.ReplaceAll(derive("script", 0), "! ! ", ""), shell
}

// stubServer stands for redis-server in both the model and the real shell.
const stubServer = "#!/bin/sh\nprintf '[%s]\\n' \"$#\" \"$@\" > args\n"

// modelFiles returns the files that the model expects a script to leave in its folder.
func modelFiles(script, shell string) (map[string]string, error) {
	p := &project{reading: (&input{}).newReading("compose.yml")}
	c := &container{project: p, image: parseImage("redis:7.2"), workdir: "/data", written: map[string]writtenFile{}}
	c.env = types.Mapping{"ROLE": "replica"}
	c.mounts = []mount{{kind: inline, source: stubServer, target: "/usr/local/bin/redis-server"}}
	c.newShell().call([]string{shell, "-c", script, "start", "one", "two 2"})
	files := map[string]string{}
	for name, file := range c.written {
		files[strings.TrimPrefix(name, "/data/")] = file.text
		c.requireSet(file.text)
	}
	return files, c.Refusal
}

// realFiles runs a script in an empty folder, with only the programs in bin, and returns the files that it leaves.
func realFiles(t *testing.T, script, shell, bin string) map[string]string {
	dir := t.TempDir()
	ctx, cancel := context.WithTimeout(t.Context(), time.Minute) // for a script that never ends
	defer cancel()
	cmd := exec.CommandContext(ctx, filepath.Join(bin, shell), "-c", script, "start", "one", "two 2")
	cmd.Dir, cmd.Env = dir, []string{"PATH=" + bin, "HOME=" + dir, "ROLE=replica", "LC_ALL=C"}
	if err := cmd.Run(); cmd.ProcessState == nil { // many scripts fail on purpose
		t.Fatal(err)
	}
	files := map[string]string{}
	err := fs.WalkDir(os.DirFS(dir), ".", func(name string, entry fs.DirEntry, err error) error {
		if err != nil || entry.IsDir() {
			return err
		}
		text, err := os.ReadFile(filepath.Join(dir, name))
		files[name] = string(text)
		return err
	})
	if err != nil {
		t.Fatal(err)
	}
	return files
}

const generatedScripts = 2000

func TestScriptsInTheSubsetGetAnAnswer(t *testing.T) {
	for seed := 0; seed < generatedScripts; seed += 2 {
		script, shell := generate(seed)
		if _, err := modelFiles(script, shell); err != nil {
			t.Errorf("seed %d, %s:\n%s\ngot %v, want an answer", seed, shell, script, err)
		}
	}
}

func TestShellAgreesWithRealOnes(t *testing.T) {
	testset.All.Only(t)
	bin := t.TempDir()
	const programs = "dash bash sed grep cat cp mv rm mkdir touch tee tr cut wc head tail seq sort uniq xargs echo " +
		"dirname basename"
	for name := range strings.FieldsSeq(programs) {
		if err := os.Symlink(testset.Peer(t, name), filepath.Join(bin, name)); err != nil {
			t.Fatal(err)
		}
	}
	version, _ := exec.Command(filepath.Join(bin, "sed"), "--version").Output()
	if !strings.Contains(string(version), "GNU") {
		t.Skip("the images have GNU sed")
	}
	stub := strings.Replace(stubServer, "/bin/sh", filepath.Join(bin, "dash"), 1)
	if err := os.WriteFile(filepath.Join(bin, "redis-server"), []byte(stub), 0o700); err != nil {
		t.Fatal(err)
	}
	if err := os.Symlink("dash", filepath.Join(bin, "sh")); err != nil {
		t.Fatal(err)
	}
	answered, started := 0, 0
	scripts := testset.SampleSize(400, generatedScripts)
	for seed := range scripts {
		script, shell := generate(seed)
		got, err := modelFiles(script, shell)
		if err != nil {
			continue
		}
		want := realFiles(t, script, shell, bin)
		if !maps.Equal(got, want) {
			t.Errorf("seed %d, %s:\n%s\ngot  %q\nwant %q", seed, shell, script, got, want)
		}
		answered++
		if want["args"] != "" {
			started++
		}
	}
	t.Logf("the model answered for %d of %d scripts, of which %d start the server", answered, scripts, started)
}
