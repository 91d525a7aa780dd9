package program

import (
	"context"
	"fmt"
	"io"
	"os"
	"regexp"
	"strconv"
	"strings"
	"text/tabwriter"

	"redislab/lab/say"
)

// netstatOptionPattern matches the options that can only add a column, or select TCP or listening sockets.
var netstatOptionPattern = regexp.MustCompile(`^-[aelnoptuW4]+$`)

// netstat lists the addresses on which the running nodes listen. It leaves out the columns that the lab doesn't know.
func (p *process) netstat(context.Context) (int, error) {
	if !asksForTCPListeners(p.Args) {
		return 1, say.Errorf("netstat lists only the nodes' listening TCP ports here. Type: netstat -tlnp",
			"这里的 netstat 只列出节点监听的 TCP 端口。请输入：netstat -tlnp")
	}
	rows := "Proto\tLocal Address\tState\tPID/Program name\tNode\n"
	for _, n := range p.shell.host.Nodes() {
		if n.PID() == 0 {
			continue
		}
		rows += fmt.Sprintf("tcp\t%s\tLISTEN\t%s\t%s\n", n.Addr(), processName(n), n.ID())
		bus := p.shell.host.BusAddr(n.ID())
		if bus != "" {
			rows += fmt.Sprintf("tcp\t%s\tLISTEN\t%s\t%s (bus)\n", bus, processName(n), n.ID())
		}
	}
	table := tabwriter.NewWriter(p.stdout, 0, 0, 2, ' ', 0)
	if _, err := io.WriteString(table, rows); err != nil {
		return 1, err
	}
	return 0, table.Flush()
}

func asksForTCPListeners(args []string) bool {
	for _, arg := range args {
		if !netstatOptionPattern.MatchString(arg) {
			return false
		}
	}
	letters := strings.Join(args, "")
	isOnlyUDP := strings.Contains(letters, "u") && !strings.Contains(letters, "t")
	return strings.ContainsAny(letters, "al") && !isOnlyUDP
}

// processName has netstat's "-" for a node that runs in the lab's own process, since that PID isn't the node's.
func processName(n Node) string {
	pid := strconv.Itoa(n.PID())
	if n.PID() == os.Getpid() {
		pid = "-"
	}
	if n.Spec().Sentinel {
		return pid + "/redis-sentinel"
	}
	return pid + "/redis-server"
}
