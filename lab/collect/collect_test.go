package collect_test

import (
	"bufio"
	"context"
	"crypto/tls"
	"errors"
	"fmt"
	"net"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"sync/atomic"
	"testing"

	"redislab/lab"
	"redislab/lab/collect"
	"redislab/lab/evidence"
	"redislab/lab/inproc"
	"redislab/lab/proc"
	"redislab/node/redis/version"
	"redislab/node/resp"
	"redislab/node/testkit/recording"
)

const password = "hunter2"

func check(t testing.TB, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

func optionsFor(l *lab.Lab, id string) collect.Options {
	return collect.Options{Addr: l.MustNode(id).Addr(), Login: collect.Login{Password: password}, Dial: l.Dialer(lab.ClientEnd)}
}

// collectAndExplain fails the test if a file has the password, or a line that explain doesn't understand.
func collectAndExplain(t *testing.T, o collect.Options) (*collect.Result, *evidence.Report) {
	t.Helper()
	result, err := collect.Run(t.Context(), o)
	check(t, err)
	dir := t.TempDir()
	check(t, result.Write(dir))
	var in evidence.Input
	check(t, in.AddPaths(dir))
	report, err := in.Explain()
	check(t, err)
	for _, f := range report.Files {
		text, err := os.ReadFile(f.Name)
		check(t, err)
		if strings.Contains(string(text), password) {
			t.Errorf("%s has the password", f.Name)
		}
		if f.NotUnderstood > 0 {
			t.Errorf("%s: %d lines aren't understood, such as %q", f.Name, f.NotUnderstood, strings.Split(string(text), "\n")[f.FirstNotUnderstood-1])
		}
	}
	check(t, result.AddTo(&in))
	direct, err := in.Explain()
	check(t, err)
	if got, want := conclusionsOf(direct), conclusionsOf(report); got != want {
		t.Errorf("without files, the report is\n%s\nwant\n%s", got, want)
	}
	return result, report
}

// conclusionsOf leaves out the names and the order of the nodes, which come from their files.
func conclusionsOf(r *evidence.Report) string {
	lines := []string{r.Verdict.String(), r.Summary.Writes.En}
	for _, n := range r.Nodes {
		lines = append(lines, fmt.Sprint(n.Addrs, n.Role, n.Master != "", n.IDs, n.Version, n.Slots, len(n.Settings)))
	}
	for _, f := range slices.Concat(r.Findings, r.Unknowns) {
		lines = append(lines, string(f.Kind))
	}
	slices.Sort(lines)
	return strings.Join(lines, "\n")
}

// checkWhole checks that a report has each node of a healthy lab once, with its own file and its role.
func checkWhole(t *testing.T, l *lab.Lab, r *evidence.Report) {
	t.Helper()
	var got, want []string
	for _, n := range r.Nodes {
		got = append(got, fmt.Sprint(n.Name, " ", n.Role, " ", len(n.Files)))
	}
	for _, n := range l.Nodes() {
		want = append(want, fmt.Sprint(n.Addr(), " ", n.Spec().Role(), " 1"))
	}
	slices.Sort(got)
	if slices.Sort(want); !slices.Equal(got, want) || len(r.Findings)+len(r.Unknowns) > 0 {
		t.Errorf("nodes %q with %v and %v, want %q and no findings", got, r.Findings, r.Unknowns, want)
	}
}

func TestFindsEveryNode(t *testing.T) {
	for name, c := range map[string]struct {
		topology lab.Topology
		first    string
	}{
		"from a sentinel":      {lab.Sentinel(3, 2), "sentinel-2"},
		"sentinels by hello":   {lab.Sentinel(3, 2), "node-3"},
		"a chain from its end": {lab.Tree(1, 1), "node-3"},
		"cluster":              {lab.Cluster(3, 1), "node-5"},
	} {
		t.Run(name, func(t *testing.T) {
			inproc.Simulate(t, c.topology, func(t *testing.T, l *lab.Lab) {
				_, report := collectAndExplain(t, optionsFor(l, c.first))
				checkWhole(t, l, report)
				if got := fmt.Sprint(report.Nodes[0].Settings); !strings.Contains(got, "repl-timeout [") || !strings.Contains(got, "client-output-buffer-limit [") {
					t.Errorf("settings %s, want those from CONFIG GET", got)
				}
			}, lab.WithPassword(password))
		})
	}
}

func TestGoesOn(t *testing.T) {
	inproc.Simulate(t, lab.Sentinel(3, 2), func(t *testing.T, l *lab.Lab) {
		check(t, l.MustNode("node-2").Do(t.Context(), "ACL", "SETUSER", "default", "-config").Err())
		check(t, l.Do(t.Context(), "kill sentinel-3"))
		check(t, l.Do(t.Context(), "pause node-3"))
		result, report := collectAndExplain(t, optionsFor(l, "sentinel-1"))
		var refused []string
		for _, n := range result.Nodes {
			refused = append(refused, n.Refused...)
		}
		if got := fmt.Sprint(result.Missing); len(result.Nodes) != 4 || fmt.Sprint(refused) != "[CONFIG GET]" || !strings.Contains(got, "no answer within 5s") {
			t.Errorf("%d nodes refused %q, and %s are missing; want 4, CONFIG GET, and a timeout", len(result.Nodes), refused, got)
		}
		if !slices.ContainsFunc(report.Unknowns, func(f evidence.Finding) bool { return f.Kind == "not-collected" }) {
			t.Errorf("unknowns %v, want the nodes that didn't answer", report.Unknowns)
		}
	})
}

func TestInterruptKeepsReplies(t *testing.T) {
	inproc.Simulate(t, lab.OneToOne(), func(t *testing.T, l *lab.Lab) {
		check(t, l.Do(t.Context(), "pause node-2"))
		ctx, cancel := context.WithTimeout(t.Context(), collect.DefaultTimeout/2)
		defer cancel()
		result, err := collect.Run(ctx, optionsFor(l, "node-1"))
		check(t, err)
		if len(result.Nodes) != 1 || !strings.HasSuffix(fmt.Sprint(result.Missing), "interrupted}]") {
			t.Errorf("%d nodes and %v, want the master, and the replica as interrupted", len(result.Nodes), result.Missing)
		}
	})
}

func TestFirstAddress(t *testing.T) {
	inproc.Simulate(t, lab.OneToOne(), func(t *testing.T, l *lab.Lab) {
		var dialed []string // each round has one node
		o := optionsFor(l, "node-1")
		o.Dial = func(ctx context.Context, _, addr string) (net.Conn, error) {
			if dialed = append(dialed, addr); addr == o.Addr {
				addr = l.MustNode("node-1").Addr()
			}
			return l.Parts().Clients.Dial(ctx, lab.ClientEnd, addr)
		}
		o.Addr = "localhost:1" // a tunnel
		_, report := collectAndExplain(t, o)
		checkWhole(t, l, report)

		dialed, o.Addr = nil, "remote.invalid:1"
		if result, _ := collectAndExplain(t, o); len(dialed) != 1 || len(result.Missing) != 1 {
			t.Errorf("dialed %q with %v missing, want no loopback address from another host dialed", dialed, result.Missing)
		}
		dialed, o.Addr, o.OnlyFirst = nil, "localhost:1", true
		if collectAndExplain(t, o); len(dialed) != 1 {
			t.Errorf("dialed %q, want only the first node", dialed)
		}
	})
}

// forwardedConn has another address than the node sees, like a connection to a port-forward.
type forwardedConn struct{ net.Conn }

func (forwardedConn) LocalAddr() net.Addr { return &net.TCPAddr{IP: net.IPv4(127, 0, 0, 1), Port: 1} }

func TestPortForwardWithSamePort(t *testing.T) {
	for _, host := range []string{"127.0.0.1", "loopback.invalid"} {
		topology := lab.OneToOne()
		topology.Nodes[1].Directives = append(topology.Nodes[1].Directives, lab.Set("replica-announce-ip", host))
		inproc.Simulate(t, topology, func(t *testing.T, l *lab.Lab) {
			o := optionsFor(l, "node-1")
			o.Dial = func(ctx context.Context, _, addr string) (net.Conn, error) {
				c, err := l.Parts().Clients.Dial(ctx, lab.ClientEnd, strings.ReplaceAll(addr, host, "127.0.0.1"))
				if addr == o.Addr {
					return forwardedConn{c}, err
				}
				return recordingConn{c, func(words []string) { t.Errorf("%s got %q, want nothing", addr, words) }}, err
			}
			result, _ := collectAndExplain(t, o)
			if got := fmt.Sprint(result.Missing); !strings.Contains(got, host) || !strings.Contains(got, "not asked") {
				t.Errorf("missing: %s, want %s as not asked", got, host)
			}
		}, lab.WithPassword(password))
	}
}

func TestAnnouncedHostNames(t *testing.T) {
	topology := lab.Cluster(3, 0)
	topology.Nodes[1].Directives = append(topology.Nodes[1].Directives, lab.Set("cluster-announce-hostname", "db.invalid"))
	l := inproc.Run(t, topology, lab.WithTLS(), lab.CertifiedAs("db.invalid"))
	for _, resolves := range []bool{true, false} {
		var dialed, verified atomic.Bool
		o := collect.Options{Addr: l.MustNode("node-1").Addr(), TLS: &tls.Config{RootCAs: l.TLSConfig().RootCAs}}
		o.TLS.VerifyConnection = func(s tls.ConnectionState) error {
			verified.CompareAndSwap(false, s.ServerName == "db.invalid")
			return nil
		}
		o.Dial = func(ctx context.Context, network, addr string) (net.Conn, error) {
			if strings.HasPrefix(addr, "db.invalid:") {
				dialed.Store(true)
				if !resolves {
					return nil, &net.DNSError{}
				}
				addr = l.MustNode("node-2").Addr()
			}
			return new(net.Dialer).DialContext(ctx, network, addr)
		}
		result, _ := collectAndExplain(t, o)
		if len(result.Nodes) != 3 || !dialed.Load() || !verified.Load() {
			t.Errorf("name dialed: %v, verified: %v, missing: %v; want both, and none", dialed.Load(), verified.Load(), result.Missing)
		}
	}
}

func TestKeepsCountersAndRefusals(t *testing.T) {
	inproc.Simulate(t, lab.OneToOne(), func(t *testing.T, l *lab.Lab) {
		check(t, l.MustNode("node-1").Do(t.Context(), "CONFIG", "RESETSTAT").Err())
		check(t, l.MustNode("node-2").Do(t.Context(), "CONFIG", "SET", "maxclients", "1").Err())
		_, report := collectAndExplain(t, optionsFor(l, "node-1")) // with a password that isn't needed
		text, err := os.ReadFile(report.Files[0].Name)
		check(t, err)
		if !strings.Contains(string(text), "cmdstat_auth") || strings.Contains(string(text), "errorstat_") {
			t.Errorf("want the statistics of commands, and no errors, in:\n%s", text)
		}
		if !strings.Contains(fmt.Sprint(report.Findings), "max number of clients") {
			t.Errorf("findings %v, want the replica's refusal", report.Findings)
		}
	})
}

func TestLogins(t *testing.T) {
	inproc.Simulate(t, lab.Sentinel(1, 1), func(t *testing.T, l *lab.Lab) {
		check(t, l.MustNode("sentinel-1").Do(t.Context(), "ACL", "SETUSER", "default", "resetpass", ">other").Err())
		for _, first := range []string{"sentinel-1", "node-1"} {
			o := optionsFor(l, first)
			o.SentinelLogin.Password = "other"
			_, report := collectAndExplain(t, o)
			checkWhole(t, l, report)
		}
		for given, want := range map[string]string{"": "needs a password", "wrong": "rejected the user or the password"} {
			o := optionsFor(l, "node-1")
			o.Login.Password = given
			if _, err := collect.Run(t.Context(), o); err == nil || !strings.Contains(err.Error(), want) {
				t.Errorf("with the password %q: %v, want %q", given, err, want)
			}
		}
	}, lab.WithPassword(password))
}

func TestTLS(t *testing.T) {
	l := inproc.Run(t, lab.OneToOne(), lab.WithTLS())
	o := collect.Options{Addr: l.MustNode("node-2").Addr(), TLS: l.TLSConfig()}
	_, report := collectAndExplain(t, o)
	checkWhole(t, l, report)
	for want, config := range map[string]*tls.Config{"--cacert": {}, "rediss://": nil} {
		o.TLS = config
		if _, err := collect.Run(t.Context(), o); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%v, want an error that names %s", err, want)
		}
	}
}

