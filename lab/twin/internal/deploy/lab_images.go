package deploy

import (
	"cmp"
	"regexp"
	"strings"

	"redislab/lab/base/lists"
	"redislab/node/redis/confline"
	"redislab/node/redis/version"
)

// The lab's own server images. labNode is also the name of the server program in both.
const (
	labNode  = "redislab-node"
	labRedis = "redislab-redis"
)

// The variables from which the lab's server takes directives.
const (
	labConfVariable    = "REDISLAB_CONF"  // the text of a configuration file that doesn't exist yet
	labDirectivePrefix = "REDISLAB_CONF_" // followed by a directive's name
)

var labImage = regexp.MustCompile(`(?:^|/)(` + labNode + `|` + labRedis + `)(?::[^/]+)?$`)

// labVersion returns the release that the lab's server behaves like. The image's tag says nothing about that.
func (c *container) labVersion() string {
	speaks, err := version.Parse(cmp.Or(c.env[version.Variable], version.All.String()))
	if err != nil {
		c.unsupported(version.Variable)
	}
	return speaks.Like().Title()
}

// labProgram follows redislab-node, which starts a server, creates a cluster or runs another command.
func (s shell) labProgram(args []string) (string, outcome) {
	switch {
	case len(args) == 0:
	case args[0] == "--create-cluster" && len(args) > 1:
		s.requireSet(commandOutput.FindString(strings.Join(args, " ")))
		s.creations = append(s.creations, creation{
			by: s.container, addrs: lists.Map(args[2:], s.withHosts), replicas: number(args[1]),
			password: s.env[labDirectivePrefix+"REQUIREPASS"], pairsInTurn: true,
		})
		return outputOf(labNode), succeeded
	case oneOf(args[0], "--health --ready"):
		s.probes++
		return outputOf(labNode), likely
	case oneOf(args[0], "--create-cluster --keep-cluster --hand-over --cluster"):
		s.unsupported(labNode + " " + args[0])
		return "", unknown
	case !isFlag(args[0]) && !strings.HasSuffix(args[0], ".conf"):
		return s.call(args)
	}
	return s.server("redis-server", args)
}

// writeLabConf writes the configuration file from the environment, as the lab's server does at its first start.
func (c *container) writeLabConf() {
	text := c.env[labConfVariable]
	if c.image.labName != "" && text != "" && !c.exists(c.confFile) {
		c.written[c.confFile] = writtenFile{text: text}
	}
}

// labDirectives returns the directives in the environment of the lab's server. They count as its first arguments.
func (c *container) labDirectives() (directives [][]string) {
	if c.image.labName == "" {
		return nil
	}
	for _, variable := range sortedKeys(c.env) {
		name, ok := strings.CutPrefix(variable, labDirectivePrefix)
		if !ok {
			continue
		}
		name = strings.ReplaceAll(strings.ToLower(name), "_", "-")
		value := strings.TrimRight(c.env[variable], "\r\n")
		line := confline.Parse(name + " " + value)
		isOneText := len(line.Words) != 2 && !oneOf(name, manyArguments) // such as a password with blanks
		if isOneText || len(line.Words) < 2 || line.Quotes != confline.Balanced {
			line.Words = []string{name, value}
		}
		directives = append(directives, line.Fields())
	}
	return directives
}

// pairInTurn gives the masters of a new cluster their replicas as redislab-node --create-cluster does.
func pairInTurn(nodes []*Process, replicas int) {
	masters := len(nodes) / (replicas + 1)
	for i, p := range nodes[masters:] {
		p.Master = nodes[i%masters].Name
	}
}
