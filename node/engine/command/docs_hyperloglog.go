package command

func hyperloglogDocs() map[string]commandDoc {
	return map[string]commandDoc{
		"pfadd": {summary: "Adds elements to a HyperLogLog, which estimates how many different ones there were.", complexityNote: "for each element."},
		"pfcount": {
			summary:        "Estimates how many different elements were added to one or more HyperLogLogs.",
			complexityNote: "for one key; O(N) for N keys, and then much slower.",
			keyNotes:       []string{"The command may cache its estimate in the key."},
		},
		"pfdebug":    {summary: "Shows or changes how a HyperLogLog is stored, for tests of the server.", complexityNote: "That of the sub-command."},
		"pfmerge":    {summary: "Combines several HyperLogLogs: the result counts what was added to any of them.", complexityNote: "for N HyperLogLogs, each of them slow."},
		"pfselftest": {summary: "Tests the server's own HyperLogLog code.", complexityNote: "Always the same, whatever the data."},
	}
}
