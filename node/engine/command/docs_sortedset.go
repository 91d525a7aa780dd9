package command

func sortedSetDocs() map[string]commandDoc {
	return map[string]commandDoc{
		"bzmpop": {summary: "Like ZMPOP, and waits while all the sorted sets are empty.", complexityNote: "for K keys and M members popped out of N."},
		"bzpopmax": {
			summary:        "Pops the highest member of the first sorted set that has one; waits while all are empty.",
			complexityNote: "for N members in that set.",
			history:        []string{"The timeout may have decimals."},
		},
		"bzpopmin": {
			summary:        "Pops the lowest member of the first sorted set that has one; waits while all are empty.",
			complexityNote: "for N members in that set.",
			history:        []string{"The timeout may have decimals."},
		},
		"zadd": {
			summary:        "Adds members with their scores; a member that exists gets the new score.",
			complexityNote: "for each member, in a set of N.",
			history: []string{
				"Several members in one call.", "`NX` only adds, `XX` only changes, `CH` counts changes too, `INCR` adds to the score.",
				"`GT` and `LT` change a score only if the new one is higher or lower.",
			},
		},
		"zcard":       {summary: "Returns how many members a sorted set has."},
		"zcount":      {summary: "Counts the members with scores from min to max.", complexityNote: "for N members in the set."},
		"zdiff":       {summary: "Returns the members of the first sorted set that are in none of the others.", complexityNote: "at most, for L members in all the sets, N in the first and K in the result."},
		"zdiffstore":  {summary: "Like ZDIFF, but stores the result as a sorted set.", complexityNote: "at most, for L members in all the sets, N in the first and K in the result."},
		"zincrby":     {summary: "Adds a number to a member's score and returns the new score.", complexityNote: "for N members in the set."},
		"zinter":      {summary: "Returns the members that are in every one of the sorted sets; scores are added up.", complexityNote: "at most, for K sets of which the smallest has N members, and M members in the result."},
		"zintercard":  {summary: "Counts the members that are in every one of the sorted sets, up to a limit.", complexityNote: "at most, for K sets of which the smallest has N members."},
		"zinterstore": {summary: "Like ZINTER, but stores the result as a sorted set.", complexityNote: "at most, for K sets of which the smallest has N members, and M members in the result."},
		"zlexcount":   {summary: "Counts the members between two strings; all must have the same score.", complexityNote: "for N members in the set."},
		"zmpop":       {summary: "Pops the lowest or highest members of the first sorted set that has any.", complexityNote: "for K keys and M members popped out of N."},
		"zmscore":     {summary: "Returns the scores of several members, nil for each that is missing.", complexityNote: "for N members asked for."},
		"zpopmax":     {summary: "Pops the members with the highest scores.", complexityNote: "for M members popped out of N."},
		"zpopmin":     {summary: "Pops the members with the lowest scores.", complexityNote: "for M members popped out of N."},
		"zrandmember": {summary: "Picks members at random and returns them, with their scores if asked for.", complexityNote: "for N members returned."},
		"zrange": {
			summary:        "Returns a range of members: by rank, by score or in the order of their bytes.",
			complexityNote: "for M members returned out of N.",
			history:        []string{"`REV`, `BYSCORE`, `BYLEX` and `LIMIT` do what five other commands did."},
		},
		"zrangebylex": {
			summary:        "Returns the members between two strings; all must have the same score.",
			complexityNote: "for M members returned out of N.",
			replacedBy:     "`ZRANGE key min max BYLEX`",
		},
		"zrangebyscore": {
			summary:        "Returns the members with scores from min to max, lowest first.",
			complexityNote: "for M members returned out of N.",
			history:        []string{"`WITHSCORES` returns the scores too."},
			replacedBy:     "`ZRANGE key min max BYSCORE`",
		},
		"zrangestore": {summary: "Like ZRANGE, but stores the result as a sorted set.", complexityNote: "for M members stored out of N."},
		"zrank":       {summary: "Returns how many members come before a member: 0 for the lowest score.", complexityNote: "for N members in the set."},
		"zrem": {
			summary:        "Removes members from a sorted set and returns how many of them it had.",
			complexityNote: "for M members removed out of N.",
			history:        []string{"Several members in one call."},
		},
		"zremrangebylex":   {summary: "Removes the members between two strings; all must have the same score.", complexityNote: "for M members removed out of N."},
		"zremrangebyrank":  {summary: "Removes the members from one rank to another, both included.", complexityNote: "for M members removed out of N."},
		"zremrangebyscore": {summary: "Removes the members with scores from min to max.", complexityNote: "for M members removed out of N."},
		"zrevrange": {
			summary:        "Returns the members from one rank to another, counted from the highest score.",
			complexityNote: "for M members returned out of N.",
			replacedBy:     "`ZRANGE key start stop REV`",
		},
		"zrevrangebylex": {
			summary:        "Like ZRANGEBYLEX, in reverse order and with max before min.",
			complexityNote: "for M members returned out of N.",
			replacedBy:     "`ZRANGE key max min BYLEX REV`",
		},
		"zrevrangebyscore": {
			summary:        "Like ZRANGEBYSCORE, highest first and with max before min.",
			complexityNote: "for M members returned out of N.",
			history:        []string{"`(` before min or max leaves that score itself out."},
			replacedBy:     "`ZRANGE key max min BYSCORE REV`",
		},
		"zrevrank":    {summary: "Returns how many members come after a member: 0 for the highest score.", complexityNote: "for N members in the set."},
		"zscan":       {summary: "Like SCAN, over the members of a sorted set and their scores.", complexityNote: "for a call, O(N) until all N members have been seen."},
		"zscore":      {summary: "Returns the score of one member, or nil without it."},
		"zunion":      {summary: "Returns the members that are in any of the sorted sets; scores are added up.", complexityNote: "for N members in all the sets and M in the result."},
		"zunionstore": {summary: "Like ZUNION, but stores the result as a sorted set.", complexityNote: "for N members in all the sets and M in the result."},
	}
}
