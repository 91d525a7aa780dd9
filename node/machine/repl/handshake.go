package repl

import (
	"errors"
	"fmt"
	"strconv"
	"strings"

	"redislab/node/redis/version"
)

// Handshake is what a replica says to its master before it asks for the stream. It takes the master's replies one line at a time and
// returns the commands to send. Like Redis since 7.0, it waits for the reply to PING and then sends everything else at once.
type Handshake struct {
	Port     int    // announced listening port
	IP       string // announced address, "" for none
	User     string // masteruser
	Password string // masterauth, "" for none
	NodeID   string // in the cluster, "" for none

	version        version.Version
	claimsValkey9  bool     // see Follower.transferBroke
	awaitedReplies []string // the commands whose replies are still to come
}

// SendsVersionSince is the release whose replicas tell the master their version.
const SendsVersionSince = version.Valkey80

const claimedVersion = "claimed version"

// ErrRefused is wrapped by the errors for a master that replied with an error.
var ErrRefused = errors.New("the master refused")

// Begin returns the first command.
func (h *Handshake) Begin() [][]string {
	h.awaitedReplies = []string{"PING"}
	return [][]string{{"PING"}}
}

// Step takes the next reply, a line without CR LF. done is true when it is time for PSYNC. note is a remark for the log.
func (h *Handshake) Step(line string) (send [][]string, done bool, note string, err error) {
	if len(h.awaitedReplies) == 0 {
		return nil, true, "", errors.New("repl: a reply nobody waits for: " + strconv.Quote(line))
	}
	what := h.awaitedReplies[0]
	h.awaitedReplies = h.awaitedReplies[1:]
	failed := strings.HasPrefix(line, "-")
	switch what {
	case "PING":
		if failed && !strings.HasPrefix(line, "-NOAUTH") && !strings.HasPrefix(line, "-NOPERM") && !strings.HasPrefix(line, "-ERR operation not permitted") {
			return nil, false, "", fmt.Errorf(WordingFor(h.version, "%w: Error reply to PING from master: '%s'"), ErrRefused, line)
		}
		send = h.remainingCommands()
		return send, false, WordingFor(h.version, "Master replied to PING, replication can continue..."), nil
	case "AUTH":
		if failed {
			return nil, false, "", fmt.Errorf(WordingFor(h.version, "%w: Unable to AUTH to MASTER: %s"), ErrRefused, line)
		}
	case claimedVersion: // Redis doesn't know the option
	default:
		if failed {
			note = fmt.Sprintf(WordingFor(h.version, "(Non critical) Master does not understand %s: %s"), what, line)
		}
	}
	return nil, len(h.awaitedReplies) == 0, note, nil
}

func (h *Handshake) remainingCommands() (send [][]string) {
	add := func(what string, words ...string) {
		send = append(send, words)
		h.awaitedReplies = append(h.awaitedReplies, what)
	}
	switch {
	case h.User != "" && h.Password != "":
		add("AUTH", "AUTH", h.User, h.Password)
	case h.Password != "":
		add("AUTH", "AUTH", h.Password)
	}
	add("REPLCONF listening-port", "REPLCONF", "listening-port", strconv.Itoa(h.Port))
	if h.IP != "" {
		add("REPLCONF ip-address", "REPLCONF", "ip-address", h.IP)
	}
	add("REPLCONF capa", "REPLCONF", "capa", "eof", "capa", "psync2")
	if h.version.Writes(SendsVersionSince) {
		add("REPLCONF VERSION", "REPLCONF", "version", h.version.Release())
	} else if h.claimsValkey9 {
		add(claimedVersion, "REPLCONF", "version", version.Valkey90.Release())
	}
	if h.NodeID != "" {
		add("REPLCONF SET-CLUSTER-NODE-ID", "REPLCONF", "SET-CLUSTER-NODE-ID", h.NodeID)
	}
	return send
}

// Verdict is the kind of a master's reply to PSYNC.
type Verdict int

// The replies to PSYNC.
const (
	Full        Verdict = iota // +FULLRESYNC id offset
	Continue                   // +CONTINUE [id]
	Retry                      // the master cannot serve now (-NOMASTERLINK, -LOADING)
	Unsupported                // any other error: use SYNC instead
)

// Answer is a parsed reply to PSYNC.
type Answer struct {
	Verdict Verdict
	ID      string // of Full, or of Continue if the master has a new one
	Offset  int64  // of Full
}

// ParseAnswer parses the reply to PSYNC. A +FULLRESYNC without a valid ID gives an empty ID: the full sync works, but can't be continued
// later.
func ParseAnswer(line string) Answer {
	words := strings.Fields(line)
	switch {
	case len(words) > 0 && words[0] == "+FULLRESYNC":
		a := Answer{Verdict: Full}
		if len(words) == 3 && len(words[1]) == len(NoID) {
			if offset, err := strconv.ParseInt(words[2], 10, 64); err == nil {
				a.ID, a.Offset = words[1], offset
			}
		}
		return a
	case len(words) > 0 && words[0] == "+CONTINUE":
		a := Answer{Verdict: Continue}
		if len(words) > 1 && len(words[1]) == len(NoID) {
			a.ID = words[1]
		}
		return a
	case strings.HasPrefix(line, "-NOMASTERLINK"), strings.HasPrefix(line, "-LOADING"):
		return Answer{Verdict: Retry}
	}
	return Answer{Verdict: Unsupported}
}
