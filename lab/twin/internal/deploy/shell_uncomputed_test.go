package deploy_test

import "testing"

// checkBeforeServer checks scripts that run after the file r is written, and before a server starts with it.
func checkBeforeServer(t *testing.T, want string, scripts ...string) {
	var cases []testCase
	for _, text := range scripts {
		cases = append(cases, testCase{text, mounted("echo hz 4 > r\n" + text + "\nexec redis-server r"), want})
	}
	check(t, ".", cases)
}

func TestUnreadOutputIsSkipped(t *testing.T) {
	checkBeforeServer(t, `^b: .*\[hz 4\]`+"\n!refused\n!No start command exits",
		`printf "%-10s\n" starting`,
		`set -e; printf '%b %05d %.1f%%\n' '\033[1m' 7 2.5 >&2`,
		`set -e; printf -- '--- %s\n' start >> start.log`,
		`set -e; printf '=%.0s' $(seq 40)`,
		`set -eo pipefail; printf '%*s\n' 40 '' | tr ' ' - | tee -a start.log`,
		`set -e; log() { printf '%-20s %s\n' "$(date)" "$*"; }; log "$(printf %x 10)"`,
		`label=$(printf %5s a); echo "[$label]"`,
		"cat <<E\n$(printf %5s a)\nE",
		`printf %5s a > /tmp/status; echo b >> /tmp/status`,
		`printf %5s a || exit 1`,
		`printf '%(%F)T %q\n' -1 a`,
		`printf %d text`,
		`set -e; cat -n r`,
		`set -e; grep -c hz r || true`,
		`grep -n hz r | sed -n '1,5p'`,
		`df | awk 'NR > 1 { printf "%s\n", $4 }'`,
		`sort -k2 r; seq -w 3`,
	)
}

func TestUncomputedOutputIsRefusedIfRead(t *testing.T) {
	checkBeforeServer(t, "refused.*what `(printf|grep|cat)` prints with these arguments",
		`printf '%-10s 5\n' hz >> r`,
		`echo "# $(printf %b 'a\nhz 5')" >> r`,
		`printf '%5s\n' hz | sed s/a/b/ | tee r`,
		`cat -n r > t; mv t r`,
		`exec redis-server --hz $(printf %x 5)`,
		`sed -i "s/$(printf %x 4)/5/" r`,
		`rm -f $(printf %.1s rr)`,
		`export REDIS_ARGS=$(printf %5s a)`,
		`[ "$(grep -c hz r)" = 2 ] || exit 1`,
		`a=$(printf %5s a); [[ $a == a ]] || exit 1`,
		`f() { case "$*" in a) exit 1;; esac; }; f "$(printf %x 10)"`,
		`a=$(printf %5s a); echo hz ${#a} > r`,
		`printf %.0s a > t; [ -s t ] || exit 1`,
		`printf '%5s\n' exit | sh`,
		`printf '%5s\n' a | { read -r a; [ $a = b ]; } || exit 1`,
	)
}

func TestUncomputedStatusIsRefusedIfRead(t *testing.T) {
	checkBeforeServer(t, "refused.*its exit status is used",
		`set -e; printf %d text`,
		`set -e; printf '--- start\n'`,
		`set -e; a=$(printf %y)`,
		`set -e; printf %5d "$(date)"`,
		`set -e; printf '%s %d' $(cat -n r)`,
		`set -e; cat -n missing`,
		`set -eo pipefail; grep -w h r | cat`,
		`grep -w h r || exit 1`,
		`grep -w h r; [ $? = 0 ] || exit 1`,
		`if ! grep -w h r; then exit 1; fi`,
		`until grep -w h r; do sleep 1; done`,
		`f() { for i in 1; do grep -w h r; done; }; f || exit 1`,
		`printf %5s a | grep -q b || exit 1`,
		`printf %d text; exit`,
	)
	inBuild := built("redis:7.2\nRUN printf %d text", "", "exec redis-server")
	check(t, ".", []testCase{{"RUN", inBuild, "refused.*its exit status is used"}})
}

func TestCommandsThatDoMoreThanPrintAreNotSkipped(t *testing.T) {
	checkBeforeServer(t, "refused.*does to Redis here",
		`printf -va %5s b`,
		`printf 'ab%n' hz`,
		`echo hz 5 | sed '1,2w r'`,
		`echo hz 5 | sed 's/5/6/w r'`,
		`sed -i 1,2d r`,
		`echo hz 5 | sort -ro r`,
		`awk 'BEGIN { print "hz 5" > "r" }'`,
		`awk -f program r`,
	)
}
