package cli

import (
	"io"
	"strings"

	"github.com/spf13/cobra"
)

const rootHelp = `Redis Lab teaches replication, Sentinel and Cluster on live nodes.

  redislab tour            see hash tags, an election and a reshard
  redislab document-1      walk through the first of five documents
  redislab play sentinel   break a topology in the playground

Run it without arguments for the start screen, or name a lesson to open it.
Of the commands, only demo, tour and play need a terminal.`

// addCommands adds the commands in groups. The help lists the groups in this order.
func addCommands(root *cobra.Command, s *settings) {
	addGroup(root, "learn", "Learn:",
		tourCommand(s), demoCommand(s), playCommand(s), practiceCommand(s), listCommand(s))
	addGroup(root, "test", "Test your own program:",
		upCommand(s), ctlCommand(), runCommand(s), drillCommand(s), exploreCommand(s))
	addGroup(root, "teach", "Teach a class:",
		serveCommand(s), reportCommand(s), lintCommand(s), gradeCommand(s))
	addGroup(root, "setup", "Set up and get help:",
		programsCommand(s), versionCommand())
	addGroup(root, "on-call", "On call, with your own Redis:",
		watchCommand(s), collectCommand(s), explainCommand(s), whatIfCommand(s))
	root.SetHelpCommandGroupID("setup")
}

func addGroup(root *cobra.Command, id, title string, commands ...*cobra.Command) {
	root.AddGroup(&cobra.Group{ID: id, Title: title})
	for _, cmd := range commands {
		cmd.GroupID = id
		root.AddCommand(cmd)
	}
}

// hideBoolValues makes the help of root and all its commands show a boolean flag by its name alone.
func hideBoolValues(root *cobra.Command) {
	printUsage := root.UsageFunc()
	root.SetUsageFunc(func(cmd *cobra.Command) error {
		var usage strings.Builder
		out := cmd.OutOrStderr()
		cmd.SetOut(&usage)
		defer cmd.SetOut(out)
		if err := printUsage(cmd); err != nil {
			return err
		}
		_, err := io.WriteString(out, blankBoolValues(usage.String()))
		return err
	})
}

// blankBoolValues replaces what pflag appends to each boolean flag with spaces, which keeps the columns aligned.
func blankBoolValues(usages string) string {
	const values = "[=true|false]"
	return strings.ReplaceAll(usages, values, strings.Repeat(" ", len(values)))
}
