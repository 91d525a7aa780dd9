package proc

import (
	"context"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"
	"time"

	"redislab/lab/say"
	"redislab/node/version"
)

// ServerVariable is the environment variable with the real server's program: a path, or a name on PATH.
const ServerVariable = "REDISLAB_SERVER"

// FindServer returns the path of the real server: the program in [ServerVariable], or else redis-server or valkey-server from PATH.
func FindServer() (string, error) {
	if named := os.Getenv(ServerVariable); named != "" {
		path, err := exec.LookPath(named)
		if err != nil {
			return "", say.Errorf("%s names no program: %w", "%s 指定的程序不存在：%w", ServerVariable, err)
		}
		return path, nil
	}
	path, err := exec.LookPath("redis-server")
	if err == nil {
		return path, nil
	}
	if path, err := exec.LookPath("valkey-server"); err == nil {
		return path, nil
	}
	return "", say.Errorf("real Redis nodes need redis-server on PATH (Debian: apt install redis-server), or valkey-server, or a path in %s: %w",
		"真实的 Redis 节点需要 PATH 中有 redis-server（Debian：apt install redis-server）或 valkey-server，也可以用 %s 指定路径：%w", ServerVariable, err)
}

// Server says which real server a program is. The zero value is a server of an unknown version, which the lab takes for a recent one.
type Server struct {
	Version version.Version
	Name    string // "Valkey 8.0.1"
}

var versionOutputPattern = regexp.MustCompile(`v=(\S+)`)

// ParseServer returns the server that prints a text for --version. It fails if the server is too old for the lab.
func ParseServer(text string) (Server, error) {
	v, found := version.Of(text)
	release := versionOutputPattern.FindStringSubmatch(text)
	if !found || release == nil {
		return Server{}, nil
	}
	s := Server{Version: v, Name: v.Product() + " " + release[1]}
	if !v.Offers(version.Redis62) {
		return s, say.Errorf("%s is too old: the lab needs Redis 6.2 or later, or Valkey", "%s 太旧：实验环境需要 Redis 6.2 及以上版本，或 Valkey", s.Name)
	}
	return s, nil
}

// versionTimeout is how long a program may take to print its version.
const versionTimeout = time.Minute

// AskServer runs a program of this computer with --version. A program that fails is a server of an unknown version: the start of a node
// then shows what is wrong with it.
func AskServer(ctx context.Context, program string) (Server, error) {
	ctx, cancel := context.WithTimeout(ctx, versionTimeout)
	defer cancel()
	cmd := exec.CommandContext(ctx, program, "--version")
	cmd.WaitDelay = time.Second
	text, _ := cmd.Output()
	return ParseServer(string(text))
}

// programPrefix returns the word with which the names of the server's programs begin.
func (s Server) programPrefix() string { return strings.ToLower(s.Version.Product()) }

// Tool returns the path of a program that belongs to the backend's real server: Tool("cli") is the redis-cli or valkey-cli in the server's
// folder, or else on PATH. The other tools are "sentinel", "benchmark", "check-rdb" and "check-aof".
func (b *Backend) Tool(name string) (string, error) {
	name = b.server.programPrefix() + "-" + name
	if b.isRealRedis && b.programPath != "" {
		if path, err := exec.LookPath(filepath.Join(filepath.Dir(b.programPath), name)); err == nil {
			return path, nil
		}
	}
	return exec.LookPath(name)
}
