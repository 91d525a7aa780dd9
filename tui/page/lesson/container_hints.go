package lesson

import (
	"fmt"
	"regexp"

	"redislab/tui/container"
	"redislab/tui/i18n"
)

// printContainerHint prints in the console how to reach the nodes from outside, if the program runs in a container.
func (m *Model) printContainerHint() {
	if m.common.Container == "" {
		return
	}
	m.console.Print(i18n.ContainerNodesHint.In(m.common.Lang) + "\n" + container.ExecCommandLine(m.common.Container, "redis-cli -p PORT"))
}

// withContainerNote adds to a lesson's text how to run a shell command in it, if the command names a port that exists only inside the container.
func (m *Model) withContainerNote(prose string) string {
	if m.common.Container == "" || !regexp.MustCompile("`(redis-cli|nc) [^`]*[ :][0-9]{4,5}\\b").MatchString(prose) {
		return prose
	}
	return prose + "\n\n" + fmt.Sprintf(i18n.ContainerShellHint.In(m.common.Lang), container.ExecCommandLine(m.common.Container, "redis-cli"))
}
