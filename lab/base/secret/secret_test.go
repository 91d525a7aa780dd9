package secret_test

import (
	"errors"
	"fmt"
	"io"
	"reflect"
	"strings"
	"testing"

	"redislab/lab/base/secret"
	"redislab/lab/say"
)

func TestPasswordsAreFoundByTheirPlace(t *testing.T) {
	for _, form := range []string{
		"redis://:PW@db:6379: no such file", "rediss://ann:PW@db", "redis://PW@db", "ann:PW@db:6379", "redis://a:1,redis://:PW@b:2",
		"single requirepass=PW zones=4", "node-2.MasterAuth=PW", "REDISCLI_AUTH=PW app", "app --password PW -v", "app --pass PW",
		"redis-cli -p 1 -a PW ping", "2s @node-1 AUTH PW", "node-1> auth PW: refused", "HELLO 3 AUTH ann PW SETNAME x",
		"config\tset maxmemory 1 masterauth PW requirepass PW", "@node-1 CONFG SET masterauth PW", "ACL SETUSER ann on >PW ~* <PW",
		"SENTINEL SET shop auth-pass PW quorum 2", "SENTINEL CONFIG SET sentinel-pass PW", "sentinel auth-pass shop PW",
		`MIGRATE h 1 "" 0 5 AUTH PW KEYS a`, "MIGRATE h 1 k 0 5 AUTH2 ann PW", `"single requirepass PW" is wrong`, "CONFIG SET requirepas PW",
		"1s echo 'requirepass PW' >> node-1/redis.conf", "echo masterauth PW >> redis.conf", `echo "sentinel auth-pass shop PW" >>a.conf`,
		`printf 'port 1\nrequirepass PW\nmasterauth PW\n' > redis.conf`, "echo 'user ann on >PW ~* <PW' >> redis.conf",
		`echo user ann on '>PW' \<PW >redis.conf`, `printf 'port 1\nuser ann on >PW\n' >> redis.conf`, "redis-server --user ann on '>PW'",
		"echo PW | redis-cli -x AUTH", "echo -n 'PW' | redis-cli -p node-1 -x CONFIG SET requirepass", "echo PW|redis-cli --askpass ping",
		`printf 'PW\n' | redis-cli -x SENTINEL SET shop auth-pass`, "printf '>PW' | redis-cli -x ACL SETUSER ann", "@node-1 masterauth PW",
		`printf '%s' "PW" | valkey-cli -X tag ACL SETUSER ann tag`, `printf 'PING\nAUTH PW\nPING\n' | redis-cli`,
		`"sentinel" "auth-pass" shop PW`, `@node-1 "requirepass" PW`, `echo '"user" ann on >PW' >> redis.conf`,
		"echo AUTH PW | redis-cli", "echo requirepas PW >> redis.conf", `printf 'CONFIG SET masterauth PW\nPING' | redis-cli`,
	} {
		for _, password := range []string{"sesame", "S3$a@me", "芝麻"} {
			text, want := strings.ReplaceAll(form, "PW", password), strings.ReplaceAll(form, "PW", secret.Hidden)
			if got := secret.Hide(text); got != want || secret.Hide(got) != got {
				t.Errorf("Hide(%q) = %q, want %q", text, got, want)
			}
			if got := secret.Hide("saw "+password+".", text); got != "saw (hidden)." {
				t.Errorf("with source %q: %q, want the password hidden", text, got)
			}
		}
	}
}

func TestQuotedPasswords(t *testing.T) {
	for _, text := range []string{
		`single requirepass="open sesame"`, `AUTH ann 'open sesame'`, `ACL SETUSER a ">open sesame"`, `single "requirepass=open sesame"`,
		`CONFIG SET masterauth "open sesame`, `single requirepass='open sesame`, `echo 'requirepass "open sesame"' >> a.conf`,
		`echo "requirepass 'open sesame'" >> a.conf`, `echo "masterauth \"open sesame\"" >> a.conf`, `echo 'open sesame' | redis-cli -x AUTH`,
		`printf 'requirepass '\''open sesame'\''\n' >> a.conf`, `echo 'user a ">open sesame"' >> a.conf`,
		`printf 'requirepass open\\nsesame\n' >> a.conf`,
		`redis-cli -a $'open \x1b\' sesame' ping`, `redis-cli config set masterauth $'open\x1b sesame'`,
		`printf $'requirepass \'open\x1b sesame\'\\n' >> a.conf`, `printf $'requirepass "open\x1b sesame"\\n' >> a.conf`,
		`printf $'open\x1b sesame' | redis-cli -x AUTH`, `redis-server --user ann on $'>open\x1b sesame'`,
		`redis-cli acl setuser ann $'>open\x1b sesame'`,
		`sed -i 's/^requirepass open/requirepass sesame/' a.conf`, `sed -i "s|# masterauth.*|masterauth sesame|" a.conf`,
	} {
		if got := secret.Hide(text) + secret.Hide(fmt.Sprintf("%q is wrong", text), text); strings.Contains(got, "open") || strings.Contains(got, "sesame") {
			t.Errorf("%s: got %s, want no part of the password", text, got)
		}
	}
}

func TestOtherTextStays(t *testing.T) {
	for _, text := range []string{
		"NOAUTH Authentication required.", "AUTH failed: WRONGPASS", "ERR AUTH <password> called without any password", "redis://db:6379",
		"set requirepass there", "10.0.0.1:7000@17000", "Give --password-file FILE", `CONFIG SET requirepass ""`, "1 passed on node-1",
		"echo 'user ann on nopass' >> node-1/redis.conf", "echo 100mb | redis-cli --no-auth-warning -x CONFIG SET maxmemory",
		`echo 'requirepass ""' > redis.conf`,
	} {
		if got := secret.Hide(text, "requirepass=pass masterauth=1", "AUTH there node"); got != text {
			t.Errorf("Hide(%q) = %q, want it unchanged", text, got)
		}
	}
}

func TestHideError(t *testing.T) {
	err := secret.HideError(say.Errorf("sesame: %w", "错误 sesame：%w", io.EOF), "AUTH sesame")
	if got, want := err.Error()+say.In(say.Zh, err), "(hidden): EOF错误 (hidden)：EOF"; got != want || !errors.Is(err, io.EOF) {
		t.Errorf("got %q, want %q around io.EOF", got, want)
	}
}

func TestHideAllCopies(t *testing.T) {
	type result struct {
		Status string
		Args   []string
		More   map[string]*result
	}
	with := func(short, long string) result {
		return result{"failed", []string{"redis-cli", "-a", short}, map[string]*result{"a": {Args: []string{"saw " + long}}, "b": nil}}
	}
	in := with("pw", "failed")
	got := secret.HideAll(in, secret.Args(in.Args), "requirepass=failed")
	if !reflect.DeepEqual(got, with(secret.Hidden, secret.Hidden)) || !reflect.DeepEqual(in, with("pw", "failed")) {
		t.Errorf("got %v from %v, want passwords hidden in the copy only", got, in)
	}
}
