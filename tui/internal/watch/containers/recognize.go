package containers

import (
	"path"
	"regexp"
	"slices"
	"strings"

	"github.com/moby/moby/api/types/container"
)

var (
	productPattern = regexp.MustCompile(`(?i)redis|valkey|sentinel`)
	programPattern = regexp.MustCompile(`^((redis|valkey)-(server|sentinel)|redis-stack-server|redislab-node)$`)
	imagePattern   = regexp.MustCompile(
		`^((redis|valkey)(-(server|sentinel|cluster|stack|bundle|\d+))*|redislab-(node|redis))([:@]|$)`)

	// separatorPattern matches what stands between two commands of a script.
	separatorPattern = regexp.MustCompile(`[;&|\n(]|\s--\s`)
	// wrapperPattern matches a word that may precede a program: another program that starts it, a flag or a variable.
	wrapperPattern = regexp.MustCompile(
		`^((\S*/)?([bd]?a?sh|exec|env|nohup|tini|dumb-init|setpriv|[^/]*entrypoint[^/]*)|` +
			`then|else|do|-[celgsux]+|--\S+=.*|\w+=.*)$`)
	switchUserPattern = regexp.MustCompile(`\b(gosu|su-exec)\s+\S+`)
)

// mayServe spares the logs of unrelated containers.
func mayServe(s container.Summary) bool {
	hasRedisPort := slices.ContainsFunc(s.Ports, func(p container.PortSummary) bool { return p.PrivatePort == 6379 })
	isRelated := hasRedisPort || productPattern.MatchString(s.Image+" "+s.Command+" "+strings.Join(s.Names, " "))
	return isRelated && s.State != container.StateCreated && !strings.EqualFold(s.Labels[oneOffLabel], "true")
}

// showsServer reports whether a container's program or log is that of a server.
func (e *entry) showsServer() bool {
	return e.log.showsServer || slices.ContainsFunc(programsOf(e.summary.Command), programPattern.MatchString)
}

// runsOnlyServer reports whether a container's command starts one server and nothing else.
func (e *entry) runsOnlyServer() bool {
	programs := programsOf(e.summary.Command)
	return len(programs) == 1 && programPattern.MatchString(programs[0])
}

// hasServerImage reports whether a container's image has a server. The container may still run only redis-cli.
func (e *entry) hasServerImage() bool {
	isServer := func(image string) bool { return imagePattern.MatchString(path.Base(image)) }
	return isServer(e.summary.Image) || isServer(e.details.Config.Image) // the first is an ID once its tag has moved
}

// programsOf returns the programs that a command line starts. An argument such as the host redis-server is not one.
func programsOf(line string) (programs []string) {
	line = strings.NewReplacer(`'`, "", `"`, "").Replace(line)
	line = switchUserPattern.ReplaceAllString(line, "exec")
	for _, command := range separatorPattern.Split(line, -1) {
		words := slices.DeleteFunc(strings.Fields(command), wrapperPattern.MatchString)
		if len(words) > 0 {
			programs = append(programs, path.Base(words[0]))
		}
	}
	return programs
}
