package engine

import (
	"context"
	"errors"
	"io/fs"
	"net"
	"os"
	"slices"
	"strings"
	"time"

	"github.com/moby/moby/client"

	"redislab/lab/say"
)

// ErrNoAnswer is wrapped in the errors of Connect.
var ErrNoAnswer = say.Errorf("no Docker engine answers", "没有 Docker 引擎回应")

var errNeedsSSH = say.Errorf("the lab cannot connect over SSH", "实验环境无法通过 SSH 连接")

// pingTimeout is how long an engine may take to answer at all.
const pingTimeout = 10 * time.Second

// Endpoint is the address of an engine, and where that address comes from.
type Endpoint struct {
	Host    string // as in DOCKER_HOST
	Context string // the Docker context that names it, or ""
	Setting string // the variable or property that names it, or ""

	tlsOpts []client.Opt
}

// Text returns the address with its source.
func (e Endpoint) Text() say.Text {
	switch {
	case e.Context != "":
		return say.Textf("%s (context %s)", "%s（上下文 %s）", e.Host, e.Context)
	case e.Setting != "":
		return say.Textf("%s (%s)", "%s（%s）", e.Host, e.Setting)
	}
	return say.Text{En: e.Host, Zh: e.Host}
}

// IsLocal reports whether the address is a Unix socket or a named pipe of this machine.
func (e Endpoint) IsLocal() bool {
	return strings.HasPrefix(e.Host, "unix://") || strings.HasPrefix(e.Host, "npipe:////./")
}

// IsAt reports whether host is the engine's address, or a link to the same socket.
func (e Endpoint) IsAt(host string) bool {
	return e.Host == host || os.SameFile(socketAt(e.Host), socketAt(host))
}

func (e Endpoint) hasSocket() bool { return socketAt(e.Host) != nil }

// socketAt returns nil unless host is a Unix socket that exists.
func socketAt(host string) fs.FileInfo {
	path, ok := strings.CutPrefix(host, "unix://")
	if !ok {
		return nil
	}
	info, _ := os.Stat(path) // Connect reports the error
	return info
}

// Connect returns a client of the engine, which has answered. The error says what to do.
func (e Endpoint) Connect(ctx context.Context) (*client.Client, error) {
	c, err := e.ping(ctx)
	if err != nil {
		return nil, say.Errorf("%w at %s: %w\n%s", "%w：%s：%w\n%s", ErrNoAnswer, e.Text(), err, e.advice(err))
	}
	return c, nil
}

func (e Endpoint) answers(ctx context.Context) bool {
	c, err := e.ping(ctx)
	return err == nil && c.Close() == nil
}

func (e Endpoint) ping(ctx context.Context) (*client.Client, error) {
	ctx, cancel := context.WithTimeout(ctx, pingTimeout)
	defer cancel()
	if strings.HasPrefix(e.Host, "ssh://") {
		return nil, errNeedsSSH
	}
	if path, ok := strings.CutPrefix(e.Host, "unix://"); ok { // the client would hide the system's error in its own text
		socket, err := new(net.Dialer).DialContext(ctx, "unix", path)
		if err != nil {
			return nil, errors.Unwrap(err) // without the address
		}
		_ = socket.Close() // nothing was written
	}
	c, err := client.New(append(slices.Clip(e.tlsOpts), client.WithAPIVersionFromEnv(), client.WithHost(e.Host))...)
	if err != nil {
		return nil, err
	}
	if _, err := c.Ping(ctx, client.PingOptions{}); err != nil {
		return nil, errors.Join(err, c.Close())
	}
	return c, nil
}

func (e Endpoint) advice(err error) say.Text {
	switch {
	case errors.Is(err, errNeedsSSH):
		return say.Textf("run redislab on that machine, or choose a local engine", "请在那台机器上运行 redislab，或改用本机的引擎")
	case errors.Is(err, fs.ErrPermission) && e.IsLocal():
		return say.Textf(
			"you may not open that socket: join its group, as with `sudo usermod -aG docker $USER`, and log in again",
			"当前用户无权打开该套接字：请加入它所属的组（如 `sudo usermod -aG docker $USER`），然后重新登录")
	case e.Context != "":
		return say.Textf("start that engine, or choose another with `docker context use NAME`",
			"请启动该引擎，或用 `docker context use NAME` 另选一个")
	case e.Setting != "":
		return say.Textf("start that engine, or correct that setting", "请启动该引擎，或修正这项设置")
	}
	return say.Textf("start Docker, or set DOCKER_HOST to its address", "请启动 Docker，或把 DOCKER_HOST 设为它的地址")
}
