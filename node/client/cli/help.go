package cli

import (
	"fmt"
	"slices"
	"strings"

	"redislab/node/resp"
)

const promptHelp = `  help COMMAND       says how a command is written
  help @GROUP        does so for a group of commands, such as @list
  COUNT COMMAND      repeats a command
  connect HOST PORT  goes to another server
  quit               ends the program
`

// help describes a command with its subcommands, or a group of commands. The texts are the server's.
func (p *cliSession) help(topic []string) error {
	if len(topic) == 0 {
		return p.print(p.version + promptHelp)
	}
	if err := p.ensureConnection(); err != nil {
		return err
	}
	group, isGroup := strings.CutPrefix(strings.ToLower(topic[0]), "@")
	args := []string{"COMMAND", "DOCS"}
	if !isGroup {
		args, group = append(args, strings.Join(topic, "|")), ""
	}
	docs, err := p.roundTrip(args)
	if err != nil {
		p.disconnect()
		return err
	}
	if docs.Err() != nil {
		return fmt.Errorf("COMMAND DOCS failed: %w", docs.Err())
	}
	entries := describeCommands(docs, group)
	slices.Sort(entries)
	return p.print(strings.Join(entries, "") + "\n")
}

// describeCommands returns a text for each command in a reply to COMMAND DOCS. With a group, it leaves out the commands of other groups.
func describeCommands(docs resp.Value, group string) (entries []string) {
	for i := 0; i+1 < len(docs.Items); i += 2 {
		name, doc := strings.ToUpper(strings.ReplaceAll(docs.Items[i].Text, "|", " ")), docs.Items[i+1]
		if f := doc.Fields(); group == "" || f["group"] == group {
			line := strings.TrimSpace(name + " " + formatArgSyntax(replyField(doc, "arguments"), " "))
			entries = append(entries, fmt.Sprintf("\n  %s\n  summary: %s\n  since: %s\n  group: %s\n", line, f["summary"], f["since"], f["group"]))
		}
		entries = append(entries, describeCommands(replyField(doc, "subcommands"), group)...)
	}
	return entries
}

// formatArgSyntax returns a list of arguments as the documentation writes them: key value [NX|XX].
func formatArgSyntax(arguments resp.Value, separator string) string {
	var words []string
	for _, arg := range arguments.Items {
		f, flags := arg.Fields(), replyField(arg, "flags").Strings()
		word := f["name"]
		switch f["type"] {
		case "pure-token":
			word = ""
		case "oneof":
			word = formatArgSyntax(replyField(arg, "arguments"), "|")
		case "block":
			word = formatArgSyntax(replyField(arg, "arguments"), " ")
		}
		first := strings.TrimSpace(f["token"] + " " + word)
		switch {
		case slices.Contains(flags, "multiple_token"):
			first += " [" + first + " ...]"
		case slices.Contains(flags, "multiple"):
			first += " [" + word + " ...]"
		}
		if slices.Contains(flags, "optional") {
			first = "[" + first + "]"
		}
		words = append(words, first)
	}
	return strings.Join(words, separator)
}

// replyField returns the value for a name in a map, or in an array that alternates names and values.
func replyField(v resp.Value, name string) resp.Value {
	for i := 0; i+1 < len(v.Items); i += 2 {
		if v.Items[i].Text == name {
			return v.Items[i+1]
		}
	}
	return resp.Value{}
}
