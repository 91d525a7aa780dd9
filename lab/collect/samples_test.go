package collect_test

import (
	"context"
	"fmt"
	"net"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"redislab/lab"
	"redislab/lab/collect"
	"redislab/lab/evidence"
	"redislab/lab/inproc"
	"redislab/lab/verdict"
	"redislab/lab/view"
	"redislab/node/testkit/testset"
)

// collectFiles returns the text of each file by the node's address, or by collect.MissingFile.
func collectFiles(ctx context.Context, t *testing.T, o collect.Options) map[string]string {
	t.Helper()
	result, err := collect.Run(ctx, o)
	check(t, err)
	dir := t.TempDir()
	check(t, result.Write(dir))
	entries, err := os.ReadDir(dir)
	check(t, err)
	texts := map[string]string{}
	for _, e := range entries {
		text, err := os.ReadFile(filepath.Join(dir, e.Name()))
		check(t, err)
		texts[strings.NewReplacer("_", ":", collect.MissingFile, collect.MissingFile, ".txt", "").Replace(e.Name())] = string(text)
	}
	return texts
}

// samplesIn returns the replies to INFO in a file.
func samplesIn(text string) []string { return strings.Split(text, "> INFO ALL\n")[1:] }

// halfway makes something happen between the samples.
func halfway(o *collect.Options, happen func()) {
	o.Interval = collect.DefaultInterval
	o.Waiting = func() { time.AfterFunc(o.Interval/2, happen) }
}

func TestTwoSamples(t *testing.T) {
	inproc.Simulate(t, lab.Sentinel(3, 1), func(t *testing.T, l *lab.Lab) {
		master := l.MustNode("node-1")
		o := optionsFor(l, "node-1")
		halfway(&o, func() { master.Do(t.Context(), "NOSUCHCOMMAND") })
		files := collectFiles(t.Context(), t, o)
		for _, n := range l.Nodes() {
			text := files[n.Addr()]
			samples := samplesIn(text)
			if len(samples) != 2 || !regexp.MustCompile(`\n# second sample: \S+Z?, 3s after the first\n\S+> INFO ALL\n`).MatchString(text) {
				t.Fatalf("want two samples that are 3s apart in:\n%s", text)
			}
			first, second := view.ParseInfo(samples[0]), view.ParseInfo(samples[1])
			if grew := first["total_error_replies"] != second["total_error_replies"]; grew != (n == master) {
				t.Errorf("%s: errors grew = %v, want that only on the master", n.Addr(), grew)
			}
		}
	}, lab.WithPassword(password))
}

func TestOwnErrorsPrecedeSamples(t *testing.T) {
	for name, commands := range map[string][][]any{
		"refused commands":        {{"ACL", "SETUSER", "default", "-config", "-client"}},
		"refused SUBSCRIBE":       {{"ACL", "SETUSER", "default", "-subscribe"}},
		"idle connection is shut": {{"CONFIG", "SET", "timeout", "1"}},
	} {
		t.Run(name, func(t *testing.T) {
			inproc.Simulate(t, lab.Sentinel(1, 1), func(t *testing.T, l *lab.Lab) {
				master := l.MustNode("node-1")
				synctest.Wait() // the lab's own connections name themselves, which the ACL would refuse and count
				for _, command := range commands {
					check(t, master.Do(t.Context(), command...).Err())
				}
				o := optionsFor(l, "node-1")
				o.Addr, o.Interval = "localhost:1", collect.DefaultInterval // the master is asked again at its own address
				o.Login, o.SentinelLogin = collect.Login{Password: "wrong"}, o.Login
				o.Dial = func(ctx context.Context, _, addr string) (net.Conn, error) {
					if addr == o.Addr {
						addr = master.Addr()
					}
					return l.Parts().Clients.Dial(ctx, lab.ClientEnd, addr)
				}
				files := collectFiles(t.Context(), t, o)
				samples := samplesIn(files[o.Addr])
				if len(samples) != 2 {
					t.Fatalf("%d samples, want 2, in %q", len(samples), files)
				}
				errorLines := regexp.MustCompile(`(?m)^(errorstat_|total_error_replies|rejected_connections).*`)
				first, second := fmt.Sprint(errorLines.FindAllString(samples[0], -1)), fmt.Sprint(errorLines.FindAllString(samples[1], -1))
				if first != second || !strings.Contains(first, "WRONGPASS") {
					t.Errorf("errors %s and then %s, want our failed logins in both, and no change", first, second)
				}
			}, lab.WithPassword(password))
		})
	}
}

