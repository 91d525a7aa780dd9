package lab

import (
	"context"
	"slices"
	"strings"
	"sync"

	"github.com/redis/go-redis/v9"

	"redislab/lab/base/lists"
	"redislab/lab/internal/nodes/adminconn"
	"redislab/node/redis/confline"
	"redislab/node/resp"
)

// adminConn returns a new connection from the lab itself to the node. It also logs in with a password that was set
// after the lab's start.
func (n *Node) adminConn() *adminconn.Conn {
	return n.connWith(n.passwordAtStart()).OrLogInWith(n.knownLogins)
}

// readerConn is like adminConn for commands that only read. It also looks for a user who may run them.
func (n *Node) readerConn() *adminconn.Conn {
	return n.connWith(n.passwordAtStart()).FollowLogins(n.knownLogins)
}

// loggedInNode is a node for the lab's commands that act as a client, such as reshard.
type loggedInNode struct {
	*Node
	login adminconn.Login // that works now
}

// loggedIn asks the node only if its password may have changed.
func (n *Node) loggedIn() loggedInNode {
	first := adminconn.Login{Password: n.passwordAtStart()}
	isOther := func(login adminconn.Login) bool { return login != first }
	setsPassword := func(t TypedLine) bool { return strings.Contains(strings.ToLower(t.Line), "requirepass") }
	mayDiffer := slices.ContainsFunc(n.knownLogins(), isOther) || slices.ContainsFunc(n.lab.Scenario().Lines, setsPassword)
	if !mayDiffer || n.State() != StateUp {
		return loggedInNode{n, first}
	}
	ctx, cancel := context.WithTimeout(n.lab.ctx, queryTimeout)
	defer cancel()
	conn := n.adminConn()
	defer conn.Close()
	return loggedInNode{n, conn.WorkingLogin(ctx)}
}

// Login is for clusteradmin.Admin.
func (n loggedInNode) Login() adminconn.Login { return n.login }

// Client is [Node.Client] with the login. It ignores options.
func (n loggedInNode) Client(...func(*redis.Options)) *redis.Client {
	if n.login == (adminconn.Login{Password: n.passwordAtStart()}) {
		return n.Node.Client()
	}
	c, generation := &n.laterClient, n.process.Status().Generation
	c.mu.Lock()
	defer c.mu.Unlock()
	if c.client != nil && c.login == n.login && c.generation == generation {
		return c.client
	}
	if c.client != nil {
		n.lab.life.CloseEarly(c.client)
	}
	c.login, c.generation = n.login, generation
	c.client = n.Node.Client(func(o *redis.Options) {
		o.Username, o.Password = n.login.User, n.login.Password
		o.PoolSize = max(o.PoolSize, maxOpenSlots)
	})
	return c.client
}

// laterClient is a node's client for a login that was set after the lab's start.
type laterClient struct {
	mu         sync.Mutex
	client     *redis.Client
	login      adminconn.Login
	generation int // of the node
}

// knownLogins returns the logins that may work on the node: those of its configuration file, those that were typed at
// it or in a program's line, and that of the topology. In the first two groups, later lines come first.
func (n *Node) knownLogins() []adminconn.Login {
	var logins []adminconn.Login
	if password := n.spec.Password(); password != "" {
		logins = append(logins, adminconn.Login{Password: password})
	}
	for _, typed := range n.lab.Scenario().Lines {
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

func loginsInLine(typed TypedLine) (logins []adminconn.Login) {
	if typed.Node == "" {
		logins = adminconn.LoginsIn(ProgramWords(typed.Line))
	}
	for _, command := range slices.Concat(redisCommandsOf(typed)...) {
		words, _ := resp.SplitArgs(command) // a line with an open quote has no words, and has done nothing
		logins = append(logins, adminconn.LoginsIn(words)...)
	}
	return logins
}
