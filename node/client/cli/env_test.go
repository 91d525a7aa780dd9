package cli

import (
	"context"
	"io"
	"net"
	"strings"
	"testing"
	"testing/synctest"
)

func TestRunEndsWhenCancelled(t *testing.T) {
	for _, line := range []string{"blpop k 0", "", "-x set k", "--pipe", "--scan", "--tls ping", "--cluster check server:1"} {
		synctest.Test(t, func(t *testing.T) {
			ctx, cancel := context.WithCancel(t.Context())
			stdin, keyboard := io.Pipe()
			defer keyboard.Close()
			var out strings.Builder
			env := Env{Stdin: stdin, Stdout: &out, Stderr: &out, Dial: func(context.Context, string, string) (net.Conn, error) {
				silent, _ := net.Pipe()
				return silent, nil
			}}
			status := -1
			go func() { status = Run(ctx, strings.Fields(line), env) }()
			synctest.Wait()
			before := status
			cancel()
			if synctest.Wait(); before != -1 || status != 1 || out.Len() > 0 {
				t.Errorf("%q: status %d, then %d, with %q; want a wait, then 1 without output", line, before, status, &out)
			}
		})
	}
}

func TestRunReachesOnlyItsEnv(t *testing.T) {
	dial := func(context.Context, string, string) (net.Conn, error) {
		c, server := net.Pipe()
		return c, server.Close()
	}
	for _, c := range []struct {
		line, want string
		env        Env
	}{
		{"ping", "Could not connect to Redis at 127.0.0.1:0: Permission denied\n", Env{DefaultAddr: "127.0.0.1:0"}},
		{"--eval env_test.go", "Can't open file 'env_test.go': Permission denied\n", Env{Dial: dial}},
	} {
		var out strings.Builder
		c.env.Stderr = &out
		if status := Run(t.Context(), strings.Fields(c.line), c.env); status != 1 || out.String() != c.want {
			t.Errorf("%s: status %d with %q, want 1 with %q", c.line, status, &out, c.want)
		}
	}
}
