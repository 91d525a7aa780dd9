package node

import (
	"fmt"
	"maps"
	"sync"

	"redislab/node/engine/command"
	"redislab/node/engine/config"
	"redislab/node/engine/data"
	"redislab/node/internal/part/debugcmd"
	"redislab/node/redis/version"
)

func (n *Node) initCommandTable() (err error) {
	if e := n.embedded; e != nil {
		n.env.Commands, n.env.KeyTime = e.commands.table, e.keyTime
		n.clients.ShareRuleIDs(e.commands.ruleIDs)
		return nil
	}
	if n.env.Commands, err = n.newCommandTable(); err != nil {
		return fmt.Errorf("building the command table: %w", err)
	}
	return renameCommands(n.env.Commands, n.env.Directives)
}

// newCommandTable returns the table of the commands that the node's mode serves.
func (n *Node) newCommandTable() (*command.Table, error) {
	own := n.serverHandlers()
	if n.env.Directives.Sentinel() {
		maps.Copy(own, n.sentinel.Handlers())
		return command.NewSentinelTable(n.env.Version, own)
	}
	if n.env.Config.OwnProcess || len(n.env.Directives.RenamedCommands()) > 0 {
		return newDataTable(n.env.Version, own)
	}
	table, err := sharedTables()[n.env.Version]()
	if err != nil {
		return nil, err
	}
	n.handlersByID = make([]command.Handler, table.Len())
	for name, handler := range own {
		if spec := table.Find(name); spec != nil {
			n.handlersByID[spec.ID] = handler
		}
	}
	return table, nil
}

// newDataTable returns a table for a node that keeps data.
func newDataTable(v version.Version, serverHandlers map[string]command.Handler) (*command.Table, error) {
	table, err := command.NewTable(v, data.Handlers(), serverHandlers)
	if err == nil {
		debugcmd.FixPayloadChecksums(table, func(ctx *command.Ctx) bool { return ctx.Server.(*Node).env.Debug.SkipChecksums })
	}
	return table, err
}

// sharedTables has a table for each version, which the nodes of one process share and never change. A table takes 220 KB.
var sharedTables = sync.OnceValue(func() map[version.Version]func() (*command.Table, error) {
	all := map[version.Version]func() (*command.Table, error){}
	for _, v := range version.Spoken() {
		all[v] = sync.OnceValues(func() (*command.Table, error) { return newSharedTable(v) })
	}
	return all
})

// newSharedTable returns a table whose server commands call the handlersByID of the node that runs them.
func newSharedTable(v version.Version) (*command.Table, error) {
	var blank Node
	blank.clients.Init()
	handlers, ids := blank.serverHandlers(), map[string]*int{}
	for name := range handlers {
		id := new(int) // known once the table exists
		handlers[name], ids[name] = func(ctx *command.Ctx) { ctx.Server.(*Node).handlersByID[*id](ctx) }, id
	}
	table, err := newDataTable(v, handlers)
	if err != nil {
		return nil, err
	}
	for name, id := range ids {
		if spec := table.Find(name); spec != nil {
			*id = spec.ID
		}
	}
	return table, nil
}

// renameCommands applies the rename-command directives.
func renameCommands(table *command.Table, set *config.Set) error {
	for _, line := range set.RenamedCommands() {
		if err := table.Rename(line.Args[0], line.Args[1]); err != nil {
			return line.Fatal(err.Error())
		}
	}
	return nil
}
