package command

func transactionsDocs() map[string]commandDoc {
	return map[string]commandDoc{
		"discard": {summary: "Ends the transaction and runs none of its commands.", complexityNote: "for N queued commands."},
		"exec":    {summary: "Runs the queued commands without a break; returns nil if a watched key has changed.", complexityNote: "That of the queued commands."},
		"multi":   {summary: "Begins a transaction: the server queues the commands that follow until EXEC."},
		"unwatch": {summary: "Ends WATCH for all keys: their changes no longer stop EXEC."},
		"watch":   {summary: "Makes the next EXEC do nothing if one of these keys changes before it.", complexityNote: "for each key."},
	}
}
