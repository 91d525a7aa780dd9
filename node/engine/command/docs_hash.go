package command

func hashDocs() map[string]commandDoc {
	return map[string]commandDoc{
		"hdel": {
			summary:        "Deletes fields of a hash and returns how many of them existed.",
			complexityNote: "for N fields.",
			history:        []string{"Several fields in one call."},
		},
		"hexists":      {summary: "Reports whether a hash has a field."},
		"hget":         {summary: "Returns the value of one field, or nil without it."},
		"hgetall":      {summary: "Returns every field of a hash with its value.", complexityNote: "for N fields."},
		"hgetdel":      {summary: "Returns the values of fields and deletes them.", complexityNote: "for N fields named."},
		"hgetex":       {summary: "Returns the values of fields, and sets or removes their expiry.", complexityNote: "for N fields named.", keyNotes: []string{"A change of the expiry is an update."}},
		"hincrby":      {summary: "Adds an integer to the number in a field; a missing field counts as 0."},
		"hincrbyfloat": {summary: "Adds a decimal number to the number in a field; a missing field counts as 0."},
		"hkeys":        {summary: "Returns the names of the fields of a hash.", complexityNote: "for N fields."},
		"hlen":         {summary: "Returns how many fields a hash has."},
		"hmget":        {summary: "Returns the values of several fields, nil for each that is missing.", complexityNote: "for N fields asked for."},
		"hmset":        {summary: "Sets several fields and answers OK.", complexityNote: "for N fields.", replacedBy: "`HSET key field value [field value ...]`"},
		"hrandfield":   {summary: "Picks fields of a hash at random and returns them.", complexityNote: "for N fields returned."},
		"hscan":        {summary: "Like SCAN, over the fields of a hash.", complexityNote: "for a call, O(N) until all N fields have been seen."},
		"hset": {
			summary:        "Sets fields of a hash and returns how many of them are new.",
			complexityNote: "for each field.",
			history:        []string{"Several fields in one call."},
		},
		"hsetex":  {summary: "Sets fields together with their expiry, optionally only if all or none of them exist.", complexityNote: "for N fields."},
		"hsetnx":  {summary: "Sets a field unless the hash has it."},
		"hstrlen": {summary: "Returns how many bytes the value of a field has."},
		"hvals":   {summary: "Returns the values of a hash without their fields.", complexityNote: "for N fields."},
	}
}
