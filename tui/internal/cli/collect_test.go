package cli

import (
	"errors"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"redislab/lab"
	"redislab/lab/backend"
	"redislab/lab/collect"
	"redislab/lab/inproc"
	"redislab/lab/proc"
	"redislab/node/testkit/testset"
)

// statusChecker returns a function that runs the program, and checks its status, a text in its output, and that the password isn't there.
func statusChecker(t *testing.T) func(status int, want string, args ...string) {
	return func(status int, want string, args ...string) {
		t.Helper()
		if args[0] == "collect" { // a later flag overrides this one
			args = slices.Insert(args, 1, "--interval=0")
		}
		var out strings.Builder
		got := execute(t.Context(), append([]string{"--lang=en"}, args...), &out, &out)
		if got != status || !strings.Contains(out.String(), want) || strings.Contains(out.String(), "hunter2") {
			t.Errorf("%s: status %d and\n%s\nwant %d, %q and no password", args, got, &out, status, want)
		}
	}
}

func TestCollectStatus(t *testing.T) {
	t.Setenv(collect.PasswordVariable, "")
	l := inproc.Run(t, lab.OneToOne(), lab.WithPassword("hunter2"), lab.WithTLS())
	url, dir := "rediss://:hunter2@"+l.MustNode("node-2").Addr(), t.TempDir()
	run := statusChecker(t)
	run(exitUsage, "--cacert", "collect", url, "-o", dir)
	run(exitOK, "Saved 2 of 2", "collect", url, "-o", dir, "--cacert", filepath.Join(l.Dir(), "ca.crt"))
	run(exitOK, "replica of "+l.MustNode("node-1").Addr(), "explain", "--details", dir)
	run(exitUsage, "is not empty", "collect", url, "-o", dir, "--insecure")
	run(exitOK, "Waiting 1ns for a second sample", "collect", url, "-o", t.TempDir(), "--insecure", "--interval=1ns")
	run(exitUsage, "--interval must be", "collect", url, "--interval=-1s")
	run(exitUsage, "name one node", "collect", url, url)
	if err := l.MustNode("node-1").Kill(); err != nil {
		t.Fatal(err)
	}
	run(exitFailed, "Saved 1 of 2", "collect", url, "-o", t.TempDir(), "--insecure")
	dir = t.TempDir()
	run(exitUsage, "with the server's log", "collect", l.MustNode("node-1").Addr(), "-o", dir)
	run(exitFailed, l.MustNode("node-1").Addr(), "explain", dir)
}

// onOursAndRedis runs a test on our nodes, and on real Redis if it is there.
func onOursAndRedis(t *testing.T, test func(*testing.T, backend.Backend)) {
	t.Setenv(collect.PasswordVariable, "")
	t.Setenv(collect.SentinelPasswordVariable, "")
	t.Run("inproc", func(t *testing.T) { test(t, inproc.New()) })
	t.Run("redis", func(t *testing.T) {
		b, err := proc.RedisAt(testset.Peer(t, "redis-server"))
		if err != nil {
			t.Fatal(err)
		}
		test(t, b)
	})
}

func TestCollectCertificates(t *testing.T) {
	onOursAndRedis(t, func(t *testing.T, b backend.Backend) {
		l, run := lab.Run(t, lab.OneToOne(), b, lab.WithTLS(), lab.CertifiedAs("db.example")), statusChecker(t)
		for _, n := range l.Nodes() {
			if err := n.Do(t.Context(), "CONFIG", "SET", "tls-auth-clients", "yes").Err(); err != nil {
				t.Fatal(err)
			}
		}
		cert, key, both := filepath.Join(l.Dir(), "redis.crt"), filepath.Join(l.Dir(), "redis.key"), filepath.Join(t.TempDir(), "both.pem")
		certText, certErr := os.ReadFile(cert)
		keyText, keyErr := os.ReadFile(key)
		if err := errors.Join(certErr, keyErr, os.WriteFile(both, append(certText, keyText...), 0o600)); err != nil {
			t.Fatal(err)
		}
		with := func(flags ...string) []string {
			return append([]string{"collect", "rediss://" + l.MustNode("node-2").Addr(), "-o", t.TempDir(), "--cacert", filepath.Join(l.Dir(), lab.CAFile)}, flags...)
		}
		run(exitUsage, "whether it needs --cert and --key", with()...)
		run(exitUsage, "--key needs --cert", with("--key", key)...)
		run(exitUsage, "cannot use --cert and --key", with("--cert", cert)...)
		run(exitOK, "Saved 2 of 2", with("--cert", cert, "--key", key)...)
		run(exitOK, "Saved 2 of 2", with("--cert", both, "--sni", "db.example")...)
		run(exitUsage, "not other.example", with("--cert", both, "--sni", "other.example")...)
	})
}

func TestCollectSentinelUser(t *testing.T) {
	onOursAndRedis(t, func(t *testing.T, b backend.Backend) {
		l, run := lab.Run(t, lab.Sentinel(1, 1), b), statusChecker(t)
		for _, command := range [][]any{
			{"ACL", "SETUSER", "collect", "on", ">hunter2", "+info", "+sentinel|myid", "+sentinel|masters", "+sentinel|replicas", "+sentinel|sentinels"},
			{"ACL", "SETUSER", "default", "resetpass", ">other"},
		} {
			if err := l.MustNode("sentinel-1").Do(t.Context(), command...).Err(); err != nil {
				t.Fatal(err)
			}
		}
		from := func(id string, flags ...string) []string {
			return append([]string{"collect", l.MustNode(id).Addr(), "-o", t.TempDir()}, flags...)
		}
		run(exitUsage, "needs a password in "+collect.SentinelPasswordVariable, from("sentinel-1", "--sentinel-user", "collect")...)
		t.Setenv(collect.SentinelPasswordVariable, "hunter2")
		run(exitUsage, "rejected the user or the password", from("sentinel-1")...)
		run(exitOK, "  sentinel\n", from("sentinel-1", "--sentinel-user", "collect")...) // and it refused nothing
	})
}

func TestCollectPasswordPerMaster(t *testing.T) {
	onOursAndRedis(t, func(t *testing.T, b backend.Backend) {
		l := lab.Run(t, lab.Sentinel(1, 1), b, lab.WithPassword("hunter2"))
		t.Setenv(collect.SentinelPasswordVariable, "hunter2")
		t.Setenv(collect.MasterPasswordPrefix+"OTHER", "wrong")
		t.Setenv(collect.MasterPasswordPrefix+"MYMASTER", "hunter2")
		statusChecker(t)(exitOK, "Saved 3 of 3", "collect", l.MustNode("sentinel-1").Addr(), "-o", t.TempDir())
	})
}
