package fleet

import (
	"context"
	"net"
	"slices"
	"strings"

	"redislab/lab/backend/netfault"
	"redislab/lab/base/lists"
	"redislab/lab/internal/commands/cmdline"
	"redislab/lab/internal/nodes/adminconn"
	"redislab/lab/internal/part/journal"
	"redislab/lab/view"
	"redislab/node/redis/confline"
	"redislab/node/resp"
)

// FirstLoginConn returns a new connection from the lab itself to the node, with the password of the node's spec.
func (n *Node) FirstLoginConn() *adminconn.Conn { return n.connWith(n.spec.Password()) }

func (n *Node) connWith(password string) *adminconn.Conn {
	dial := func(ctx context.Context) (net.Conn, error) { return n.fleet.Dial(ctx, netfault.LabEnd, n.Addr()) }
	return adminconn.New(dial, password)
}

// AdminConn returns a new connection from the lab itself to the node. It also logs in with a password that was set
// after the lab's start.
func (n *Node) AdminConn() *adminconn.Conn {
	return n.connWith(n.PasswordAtStart()).OrLogInWith(n.knownLogins)
}

// ReaderConn is like AdminConn for commands that only read. It also looks for a user who may run them.
func (n *Node) ReaderConn() *adminconn.Conn {
	return n.connWith(n.PasswordAtStart()).FollowLogins(n.knownLogins)
}

// knownLogins returns the logins that may work on the node: those of its configuration file, those that were typed at
// it or in a program's line, and that of the topology. In the first two groups, later lines come first.
func (n *Node) knownLogins() []adminconn.Login {
	var logins []adminconn.Login
	if password := n.spec.Password(); password != "" {
		logins = append(logins, adminconn.Login{Password: password})
	}
	for _, typed := range n.fleet.Journal.Lines() {
		if typed.Node == "" || typed.Node == n.ID() {
			logins = append(logins, loginsInLine(typed)...)
		}
	}
	slices.Reverse(logins)
	return append(n.loginsInFile(), logins...)
}

// loginsInFile returns the logins of the node's configuration file, later lines first.
func (n *Node) loginsInFile() (logins []adminconn.Login) {
	config := n.readConfig()
	for line := range confline.All(config) {
		logins = append(logins, adminconn.LoginsIn(line.Words)...)
	}
	if password := n.passwordIn(config, nil); password != "" { // the file may have only its hash
		logins = lists.AppendNew(logins, adminconn.Login{Password: password})
	}
	slices.Reverse(logins)
	return logins
}

func loginsInLine(typed journal.Line) (logins []adminconn.Login) {
	if typed.Node == "" {
		logins = adminconn.LoginsIn(cmdline.Words(typed.Line))
	}
	for _, command := range slices.Concat(typed.RedisCommands()...) {
		words, _ := resp.SplitArgs(command) // a line with an open quote has no words, and has done nothing
		logins = append(logins, adminconn.LoginsIn(words)...)
	}
	return logins
}

// WorkingLogin returns the login that works now. It asks the node only if its password may have changed.
func (n *Node) WorkingLogin() adminconn.Login {
	first := adminconn.Login{Password: n.PasswordAtStart()}
	isOther := func(login adminconn.Login) bool { return login != first }
	setsPassword := func(t journal.Line) bool { return strings.Contains(strings.ToLower(t.Line), "requirepass") }
	mayDiffer := slices.ContainsFunc(n.knownLogins(), isOther) || slices.ContainsFunc(n.fleet.Journal.Lines(), setsPassword)
	if !mayDiffer || n.State() != view.StateUp {
		return first
	}
	ctx, cancel := context.WithTimeout(n.fleet.Ctx, QueryTimeout)
	defer cancel()
	conn := n.AdminConn()
	defer conn.Close()
	return conn.WorkingLogin(ctx)
}
