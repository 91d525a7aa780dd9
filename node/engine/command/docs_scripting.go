package command

// flushModeHelp explains two options of HELP.
var flushModeHelp = []string{
	"* ASYNC: free the memory in the background",
	"* SYNC: free it before the reply",
	"Without either, lazyfree-lazy-user-flush decides.",
}

func scriptingDocs() map[string]commandDoc {
	return map[string]commandDoc{
		"eval":       {summary: "Runs a Lua script; no other command runs before it ends.", complexityNote: "That of the script.", keyNotes: []string{"A script may read and write its keys."}},
		"eval_ro":    {summary: "Runs a Lua script that must not write; replicas allow it.", complexityNote: "That of the script.", keyNotes: []string{"A script may read its keys."}},
		"evalsha":    {summary: "Runs a script that the server has already, named by its SHA-1 digest.", complexityNote: "That of the script."},
		"evalsha_ro": {summary: "Like EVALSHA for a script that must not write; replicas allow it.", complexityNote: "That of the script."},
		"fcall":      {summary: "Calls a function of a library that has been loaded.", complexityNote: "That of the function.", keyNotes: []string{"A function may read and write its keys."}},
		"fcall_ro":   {summary: "Calls a function that must not write; replicas allow it.", complexityNote: "That of the function.", keyNotes: []string{"A function may read its keys."}},
		"function":   {summary: "Loads, lists and deletes libraries of functions.", complexityNote: dependsOnSubcommand},
		"script":     {summary: "Controls Lua scripts and the cache that keeps them.", complexityNote: dependsOnSubcommand},

		"function|delete": {summary: "Deletes a library and its functions."},
		"function|dump":   {summary: "Returns all libraries in one serialized string, for FUNCTION RESTORE.", complexityNote: "for N functions."},
		"function|flush":  {summary: "Deletes every library.", complexityNote: "for N functions.", extraHelpLines: flushModeHelp},
		"function|kill":   {summary: "Stops the function that is running, unless it has written something."},
		"function|list":   {summary: "Lists the libraries with their engine and functions; WITHCODE adds the code.", complexityNote: "for N functions."},
		"function|load":   {summary: "Adds a library: its code names the engine and the library in the first line.", complexityNote: "plus the time to compile the code."},
		"function|restore": {
			summary:        "Loads the libraries of a FUNCTION DUMP.",
			complexityNote: "for N functions.",
			extraHelpLines: []string{
				"* APPEND: fail if one of them exists (default)",
				"* REPLACE: overwrite those that exist",
				"* FLUSH: delete every library before",
			},
		},
		"function|stats": {summary: "Returns the function that is running, with its time, and what each engine has loaded."},

		"script|debug":  {summary: "Starts or ends debugging of this connection's scripts; SYNC keeps what they write."},
		"script|exists": {summary: "Reports for each SHA-1 digest whether the server has that script.", complexityNote: "for N digests."},
		"script|flush": {
			summary:        "Deletes every script from the cache.",
			complexityNote: "for N scripts.",
			history:        []string{"`ASYNC` and `SYNC` say when the memory is freed."},
			extraHelpLines: flushModeHelp,
		},
		"script|kill": {summary: "Stops the script that is running, unless it has written something."},
		"script|load": {summary: "Stores a script for EVALSHA and returns its SHA-1 digest.", complexityNote: "for a script of N bytes."},
	}
}
