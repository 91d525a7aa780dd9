// Package kit describes lessons and runs them. Exercise, Step and Check describe a lesson, Runner runs one exercise's
// steps on a lab backend, Validate lints a curriculum, and Test and TestSim run every lesson as a test.
//
// A lesson has two parts. Its actions and checks are written in Go, as a function in a chapter's package such as exercises/single, which
// the package's Lessons function lists.
//
//	func readOnly() kit.Exercise {
//		return kit.Exercise{
//			ID:       "replication/read-only",
//			Chapter:  "replication",
//			Items:    []int{16}, // curriculum items that this lesson proves; may be empty
//			Topology: lab.OneToOne,
//			Steps: []kit.Step{{
//				Name:     "refused",
//				Answer:   writeOnReplica,
//				Commands: []kit.Cmd{kit.At("node-2", "SET city Paris")},
//				Checks:   []kit.Check{expect.Refused("node-2", "READONLY").For(16)},
//			}},
//		}
//	}
//
// The learner's text is Markdown: one file per language in the same folder, named after the ID ("read_only.en.md",
// "read_only.zh.md"). Its sections belong to the steps of the same name.
//
//	# Replicas refuse writes
//
//	The summary: what the lesson is about, before there is a run.
//
//	## refused: Try to write
//
//	What the learner reads in the step "refused". Ask {addr:node-2}.
//
//	### You send SET to a replica. What does it do?
//
//	- [stores] store it, for itself only
//	- [refuses] refuse
//
//	What explains the answer, shown after the step.
//
// A step may ask a question, which the learner answers before anything happens. Its Answer inspects the finished step and returns
// the key of the right choice:
//
//	func writeOnReplica(ctx context.Context, r *kit.Run) (string, error) {
//		if v, err := r.Ask(ctx, "node-2", "SET", "probe", "x"); err != nil || v.Err() != nil {
//			return "refuses", err
//		}
//		return "stores", nil
//	}
//
// {host:ID}, {port:ID}, {addr:ID} and {dir:ID} stand for a node's address and folder, {id:ID} for its node ID in a cluster, and {val:NAME}
// for a value that a Key has stored. {port:nobody}, {port:nobody-2} and so on are reserved ports that nothing listens on. The run expands them
// in commands and in all prose below the summary.
//
// Learners also read what a check saw and why it does not pass yet. Run.Say and Run.Errorf take these texts in both languages:
//
//	return r.Say("offset %d", "偏移量 %d", offset), r.Errorf("%s is behind", "%s 落后了", node)
//
// Every check has a name that learners read. Package expect has the common checks, and expect.That builds one that only your lesson
// needs. Named changes a check's name.
//
// A step that changes something needs a check that asks a node about the outcome through go-redis: who is master, what a key holds, who
// owns a slot. Learners see the check's last call, so make the deciding call last, and name the deciding field in what the check saw.
// Use events only for what no command can show, such as the order of votes.
//
// A step on a learner's own nodes can't know what they have done before. It takes its nodes from the live lab (see
// [Role]), says what it needs (see [Need]), and checks its goal, to which Commands is only one route:
//
//	Roles:    []kit.Role{replica},
//	Needs:    []kit.Need{expect.NoFaults, expect.Running("node-1")},
//	Commands: []kit.Cmd{kit.AtLab("kill " + replica.String())},
//	Checks:   []kit.Check{expect.Down(replica.String())},
//
// Lessons can be written without Go too: see package own, which reads the same Markdown.
//
// A check must also pass on a busy machine, where everything takes longer. So compare order and counts, or ask for a minimum time
// that follows from a setting. Use Run.AtMost for an upper limit: it applies only in simulated time.
//
// In Watch mode, the lab types Commands (or runs Solve) itself. In Do mode, the learner acts, and the checks report what they expect
// and what they see. A step whose checks pass before it is solved proves nothing, so Do mode rejects it. While you write a
// lesson, go test ./exercises -run Valid reports mistakes in its form, and redislab run --mode do --backend sim ID runs it.
package kit
