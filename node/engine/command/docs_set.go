package command

func setDocs() map[string]commandDoc {
	return map[string]commandDoc{
		"sadd": {
			summary:        "Adds members to a set and returns how many of them are new.",
			complexityNote: "for each member.",
			history:        []string{"Several members in one call."},
		},
		"scard":       {summary: "Returns how many members a set has."},
		"sdiff":       {summary: "Returns the members of the first set that are in none of the others.", complexityNote: "for N members in all the sets."},
		"sdiffstore":  {summary: "Like SDIFF, but stores the result as a set.", complexityNote: "for N members in all the sets."},
		"sinter":      {summary: "Returns the members that are in every one of the sets.", complexityNote: "at most, for M sets of which the smallest has N members."},
		"sintercard":  {summary: "Counts the members that are in every one of the sets, up to a limit.", complexityNote: "at most, for M sets of which the smallest has N members."},
		"sinterstore": {summary: "Like SINTER, but stores the result as a set.", complexityNote: "at most, for M sets of which the smallest has N members."},
		"sismember":   {summary: "Reports whether a value is in a set."},
		"smembers":    {summary: "Returns every member of a set.", complexityNote: "for N members."},
		"smismember":  {summary: "Reports for each of several values whether it is in a set.", complexityNote: "for N values."},
		"smove":       {summary: "Takes a member out of one set and adds it to another, in one step."},
		"spop": {
			summary:        "Picks members at random, removes them and returns them.",
			complexityNote: "for one member, O(N) for N.",
			history:        []string{"`count` pops several members."},
		},
		"srandmember": {
			summary:        "Picks members at random and returns them; the set keeps them.",
			complexityNote: "for one member, O(N) for N.",
			history:        []string{"`count` returns several members."},
		},
		"srem": {
			summary:        "Removes members from a set and returns how many of them it had.",
			complexityNote: "for N members.",
			history:        []string{"Several members in one call."},
		},
		"sscan":       {summary: "Like SCAN, over the members of a set.", complexityNote: "for a call, O(N) until all N members have been seen."},
		"sunion":      {summary: "Returns the members that are in any of the sets.", complexityNote: "for N members in all the sets."},
		"sunionstore": {summary: "Like SUNION, but stores the result as a set.", complexityNote: "for N members in all the sets."},
	}
}
