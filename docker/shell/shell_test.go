//go:build linux

package shell

import (
	"bufio"
	"context"
	"flag"
	"fmt"
	"io"
	"net"
	"os"
	"os/exec"
	"os/signal"
	"path/filepath"
	"strings"
	"syscall"
	"testing"
	"time"

	"redislab/node/testset"
)

var system = flag.Bool("system", false, "run the scripts with this machine's bash and utilities, to check what the tests expect")

// TestMain is the shell, a utility or a stand-in for the server when it is started under one of their names.
func TestMain(m *testing.M) {
	switch name := filepath.Base(os.Args[0]); {
	case name == "server":
		stop := make(chan os.Signal, 1)
		signal.Notify(stop, syscall.SIGTERM)
		fmt.Println(os.Getpid())
		<-stop
		fmt.Println("saved")
	case strings.Contains(name, ".test"):
		m.Run()
	default:
		os.Exit(Main(os.Args))
	}
}

// installed returns a folder with the shell, its utilities and the server.
func installed(t *testing.T) string {
	t.Helper()
	bin := t.TempDir()
	if err := install(bin); err != nil {
		t.Fatal(err)
	}
	if err := os.Symlink("sh", filepath.Join(bin, "server")); err != nil {
		t.Fatal(err)
	}
	return bin
}

func command(t *testing.T, bin, name string, args ...string) *exec.Cmd {
	ctx, cancel := context.WithTimeout(t.Context(), time.Minute)
	t.Cleanup(cancel)
	cmd := exec.CommandContext(ctx, filepath.Join(bin, name), args...)
	cmd.Dir, cmd.Env, cmd.WaitDelay = t.TempDir(), []string{"PATH=" + bin}, time.Minute
	return cmd
}

// TestScripts runs each "$ script" of a file in an empty folder. The lines after it are its output.
func TestScripts(t *testing.T) {
	testset.All.Only(t)
	bin := installed(t)
	files := []string{"testdata/like_bash.txt", "testdata/own.txt"}
	if *system {
		bin, files = "/bin", files[:1]
	}
	listener, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	defer listener.Close()
	for _, file := range files {
		text, err := os.ReadFile(file)
		if err != nil {
			t.Fatal(err)
		}
		for _, example := range strings.Split(string(text), "\n$ ")[1:] {
			script, want, _ := strings.Cut(example, "\n")
			cmd := command(t, bin, "bash", "-c", script)
			cmd.Env = append(cmd.Env, fmt.Sprint("PORT=", listener.Addr().(*net.TCPAddr).Port))
			if got, err := cmd.CombinedOutput(); err != nil || strings.TrimSpace(string(got)) != strings.TrimSpace(want) {
				t.Errorf("%s: %v\n%s\nwant\n%s", script, err, got, want)
			}
		}
	}
}

// TestSignalReachesServer stops the shell as docker stop does. Whether or not the server has replaced the shell, it must get to save.
func TestSignalReachesServer(t *testing.T) {
	bin := installed(t)
	for script, replaces := range map[string]bool{
		"server":                         true,
		"cat /dev/null > conf && server": true,
		"if true; then exec server; fi; echo more": true,
		"server; echo more":                        false,
		"server 2> log":                            false,
		"server <<< 'port 1'":                      false,
		"sleep 60 & exec server":                   false,
		"(exec server); echo more":                 false,
		"main() { exec server; }; main":            false,
		"eval 'server; echo more'":                 false,
		"while true; do server; done":              false,
		"trap 'echo trapped' TERM; server & wait":  false,
	} {
		cmd := command(t, bin, "sh", "-c", script)
		pipe, err := cmd.StdoutPipe()
		if err != nil {
			t.Fatal(err)
		}
		if err := cmd.Start(); err != nil {
			t.Fatal(err)
		}
		out, pid := bufio.NewReader(pipe), 0
		if _, err := fmt.Fscanln(out, &pid); err != nil || (pid == cmd.Process.Pid) != replaces {
			t.Errorf("%s: the shell is process %d, the server %d: %v", script, cmd.Process.Pid, pid, err)
		}
		if err := cmd.Process.Signal(syscall.SIGTERM); err != nil {
			t.Fatal(err)
		}
		giveUp := time.AfterFunc(20*time.Second, func() { _ = syscall.Kill(pid, syscall.SIGKILL) })
		rest, _ := io.ReadAll(out)
		giveUp.Stop()
		if err := cmd.Wait(); err != nil || string(rest) != "saved\n" {
			t.Errorf("%s: %q, %v", script, rest, err)
		}
	}
}

// TestInteractive also presses Ctrl-C in an endless loop, which must end the loop and not the shell.
func TestInteractive(t *testing.T) {
	cmd := command(t, installed(t), "sh", "-i")
	cmd.Stdin = strings.NewReader("x=1\nkill -INT $$ && while true; do true; done\nif true\nthen echo $x | cat; fi\nexit 3\necho more\n")
	if out, _ := cmd.Output(); string(out) != "1\n" || cmd.ProcessState.ExitCode() != 3 {
		t.Errorf("%q, %v", out, cmd.ProcessState)
	}
}
