package command

func bitmapDocs() map[string]commandDoc {
	return map[string]commandDoc{
		"bitcount": {
			summary:        "Counts the bits that are 1 in a string or in a part of it.",
			complexityNote: "for N bytes read.",
			history:        []string{"With `BIT`, start and end count bits and not bytes."},
		},
		"bitfield": {
			summary:        "Reads, sets and increments integers of any width up to 64 bits inside a string.",
			complexityNote: "for each operation.",
			keyNotes:       []string{"It writes unless every operation is `GET`."},
		},
		"bitfield_ro": {summary: "Reads integers of any width inside a string; replicas allow it.", complexityNote: "for each operation."},
		"bitop": {
			summary:        "Combines strings bit by bit, for example with AND, OR, XOR or NOT, and stores the result.",
			complexityNote: "for N bytes in the longest string.",
		},
		"bitpos": {
			summary:        "Returns the position of the first 0 or the first 1 in a string.",
			complexityNote: "for N bytes read.",
			history:        []string{"With `BIT`, start and end count bits and not bytes."},
		},
		"getbit": {summary: "Returns one bit of a string; beyond the end all bits are 0."},
		"setbit": {summary: "Sets one bit of a string, which grows if need be, and returns the old bit."},
	}
}
