package command

// changed is short for the sentences of a command that one later release changed.
func changed(release, what string) sentences {
	return sentences{later: map[string]string{release: what}}
}

// laterSentences has the commands that came after Redis 7.0, and what later releases add to the sentences of older ones.
func laterSentences() map[string]sentences {
	const fields = "for N fields named."
	geo := sentences{later: map[string]string{"6.2.0": "`ANY` after `COUNT`.", "7.0.0": "Units in upper case too."}}
	return map[string]sentences{
		"hexpire":      {summary: "Lets fields of a hash expire after so many seconds.", cost: fields},
		"hexpireat":    {summary: "Lets fields of a hash expire at a Unix time in seconds.", cost: fields},
		"hexpiretime":  {summary: "Returns when fields of a hash expire, as Unix times in seconds.", cost: fields},
		"hpersist":     {summary: "Removes the expiry from fields of a hash.", cost: fields},
		"hpexpire":     {summary: "Lets fields of a hash expire after so many milliseconds.", cost: fields},
		"hpexpireat":   {summary: "Lets fields of a hash expire at a Unix time in milliseconds.", cost: fields},
		"hpexpiretime": {summary: "Returns when fields of a hash expire, as Unix times in milliseconds.", cost: fields},
		"hpttl":        {summary: "Returns how many milliseconds fields of a hash have left.", cost: fields},
		"httl":         {summary: "Returns how many seconds fields of a hash have left.", cost: fields},
		"waitaof":      {summary: "Waits until this connection's writes are on the disk of this server, of replicas, or both."},

		"client|capa":        {summary: "Says what the client can handle: with REDIRECT, a replica sends it to its master.", form: "CAPA <option> [options...]"},
		"client|no-touch":    {summary: "Keeps this connection's commands from counting as a use of their keys.", form: "NO-TOUCH (ON|OFF)"},
		"client|setinfo":     {summary: "Stores the name or version of the client's library.", form: "SETINFO <option> <value>"},
		"cluster|myshardid":  {summary: "Returns the ID of the shard that this node belongs to.", form: "MYSHARDID"},
		"cluster|slot-stats": {summary: "Returns figures for each slot of this shard, such as its number of keys.", cost: "for N slots.", form: "SLOT-STATS"},
		"script|show":        {summary: "Returns the text of a loaded script.", form: "SHOW <sha1>"},

		"sentinel|get-primary-addr-by-name": {summary: "Valkey's name for GET-MASTER-ADDR-BY-NAME.", form: "GET-PRIMARY-ADDR-BY-NAME <name>"},
		"sentinel|is-primary-down-by-addr":  {summary: "Valkey's name for IS-MASTER-DOWN-BY-ADDR.", form: "IS-PRIMARY-DOWN-BY-ADDR <ip> <port> <epoch> <runid>"},
		"sentinel|primaries":                {summary: "Valkey's name for MASTERS.", cost: "for N masters.", form: "PRIMARIES"},
		"sentinel|primary":                  {summary: "Valkey's name for MASTER.", form: "PRIMARY <name>"},

		"acl|log":              changed("7.2.0", "Each entry has an ID, and the times when it was made and last updated."),
		"bitcount":             changed("8.0.0", "The end may be left out."),
		"client|kill":          {later: map[string]string{"7.4.0": "The filter `MAXAGE`.", "8.0.0": "The filter `MAXAGE`, and `primary` as a type."}},
		"client|list":          changed("8.0.0", "`primary` as a type."),
		"cluster|setslot":      changed("8.0.0", "Waits for the replicas, at most as long as `TIMEOUT` says."),
		"georadius_ro":         geo,
		"georadiusbymember":    geo,
		"georadiusbymember_ro": geo,
		"sentinel|config":      {cost: "for N parameters.", later: map[string]string{"7.2.0": "Several parameters in one call."}},
		"xinfo|consumers":      changed("7.2.0", "`inactive` counts from the last success, `idle` from the last attempt."),
		"xinfo|stream":         changed("7.2.0", "`active-time` is that of the last success, `seen-time` that of the last attempt."),
		"zrank":                changed("7.2.0", "`WITHSCORE` adds the score."),
		"zrevrank":             changed("7.2.0", "`WITHSCORE` adds the score."),
		"zscan":                changed("8.0.0", "`NOSCORES` leaves the scores out."),

		"cluster|replicas":                 {cost: "for N replicas."},
		"cluster|slaves":                   {cost: "for N replicas."},
		"psetex":                           {replaced: "`SET` with `PX`"},
		"quit":                             {replaced: "closing the connection"},
		"setex":                            {replaced: "`SET` with `EX`"},
		"setnx":                            {replaced: "`SET` with `NX`"},
		"sentinel|get-master-addr-by-name": {replaced: "`SENTINEL GET-PRIMARY-ADDR-BY-NAME`"},
		"sentinel|is-master-down-by-addr":  {replaced: "`SENTINEL IS-PRIMARY-DOWN-BY-ADDR`"},
		"sentinel|master":                  {replaced: "`SENTINEL PRIMARY`"},
		"sentinel|masters":                 {replaced: "`SENTINEL PRIMARIES`"},
	}
}
