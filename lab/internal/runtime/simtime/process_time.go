package simtime

import (
	"bufio"
	"context"
	"errors"
	"net"
	"os"
	"os/exec"
	"path/filepath"
	"runtime"
	"runtime/debug"
	"strings"
	"time"

	"redislab/lab/say"
)

// SourceDir returns the folder of the calling test; "" if it is unknown, as with -trimpath.
func SourceDir() (dir string) {
	for i := 0; ; i++ {
		_, file, _, ok := runtime.Caller(i)
		if !ok {
			return dir
		}
		if strings.HasSuffix(file, "_test.go") && filepath.IsAbs(file) {
			dir = filepath.Dir(file)
		}
	}
}

// Build runs the go tool in dir, and writes the running test, built with the tag faketime, to the file program.
func Build(ctx context.Context, dir, program string) error {
	info, ok := debug.ReadBuildInfo()
	if !ok || runtime.GOOS != "linux" {
		return say.Errorf("it needs Linux, and a test that the go tool has built", "需要 Linux，且测试须由 go 工具构建")
	}
	args, env := buildArgs(info, program)
	cmd := exec.CommandContext(ctx, "go", args...)
	cmd.Dir = dir
	cmd.Env = append(cmd.Environ(), env...)
	if out, err := cmd.CombinedOutput(); err != nil {
		return say.Errorf("building the test without cgo and with the tag faketime: %w\n%s", "禁用 cgo 并用 faketime 标签构建测试：%w\n%s", err, out)
	}
	return nil
}

// buildArgs keeps the test's build settings, except for instrumentation and cgo, whose threads would keep the clock from jumping.
func buildArgs(info *debug.BuildInfo, program string) (args, env []string) {
	args = []string{"test", "-c", "-o", program, "-vet=off", "-race=false", "-msan=false", "-asan=false", "-cover=false"}
	tags := "-tags=faketime"
	for _, s := range info.Settings {
		switch {
		case s.Key == "-tags":
			tags += "," + s.Value
		case s.Key == "-gcflags" || s.Key == "-ldflags" || s.Key == "-asmflags" || s.Key == "-trimpath":
			args = append(args, s.Key+"="+s.Value)
		case strings.HasPrefix(s.Key, "GO"):
			env = append(env, s.Key+"="+s.Value)
		}
	}
	pkg := strings.TrimSuffix(info.Path, ".test")
	if pkg == "" || pkg == "command-line-arguments" {
		pkg = "."
	}
	return append(args, tags, pkg), append(env, "CGO_ENABLED=0")
}

// HasProcessClock reports whether this process has the tag's clock, which starts in 2009. Call it outside of a synctest bubble.
func HasProcessClock() bool { return time.Now().Year() < 2020 }

// selfTest checks that the clock waits for loopback TCP, and jumps while a socket is silent. It doesn't return if the clock never jumps.
func selfTest() error {
	began := time.Now()
	l, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		return err
	}
	defer l.Close()
	c, err := net.DialTimeout("tcp", l.Addr().String(), time.Second)
	if err != nil {
		return err
	}
	defer c.Close()
	if !HasProcessClock() || time.Since(began) != 0 {
		return say.Errorf("the clock doesn't wait for loopback TCP", "时钟没有等待回环 TCP")
	}
	_ = c.SetReadDeadline(began.Add(time.Second)) // the socket is open
	_, err = c.Read(make([]byte, 1))
	if !errors.Is(err, os.ErrDeadlineExceeded) || time.Since(began) != time.Second {
		return say.Errorf("a read with a timeout of 1s has ended after %s: %w", "超时为 1s 的读取在 %s 后结束：%w", time.Since(began), err)
	}
	return nil
}

// ReadLine reads a line of a program's output, without the binary header that the tag puts before each write.
func ReadLine(r *bufio.Reader) (string, error) {
	const magic, timeAndLength = "\x00\x00PB", 12
	var line []byte
	for {
		b, err := r.ReadByte()
		if err != nil {
			return string(line), err
		}
		line = append(line, b)
		if b == '\n' {
			return string(line), nil
		}
		if start := len(line) - len(magic); start >= 0 && string(line[start:]) == magic {
			line = line[:start]
			_, _ = r.Discard(timeAndLength) // the next read returns the error
		}
	}
}

// processTimeEnvVar tells a worker that it was built for process time.
const processTimeEnvVar = "REDISLAB_EXPLORE_PROCESS_TIME"

// UseBuild makes cmd run the program from Build, as a worker in process time.
func UseBuild(cmd *exec.Cmd, program string) {
	cmd.Path, cmd.SysProcAttr = program, endWithParent()
	cmd.Env = append(cmd.Env, processTimeEnvVar+"=1", "GOMAXPROCS=1")
}

// WantsProcessTime reports whether this process was started by a command from UseBuild.
func WantsProcessTime() bool { return os.Getenv(processTimeEnvVar) != "" }
