package command

import "maps"

// docChangedIn is short for the sentences of a command that one later release changed.
func docChangedIn(release, what string) commandDoc {
	return commandDoc{laterHistory: map[string]string{release: what}}
}

// newerDocs has the commands that came after Redis 7.0, and changedDocs.
func newerDocs() map[string]commandDoc {
	const fields = "for N fields named."
	all := map[string]commandDoc{
		"hexpire":      {summary: "Lets fields of a hash expire after so many seconds.", complexityNote: fields},
		"hexpireat":    {summary: "Lets fields of a hash expire at a Unix time in seconds.", complexityNote: fields},
		"hexpiretime":  {summary: "Returns when fields of a hash expire, as Unix times in seconds.", complexityNote: fields},
		"hpersist":     {summary: "Removes the expiry from fields of a hash.", complexityNote: fields},
		"hpexpire":     {summary: "Lets fields of a hash expire after so many milliseconds.", complexityNote: fields},
		"hpexpireat":   {summary: "Lets fields of a hash expire at a Unix time in milliseconds.", complexityNote: fields},
		"hpexpiretime": {summary: "Returns when fields of a hash expire, as Unix times in milliseconds.", complexityNote: fields},
		"hpttl":        {summary: "Returns how many milliseconds fields of a hash have left.", complexityNote: fields},
		"httl":         {summary: "Returns how many seconds fields of a hash have left.", complexityNote: fields},
		"waitaof":      {summary: "Waits until this connection's writes are on the disk of this server, of replicas, or both."},

		"client|capa":        {summary: "Says what the client can handle: with REDIRECT, a replica sends it to its master.", helpSyntax: "CAPA <option> [options...]"},
		"client|no-touch":    {summary: "Keeps this connection's commands from counting as a use of their keys.", helpSyntax: "NO-TOUCH (ON|OFF)"},
		"client|setinfo":     {summary: "Stores the name or version of the client's library.", helpSyntax: "SETINFO <option> <value>"},
		"cluster|myshardid":  {summary: "Returns the ID of the shard that this node belongs to.", helpSyntax: "MYSHARDID"},
		"cluster|slot-stats": {summary: "Returns figures for each slot of this shard, such as its number of keys.", complexityNote: "for N slots.", helpSyntax: "SLOT-STATS"},
		"script|show":        {summary: "Returns the text of a loaded script.", helpSyntax: "SHOW <sha1>"},

		"cluster|cancelslotmigrations": {summary: "Cancels the atomic migrations that move slots away from this node.", complexityNote: "for N migrations.", helpSyntax: "CANCELSLOTMIGRATIONS ALL"},
		"cluster|flushslot":            {summary: "Deletes all keys in a slot.", complexityNote: "for N keys in the slot.", helpSyntax: "FLUSHSLOT <slot> [ASYNC|SYNC]"},
		"cluster|getslotmigrations":    {summary: "Lists this node's running and recent atomic migrations.", complexityNote: "for N migrations.", helpSyntax: "GETSLOTMIGRATIONS"},
		"cluster|migrateslots":         {summary: "Starts to move slots to other masters atomically, with all their keys.", complexityNote: "for N slots.", helpSyntax: "MIGRATESLOTS SLOTSRANGE <start> <end> [<start> <end> ...] NODE <node-id> [SLOTSRANGE ...]"},
		"cluster|syncslots":            {summary: "Carries the steps of an atomic migration; for the servers' own use.", complexityNote: "That of the step.", helpSyntax: "SYNCSLOTS <step> [<arg> ...]"},

		"sentinel|get-primary-addr-by-name": {summary: "Valkey's name for GET-MASTER-ADDR-BY-NAME.", helpSyntax: "GET-PRIMARY-ADDR-BY-NAME <name>"},
		"sentinel|is-primary-down-by-addr":  {summary: "Valkey's name for IS-MASTER-DOWN-BY-ADDR.", helpSyntax: "IS-PRIMARY-DOWN-BY-ADDR <ip> <port> <epoch> <runid>"},
		"sentinel|primaries":                {summary: "Valkey's name for MASTERS.", complexityNote: "for N masters.", helpSyntax: "PRIMARIES"},
		"sentinel|primary":                  {summary: "Valkey's name for MASTER.", helpSyntax: "PRIMARY <name>"},
	}
	maps.Copy(all, changedDocs())
	return all
}

