package main

import (
	"errors"
	"io"
	"net"
	"os"
	"runtime"
	"strings"
	"time"

	"redislab/node"
	"redislab/node/engine/config"
)

// loadState says whether a server is loading its data. Its text is what the load socket sends.
type loadState string

const (
	loadUnknown loadState = ""
	loadRunning loadState = "loading"
	loadDone    loadState = "loaded"
)

var (
	errLoading     = errors.New("the server is loading its data")
	errLoadUnknown = errors.New("the server may be loading: no login in its configuration can send INFO or PING")
)

func (s loadState) err() error {
	switch s {
	case loadDone:
		return nil
	case loadRunning:
		return errLoading
	}
	return errLoadUnknown
}

// loadSocket returns the name of the socket on which a server tells its loadState without a login. An abstract socket
// belongs to the same network namespace as the server's port, and leaves no file behind. Only Linux has them.
func loadSocket(set *config.Set) (name string, exists bool) {
	return "@redislab-node/" + localAddress(set), runtime.GOOS == "linux"
}

// serveLoadSocket answers on the load socket of a node that has started, until stop is called. It reads nothing.
func serveLoadSocket(n *node.Node, set *config.Set) (stop func()) {
	name, exists := loadSocket(set)
	if !exists {
		return func() {}
	}
	listener, err := net.Listen("unix", name)
	if err != nil { // health checks then need a login
		return func() {}
	}
	go func() {
		for {
			c, err := listener.Accept()
			if errors.Is(err, net.ErrClosed) {
				return
			}
			if err != nil { // the process may be out of file descriptors
				time.Sleep(time.Second)
				continue
			}
			state := loadDone
			if n.IsLoading() {
				state = loadRunning
			}
			_, _ = io.WriteString(c, string(state)) // the check may have given up
			_ = c.Close()
		}
	}()
	return func() { _ = listener.Close() }
}

// askLoadSocket returns loadUnknown for a real server, and for ours during its start.
func askLoadSocket(set *config.Set) loadState {
	name, exists := loadSocket(set)
	if !exists {
		return loadUnknown
	}
	c, err := net.DialTimeout("unix", name, healthTimeout)
	if err != nil {
		return loadUnknown
	}
	defer func() { _ = c.Close() }()
	_ = c.SetDeadline(time.Now().Add(healthTimeout)) // it fails only on a closed connection
	text, _ := io.ReadAll(c)                         // no text means loadUnknown
	return loadState(text)
}

// askAsAnyUser asks with the connection's present login, and then with each one that the configuration reveals.
func askAsAnyUser(c *client, set *config.Set) loadState {
	if state := askServer(c); state != loadUnknown {
		return state
	}
	for _, login := range configuredLogins(set) {
		if _, err := c.do("AUTH", login.user, login.password); err != nil {
			continue
		}
		if state := askServer(c); state != loadUnknown {
			return state
		}
	}
	return loadUnknown
}

// askServer tries both commands that show a load, since a user may be allowed only one.
func askServer(c *client) loadState {
	info, _ := c.do("INFO", "persistence") // an error has no fields
	switch infoFields(info.Text)["loading"] {
	case "0":
		return loadDone
	case "1":
		return loadRunning
	}
	_, err := c.do("PING")
	switch {
	case err == nil:
		return loadDone
	case strings.HasPrefix(err.Error(), "LOADING"):
		return loadRunning
	}
	return loadUnknown
}

// credentials are the arguments of AUTH.
type credentials struct{ user, password string }

// configuredLogins returns the logins in the user lines and in aclfile, except those with hashed passwords.
func configuredLogins(set *config.Set) (logins []credentials) {
	for _, line := range set.UserLines() {
		logins = append(logins, loginsOf(line.Args[0], line.Args[1:])...)
	}
	if set.String("aclfile") == "" {
		return logins
	}
	text, _ := os.ReadFile(set.InDir(set.String("aclfile"))) // a file that can't be read has no logins
	for line := range strings.Lines(string(text)) {
		words := strings.Fields(line)
		if len(words) > 2 && words[0] == "user" {
			logins = append(logins, loginsOf(words[1], words[2:])...)
		}
	}
	return logins
}

func loginsOf(user string, rules []string) (logins []credentials) {
	for _, rule := range rules {
		password, isPassword := strings.CutPrefix(rule, ">")
		if isPassword || strings.EqualFold(rule, "nopass") { // then any password will do
			logins = append(logins, credentials{user, password})
		}
	}
	return logins
}
