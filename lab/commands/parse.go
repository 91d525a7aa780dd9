package commands

import (
	"strings"

	"redislab/lab/internal/part/fleet"
	"redislab/lab/say"
)

// Command is a line typed at the lab, parsed and checked: "kill master", "cut node-1 node-2". A node is named by its ID, or as "master",
// which means the node that is master when the command runs.
type Command struct {
	run      commandFunc
	readOnly bool // Exec leaves it out of the Scenario
}

// Parse parses a line. Its error lists the commands that exist, or shows the usage of the one that was meant.
func Parse(line string) (Command, error) {
	if IsProgramLine(line) {
		return parsePrograms(line)
	}
	words := strings.Fields(strings.TrimSuffix(line, backgroundMark))
	if len(words) == 0 {
		return Command{}, say.Errorf("empty line; try %s", "空行；可用的命令：%s", strings.Join(Usage(), ", "))
	}
	spec, args := Lookup(line)
	if spec.Name == "" {
		return Command{}, fleet.UnknownName(say.Errorf("unknown lab command %q; try %s", "未知的 @lab 命令 %q；可用的命令：%s",
			words[0], strings.Join(commandNames(), ", ")))
	}
	run, err := spec.parse(args)
	if err != nil && spec.IsRule { // its error has the usage
		return Command{}, err
	}
	if err != nil {
		return Command{}, say.Errorf("%q: %w; usage: %s %s", "%q：%w；用法：%s %s", line, err, spec.Name, spec.Args)
	}
	return Command{run, spec.ReadOnly}, nil
}
