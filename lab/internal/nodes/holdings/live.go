package holdings

import (
	"errors"
	"slices"
	"strconv"
	"strings"

	"redislab/node/redis/rdb"
	"redislab/node/resp"
)

// Query sends commands to a running node in one pipeline. An error reply is a value, not an error.
type Query func(commands ...[]string) ([]resp.Value, error)

// AllLibraries returns a key for which [LiveContents] reads every library.
func AllLibraries() Key { return Key{DB: libraryDB} }

// LiveContents reads keys and libraries from a running node. It leaves the connection in database 0.
func LiveContents(query Query, isCluster bool) Contents {
	const keysPerBatch = 500
	return func(wanted []Key) (Digests, error) {
		if wanted == nil {
			return nil, errors.ErrUnsupported
		}
		digests := Digests{}
		if slices.ContainsFunc(wanted, Key.IsLibrary) {
			if err := digests.readLibraries(query); err != nil {
				return nil, err
			}
		}
		for batch := range slices.Chunk(slices.DeleteFunc(slices.Clone(wanted), Key.IsLibrary), keysPerBatch) {
			if err := digests.readKeys(query, batch, isCluster); err != nil {
				return nil, err
			}
		}
		return digests, nil
	}
}

func (d Digests) readLibraries(query Query) error {
	replies, err := query([]string{"FUNCTION", "DUMP"})
	if err != nil {
		return err
	}
	if err := replies[0].Err(); err != nil {
		return err
	}
	libraries, err := rdb.DecodeFunctions([]byte(replies[0].Text), rdb.AnyVersion)
	for _, code := range libraries {
		d.addLibrary(code)
	}
	return err
}

func (d Digests) readKeys(query Query, keys []Key, isCluster bool) error {
	var commands [][]string
	add := func(command ...string) (index int) {
		if isCluster && command[0] != "SELECT" {
			commands = append(commands, []string{"ASKING"}) // the node may be importing the key's slot
		}
		commands = append(commands, command)
		return len(commands) - 1
	}
	type indexes struct{ selected, dump, expiry int }
	at := make([]indexes, len(keys))
	selected := 0
	for i, key := range keys {
		if i == 0 || key.DB != keys[i-1].DB {
			selected = add("SELECT", strconv.Itoa(key.DB))
		}
		at[i] = indexes{selected, add("DUMP", key.Name), add("PEXPIRETIME", key.Name)}
	}
	add("SELECT", "0")
	replies, err := query(commands...)
	if err != nil {
		return err
	}
	for i, key := range keys {
		dump, expiry := replies[at[i].dump], replies[at[i].expiry]
		if replies[at[i].selected].Err() != nil || dump.Null || isRedirect(dump) {
			continue
		}
		if err := dump.Err(); err != nil {
			return err
		}
		value, err := rdb.DecodeDump([]byte(dump.Text))
		if err != nil {
			return err
		}
		d.Add(key, value, expiry.Int)
	}
	return nil
}

func isRedirect(reply resp.Value) bool {
	kind, _, _ := strings.Cut(reply.Text, " ")
	return reply.Err() != nil && (kind == "MOVED" || kind == "ASK")
}