func TestParseURL(t *testing.T) {
	for _, c := range []struct{ url, password, want string }{
		{"db", "", "db:6379 { } false"},
		{"redis://[::1]:7000/0", "p", "[::1]:7000 { p} false"},
		{"rediss://u:a%40b@db:1", "p", "db:1 {u a@b} true"},
		{"redis://u@db:1", "p", "db:1 {u p} false"},
		{"redis://p@db:1", "", "db:1 { p} false"},
	} {
		o, err := collect.ParseURL(c.url, c.password)
		if got := fmt.Sprintf("%s %v %v", o.Addr, o.Login, o.TLS != nil); got != c.want || err != nil {
			t.Errorf("%s: %s, %v; want %s", c.url, got, err, c.want)
		}
	}
	for _, url := range []string{"", "http://:hunter2@db", "redis://u:hunter2", "redis://u:1#hunter2@db", "redis://u:1/hunter2@db", "redis://:hunter2@db:70000"} {
		if _, err := collect.ParseURL(url, ""); err == nil || strings.Contains(err.Error(), password) {
			t.Errorf("%s: %v, want an error without the password", url, err)
		}
	}
}

func TestWriteOverwritesNothing(t *testing.T) {
	file := filepath.Join(t.TempDir(), collect.MissingFile)
	check(t, os.WriteFile(file, []byte("mine"), 0o600))
	result := collect.Result{Missing: []collect.Missing{{Addr: "db:1", Err: errors.New("down")}}}
	err := result.Write(filepath.Dir(file))
	if text, _ := os.ReadFile(file); err == nil || string(text) != "mine" {
		t.Errorf("%v and the text %q, want an error and the file as it was", err, text)
	}
}

