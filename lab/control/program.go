package control

import (
	"context"
	"errors"
	"io"
	"os"
	"os/exec"
	"runtime"
	"slices"
	"strings"
	"syscall"
	"time"

	"redislab/lab"
	"redislab/lab/internal/clients/gateway"
	"redislab/lab/say"
)

// Program is a program that uses the lab.
type Program struct {
	Args           []string
	Stdin          io.Reader
	Stdout, Stderr io.Writer
	// Signals are passed on to the program, which then shares the terminal with this process. The processes that it leaves
	// behind get three seconds to end. If Signals is nil, they are killed at once.
	Signals <-chan os.Signal
}

// Find returns an error if the program can't be found. Call it before a lab is started for nothing.
func (p Program) Find() error {
	if len(p.Args) == 0 {
		return say.Errorf("name a command after --, such as: -- pytest", "请在 -- 之后给出命令，例如：-- pytest")
	}
	if _, err := exec.LookPath(p.Args[0]); err != nil {
		return say.Errorf("can't run %s: %w; give a program on PATH, or the path of an executable file", "无法运行 %s：%w；请给出 PATH 中的程序，或可执行文件的路径", p.Args[0], errors.Unwrap(err))
	}
	return nil
}

// outputGracePeriod is how long Run waits for output after the program has ended: a process that it has started may keep the pipes open.
const outputGracePeriod = time.Second

// Run runs a program with the variables of [Info.Env], and returns its exit status: 128 plus the signal's number if a signal has ended it.
// The program is killed when ctx ends or this process dies, and the processes that it has started end with it. Windows ends only the
// program, and only with ctx. So does macOS if the program shares a terminal.
func (s *Server) Run(ctx context.Context, p Program) (status int, err error) {
	if err := p.Find(); err != nil {
		return 0, err
	}
	s.clientsMu.Lock()
	gateway.Offer(ctx, s.gateways[lab.ClientEnd])
	s.clientsMu.Unlock()
	cmd := exec.CommandContext(ctx, p.Args[0], p.Args[1:]...)
	cmd.Stdin, cmd.Stdout, cmd.Stderr, cmd.Env, cmd.WaitDelay = p.Stdin, p.Stdout, p.Stderr, s.environ(), outputGracePeriod
	cmd.Cancel = nil       // waitForTree finds the children before it kills their parent
	runtime.LockOSThread() // Linux kills the program when the thread that has started it ends
	defer runtime.UnlockOSThread()
	tree, err := startTree(cmd, p.Signals != nil)
	if err != nil {
		return 0, say.Errorf("starting %s: %w", "启动 %s：%w", p.Args[0], err)
	}
	defer tree.close()
	err = p.waitForTree(ctx, tree)
	if cmd.ProcessState == nil {
		return 0, err
	}
	if how, ok := cmd.ProcessState.Sys().(syscall.WaitStatus); ok && how.Signaled() {
		return 128 + int(how.Signal()), nil
	}
	return cmd.ProcessState.ExitCode(), nil
}

// waitForTree waits for the program, and then ends the processes that it has left behind.
func (p Program) waitForTree(ctx context.Context, tree *processTree) error {
	const probe = syscall.Signal(0)
	repeat := func(ctx context.Context, sig os.Signal, limit time.Duration) { // until no process is left
		for end := time.Now().Add(limit); ctx.Err() == nil && tree.signal(sig) && time.Now().Before(end); {
			time.Sleep(20 * time.Millisecond)
		}
	}
	defer repeat(context.Background(), os.Kill, time.Second) // a process may fork meanwhile
	ended := make(chan error, 1)
	go func() { ended <- tree.cmd.Wait() }()
	for {
		select {
		case sig := <-p.Signals:
			tree.forward(sig)
		case <-ctx.Done():
			tree.signal(os.Kill)
			return <-ended
		case err := <-ended:
			if p.Signals != nil {
				repeat(ctx, probe, time.Second) // they may be cleaning up after a signal, or copying the last output
				tree.signal(syscall.SIGTERM)
				repeat(ctx, probe, 2*time.Second)
			}
			return err
		}
	}
}

// environ returns the environment of a program. It drops variables that describe another deployment, and keeps the secret from HTTP proxies.
func (s *Server) environ() []string {
	env := gateway.Environ(s.Info().Env)
	hasProxy := slices.ContainsFunc(env, func(entry string) bool {
		name, value, _ := strings.Cut(entry, "=")
		return value != "" && (strings.EqualFold(name, "http_proxy") || strings.EqualFold(name, "all_proxy"))
	})
	if hasProxy {
		hosts := strings.Trim(os.Getenv("no_proxy")+","+os.Getenv("NO_PROXY"), ",")
		if !slices.Contains(strings.Split(hosts, ","), "*") {
			own, _ := s.announce(s.ownHost(), s.addr.Port)
			hosts = strings.TrimPrefix(hosts+","+own, ",")
			env = append(env, "no_proxy="+hosts, "NO_PROXY="+hosts)
		}
	}
	return env
}
