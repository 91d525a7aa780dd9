package fleet

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"time"

	"redislab/lab/base/clock"
	"redislab/lab/internal/clients/goredis"
	"redislab/lab/say"
	"redislab/lab/view"
)

// bannerPattern matches the lines that a server logs at every start. They would push the others off a small console.
var bannerPattern = regexp.MustCompile(`(?m)^.* [*#] (oO0OoO0OoO0Oo |\w+ version=|Configuration loaded|` +
	`monotonic clock:|Running mode=|Server initialized).*\n`)

// StartByHand starts the node as a person does who types redis-server, and returns that program's exit status.
func (n *Node) StartByHand(ctx context.Context, options []string, stdout, stderr io.Writer) (int, error) {
	n.lockProcess()
	defer n.process.Unlock()
	if status, err := n.checkPort(ctx, options, stderr); status != 0 {
		return status, err
	}
	if _, err := n.prepareAddress(); err != nil {
		return 1, err
	}
	before, _ := os.ReadFile(n.LogFile()) // there is none before the first start
	err := n.startInstance(ctx, options)
	log, _ := os.ReadFile(n.LogFile())
	added := strings.TrimPrefix(string(log), string(before))
	_, _ = io.WriteString(stdout, bannerPattern.ReplaceAllString(added, "")) // a screen that is gone cancels the program
	if err != nil {
		fmt.Fprintln(stderr, cmp.Or(errors.Unwrap(err), err))
		return 1, nil
	}
	return 0, nil
}

// checkPort fails if a node has the configured port already, or if the lab would not find n there. It doesn't leave that to a second
// server, which would write to the files of the first.
func (n *Node) checkPort(ctx context.Context, options []string, stderr io.Writer) (int, error) {
	name := map[bool]string{true: "port", false: "tls-port"}[n.fleet.clientTLS == nil]
	own, fallback := cmp.Or(n.Lease.Place().ListenPort, n.Port()), map[bool]string{true: "26379", false: "6379"}[n.spec.Sentinel]
	port, err := strconv.Atoi(cmp.Or(n.StartSettings(options)[name], fallback))
	hasPort := func(o *Node) bool {
		return (o.Host() == n.Host() && o.Port() == port || o == n && port == own) && keepsRunning(ctx, o)
	}
	switch {
	case slices.ContainsFunc(n.fleet.Nodes(), hasPort):
		fmt.Fprintf(stderr, "# Warning: Could not create server TCP listening socket %s:%d: bind: Address already in use\n"+
			"# Failed listening on port %[2]d (TCP), aborting.\n", n.Host(), port)
		return 1, nil
	case keepsRunning(ctx, n):
		return 1, errStillRuns(n)
	case err == nil && port != own: // the server itself reports a port that is not a number
		return 1, say.Errorf("in this lab, %s needs \"%s %d\", not %d", "在这个实验环境中，%s 需要 \"%s %d\"，而不是 %d", n.ID(), name, own, port)
	}
	return 0, nil
}

// keepsRunning reports whether a node runs and is not on its way out. After SHUTDOWN, a client sees its connection close before the lab
// learns of the node's end. So if the node takes no more connections, keepsRunning waits for that news.
func keepsRunning(ctx context.Context, n *Node) bool {
	if n.State() != view.StateUp {
		return n.IsRunning()
	}
	ctx, cancel := context.WithTimeout(ctx, QueryTimeout)
	defer cancel()
	conn := n.FirstLoginConn()
	defer conn.Close()
	_, err := conn.Do(ctx, []string{"PING"})
	isClosed := slices.Contains([]string{"refused", "closed"}, goredis.ErrorKind(err))
	for isClosed && n.IsRunning() {
		if (clock.Wall{}).Sleep(ctx, 10*time.Millisecond) != nil {
			break
		}
	}
	return n.IsRunning()
}
