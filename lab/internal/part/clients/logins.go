package clients

import (
	"context"

	"github.com/redis/go-redis/v9"

	"redislab/lab/internal/clients/goredis"
	"redislab/lab/internal/commands/clusteradmin"
	"redislab/lab/internal/nodes/adminconn"
	"redislab/lab/internal/part/fleet"
)

// loggedInNode is a node for the lab's commands that act as a client, such as reshard.
type loggedInNode struct {
	*fleet.Node
	part  *Part
	login adminconn.Login // that works now
}

// LoggedIn asks the node only if its password may have changed.
func (p *Part) LoggedIn(n *fleet.Node) clusteradmin.Node { return p.loggedIn(n) }

func (p *Part) loggedIn(n *fleet.Node) loggedInNode { return loggedInNode{n, p, n.WorkingLogin()} }

func (n loggedInNode) Do(ctx context.Context, args ...any) *redis.Cmd {
	return n.client().Do(ctx, args...)
}

func (n loggedInNode) Batch(ctx context.Context, commands [][]string) ([]redis.Cmder, error) {
	return goredis.Batch(ctx, n.client(), commands)
}

func (n loggedInNode) ClusterSlots(ctx context.Context) ([]redis.ClusterSlot, error) {
	//nolint:staticcheck // CLUSTER SHARDS can omit the slots of a shard with a failed master
	return n.client().ClusterSlots(ctx).Result()
}

// Login is for clusteradmin.Admin.
func (n loggedInNode) Login() adminconn.Login { return n.login }

// client is [Part.Client] with the login.
func (n loggedInNode) client() *redis.Client {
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