func TestSecondSampleBehindLoadBalancer(t *testing.T) {
	inproc.Simulate(t, lab.Sentinel(1, 1), func(t *testing.T, l *lab.Lab) {
		o, behind := optionsFor(l, "node-1"), "node-1"
		o.Addr, o.Interval = "localhost:1", collect.DefaultInterval
		o.Dial = func(ctx context.Context, _, addr string) (net.Conn, error) {
			if addr == o.Addr {
				addr, behind = l.MustNode(behind).Addr(), "node-2"
			}
			return l.Parts().Clients.Dial(ctx, lab.ClientEnd, addr)
		}
		if text := collectFiles(t.Context(), t, o)[l.MustNode("node-1").Addr()]; len(samplesIn(text)) != 2 {
			t.Errorf("want two samples in:\n%s", text)
		}
	})
}

func TestSecondSampleAtMaxClients(t *testing.T) {
	inproc.Simulate(t, lab.OneToOne(), func(t *testing.T, l *lab.Lab) {
		master := l.MustNode("node-1")
		o := optionsFor(l, "node-1")
		halfway(&o, func() { master.Do(t.Context(), "CONFIG", "SET", "maxclients", "1") })
		text := collectFiles(t.Context(), t, o)[master.Addr()]
		if samples := samplesIn(text); len(samples) != 2 || view.ParseInfo(samples[1])["maxclients"] != "1" {
			t.Errorf("want a second sample with maxclients:1 in:\n%s", text)
		}
	})
}

func TestKeepsFirstSample(t *testing.T) {
	for fault, want := range map[string]string{
		"kill node-2":                 "cannot connect",
		"pause node-2":                "no answer within 5s",
		"kill node-2; restart node-2": "another process answered",
		"":                            "interrupted",
	} {
		t.Run(want, func(t *testing.T) {
			inproc.Simulate(t, lab.OneToOne(), func(t *testing.T, l *lab.Lab) {
				ctx, cancel := context.WithCancel(t.Context())
				defer cancel()
				var failed atomic.Bool
				o := optionsFor(l, "node-1")
				halfway(&o, func() {
					if fault == "" {
						cancel()
						return
					}
					for command := range strings.SplitSeq(fault, "; ") {
						failed.CompareAndSwap(false, l.Do(ctx, command) != nil)
					}
				})
				files := collectFiles(ctx, t, o)
				text := files[l.MustNode("node-2").Addr()]
				if failed.Load() || len(files) != 2 || len(samplesIn(text)) != 1 || !strings.Contains(text, "\n# no second sample: "+want) {
					t.Errorf("fault failed = %v, %d files; want 2 files, one sample and %q in:\n%s", failed.Load(), len(files), want, text)
				}
			})
		})
	}
}

func TestMissingHasServersError(t *testing.T) {
	for _, refusal := range []string{
		"ERR max number of clients reached",
		"BUSY Redis is busy running a script. You can only call FUNCTION KILL or SHUTDOWN NOSAVE",
		"LOADING Redis is loading the dataset in memory",
	} {
		inproc.Simulate(t, lab.OneToOne(), func(t *testing.T, l *lab.Lab) {
			o, replica := optionsFor(l, "node-1"), l.MustNode("node-2").Addr()
			o.Dial = func(ctx context.Context, _, addr string) (net.Conn, error) {
				c, err := l.Parts().Clients.Dial(ctx, lab.ClientEnd, addr)
				if addr == replica {
					c = cannedConn{c, strings.NewReader("+OK\r\n-" + refusal + ". " + password + "\r\n")}
				}
				return c, err
			}
			want := fmt.Sprintf("# %s: it answered: %s\n", replica, refusal)
			if got := collectFiles(t.Context(), t, o)[collect.MissingFile]; got != want {
				t.Errorf("%s = %q, want %q", collect.MissingFile, got, want)
			}
		})
	}
}

// cannedConn reads from a text instead of the node.
type cannedConn struct {
	net.Conn
	replies *strings.Reader
}

func (c cannedConn) Read(p []byte) (int, error) { return c.replies.Read(p) }

func TestCutFileNeverPasses(t *testing.T) {
	inproc.Simulate(t, lab.Single(), func(t *testing.T, l *lab.Lab) {
		o := optionsFor(l, "node-1")
		o.Interval = collect.DefaultInterval
		whole := collectFiles(t.Context(), t, o)[o.Addr]
		passes := func(text string) bool {
			var in evidence.Input
			check(t, in.Add("node.txt", strings.NewReader(text)))
			report, err := in.Explain()
			return err == nil && report.Verdict == verdict.Passed
		}
		if !passes(whole) || !passes(whole+whole) {
			t.Fatalf("the whole file doesn't pass:\n%s", whole)
		}
		cut, every := "", testset.Count(16, 1)
		for i, line := range slices.Collect(strings.Lines(whole)) {
			isTried := i%every == 0 || strings.Contains(line, "> ") // a prompt begins the next reply
			if isTried && (passes(cut) || strings.Contains(cut, "> INFO") && passes(cut+whole)) {
				t.Errorf("the file passes if it is cut before line %d, %q", strings.Count(cut, "\n")+1, line)
			}
			cut += line
		}
	}, lab.WithPassword(password))
}
