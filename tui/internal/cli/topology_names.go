package cli

import (
	"fmt"
	"strings"

	"github.com/spf13/cobra"
)

// topologyKind describes a name that lab.ParseTopology accepts.
type topologyKind struct{ name, sizes, about string }

func topologyKinds() []topologyKind {
	return []topologyKind{
		{"single", "", "one node"},
		{"one-to-one", "", "a master with one replica"},
		{"replicated", "", "the same as one-to-one"},
		{"one-to-many", "[:REPLICAS]", "a master with several replicas"},
		{"master-replica", "[:REPLICAS]", "the same as one-to-many"},
		{"master-slave", "[:REPLICAS]", "the same as one-to-many"},
		{"tree", "[:FANOUT,FANOUT…]", "replicas of replicas"},
		{"sentinel", "[:SENTINELS,REPLICAS]", "a master and its replicas, watched by sentinels"},
		{"cluster", "[:MASTERS,REPLICAS]", "a cluster, with REPLICAS replicas per master"},
	}
}

func topologyKindsHelp() string {
	var help strings.Builder
	help.WriteString("TOPOLOGY is one of these:\n")
	for _, k := range topologyKinds() {
		fmt.Fprintf(&help, "\n  %-31s %s", k.name+k.sizes, k.about)
	}
	return help.String()
}

// completeTopology completes a command's first argument. If no name fits, the shell offers files.
func completeTopology(_ *cobra.Command, args []string, typed string) ([]string, cobra.ShellCompDirective) {
	var names []string
	for _, k := range topologyKinds() {
		if len(args) == 0 && strings.HasPrefix(k.name, typed) {
			names = append(names, cobra.CompletionWithDesc(k.name, k.about))
		}
	}
	return names, cobra.ShellCompDirectiveDefault
}
