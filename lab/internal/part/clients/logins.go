package clients

import (
	"github.com/redis/go-redis/v9"

	"redislab/lab/internal/commands/clusteradmin"
	"redislab/lab/internal/nodes/adminconn"
	"redislab/lab/internal/part/fleet"
)

// LoggedInNode is a node for the lab's commands that act as a client, such as reshard.
type LoggedInNode struct {
	*fleet.Node
	part  *Part
	login adminconn.Login // that works now
}

// LoggedIn asks the node only if its password may have changed.
func (p *Part) LoggedIn(n *fleet.Node) LoggedInNode { return LoggedInNode{n, p, n.WorkingLogin()} }

// Login is for clusteradmin.Admin.
func (n LoggedInNode) Login() adminconn.Login { return n.login }

// Client is Node.Client with the login. It ignores options.
func (n LoggedInNode) Client(...func(*redis.Options)) *redis.Client {
	if n.login == (adminconn.Login{Password: n.PasswordAtStart()}) {
		return n.part.Client(n.Node)
	}
	c, generation := &n.part.clientsOf(n.Node).later, n.Generation()
	c.mu.Lock()
	defer c.mu.Unlock()
	if c.client != nil && c.login == n.login && c.generation == generation {
		return c.client
	}
	if c.client != nil {
		n.part.fleet.Life.CloseEarly(c.client)
	}
	c.login, c.generation = n.login, generation
	c.client = n.part.Client(n.Node, func(o *redis.Options) {
		o.Username, o.Password = n.login.User, n.login.Password
		o.PoolSize = max(o.PoolSize, clusteradmin.MaxOpenSlots)
	})
	return c.client
}
