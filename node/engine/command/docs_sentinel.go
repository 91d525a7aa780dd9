package command

func sentinelDocs() map[string]commandDoc {
	return map[string]commandDoc{
		"sentinel": {summary: "Shows and changes which masters Sentinel monitors and what it knows of them.", complexityNote: dependsOnSubcommand},

		"sentinel|ckquorum":                {summary: "Reports whether enough sentinels are reachable to agree on a failover and to vote for it."},
		"sentinel|config":                  {summary: "Returns or sets parameters that hold for this sentinel and not for one master."},
		"sentinel|debug":                   {summary: "Returns or sets the periods and timeouts of this sentinel, in milliseconds.", complexityNote: "for N parameters."},
		"sentinel|failover":                {summary: "Starts a failover now, even if the master works and no other sentinel agrees."},
		"sentinel|flushconfig":             {summary: "Writes the sentinel's file again, for example after it was lost."},
		"sentinel|get-master-addr-by-name": {summary: "Returns the address of the current master with this name; clients ask for it."},
		"sentinel|info-cache":              {summary: "Returns the INFO that each monitored server has sent last, and how old it is.", complexityNote: "for N servers."},
		"sentinel|is-master-down-by-addr":  {summary: "Returns whether this sentinel considers a master down, and its vote; other sentinels ask for it."},
		"sentinel|master":                  {summary: "Returns what this sentinel knows of one master."},
		"sentinel|masters":                 {summary: "Returns what this sentinel knows of each of its masters.", complexityNote: "for N masters."},
		"sentinel|monitor":                 {summary: "Adds a master: its name, its address, and how many sentinels must agree that it is down."},
		"sentinel|myid":                    {summary: "Returns this sentinel's own ID."},
		"sentinel|pending-scripts":         {summary: "Lists the scripts that run or wait to be run, with their arguments."},
		"sentinel|remove":                  {summary: "Removes a master; this sentinel does not monitor it any more."},
		"sentinel|replicas":                {summary: "Returns what this sentinel knows of the replicas of a master.", complexityNote: "for N replicas."},
		"sentinel|reset":                   {summary: "Forgets replicas, sentinels and failovers of the masters with matching names, and finds them anew.", complexityNote: "for N masters."},
		"sentinel|sentinels":               {summary: "Returns what this sentinel knows of the others that monitor a master.", complexityNote: "for N sentinels."},
		"sentinel|set":                     {summary: "Sets options of one master, such as its quorum, timeouts and password."},
		"sentinel|simulate-failure":        {summary: "Makes this sentinel exit in the middle of its next failover, for tests."},
		"sentinel|slaves":                  {summary: "The old name of SENTINEL REPLICAS.", complexityNote: "for N replicas.", replacedBy: "`SENTINEL REPLICAS`"},
	}
}
