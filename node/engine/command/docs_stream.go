package command

func streamDocs() map[string]commandDoc {
	references := map[string]string{"8.2.0": "`KEEPREF`, `DELREF` and `ACKED` say what trimming does with entries that groups still need."}
	return map[string]commandDoc{
		"xack":    {summary: "Confirms entries that a consumer group has processed; they are no longer pending.", complexityNote: "for each ID."},
		"xackdel": {summary: "Confirms entries for a consumer group and deletes them; with ACKED, only if no group needs them.", complexityNote: "for each ID."},
		"xadd": {
			summary:        "Appends an entry to a stream and returns its ID; may trim the stream as well.",
			complexityNote: "for the entry, O(N) for N entries trimmed.",
			history: []string{
				"`NOMKSTREAM` does not create the stream; `MINID` trims by ID; `LIMIT` bounds the work.",
				"`<ms>-*` sets the time and leaves the rest of the ID to the server.",
			},
			laterHistory: references,
			keyNotes:     []string{"Trimming the stream is an update and not only an insert."},
		},
		"xautoclaim": {
			summary:        "Moves entries that have been pending for long to another consumer, some at each call.",
			complexityNote: "because COUNT bounds the work; it is 100 unless given.",
			history:        []string{"Also returns the IDs of pending entries that were deleted from the stream."},
		},
		"xclaim": {summary: "Moves pending entries, given by their IDs, to another consumer.", complexityNote: "for N entries pending in the group."},
		"xdel":   {summary: "Deletes entries of a stream by ID and returns how many existed.", complexityNote: "for each ID, however long the stream is."},
		"xdelex": {summary: "Deletes entries by ID; options say what happens to those that groups still need.", complexityNote: "for each ID."},
		"xgroup": {summary: "Creates, changes and deletes consumer groups.", complexityNote: dependsOnSubcommand},
		"xinfo":  {summary: "Shows the state of a stream, its groups and their consumers.", complexityNote: dependsOnSubcommand},
		"xlen":   {summary: "Returns how many entries a stream has."},
		"xpending": {
			summary:        "Shows which entries a consumer group has received and not acknowledged.",
			complexityNote: "for N entries returned, O(M) for M entries compared with IDLE.",
			history:        []string{"`IDLE` keeps entries pending that long; `(` leaves an end of the range out."},
		},
		"xrange": {
			summary:        "Returns the entries from one ID to another, oldest first.",
			complexityNote: "for N entries returned.",
			history:        []string{"`(` before an ID leaves that entry itself out."},
		},
		"xread": {summary: "Returns the entries of streams after given IDs; with BLOCK it waits for some.", complexityNote: "for N entries returned, for each stream."},
		"xreadgroup": {
			summary:        "Reads streams as a consumer of a group: each new entry goes to one consumer.",
			complexityNote: "for M entries returned, for each stream.",
		},
		"xrevrange": {
			summary:        "Returns the entries from one ID back to another, newest first.",
			complexityNote: "for N entries returned.",
			history:        []string{"`(` before an ID leaves that entry itself out."},
		},
		"xsetid": {
			summary: "Sets the last ID of a stream, below which no entry can be added; for the server's own use.",
			history: []string{"Two more values of the stream can be set: `entries_added` and `max_deleted_entry_id`."},
		},
		"xtrim": {
			summary:        "Deletes the oldest entries until a stream has a given length or begins at a given ID.",
			complexityNote: "for N entries deleted, many of them at a time.",
			history:        []string{"`MINID` trims by ID; `LIMIT` bounds the work."},
			laterHistory:   references,
		},

		"xgroup|create": {
			summary: "Creates a group that reads the entries after an ID; $ stands for the last one.",
			history: []string{"`ENTRIESREAD` makes the group's lag known from the start."},
			extraHelpLines: []string{
				"* MKSTREAM: create the stream, empty, when it is missing",
				"* ENTRIESREAD <n>: how many entries count as read, for the group's lag",
			},
		},
		"xgroup|createconsumer": {summary: "Adds a consumer to a group; XREADGROUP does that by itself."},
		"xgroup|delconsumer":    {summary: "Deletes a consumer; the entries pending for it are lost to the group."},
		"xgroup|destroy":        {summary: "Deletes a group and its state; the entries stay in the stream.", complexityNote: "for N pending entries."},
		"xgroup|setid": {
			summary: "Sets the ID after which a group continues to read.",
			history: []string{"`ENTRIESREAD` keeps the group's lag right."},
		},

		"xinfo|consumers": {summary: "Lists the consumers of a group: how much is pending and how long each is idle."},
		"xinfo|groups": {
			summary: "Lists the groups of a stream: consumers, pending entries and the last ID delivered.",
			history: []string{"Two more fields: `entries-read` and `lag`."},
		},
		"xinfo|stream": {
			summary: "Returns a stream's length, IDs, and first and last entry; with FULL its groups too.",
			history: []string{
				"`FULL` returns entries, groups and consumers.",
				"More fields: `max-deleted-entry-id`, `entries-added`, `recorded-first-entry-id`; for groups `entries-read` and `lag`.",
			},
		},
	}
}
