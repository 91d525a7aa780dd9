package fleet

import (
	"time"

	"redislab/lab/internal/nodes/poll"
)

// How long the lab waits for a node.
const (
	ViewTimeout    = 150 * time.Millisecond // for a View, at most
	RefreshTimeout = 2 * poll.Timeout       // for a view that must be fresh
	QueryTimeout   = 10 * time.Second       // for the answer to a command
	saveTimeout    = 30 * time.Second       // for saving its data
)
