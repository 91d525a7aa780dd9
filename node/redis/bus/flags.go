package bus

import "strings"

// FlagName is a flag with the word for it in nodes.conf and CLUSTER NODES.
type FlagName struct {
	Flag Flags
	Name string
}

// FlagNames lists the flags that have a word, in the order in which Redis writes them.
func FlagNames() []FlagName {
	return []FlagName{{Myself, "myself"}, {Master, "master"}, {Replica, "slave"}, {PFail, "fail?"}, {Failed, "fail"},
		{InHandshake, "handshake"}, {NoAddr, "noaddr"}, {NoFailover, "nofailover"}}
}

// String returns the words for the flags, as in CLUSTER NODES: "master,fail?".
func (f Flags) String() string {
	var words []string
	for _, n := range FlagNames() {
		if f&n.Flag != 0 {
			words = append(words, n.Name)
		}
	}
	if words == nil {
		return "noflags"
	}
	return strings.Join(words, ",")
}
