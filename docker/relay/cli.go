package relay

// Under the name redis-cli, the relay's program runs a client that connects to its container's node by default.
const (
	PortVariable = "REDISLAB_NODE_PORT" // has the node's port
	RealCLIPath  = "/real-cli"          // the client; without it, the lab's own server acts as one
)
