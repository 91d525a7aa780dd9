package proc

import (
	"context"
	"errors"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"
	"time"

	"redislab/lab/say"
	"redislab/node/base/product"
	"redislab/node/redis/version"
)

// ServerVariable is the environment variable with the real server's program: a path, or a name on PATH.
const ServerVariable = "REDISLAB_SERVER"

// FindServer returns the path of the real server: the program in [ServerVariable], or else redis-server or valkey-server from PATH.
// It skips the programs that `redislab programs` wrote.
func FindServer() (string, error) {
	if named := os.Getenv(ServerVariable); named != "" {
		path, err := product.LookReal(named)
		if errors.Is(err, product.ErrNotReal) {
			return "", notRealError(path)
		} else if err != nil {
			return "", say.Errorf("%s names no program: %w", "%s 指定的程序不存在：%w", ServerVariable, err)
		}
		return path, nil
	}
	path, err := product.LookReal("redis-server")
	if err == nil {
		return path, nil
	}
	switch valkey, valkeyErr := product.LookReal("valkey-server"); {
	case valkeyErr == nil:
		return valkey, nil
	case errors.Is(err, product.ErrNotReal):
		return "", notRealError(path)
	case errors.Is(valkeyErr, product.ErrNotReal):
		return "", notRealError(valkey)
	}
	return "", say.Errorf("real Redis nodes need redis-server on PATH (Debian: apt install redis-server), or valkey-server, or a path in %s: %w",
		"真实的 Redis 节点需要 PATH 中有 redis-server（Debian：apt install redis-server）或 valkey-server，也可以用 %s 指定路径：%w", ServerVariable, err)
}

// notRealError returns the error for a search that found only our own server, at path.
func notRealError(path string) error {
	return say.Errorf("found only %s, which is Redis Lab's own server from `redislab programs`, not real Redis.\n"+
		"Install Redis (Debian: apt install redis-server), put the path of a real server in %s, or use --backend proc",
		"只找到 %s，它是 `redislab programs` 写入的 Redis Lab 自带服务器，不是真实的 Redis。\n"+
			"请安装 Redis（Debian：apt install redis-server），或用 %s 指定真实服务器的路径，也可以改用 --backend proc", path, ServerVariable)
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
	if !b.isRealRedis {
		return exec.LookPath(name)
	}
	if b.programPath != "" {
		if path, err := product.LookReal(filepath.Join(filepath.Dir(b.programPath), name)); err == nil {
			return path, nil
		}
	}
	return product.LookReal(name)
}