// changedDocs has what later releases add to the sentences of older commands.
func changedDocs() map[string]commandDoc {
	geo := commandDoc{laterHistory: map[string]string{"6.2.0": "`ANY` after `COUNT`.", "7.0.0": "Units in upper case too."}}
	count := docChangedIn("8.8.0", "`AGGREGATE COUNT` adds up the weights of the sets that have a member.")
	polygon := docChangedIn("9.0.0", "`BYPOLYGON` searches within a polygon.")
	databases := docChangedIn("9.1.0", "Rules for databases.")
	const filters = "More filters, and their opposites with `NOT-`."
	return map[string]commandDoc{
		"acl|log":              docChangedIn("7.2.0", "Each entry has an ID, and the times when it was made and last updated."),
		"bitcount":             docChangedIn("8.0.0", "The end may be left out."),
		"client|kill":          {laterHistory: map[string]string{"7.4.0": "The filter `MAXAGE`.", "8.0.0": "The filter `MAXAGE`, and `primary` as a type.", "8.1.0": "Several IDs.", "9.0.0": filters}},
		"client|list":          {laterHistory: map[string]string{"7.2.0": "New fields: `lib-name` and `lib-ver`.", "7.4.0": "New field: `watch`.", "8.0.0": "Redis adds the field `io-thread`, Valkey `primary` as a type.", "8.1.0": "The filters of `CLIENT KILL`.", "9.0.0": filters}},
		"cluster|setslot":      docChangedIn("8.0.0", "Waits for the replicas, at most as long as `TIMEOUT` says."),
		"georadius_ro":         geo,
		"georadiusbymember":    geo,
		"georadiusbymember_ro": geo,
		"sentinel|config":      {complexityNote: "for N parameters.", laterHistory: map[string]string{"7.2.0": "Several parameters in one call."}},
		"xinfo|consumers":      docChangedIn("7.2.0", "`inactive` counts from the last success, `idle` from the last attempt."),
		"zrank":                docChangedIn("7.2.0", "`WITHSCORE` adds the score."),
		"zrevrank":             docChangedIn("7.2.0", "`WITHSCORE` adds the score."),
		"zscan":                docChangedIn("8.0.0", "`NOSCORES` leaves the scores out."),

		"acl|getuser":                   databases,
		"acl|setuser":                   databases,
		"bgsave":                        docChangedIn("8.1.0", "`CANCEL` stops a running save."),
		"cluster|count-failure-reports": docChangedIn("9.0.0", "Reports about a node that has already failed don't count."),
		"cluster|replicate":             docChangedIn("9.0.0", "`NO ONE` turns a replica into an empty master."),
		"cluster|shards":                docChangedIn("9.1.0", "The shard's `id`, and each node's `availability-zone`."),
		"cluster|slots":                 docChangedIn("9.1.0", "Each node's `availability-zone`."),
		"geosearch":                     polygon,
		"geosearchstore":                polygon,
		"hello":                         docChangedIn("8.1.0", "The field `availability_zone`, if the server has one."),
		"sentinel|failover":             docChangedIn("9.0.0", "`COORDINATED` lets the master hand over without losing writes."),
		"shutdown":                      docChangedIn("9.0.0", "The options `SAFE` and `FAILOVER`."),
		"zinter":                        count,
		"zinterstore":                   count,
		"zunion":                        count,
		"zunionstore":                   count,
		"xinfo|stream": {laterHistory: map[string]string{
			"7.2.0": "`active-time` is that of the last success, `seen-time` that of the last attempt.",
			"8.6.0": "Six fields about idempotent producers.",
			"8.8.0": "With `FULL`, each group has a `nacked-count`.",
		}},

		"cluster|replicas":                 {complexityNote: "for N replicas."},
		"cluster|slaves":                   {complexityNote: "for N replicas."},
		"psetex":                           {replacedBy: "`SET` with `PX`"},
		"quit":                             {replacedBy: "closing the connection"},
		"setex":                            {replacedBy: "`SET` with `EX`"},
		"setnx":                            {replacedBy: "`SET` with `NX`"},
		"sentinel|get-master-addr-by-name": {replacedBy: "`SENTINEL GET-PRIMARY-ADDR-BY-NAME`"},
		"sentinel|is-master-down-by-addr":  {replacedBy: "`SENTINEL IS-PRIMARY-DOWN-BY-ADDR`"},
		"sentinel|master":                  {replacedBy: "`SENTINEL PRIMARY`"},
		"sentinel|masters":                 {replacedBy: "`SENTINEL PRIMARIES`"},
	}
}
