package main

import (
	"bufio"
	"bytes"
	"cmp"
	"crypto/tls"
	"errors"
	"fmt"
	"net"
	"os"
	"slices"
	"strings"
	"time"

	"redislab/node"
	"redislab/node/engine/config"
	"redislab/node/resp"
)

// healthTimeout is how long a healthy server may take to answer.
const healthTimeout = 3 * time.Second

// runHealthCheck asks the server for a PONG, and returns the exit status. A server that is still loading its data is not healthy yet; a replica
// without its master is.
//
// With ready, the server must also have been ready for a failover once since its start. It need not stay so, if its start is recorded: a swarm ends
// containers that turn unhealthy, and would end all replicas and sentinels when their master dies.
func runHealthCheck(args []string, ready bool) int {
	if err := checkHealth(args, ready); err != nil {
		return printStartError(err)
	}
	return 0
}

func checkHealth(args []string, ready bool) (err error) {
	var want readyTarget
	if ready {
		if want, args, err = parseReadyTarget(args); err != nil {
			return err
		}
	}
	var last startRecord
	if len(args) == 0 { // arguments may mean another server
		last, _ = loadStartRecord()
	}
	ready = ready && !last.wasReady
	if last.Keeper {
		if ready {
			return errors.New("the cluster is not ready: the keeper's log says why")
		}
		return nil
	}
	set, err := localServerConfig(args)
	if err != nil {
		return err
	}
	if !ready {
		return ping(set)
	}
	if err := want.check(set); err != nil || len(args) > 0 {
		return err
	}
	return markReady()
}

// localServerConfig returns the directives of the server that was started with these arguments and this environment. Without arguments, it
// prefers the record that the server has left.
func localServerConfig(args []string) (*config.Set, error) {
	if last, found := loadStartRecord(); found && len(args) == 0 {
		if err := os.Chdir(last.Dir); err != nil { // for relative paths
			return nil, err
		}
		return config.Parse(last.Args, bytes.NewReader(last.Stdin), os.ReadFile)
	}
	args, err := withEnvironment(node.SentinelArgs(args), os.Environ())
	if err != nil {
		return nil, err
	}
	set, _, err := parseConfig(args)
	return set, err
}

// ping returns nil if the server answers, and is known not to be loading its data.
func ping(set *config.Set) error {
	c, err := connect(set, localAddress(set))
	if err != nil {
		return err
	}
	defer c.Close()
	if password := set.String("requirepass"); password != "" {
		_, _ = c.do("AUTH", password) // users may have changed since; only the next reply counts
	}
	_, err = c.do("PING")
	switch {
	case !hidesLoading(err):
		return err
	case set.Sentinel(): // it has no data
		return nil
	}
	state := askLoadSocket(set)
	if state == loadUnknown {
		state = askAsAnyUser(c, set)
	}
	return state.err()
}

// hidesLoading reports whether an error is one that a healthy server may return, but that also takes precedence over
// LOADING: the server's master is away, or it requires a login.
func hidesLoading(err error) bool {
	var reply resp.Error
	if !errors.As(err, &reply) {
		return false
	}
	code, _, _ := strings.Cut(string(reply), " ")
	return slices.Contains([]string{"MASTERDOWN", "NOAUTH", "NOPERM"}, code)
}

// localAddress returns the address at which the server can be reached from its own machine.
func localAddress(set *config.Set) string {
	host := "127.0.0.1"
	if bind := set.Bind(); len(bind) > 0 {
		if ip := net.ParseIP(strings.TrimPrefix(bind[0], "-")); ip != nil && !ip.IsUnspecified() {
			host = ip.String()
		}
	}
	return net.JoinHostPort(host, fmt.Sprint(cmp.Or(set.Int("port"), set.Int("tls-port"))))
}

// client is a connection to a server, for the few commands that this program sends.
type client struct {
	net.Conn
	replies *bufio.Reader
}

func dial(addr string) (*client, error) {
	conn, err := net.DialTimeout("tcp", addr, healthTimeout)
	if err != nil {
		return nil, err
	}
	return &client{conn, bufio.NewReader(conn)}, nil
}

// connect connects to a server with these directives. It uses TLS if there is no other way.
func connect(set *config.Set, addr string) (*client, error) {
	secured, err := node.ClientTLS(set)
	if err != nil {
		return nil, err
	}
	c, err := dial(addr)
	if err != nil {
		return nil, err
	}
	if secured != nil {
		c.Conn = tls.Client(c.Conn, secured)
		c.replies.Reset(c.Conn)
	}
	return c, nil
}

// login is connect, followed by AUTH if there is a password.
func login(set *config.Set, addr string) (*client, error) {
	c, err := connect(set, addr)
	if err != nil {
		return nil, err
	}
	password := set.String("requirepass")
	if password == "" {
		return c, nil
	}
	if _, err := c.do("AUTH", password); err != nil {
		c.Close()
		return nil, err
	}
	return c, nil
}

// do sends a command and returns its reply. It returns an error reply as an error.
func (c *client) do(words ...string) (resp.Value, error) {
	if err := c.SetDeadline(time.Now().Add(healthTimeout)); err != nil {
		return resp.Value{}, err
	}
	if _, err := c.Write(resp.AppendCommand(nil, words...)); err != nil {
		return resp.Value{}, err
	}
	v, err := resp.ReadValue(c.replies)
	return v, errors.Join(err, v.Err())
}
