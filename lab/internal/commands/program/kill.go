package program

import (
	"regexp"
	"strconv"
	"strings"

	"redislab/lab/base/lists"
	"redislab/lab/say"
)

var killPattern = regexp.MustCompile(`^kill(?:\s+(?:-s\s+|-)(\w+))?((?:\s+\d+)+)\s*$`)

// ResolveKill returns the lab's command for a kill with process IDs: "stop node-1" for "kill 2464", which sends SIGTERM, and "kill node-1"
// for "kill -9 2464". It signals no process itself. Any other line is returned as it is.
func (s *Shell) ResolveKill(line string) (string, error) {
	found := killPattern.FindStringSubmatch(line)
	if found == nil || s.node(strings.Fields(found[2])[0]) != nil {
		return line, nil
	}
	command := map[string]string{
		"": "stop", "15": "stop", "TERM": "stop", "2": "stop", "INT": "stop", "9": "kill", "KILL": "kill", "STOP": "pause", "CONT": "resume",
	}[strings.TrimPrefix(strings.ToUpper(found[1]), "SIG")]
	if command == "" {
		return "", say.Errorf("kill takes -TERM, -9, -STOP or -CONT here", "这里的 kill 只接受 -TERM、-9、-STOP 或 -CONT")
	}
	running := lists.Filter(s.host.Nodes(), func(n Node) bool { return n.PID() != 0 })
	example := "@lab " + strings.Replace(command, "stop", "kill", 1) + " NODE" // any one node might be the wrong one
	for _, pid := range strings.Fields(found[2]) {
		switch nodes := lists.Filter(running, func(n Node) bool { return strconv.Itoa(n.PID()) == pid }); len(nodes) {
		case 0:
			return "", say.Errorf("no node has the process ID %s. Name the node instead: %s", "没有节点的进程 ID 是 %s。请改用节点名：%s", pid, example)
		case 1:
			command += " " + nodes[0].ID()
		default:
			return "", say.Errorf("several nodes share the process %s. Name the node instead: %s", "多个节点共用进程 %s。请改用节点名：%s", pid, example)
		}
	}
	return command, nil
}
