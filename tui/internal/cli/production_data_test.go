//go:build linux

package cli

import (
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"syscall"
	"testing"
	"time"

	"redislab/node/testkit/testset"
)

// writeProductionFiles writes dir/conf. Its password is hunter2, its ports are 6990 and 6991, and all its paths lead to dir/outside.
func writeProductionFiles(t *testing.T, dir string) {
	for name, text := range map[string]string{
		"outside/more.conf": "replica-priority 7\n",
		"outside/notify.sh": "#!/bin/sh\n",
		"conf/redis.conf": "requirepass hunter2\nmasterauth hunter2\nuser app on >hunter2 +@all\nport 6990\nbind 192.0.2.1 127.0.0.1\nrepl-diskless-sync-delay 0\n" +
			"include OUTSIDE/more.conf\ndir OUTSIDE\nlogfile OUTSIDE/log\naclfile OUTSIDE/acl\nloadmodule OUTSIDE/module.so\n",
		"conf/sentinel.conf": "port 6991\nsentinel resolve-hostnames yes\nsentinel monitor <b>shop 192.0.2.1 6990 1\nsentinel auth-pass <b>shop hunter2\n" +
			"sentinel sentinel-pass \"hunter2\nsentinel known-replica <b>shop db.example 6990\n" +
			"sentinel down-after-milliseconds <b>shop 1000\nsentinel failover-timeout <b>shop 2000\ninclude OUTSIDE/more.conf\n" +
			"sentinel notification-script <b>shop OUTSIDE/notify.sh\nsentinel client-reconfig-script <b>shop OUTSIDE/notify.sh\n",
	} {
		name = filepath.Join(dir, name)
		if err := os.MkdirAll(filepath.Dir(name), 0o700); err != nil {
			t.Fatal(err)
		}
		if err := os.WriteFile(name, []byte(strings.ReplaceAll(text, "OUTSIDE", filepath.Join(dir, "outside"))), 0o700); err != nil {
			t.Fatal(err)
		}
	}
}

// The kernel reports every path, address and program that a command uses, and every byte that it writes: to the terminal, to its reports,
// and to the files of its nodes.
func TestSafeWithProductionData(t *testing.T) {
	strace := testset.Peer(t, "strace")
	onlyLoopback := []string{testset.Peer(t, "unshare"), "-rn", "sh", "-c", testset.Peer(t, "ip") + ` link set lo up && exec "$@"`, "sh"}
	testset.Uses(t, "a network namespace", exec.Command(onlyLoopback[0], append(onlyLoopback[1:], "true")...).Run())
	dir := t.TempDir()
	writeProductionFiles(t, dir)
	for _, c := range []struct {
		args, want string
		keys       string // that end a command whose nodes listen on loopback
	}{
		{args: "explain conf --html explain.html", want: "192.0.2.1"},
		{args: "explain conf --json", want: `\(hidden\)`},
		{args: "whatif conf --html whatif.html --out twin", want: "Each failure has a scenario"},
		{args: "whatif conf --json", want: "writes_back"},
		{args: "whatif conf --set appendonly=maybe", want: "bad value"},
		{args: "up conf/redis.conf", want: "name the folder"},
		{args: "run --backend sim twin/death-192.0.2.1.scenario", want: "Longest write outage"},
		{args: "explore conf --schedules 2 --accept-loss --seed 1", want: "2 schedules"},
		{args: "up conf", want: `redis-cli`, keys: "\x03"},
		{args: "play conf", want: "writes acknowledged", keys: "\x03\x03"},
	} {
		t.Run(c.args, func(t *testing.T) {
			p, trace := newTerminal(t), filepath.Join(t.TempDir(), "trace")
			cmd := p.command(t.TempDir(), strings.Fields(c.args)...)
			self := cmd.Path
			cmd.Args = slices.Concat(onlyLoopback, []string{strace, "--seccomp-bpf", "-f", "-qq", "-s", "1000000", "-o", trace, "-e", "signal=none",
				"-e", "trace=%file,execve,execveat,connect,bind,sendto,sendmsg,sendmmsg,write,writev,pwrite64"}, cmd.Args)
			cmd.Path, cmd.Dir, cmd.SysProcAttr = cmd.Args[0], dir, &syscall.SysProcAttr{Setsid: true, Setctty: true}
			if err := cmd.Start(); err != nil {
				t.Fatal(err)
			}
			stuck := time.AfterFunc(5*time.Minute, func() { _ = syscall.Kill(-cmd.Process.Pid, syscall.SIGKILL) })
			defer func() {
				if stuck.Stop(); cmd.ProcessState == nil {
					_ = syscall.Kill(-cmd.Process.Pid, syscall.SIGKILL)
				}
			}()
			if c.keys != "" {
				p.waitForMatch(c.want)
				p.press(c.keys)
			}
			_ = cmd.Wait() // findings and errors are among the cases
			p.waitForMatch(c.want)
			text, err := os.ReadFile(trace)
			if err != nil {
				t.Fatal(err)
			}
			checkTrace(t, string(text), self, c.keys != "")
		})
	}
}

func checkTrace(t *testing.T, trace, self string, hasSockets bool) {
	t.Helper()
	if !regexp.MustCompile(`openat\(.*"(conf|twin)/`).MatchString(trace) || !strings.Contains(trace, " write(") {
		t.Fatal("the trace lacks the input or the output, so it shows nothing")
	}
	call, loopback := regexp.MustCompile(`^\d+ +(\w+)\(`), regexp.MustCompile(`inet_addr\("127\.|"::1"|"::ffff:127\.`)
	ownPort := regexp.MustCompile(`htons\((53|699[01])\)`) // a name server's, or one from the input
	for line := range strings.Lines(trace) {
		var name string
		if m := call.FindStringSubmatch(line); m != nil {
			name = m[1]
		}
		switch {
		case strings.Contains(line, "hunter2"):
			t.Errorf("it wrote the password: %.300s", line)
		case strings.Contains(line, "/outside") && !strings.Contains(name, "write"):
			t.Errorf("it used a path from the input: %.300s", line)
		case strings.HasPrefix(name, "exec") && !strings.Contains(line, `("`+self+`"`): // explore's workers are copies of the program
			t.Errorf("it started another program: %.300s", line)
		case strings.Contains(line, "sa_family=") && (!hasSockets || !loopback.MatchString(line) || ownPort.MatchString(line)):
			t.Errorf("it used an address that is not one of its own nodes: %.300s", line)
		}
	}
}
