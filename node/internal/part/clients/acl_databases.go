package clients

import (
	"slices"

	"redislab/node/engine/acl"
	"redislab/node/engine/command"
	"redislab/node/engine/store"
	"redislab/node/internal/part/core"
)

// Valkey's words for a database that the user may not use.
const (
	deniedDatabase       = "No permissions to access database"
	deniedNamedDatabaseF = "User %s has no permissions to access database %s"
)

// databasesUsedBy returns the databases that a user needs for a command of this client. It leaves out invalid numbers,
// since the command itself refuses those.
//
// Valkey 9.1.0 checks less: not the source of MOVE and COPY, and COPY's target only if DB is the first option.
func (c *Client) databasesUsedBy(spec *command.Spec, argv [][]byte) (used []acl.Database) {
	addArg := func(at, reportedAt int) {
		if number, ok := c.reg.databaseArg(argv, at); ok {
			used = append(used, acl.Database{Number: number, At: reportedAt})
		}
	}
	switch spec.FullName() {
	case "select":
		addArg(1, 1)
		return used
	case "swapdb":
		addArg(1, 1)
		addArg(2, 2)
		return used
	case "flushall", "cluster|migrateslots", "cluster|cancelslotmigrations":
		for number := range c.reg.Keys.Databases() {
			used = append(used, acl.Database{Number: number})
		}
		return used
	case "move":
		addArg(2, 2)
	case "copy":
		for at := 3; at < len(argv); at++ {
			if core.ArgEqualsFold(argv[at], "db") {
				addArg(at+1, 0)
			}
		}
	}
	if spec.HasKeys() || slices.ContainsFunc(spec.ACL, isDataCategory) {
		used = append(used, acl.Database{Number: c.nextDatabase()})
	}
	return used
}

func isDataCategory(name string) bool { return name == "keyspace" || name == "read" || name == "write" }

// databaseArg returns the database that an argument names, if both exist.
func (reg *Registry) databaseArg(argv [][]byte, at int) (int, bool) {
	if at >= len(argv) {
		return 0, false
	}
	number, ok := store.ParseInt(argv[at])
	return int(number), ok && number >= 0 && number < int64(reg.Keys.Databases())
}

// nextDatabase returns the database in which the client's next command will run.
func (c *Client) nextDatabase() int {
	isQueueing := c.Multi != nil && !c.reg.InExec
	if isQueueing && c.Multi.hasSelect {
		return c.Multi.selected
	}
	return c.DB.ID
}

// noteQueuedSelect records the database in which the rest of a transaction will run.
func (c *Client) noteQueuedSelect(argv [][]byte) {
	if number, ok := c.reg.databaseArg(argv, 1); ok {
		c.Multi.hasSelect, c.Multi.selected = true, number
	}
}