// The manual's ACL rules are enough, and MONITOR shows only commands that the manual lists.
func TestOnlyReads(t *testing.T) {
	for name, topology := range map[string]lab.Topology{"sentinel": lab.Sentinel(1, 1), "cluster": lab.Cluster(3, 1)} {
		t.Run(name, func(t *testing.T) { inproc.Simulate(t, topology, checkOnlyReads) })
		for _, v := range []version.Version{version.Redis70, version.Redis88, version.Valkey91} {
			t.Run(name+" on "+v.String(), func(t *testing.T) {
				backend, err := proc.RedisAt(recording.RequireServerOf(t, v))
				check(t, err)
				checkOnlyReads(t, lab.Run(t, topology, backend))
			})
		}
	}
}

// recordingConn passes each request on to a function. MONITOR leaves out CONFIG, and sentinels don't have it.
type recordingConn struct {
	net.Conn
	record func(words []string)
}

func (c recordingConn) Write(request []byte) (int, error) {
	for rest := request; len(rest) > 0; {
		v, used, err := resp.Parse(rest)
		if used == 0 {
			return 0, fmt.Errorf("%q is no whole command: %v", rest, err)
		}
		c.record(v.Strings())
		rest = rest[used:]
	}
	return c.Conn.Write(request)
}

func checkOnlyReads(t *testing.T, l *lab.Lab) {
	page, err := os.ReadFile("../docs/COLLECT.md")
	check(t, err)
	listed := regexp.MustCompile("(?s)\\| sent to .*?\n\n").FindString(string(page))
	checkListed := func(words []string) {
		if name := strings.Join(words[:min(2, len(words))], " "); words[0] != "AUTH" && !strings.Contains(listed, "`"+name) {
			t.Errorf("it sent %q, which the manual doesn't list", words)
		}
	}
	var rules []any
	for word := range strings.FieldsSeq(strings.Replace(regexp.MustCompile(`ACL SETUSER .*`).FindString(string(page)), "PASSWORD", password, 1)) {
		rules = append(rules, word)
	}
	for _, n := range l.Nodes() {
		if !n.Spec().Sentinel {
			check(t, n.Do(t.Context(), rules...).Err())
		}
	}
	seen := monitor(t, l, l.MustNode("node-1"))
	o := optionsFor(l, "node-1")
	o.Login.User = "collect"
	o.Dial = func(ctx context.Context, _, addr string) (net.Conn, error) {
		c, err := l.Parts().Clients.Dial(ctx, lab.ClientEnd, addr)
		return recordingConn{c, checkListed}, err
	}
	result, report := collectAndExplain(t, o)
	checkWhole(t, l, report)
	commands := seen()
	for _, words := range commands {
		checkListed(words)
	}
	if len(commands) < 3 || len(result.Nodes[0].Refused) > 0 {
		t.Errorf("MONITOR shows %q, and %q were refused; want the commands, and none refused", commands, result.Nodes[0].Refused)
	}
}

// monitor starts MONITOR. The function that it returns lists the commands of clients that have logged in with a user name.
func monitor(t *testing.T, l *lab.Lab, n *lab.Node) func() [][]string {
	c, err := l.Parts().Clients.Dial(t.Context(), lab.ClientEnd, n.Addr())
	check(t, err)
	t.Cleanup(func() { c.Close() })
	_, err = c.Write(resp.AppendCommand(nil, "MONITOR"))
	check(t, err)
	r := bufio.NewReader(c)
	_, err = resp.ReadValue(r)
	check(t, err)
	return func() (commands [][]string) {
		check(t, n.Do(t.Context(), "ECHO", "the end").Err())
		for isUser := map[string]bool{}; ; {
			line, err := resp.ReadValue(r) // TIME [DB ADDRESS] "WORD" …
			check(t, err)
			head, command, _ := strings.Cut(line.Text, "] ")
			client := head[strings.LastIndexByte(head, ' ')+1:]
			words, _ := resp.SplitArgs(command)
			if slices.Contains(words, "the end") {
				return commands
			}
			if isUser[client] = isUser[client] || len(words) == 3 && words[0] == "AUTH"; isUser[client] {
				commands = append(commands, words)
			}
		}
	}
}
