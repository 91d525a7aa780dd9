package command

func genericDocs() map[string]commandDoc {
	return map[string]commandDoc{
		"copy": {summary: "Copies the value of a key to another key, in any database.", complexityNote: "for a collection of N elements, O(1) for a string."},
		"del":  {summary: "Deletes keys and returns how many of them existed.", complexityNote: "for N strings; a collection costs O(M) for its M elements."},
		"dump": {summary: "Returns a value in the serialized form that RESTORE reads.", complexityNote: "to find the key, O(N*M) to serialize N parts of M bytes."},
		"exists": {
			summary:        "Counts how many of the keys exist; a key given twice counts twice.",
			complexityNote: "for N keys.",
			history:        []string{"Several keys in one call."},
		},
		"expire": {
			summary: "Makes a key expire after some seconds.",
			history: []string{"`NX`, `XX`, `GT` and `LT` make that depend on the expiry the key has."},
		},
		"expireat": {
			summary: "Makes a key expire at a Unix time in seconds.",
			history: []string{"`NX`, `XX`, `GT` and `LT` make that depend on the expiry the key has."},
		},
		"expiretime": {summary: "Returns the Unix time in seconds at which a key expires; -1 for never, -2 without the key."},
		"keys":       {summary: "Returns all keys that match a pattern. It blocks a large server: use SCAN there.", complexityNote: "for N keys in the database."},
		"migrate": {
			summary:        "Moves keys to another server: copies them there, then deletes them here.",
			complexityNote: "for N bytes sent, beside DUMP and DEL here and RESTORE there.",
			history: []string{
				"`COPY` keeps the keys here, `REPLACE` overwrites them there.", "`KEYS` moves several keys.",
				"`AUTH` logs in with a password.", "`AUTH2` logs in with a user name as well.",
			},
		},
		"move":    {summary: "Moves a key to another database unless it exists there."},
		"object":  {summary: "Shows how the server keeps a value.", complexityNote: dependsOnSubcommand},
		"persist": {summary: "Removes the expiry of a key: it stays until it is deleted."},
		"pexpire": {
			summary: "Makes a key expire after some milliseconds.",
			history: []string{"`NX`, `XX`, `GT` and `LT` make that depend on the expiry the key has."},
		},
		"pexpireat": {
			summary: "Makes a key expire at a Unix time in milliseconds.",
			history: []string{"`NX`, `XX`, `GT` and `LT` make that depend on the expiry the key has."},
		},
		"pexpiretime": {summary: "Like EXPIRETIME, in milliseconds."},
		"pttl":        {summary: "Like TTL, in milliseconds.", history: []string{"-2 stands for a key that does not exist."}},
		"randomkey":   {summary: "Picks a key at random and returns it."},
		"rename":      {summary: "Renames a key; a key that has the new name is lost."},
		"renamenx": {
			summary: "Renames a key unless the new name is in use.",
			history: []string{"Renaming a key to its own name is no error any more."},
		},
		"restore": {
			summary:        "Creates a key with the value that DUMP has serialized.",
			complexityNote: "to create the key, O(N*M) to build a value of N parts of M bytes, O(N*M*log(N)) for a sorted set.",
			history: []string{
				"`REPLACE` overwrites a key that exists.", "With `ABSTTL` the expiry is a Unix time.",
				"`IDLETIME` and `FREQ` tell how the key has been used, for eviction.",
			},
		},
		"scan": {
			summary:        "Returns some of the keys and a cursor for the next call; cursor 0 ends the iteration.",
			complexityNote: "for a call, O(N) until all N keys have been seen.",
			history:        []string{"`TYPE` selects keys by type."},
		},
		"sort": {
			summary:        "Puts the elements of a collection in order, and returns or stores them.",
			complexityNote: "for N elements of which M are returned; O(N) when BY turns sorting off.",
			keyNotes:       []string{"", "`BY` and `GET` build names of keys from the elements.", "`STORE` may stand anywhere after the key."},
		},
		"sort_ro": {
			summary:        "Like SORT without STORE; replicas allow it.",
			complexityNote: "for N elements of which M are returned; O(N) when BY turns sorting off.",
			keyNotes:       []string{"", "`BY` and `GET` build names of keys from the elements."},
		},
		"touch":  {summary: "Makes keys count as used now, and returns how many of them exist.", complexityNote: "for N keys."},
		"ttl":    {summary: "Returns the seconds until a key expires; -1 for never, -2 without the key.", history: []string{"-2 stands for a key that does not exist."}},
		"type":   {summary: "Returns what a key holds: string, list, set, zset, hash, stream, or none."},
		"unlink": {summary: "Like DEL, but the memory is freed in the background.", complexityNote: "for each key, O(N) in the background for a value of N parts."},
		"wait":   {summary: "Waits until enough replicas have received this connection's writes, or for a timeout."},

		"object|encoding": {summary: "Returns the encoding in memory, such as int, listpack or skiplist."},
		"object|freq":     {summary: "Returns how often a key is used, as a logarithm; only with an LFU maxmemory-policy."},
		"object|idletime": {summary: "Returns how many seconds a key has been idle; not with an LFU maxmemory-policy."},
		"object|refcount": {summary: "Returns how many places in the server share the value."},
	}
}
