package cmdline_test

import (
	"cmp"
	"testing"

	"redislab/lab/internal/commands/cmdline"
	"redislab/lab/internal/tests/testkit"
)

func TestParse(t *testing.T) {
	for line, want := range map[string]string{
		`me@host:~$ ./redis-cli set "a \"b\"" c\ d & # why`: `[redis-cli set 'a "b"' 'c d']`,

		`echo a b >> f`:          `[printf 'a b\n' >> f]`,
		`echo -n a | redis-cli`:  `[printf a | redis-cli]`,
		`echo -e 'a\nb' > f`:     `[printf 'a\nb\n' > f]`,
		`printf '1%%\n' > f`:     `[printf '1%%\n' > f]`,
		`redis-cli a$'\e\'\x9b'`: `[redis-cli $'a\x1b\'\x9b']`,
		`echo $'\x00' > f`:       `[printf $'\x00\\n' > f]`,
		`redis-cli $'\x00'`:      "a program's argument can't hold a NUL byte…",
		`redis-cli $'\u0041'`:    `this is not a shell, so "$" doesn't work here…`,
		`printf %s a`:            "printf takes one text…",
		`cat "a`:                 "close each quote…",
		`ls; ls`:                 `this is not a shell, so ";" doesn't work here. Type one of…`,
		`ls > f`:                 `…"ls >" doesn't work…`,
		`ls | wc`:                `…"| wc" doesn't work…`,
		`ls | grep -c a`:         "grep takes -i, -v, -E…",
		`ls | grep a -A`:         "grep takes -i, -v, -E…",
		`ls | grep -B x a`:       "grep takes -i, -v, -E…",
		`ls | tail -f`:           "tail takes only a number of lines here: tail -n 5",
		`ls | head 3`:            "head takes only…",
		`cd a`:                   "…Each node has its folder already…",
	} {
		calls, err := cmdline.Parse(line)
		testkit.Match(t, line, cmp.Or[any](err, calls), want)
	}
}

func TestIs(t *testing.T) {
	for line, want := range map[string]bool{
		"redis-cli ping": true, "$ anything": true, "echo a > f": true, "echo 'a > f'": false, "GET a/b": false,
	} {
		testkit.Equal(t, line, cmdline.Is(line), want)
	}
	testkit.Equal(t, "CutPrompt", testkit.List(cmdline.CutPrompt("[me@host ~]# ls")), "ls, true")
}
