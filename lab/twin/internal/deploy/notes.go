package deploy

import (
	"fmt"
	"net"
	"path/filepath"
	"regexp"
	"slices"
	"strings"

	"redislab/lab/base/lists"
	"redislab/lab/say"
)

var (
	createCommand = regexp.MustCompile(`--cluster +create\b[^\n|;&>#\x60]*`)
	createLine    = regexp.MustCompile(`.*--cluster +create\b.*`)
	replicasFlag  = regexp.MustCompile(`--cluster-replicas +([^\s"';\x60]+)`)
	unquote       = strings.NewReplacer(`"`, "", "'", "")
	wrappedLine   = regexp.MustCompile(`(?:[\\^]| \x60)[ \t]*\n|\n[ \t]*(--\w|[\w.-]+:\d+\b)`)

	// commandLine finds the lines of a document that are a command or an assignment, after a bullet or a prompt.
	commandLine = regexp.MustCompile(`(?m)^[ \t]*(?:(?:[-*]|\d+\.) +)?\x60*(?:\S*[$#>] *)?(?:sudo +)?` +
		`(?:\w+=|(?:docker|docker-compose|podman|helm3?|kubectl|echo|yes|\S*(?:redis|valkey)-cli\S*) ).*`)
)

func isScriptName(file string) bool { return oneOf(filepath.Ext(file), ".sh .bash .bat .cmd .ps1") }

// isDocument reports whether a file is written for people.
func isDocument(file string) bool {
	name := strings.ToLower(filepath.Base(file))
	return name == "readme" || oneOf(filepath.Ext(name), ".md .txt .rst .adoc")
}

// commandsIn returns the commands of a script, Makefile or document, each on one line, and "" for other files.
// A command inside a sentence doesn't count, since the sentence may warn against it.
func (in *input) commandsIn(file string) string {
	if ext := filepath.Ext(file); ext != "" && ext != ".mk" && !isDocument(file) && !isScriptName(file) {
		return ""
	}
	text, _ := in.read(file)
	if !mentionsRedis.MatchString(text) {
		return ""
	}
	text = wrappedLine.ReplaceAllString(commentLine.ReplaceAllString(strings.ReplaceAll(text, "\r", ""), ""), " $1")
	if isDocument(file) {
		return strings.Join(commandLine.FindAllString(text, -1), "\n")
	}
	return text
}

// findCreation takes the cluster's layout from the input's notes and scripts, if they have just one command that joins all nodes.
func (p *project) findCreation() {
	nodes := lists.Filter(p.containers, func(c *container) bool { return c.get("cluster-enabled") == "yes" })
	if len(nodes) == 0 || p.creations != nil || p.Refusal != nil {
		return
	}
	var exact, general []creation
	hasUnreadScript, assumptions := false, p.Assumptions
	for _, file := range p.files {
		found, isFinal := p.creationsInNote(file, nodes)
		if isFinal {
			return
		}
		hasUnreadScript = hasUnreadScript || p.Refusal != nil
		p.Refusal, p.missing = nil, ""
		for _, create := range found {
			layout := p.layoutOf(&create, nodes)
			create.note, create.layout = file, layout
			if create.isGeneral && create.layout != "" {
				general = append(general, create)
			} else if create.layout != "" {
				exact = append(exact, create)
			}
		}
	}
	if exact == nil && !hasUnreadScript {
		exact = general
	}
	if exact == nil || slices.ContainsFunc(exact, func(create creation) bool { return create.layout != exact[0].layout }) {
		p.Assumptions = assumptions
		p.guessCreation(nodes)
		return
	}
	p.creations = lists.Tail(exact, 1)
	p.Files = append(p.Files, p.creations[0].note)
	p.assume("Somebody has run the `--cluster create` command in %s.", "有人执行过 %s 中的 `--cluster create` 命令。", p.creations[0].note)
	if p.creations[0].isGeneral {
		p.assume("The nodes have met at their own addresses, in the order of their names.", "各节点按名称顺序、通过各自的地址加入集群。")
	}
}

