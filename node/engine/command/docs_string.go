package command

func stringDocs() map[string]commandDoc {
	return map[string]commandDoc{
		"append": {
			summary:        "Appends to a string and returns its new length; a missing key counts as empty.",
			complexityNote: "on average: a string that grows gets room for more.",
		},
		"decr":        {summary: "Subtracts 1 from the number in a key and returns the result."},
		"decrby":      {summary: "Subtracts an integer from the number in a key and returns the result."},
		"delex":       {summary: "Deletes a key; options make that depend on its string or on the string's digest.", complexityNote: "for a string of N bytes."},
		"delifeq":     {summary: "Deletes a key if it holds a given string, for example to release a lock."},
		"digest":      {summary: "Returns the XXH3 hash of the string at a key, for `IFDEQ` and `IFDNE`.", complexityNote: "for a string of N bytes."},
		"get":         {summary: "Returns the string at a key, or nil without one."},
		"getdel":      {summary: "Returns the string at a key and deletes the key."},
		"getex":       {summary: "Returns the string at a key and sets or removes its expiry.", keyNotes: []string{"Changing the expiry is a write."}},
		"getrange":    {summary: "Returns the bytes of a string from one index to another.", complexityNote: "for N bytes returned."},
		"getset":      {summary: "Sets a key and returns the string it had.", replacedBy: "`SET key value GET`"},
		"incr":        {summary: "Adds 1 to the number in a key; a missing key counts as 0."},
		"incrby":      {summary: "Adds an integer to the number in a key; a missing key counts as 0."},
		"incrbyfloat": {summary: "Adds a decimal number to the number in a key; a missing key counts as 0."},
		"lcs":         {summary: "Compares two strings and returns the longest sequence of bytes that both have, gaps allowed.", complexityNote: "for strings of N and M bytes."},
		"mget":        {summary: "Returns the strings at several keys, nil for each that is missing.", complexityNote: "for N keys."},
		"mset":        {summary: "Sets several keys in one step.", complexityNote: "for N keys."},
		"msetex":      {summary: "Sets several keys in one step; options add a condition and one expiry for all.", complexityNote: "for N keys."},
		"msetnx":      {summary: "Sets several keys, or none of them if one exists already.", complexityNote: "for N keys."},
		"psetex":      {summary: "Like SETEX, with the time in milliseconds."},
		"set": {
			summary: "Sets a key to a string, whatever it held; options add a condition and an expiry.",
			history: []string{
				"`EX` and `PX` add an expiry, `NX` and `XX` a condition.", "`KEEPTTL` keeps the expiry the key has.",
				"`GET` returns the old string; `EXAT` and `PXAT` take Unix times.", "`GET` works together with `NX`.",
			},
			laterHistory: map[string]string{"8.1.0": "`IFEQ` compares the old string.", "8.4.0": "`IFEQ` and `IFNE` compare the old string, `IFDEQ` and `IFDNE` its digest."},
			keyNotes:     []string{"It reads the key only if an option needs the old string, as `GET` does."},
		},
		"setex":    {summary: "Sets a key to a string that expires after some seconds."},
		"setnx":    {summary: "Sets a key to a string unless the key exists."},
		"setrange": {summary: "Overwrites a string from an offset on; a gap is filled with zero bytes.", complexityNote: "for a short value, O(M) for one of M bytes."},
		"strlen":   {summary: "Returns how many bytes the string at a key has."},
		"substr":   {summary: "The old name of GETRANGE.", complexityNote: "for N bytes returned.", replacedBy: "`GETRANGE`"},
	}
}
