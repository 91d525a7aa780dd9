package node

import (
	"fmt"

	"redislab/node/base/process"
	"redislab/node/engine/config"
)

// reservedDescriptors is how many file descriptors the node keeps for its own files, listeners and connections, as in Redis.
const reservedDescriptors = 32

// fitMaxClients lowers maxclients to what the process's limit of open files allows. Nodes that share a process keep their setting.
func (n *Node) fitMaxClients() error {
	asked := n.env.Directives.Int("maxclients")
	limit, err := n.maxClients(asked)
	if err != nil || limit == asked {
		return err
	}
	if err := n.env.Directives.SetInternal("maxclients", fmt.Sprint(limit)); err != nil {
		return fmt.Errorf("maxclients: %w", err)
	}
	return nil
}

// maxClients returns how many clients are possible, at most asked. It logs a warning if that is fewer.
func (n *Node) maxClients(asked int64) (int64, error) {
	need := asked + reservedDescriptors
	if !n.env.Config.OwnProcess {
		return asked, nil
	}
	limit, err := process.RaiseFileLimit(need)
	switch {
	case limit >= need:
		return asked, nil
	case limit <= reservedDescriptors:
		return 0, fmt.Errorf("Your current 'ulimit -n' of %d is not enough for the server to start. "+
			"Please increase your open file limit to at least %d. Exiting.", limit, need)
	}
	most := limit - reservedDescriptors
	n.env.Warnf("You requested maxclients of %d requiring at least %d max file descriptors.", asked, need)
	n.env.Warnf("Server can't set maximum open files to %d because of OS error: %s.", need, config.Reason(err))
	n.env.Warnf("Current maximum open files is %d. maxclients has been reduced to %d to compensate for low ulimit. "+
		"If you need higher maxclients increase 'ulimit -n'.", limit, most)
	return most, nil
}

// validateMaxClients returns an error if CONFIG SET asks for more clients than are possible.
func (n *Node) validateMaxClients() error {
	asked := n.env.Directives.Int("maxclients")
	limit, err := n.maxClients(asked)
	if err == nil && limit < asked {
		err = &config.ArgError{Name: "maxclients", Reason: fmt.Sprintf(
			"The operating system is not able to handle the specified number of clients, try with %d", limit)}
	}
	return err
}