// guessCreation joins the nodes in the usual way, and takes the verdict from every failure.
func (p *project) guessCreation(nodes []*container) {
	const minMasters = 3
	if len(nodes) < minMasters {
		return
	}
	var counts []int
	for _, file := range p.files {
		for _, m := range replicasFlag.FindAllStringSubmatch(p.commandsIn(file), -1) {
			if n := number(m[1]); n >= 0 && n < len(nodes)/minMasters {
				counts = lists.AppendNew(counts, n)
			}
		}
	}
	replicas := min(1, len(nodes)/minMasters-1)
	if len(counts) == 1 {
		replicas = counts[0]
	}
	p.creations = []creation{{by: nodes[0], addrs: lists.Map(nodes, (*container).ownAddress), replicas: replicas, password: nodes[0].get("requirepass")}}
	p.Unmodelled = append(p.Unmodelled, Unmodelled{Key: "redis-cli --cluster create", BearsOn: AnyFailure, Why: say.Textf(
		"No service creates the cluster, and the input doesn't have just one plain command for it. The twin joins all %d nodes with "+
			"`--cluster-replicas %d`. Save your command in a text file beside the Compose file, and name their folder too.",
		"没有服务创建集群，输入里也没有唯一一条明确的创建命令。孪生环境用 `--cluster-replicas %[2]d` 把全部 %[1]d 个节点组成集群。"+
			"请把你的命令存为 Compose 文件旁的文本文件，并同时指定该文件夹。", len(nodes), replicas)})
}

// creationsInNote returns the commands in a file that create a cluster. It follows a script that has more than one plain command,
// and may refuse it. That refusal is final if the script may change a cluster that another command creates.
func (p *project) creationsInNote(file string, nodes []*container) (found []creation, isFinal bool) {
	text := p.commandsIn(file)
	found = lists.Map(createLine.FindAllString(text, -1), parseCreation)
	joinsAll := func(create creation) bool { return create.addrs != nil && p.layoutOf(&create, nodes) != "" }
	doesMore := configuresRedis.MatchString(createLine.ReplaceAllString(text, ""))
	if len(found) == 0 || !isScriptName(file) || !doesMore && slices.ContainsFunc(found, joinsAll) {
		return found, false
	}
	p.enter(nodes[0].service.Name)
	if found = p.creationsIn(file, nodes[0]); !slices.ContainsFunc(found, joinsAll) {
		nodes[0].refuseScript(file)
	}
	if p.Refusal != nil {
		return nil, doesMore
	}
	return found, false
}

// parseCreation returns the addresses and the number of replicas in a line with --cluster create.
func parseCreation(line string) (create creation) {
	if m := replicasFlag.FindStringSubmatch(line); m != nil {
		create.replicas = number(m[1])
	}
	for _, word := range strings.Fields(unquote.Replace(createCommand.FindString(line))) {
		if _, port, err := net.SplitHostPort(word); err == nil && number(port) > 0 {
			create.addrs = append(create.addrs, word)
		}
	}
	return create
}

// layoutOf completes a command that runs outside the containers. It returns a text that is equal for commands that create the same
// cluster, or "" unless the command joins all nodes.
func (p *project) layoutOf(create *creation, nodes []*container) string {
	// Wherever the command runs, the nodes must meet at its addresses. Whoever runs it knows the password.
	create.by, create.password = nodes[0], nodes[0].get("requirepass")
	hostIP, variable, assumptions := p.hostIP, p.hostVariable, p.Assumptions
	defer func() { p.hostIP, p.hostVariable, p.Assumptions = hostIP, variable, assumptions }() // a command that isn't used says nothing about them
	isAssigned := len(create.addrs) == len(nodes) && !slices.ContainsFunc(create.addrs, func(addr string) bool { return !create.by.isAssigned(addr) })
	if isAssigned || create.addrs == nil && create.replicas > 0 {
		// The note has the IPs that Docker once gave out, or leaves them to its reader. The nodes are alike in any order.
		create.addrs, create.isGeneral = lists.Map(nodes, (*container).ownAddress), true
	}
	if len(create.addrs) != len(nodes) || create.replicas < 0 {
		return ""
	}
	var names []string
	for _, addr := range create.addrs {
		host, port, _ := net.SplitHostPort(addr)
		found, _ := create.by.dial(host, port, (*container).port)
		if len(found) != 1 {
			return ""
		}
		names = append(names, found[0].Name)
	}
	return fmt.Sprint(names, create.replicas)
}

// isAssigned reports whether an address has an IP that Docker chooses for a container.
func (c *container) isAssigned(addr string) bool {
	host, _, _ := net.SplitHostPort(addr)
	return assignedIP.MatchString(host) && !c.isFixedIP(host) && !c.isOnHost()
}

func (c *container) ownAddress() string {
	if c.isOnHost() {
		return "127.0.0.1:" + c.port()
	}
	return ipPrefix + c.Name + ":" + c.port()
}
