package command

// docChangedIn is short for the sentences of a command that one later release changed.
func docChangedIn(release, what string) commandDoc {
	return commandDoc{laterHistory: map[string]string{release: what}}
}

// newerDocs has the commands that came after Redis 7.0, and what later releases add to the sentences of older ones.
func newerDocs() map[string]commandDoc {
	const fields = "for N fields named."
	geo := commandDoc{laterHistory: map[string]string{"6.2.0": "`ANY` after `COUNT`.", "7.0.0": "Units in upper case too."}}
	return map[string]commandDoc{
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

		"sentinel|get-primary-addr-by-name": {summary: "Valkey's name for GET-MASTER-ADDR-BY-NAME.", helpSyntax: "GET-PRIMARY-ADDR-BY-NAME <name>"},
		"sentinel|is-primary-down-by-addr":  {summary: "Valkey's name for IS-MASTER-DOWN-BY-ADDR.", helpSyntax: "IS-PRIMARY-DOWN-BY-ADDR <ip> <port> <epoch> <runid>"},
		"sentinel|primaries":                {summary: "Valkey's name for MASTERS.", complexityNote: "for N masters.", helpSyntax: "PRIMARIES"},
		"sentinel|primary":                  {summary: "Valkey's name for MASTER.", helpSyntax: "PRIMARY <name>"},

		"acl|log":              docChangedIn("7.2.0", "Each entry has an ID, and the times when it was made and last updated."),
		"bitcount":             docChangedIn("8.0.0", "The end may be left out."),
		"client|kill":          {laterHistory: map[string]string{"7.4.0": "The filter `MAXAGE`.", "8.0.0": "The filter `MAXAGE`, and `primary` as a type."}},
		"client|list":          docChangedIn("8.0.0", "`primary` as a type."),
		"cluster|setslot":      docChangedIn("8.0.0", "Waits for the replicas, at most as long as `TIMEOUT` says."),
		"georadius_ro":         geo,
		"georadiusbymember":    geo,
		"georadiusbymember_ro": geo,
		"sentinel|config":      {complexityNote: "for N parameters.", laterHistory: map[string]string{"7.2.0": "Several parameters in one call."}},
		"xinfo|consumers":      docChangedIn("7.2.0", "`inactive` counts from the last success, `idle` from the last attempt."),
		"xinfo|stream":         docChangedIn("7.2.0", "`active-time` is that of the last success, `seen-time` that of the last attempt."),
		"zrank":                docChangedIn("7.2.0", "`WITHSCORE` adds the score."),
		"zrevrank":             docChangedIn("7.2.0", "`WITHSCORE` adds the score."),
		"zscan":                docChangedIn("8.0.0", "`NOSCORES` leaves the scores out."),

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
