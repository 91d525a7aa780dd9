package command

import (
	"slices"

	"redislab/node/version"
)

// No server that has the following commands and options was at hand, so their facts are written by hand, from the documentation.

// documentedRows returns the rows of such commands.
func documentedRows() []Spec {
	return slices.Concat(documentedHashes(), documentedStrings(), documentedStreams())
}

// documentedOption is an addition to the documented arguments of an older command.
type documentedOption struct {
	command string
	since   version.Version
	add     func(*Spec) // gets a copy of the row, whose slices are still shared
}

// documentedOptions returns such options.
func documentedOptions() []documentedOption {
	return slices.Concat(documentedStringOptions(), documentedStreamOptions())
}
