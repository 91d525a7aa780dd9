package command

func hashSentences() map[string]sentences {
	return map[string]sentences{
		"hdel": {
			summary: "Deletes fields of a hash and returns how many of them existed.",
			cost:    "for N fields.",
			history: []string{"Several fields in one call."},
		},
		"hexists":      {summary: "Reports whether a hash has a field."},
		"hget":         {summary: "Returns the value of one field, or nil without it."},
		"hgetall":      {summary: "Returns every field of a hash with its value.", cost: "for N fields."},
		"hgetdel":      {summary: "Returns the values of fields and deletes them.", cost: "for N fields named."},
		"hgetex":       {summary: "Returns the values of fields, and sets or removes their expiry.", cost: "for N fields named."},
		"hincrby":      {summary: "Adds an integer to the number in a field; a missing field counts as 0."},
		"hincrbyfloat": {summary: "Adds a decimal number to the number in a field; a missing field counts as 0."},
		"hkeys":        {summary: "Returns the names of the fields of a hash.", cost: "for N fields."},
		"hlen":         {summary: "Returns how many fields a hash has."},
		"hmget":        {summary: "Returns the values of several fields, nil for each that is missing.", cost: "for N fields asked for."},
		"hmset":        {summary: "Sets several fields and answers OK.", cost: "for N fields.", replaced: "`HSET key field value [field value ...]`"},
		"hrandfield":   {summary: "Picks fields of a hash at random and returns them.", cost: "for N fields returned."},
		"hscan":        {summary: "Like SCAN, over the fields of a hash.", cost: "for a call, O(N) until all N fields have been seen."},
		"hset": {
			summary: "Sets fields of a hash and returns how many of them are new.",
			cost:    "for each field.",
			history: []string{"Several fields in one call."},
		},
		"hsetex":  {summary: "Sets fields together with their expiry, optionally only if all or none of them exist.", cost: "for N fields."},
		"hsetnx":  {summary: "Sets a field unless the hash has it."},
		"hstrlen": {summary: "Returns how many bytes the value of a field has."},
		"hvals":   {summary: "Returns the values of a hash without their fields.", cost: "for N fields."},
	}
}
