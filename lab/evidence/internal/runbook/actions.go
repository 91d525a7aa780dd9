package runbook

// Verb is the kind of an action.
type Verb int

// The verbs.
const (
	ByHand      Verb = iota // the step's text or its script says what to do. A lab skips such a step
	Send                    // a command to the node
	Start                   // the node, with its files
	Resume                  // the node's frozen process
	RepairHost              // give the node back its disk and its power, and let it run
	Heal                    // the network
	RepairSlots             // close the open slots of the cluster
	RepairAOF               // cut the damage off the node's append-only file
	ShowConfig              // print the node's configuration file
	ShowLog                 // print the node's log
)

// Action is what a step does, whether a shell or a lab's prompt carries it out.
type Action struct {
	Verb  Verb
	Node  *Node
	Words []string // of Send

	effect effect
	master *Node // of follows
}

// effect is what a command sets in motion. A lab's forecast of the cost goes by it.
type effect int

const (
	keepsData      effect = iota
	reconnects            // the node may sync with its master, or its replicas with it
	meets                 // the members of the cluster find each other again, and replicas their masters
	opensWrites           // the node accepts writes again
	allowsFailover        // the sentinels or the cluster may choose a new master
	promotes              // the node becomes the master
	follows               // the node becomes a replica of Action.master
)

// does sets the step's verb.
func (s *Step) does(verb Verb) *Step {
	s.Action.Verb = verb
	return s
}

// sends makes the step send a command to its node. It words that for a shell, unless the step has a script.
func (s *Step) sends(e effect, words ...string) *Step {
	s.Action.Verb, s.Action.effect, s.Action.Words = Send, e, words
	if s.Command == "" {
		s.Command = s.Action.Node.cli(words[0], words[1:]...)
	}
	return s
}
