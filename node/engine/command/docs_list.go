package command

func listDocs() map[string]commandDoc {
	return map[string]commandDoc{
		"blmove": {summary: "Like LMOVE, and waits while the source is empty."},
		"blmpop": {summary: "Like LMPOP, and waits while all the lists are empty.", complexityNote: "for N keys and M elements returned."},
		"blpop": {
			summary:        "Pops the first element of the first list that has one; waits while all are empty.",
			complexityNote: "for N keys.",
			history:        []string{"The timeout may have decimals."},
		},
		"brpop": {
			summary:        "Pops the last element of the first list that has one; waits while all are empty.",
			complexityNote: "for N keys.",
			history:        []string{"The timeout may have decimals."},
		},
		"brpoplpush": {
			summary:    "Like RPOPLPUSH, and waits while the source is empty.",
			history:    []string{"The timeout may have decimals."},
			replacedBy: "`BLMOVE source destination RIGHT LEFT timeout`",
		},
		"lindex":  {summary: "Returns the element at an index: 0 is the first, -1 the last.", complexityNote: "for N elements between it and the nearer end."},
		"linsert": {summary: "Inserts an element before or after the first one that equals a given value.", complexityNote: "for N elements in front of that one."},
		"llen":    {summary: "Returns how many elements a list has."},
		"lmove":   {summary: "Moves the first or last element of a list to either end of another."},
		"lmpop":   {summary: "Pops elements from the first list that has any.", complexityNote: "for N keys and M elements returned."},
		"lpop": {
			summary:        "Removes the first elements of a list and returns them.",
			complexityNote: "for N elements returned.",
			history:        []string{"`count` pops several elements."},
		},
		"lpos": {summary: "Returns at which indexes a list has a given value.", complexityNote: "for N elements compared."},
		"lpush": {
			summary:        "Inserts elements at the start of a list, one after the other: the last one comes first.",
			complexityNote: "for each element.",
			history:        []string{"Several elements in one call."},
		},
		"lpushx": {
			summary:        "Like LPUSH, but does nothing without a list.",
			complexityNote: "for each element.",
			history:        []string{"Several elements in one call."},
		},
		"lrange": {summary: "Returns the elements from one index to another, both included.", complexityNote: "for N elements returned that begin S elements from the nearer end."},
		"lrem":   {summary: "Removes elements that equal a value: all, or some counted from either end.", complexityNote: "for a list of N elements of which M are removed."},
		"lset":   {summary: "Replaces the element at an index.", complexityNote: "for N elements between it and the nearer end."},
		"ltrim":  {summary: "Keeps the elements from one index to another and removes all others.", complexityNote: "for N elements removed."},
		"rpop": {
			summary:        "Removes the last elements of a list and returns them.",
			complexityNote: "for N elements returned.",
			history:        []string{"`count` pops several elements."},
		},
		"rpoplpush": {summary: "Moves the last element of a list to the start of another.", replacedBy: "`LMOVE source destination RIGHT LEFT`"},
		"rpush": {
			summary:        "Appends elements to the end of a list.",
			complexityNote: "for each element.",
			history:        []string{"Several elements in one call."},
		},
		"rpushx": {
			summary:        "Like RPUSH, but does nothing without a list.",
			complexityNote: "for each element.",
			history:        []string{"Several elements in one call."},
		},
	}
}
