package command

func connectionDocs() map[string]commandDoc {
	return map[string]commandDoc{
		"auth": {
			summary:        "Logs the connection in, with a password or with a user name and a password.",
			complexityNote: "for N passwords that the user has.",
			history:        []string{"A user name may precede the password."},
		},
		"client": {summary: "Shows, names, pauses and closes client connections.", complexityNote: dependsOnSubcommand},
		"echo":   {summary: "Returns its argument."},
		"hello": {
			summary: "Chooses RESP2 or RESP3, may log in and name the connection, and describes the server.",
			history: []string{"Without a version it changes nothing and describes the server."},
		},
		"ping":   {summary: "Returns PONG or its argument, which shows that the server responds."},
		"quit":   {summary: "Closes the connection once the replies have been sent."},
		"reset":  {summary: "Makes the connection like a new one: logged out, in database 0, without name or transaction."},
		"select": {summary: "Chooses the database for this connection's commands."},

		"client|caching":  {summary: "Tracks the keys of the next command (YES, after OPTIN) or does not (NO, after OPTOUT)."},
		"client|getname":  {summary: "Returns the name given with SETNAME, or nil."},
		"client|getredir": {summary: "Returns which client gets this one's invalidations: its ID, 0 for itself, -1 without tracking."},
		"client|id":       {summary: "Returns the connection's ID; later connections have higher ones."},
		"client|info":     {summary: "Returns the line that CLIENT LIST has for this connection."},
		"client|kill": {
			summary:        "Closes the connection from an address, or the connections that match all options.",
			complexityNote: "for N connections.",
			history: []string{
				"Options with values, instead of an address alone.", "`ID` selects by client ID.", "`TYPE master` selects the connection to the master.",
				"`TYPE replica` is the new name of `TYPE slave`, which still works.", "`LADDR` selects by the server's address.",
			},
			extraHelpLines: []string{
				"* ID <client-id>",
				"* ADDR <ip:port>: the client's address",
				"* LADDR <ip:port>: the server's address that it connected to",
				"* TYPE (NORMAL|MASTER|REPLICA|PUBSUB)",
				"* USER <username>",
				"* SKIPME (YES|NO): whether this connection stays open (default: yes)",
			},
		},
		"client|list": {
			summary:        "Lists the connections, a line of fields for each.",
			complexityNote: "for N connections.",
			history: []string{
				"New field: `id`.", "`TYPE` selects by type.", "New field: `user`.",
				"`ID` selects by client ID. New fields: `argv-mem`, `tot-mem`, `laddr`, `redir`.",
				"New fields: `resp`, `multi-mem`, `rbs`, `rbp`.", "New field: `ssub`.",
			},
			extraHelpLines: []string{"* TYPE (NORMAL|MASTER|REPLICA|PUBSUB)", "* ID <client-id> [<client-id> ...]"},
		},
		"client|no-evict": {summary: "Keeps the connection open (ON) when maxmemory-clients makes the server close some."},
		"client|pause": {
			summary: "Makes clients wait for some milliseconds: with all commands, or only with writes.",
			history: []string{"With `WRITE`, commands that only read still run."},
		},
		"client|reply":        {summary: "Turns the replies to this connection off and on; SKIP drops the next one."},
		"client|setname":      {summary: "Names the connection; an empty name removes it. CLIENT LIST shows names."},
		"client|tracking":     {summary: "Notifies the client when keys that it has read change, so that it can cache them.", complexityNote: "unless PREFIX is used, where prefixes are compared."},
		"client|trackinginfo": {summary: "Returns how the connection uses tracking: options, redirection, prefixes."},
		"client|unblock":      {summary: "Wakes a client from a blocking command, as its timeout would or with an error.", complexityNote: "for N connections."},
		"client|unpause":      {summary: "Ends CLIENT PAUSE: the clients continue at once.", complexityNote: "for N paused clients."},
	}
}
