package lives

import (
	"cmp"
	"errors"
	"fmt"
	"io"
	"maps"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"syscall"
	"time"

	"redislab/node/redis/version"
	"redislab/node/resp"
)

// soakRun is one life: a master with its replicas, and a twin. The twin gets the master's commands, but nothing else happens to it.
type soakRun struct {
	host                       serverHost
	dir                        string
	master                     *server
	referenceTwin              *server // nil when results depend on chance: see isNondeterministic
	replicas                   []*server
	pendingSteps               []scriptStep
	possibleRDBDigests         []string // digests that the RDB file may have
	isNondeterministic         bool     // commands depend on the time, on chance or on memory
	wasReloaded                bool     // the master or the twin has loaded its data, which chooses the encodings again
	startedCount               int
	masterVersion, peerVersion version.Version // see versionPair
}

// soakFailure is the error of a life in which something is wrong.
type soakFailure struct {
	kind string // stays the same while the script is shortened
	text string
}

func (f *soakFailure) Error() string { return f.kind + ": " + f.text }

// stepError is the error that tells where a script went wrong.
type stepError struct {
	stepsRun int // that were run
	lastStep scriptStep
	err      error
}

func (e *stepError) Error() string {
	return fmt.Sprintf("step %d, %.80s: %v", e.stepsRun, e.lastStep, e.err)
}

func (e *stepError) Unwrap() error { return e.err }

func failf(kind, format string, args ...any) error {
	return &soakFailure{kind, fmt.Sprintf(format, args...)}
}

// runSoakScript runs a script. Its first line may be !born with the master's directives.
func runSoakScript(w serverHost, dir string, s soakScript) error {
	l := &soakRun{host: w, dir: dir}
	defer l.killServers()
	at := 0
	born := []string{}
	if len(s) > 0 {
		if name, args := s[0].event(); name == "born" {
			born, at = args, 1
		}
	}
	if err := l.startServers(born); err != nil {
		return err
	}
	for i, line := range s[at:] {
		if err := l.runStep(line); err != nil {
			return &stepError{at + i + 1, line, l.addCrashReport(err)}
		}
	}
	return l.addCrashReport(l.compareAllData())
}

// addCrashReport returns the report of a server that has crashed, if there is one. Otherwise it returns err, which may only be a consequence of a
// crash.
func (l *soakRun) addCrashReport(err error) error {
	for deadline := time.Now().Add(2 * time.Second); err != nil; time.Sleep(time.Millisecond) {
		for _, s := range l.servers() {
			if s == nil || s.hostHandle == nil {
				continue
			}
			if text, ended := l.host.hasEnded(s); ended {
				return failf(crashKind(text), "%s ended by itself: %s", s.name, text)
			}
		}
		if !isDisconnect(err) || time.Now().After(deadline) {
			break
		}
	}
	return err
}

// isDisconnect reports whether a server has closed a connection. It may still be about to end.
func isDisconnect(err error) bool {
	return errors.Is(err, io.EOF) || errors.Is(err, io.ErrUnexpectedEOF) || errors.Is(err, syscall.ECONNRESET) || errors.Is(err, syscall.EPIPE)
}

// crashFramePattern matches the first function of a node's own code in the stack of a panic.
var crashFramePattern = regexp.MustCompile(`redislab/(node[\w/]*\.\S+)\(`)

// crashKind returns the same text for two crashes at the same place.
func crashKind(text string) string {
	first, stack, _ := strings.Cut(text, "\n")
	if m := crashFramePattern.FindStringSubmatch(stack); m != nil {
		return "crash in " + m[1]
	}
	return "crash " + first
}

func (l *soakRun) servers() []*server {
	all := append([]*server{l.master}, l.replicas...)
	if l.referenceTwin != nil {
		all = append(all, l.referenceTwin)
	}
	return all
}

// commonDirectives returns the directives that all servers have.
func commonDirectives() map[string]string {
	return map[string]string{
		"save": "", "enable-debug-command": "yes", "repl-diskless-sync-delay": "0", "repl-ping-replica-period": "1",
		"loglevel": "warning", "databases": "4", "appendonly": "no", "appendfsync": "everysec", hllSparseDirective: "3000",
	}
}

func (l *soakRun) startServers(born []string) error {
	args := commonDirectives()
	args["rdb-key-save-delay"] = "50" // microseconds, so that commands come while files are written
	for i := 0; i+1 < len(born); i += 2 {
		args[born[i]] = born[i+1]
	}
	l.isNondeterministic = args["wild"] == "yes"
	var err, other error
	l.masterVersion, err = version.Parse(cmp.Or(args["speaks"], "7.0"))
	l.peerVersion, other = version.Parse(cmp.Or(args["peer"], "7.0"))
	if err := errors.Join(err, other); err != nil {
		return err
	}
	maps.DeleteFunc(args, func(name, _ string) bool { return name == "wild" || name == "speaks" || name == "peer" })
	if l.master, err = l.newServer("master", false, args); err != nil {
		return err
	}
	if l.isNondeterministic {
		return nil
	}
	twin := commonDirectives()
	for name, value := range args {
		if affectsReplies(name) {
			twin[name] = value
		}
	}
	l.referenceTwin, err = l.newServer("twin", l.masterVersion == l.peerVersion, twin)
	return err
}

// hllSparseDirective is a directive that must be the same on all servers: a HyperLogLog is a string, and its representation counts as data.
const hllSparseDirective = "hll-sparse-max-bytes"

// affectsReplies reports whether a directive changes replies, so that the twin needs it too.
func affectsReplies(name string) bool {
	for _, part := range []string{"-max-", "stream-node", "list-compress"} {
		if strings.Contains(name, part) {
			return true
		}
	}
	return false
}

// propagatesIdleConsumers reports whether the master propagates every consumer. Since Redis 7.2, one that never got an entry is left out.
func (l *soakRun) propagatesIdleConsumers() bool { return !l.masterVersion.Behaves(version.Redis72) }

// newServer starts a server like the master, or one of the other kind.
func (l *soakRun) newServer(name string, other bool, args map[string]string) (*server, error) {
	l.startedCount++
	if l.master != nil {
		args[hllSparseDirective] = l.master.directives[hllSparseDirective]
	}
	s := &server{name: name, version: l.masterVersion, digestsIdleConsumers: l.propagatesIdleConsumers(), directives: args, dir: filepath.Join(l.dir, fmt.Sprint(l.startedCount, "-", name))}
	if other {
		s.version, s.isRealRedis = l.peerVersion, l.host.hasRealServer(l.peerVersion)
	}
	if err := os.MkdirAll(s.dir, 0o700); err != nil {
		return nil, err
	}
	return s, l.host.start(s)
}

func (l *soakRun) killServers() {
	for _, s := range l.servers() {
		if s != nil {
			l.host.kill(s)
		}
	}
}

// maxPipeline is how many steps are sent at once.
const maxPipeline = 50

func (l *soakRun) runStep(s scriptStep) error {
	name, args := s.event()
	if name == "" {
		l.pendingSteps = append(l.pendingSteps, s)
		if len(l.pendingSteps) < maxPipeline {
			return nil
		}
		return l.flushAndCompare()
	}
	if name == "kill" && len(args) == 1 {
		return l.killBusyMaster(atoiOrZero(args[0]))
	}
	if err := l.flushAndCompare(); err != nil {
		return err
	}
	do := eventFuncsByName()[name]
	if do == nil {
		return fmt.Errorf("there is no event !%s", name)
	}
	return do(l, args)
}

// flushAndCompare sends the waiting commands to the master and its twin, and compares the replies.
func (l *soakRun) flushAndCompare() error {
	var commands [][]string
	for _, s := range l.pendingSteps {
		commands = append(commands, s.commands()...)
	}
	l.pendingSteps = nil
	if len(commands) == 0 {
		return nil
	}
	got, err := l.master.pipeline(commands)
	if err != nil || l.referenceTwin == nil {
		return err
	}
	want, err := l.referenceTwin.pipeline(commands)
	if err != nil {
		return err
	}
	for i, words := range commands {
		if l.wasReloaded && strings.EqualFold(words[0], "object") && got[i].Is(resp.BulkString) && want[i].Is(resp.BulkString) {
			continue
		}
		if g, w := canonicalReply(words, got[i]), canonicalReply(words, want[i]); g != w {
			return failf("reply to "+strings.ToLower(words[0]), "%.200s:\nmaster %.1000s\ntwin   %.1000s", scriptStep(words), g, w)
		}
	}
	return nil
}

// pipeline sends commands in one pipeline and returns the replies.
func (s *server) pipeline(commands [][]string) ([]resp.Value, error) {
	if err := s.conn.send(commands); err != nil {
		return nil, fmt.Errorf("%s: %w", s.name, err)
	}
	replies, err := s.conn.receive(len(commands))
	if err != nil {
		return nil, fmt.Errorf("%s, after %d of %d replies: %w", s.name, len(replies), len(commands), err)
	}
	return replies, nil
}

// do sends a command that must succeed.
func (s *server) do(words ...string) (resp.Value, error) {
	v, err := s.conn.do(words...)
	if err == nil {
		err = v.Err()
	}
	if err != nil {
		return v, fmt.Errorf("%s: %s: %w", s.name, words[0], err)
	}
	return v, nil
}

// unorderedReplyCommands are the commands whose replies have no defined order.
var unorderedReplyCommands = map[string]bool{
	"SMEMBERS": true, "SUNION": true, "SDIFF": true, "SINTER": true, "HGETALL": true, "HKEYS": true, "HVALS": true, "KEYS": true,
	"EXEC": true, "SPOP": true,
}

// canonicalReply returns the reply as a text that is the same for equal replies.
func canonicalReply(words []string, v resp.Value) string {
	if !unorderedReplyCommands[strings.ToUpper(words[0])] {
		return v.String()
	}
	parts := flatten(v)
	slices.Sort(parts)
	return strings.Join(parts, "\n")
}

func flatten(v resp.Value) (parts []string) {
	for _, item := range v.Items {
		parts = append(parts, flatten(item)...)
	}
	if len(v.Items) == 0 {
		parts = append(parts, v.String())
	}
	return parts
}

// compareAllData waits until nothing is under way, and compares the data of all servers.
func (l *soakRun) compareAllData() error {
	if err := l.flushAndCompare(); err != nil {
		return err
	}
	want, err := l.master.digest()
	if err != nil {
		return err
	}
	if l.referenceTwin != nil {
		if err := l.checkSameDigest(l.referenceTwin, want); err != nil {
			return err
		}
	}
	for _, r := range l.replicas {
		if r.hostHandle == nil {
			continue
		}
		if err := l.waitInSync(r); err != nil {
			return failf("no sync", "%s: %v", r.name, err)
		}
		if err := l.checkSameDigest(r, want); err != nil {
			return err
		}
	}
	return nil
}

func (l *soakRun) checkSameDigest(s *server, want string) error {
	got, err := s.digest()
	if err != nil || got == want {
		return err
	}
	return failf("digest of "+strings.TrimRight(s.name, "-0123456789"), "%s", describeKeyDifferences(l.master, s))
}

func (l *soakRun) waitInSync(r *server) error {
	return pollUntilOK(func() error {
		if why, ended := l.host.hasEnded(r); ended {
			return fmt.Errorf("%w: %s", errServerEnded, why)
		}
		here, err := r.info("replication")
		if err != nil {
			return err
		}
		there, err := l.master.info("replication")
		if err != nil {
			return err
		}
		if here["master_link_status"] != "up" || here["master_replid"] != there["master_replid"] || here["slave_repl_offset"] != there["master_repl_offset"] {
			return fmt.Errorf("link %s, offsets %s and %s", here["master_link_status"], here["slave_repl_offset"], there["master_repl_offset"])
		}
		return nil
	})
}

func (s *server) info(section string) (map[string]string, error) {
	v, err := s.do("INFO", section)
	if err != nil {
		return nil, err
	}
	fields := map[string]string{}
	for line := range strings.SplitSeq(v.Text, "\r\n") {
		if name, value, ok := strings.Cut(line, ":"); ok {
			fields[name] = value
		}
	}
	return fields, nil
}

// countExpiringScript is a script that deletes expired keys, and returns how many keys and fleeting fields are about to expire.
const countExpiringScript = `local n = 0
redis.call('scan', 0, 'count', 1000000)
for _, key in ipairs(redis.call('keys', '*')) do
	local left = redis.call('pttl', key)
	if left >= 0 and left < 600000 then n = n + 1 end
	if key:find('fleeting:') then
		local fields = redis.call('hkeys', key)
		n = n + redis.call('hlen', key) - #fields
		for _, field in ipairs(fields) do
			if redis.call('hpttl', key, 'fields', 1, field)[1] ~= -1 then n = n + 1 end
		end
	end
end
return n`

// groupsChecksumScript returns a checksum of the consumer groups of all streams, which Redis's digest leaves out. Pending entries that were deleted do not
// count, nor do consumers that have no others: a log that consists of commands does not bring them back, in Redis too.
// Consumers without pending entries count if the argument is "true".
const groupsChecksumScript = `local all = {}
for _, key in ipairs(redis.call('keys', '*')) do
	if redis.call('type', key).ok == 'stream' then
		for _, g in ipairs(redis.call('xinfo', 'groups', key)) do
			local group = {key, g[2], g[8]}
			for _, e in ipairs(redis.call('xpending', key, g[2], '-', '+', 1000000)) do
				if #redis.call('xrange', key, e[1], e[1]) > 0 then
					group[#group + 1] = e[1] .. ' ' .. e[2]
				end
			end
			for _, c in ipairs(redis.call('xinfo', 'consumers', key, g[2])) do
				if c[4] == 0 and ARGV[1] == 'true' then
					group[#group + 1] = c[2]
				end
			end
			all[#all + 1] = cjson.encode(group)
		end
	end
end
table.sort(all)
return #all == 0 and '' or ' ' .. redis.sha1hex(table.concat(all))`

// digest returns Redis's digest of all data, followed by checksums of the consumer groups. It waits until no key is about to expire.
func (s *server) digest() (string, error) {
	role, err := s.do("ROLE")
	if err != nil {
		return "", err
	}
	if role.Items[0].Text == "master" {
		if _, err := s.do("CONFIG", "SET", "maxmemory", "0"); err != nil {
			return "", err
		}
		if err := s.forEachDB(s.waitExpired); err != nil {
			return "", err
		}
	}
	v, err := s.do("DEBUG", "DIGEST")
	if err != nil {
		return "", err
	}
	sum := v.Text
	err = s.forEachDB(func() error {
		v, err := s.do("EVAL", groupsChecksumScript, "0", fmt.Sprint(s.digestsIdleConsumers))
		sum += v.Text
		return err
	})
	return sum, err
}

// forEachDB calls f with each database selected, and selects the first one again.
func (s *server) forEachDB(f func() error) error {
	for db := range atoiOrZero(s.directives["databases"]) {
		if _, err := s.do("SELECT", fmt.Sprint(db)); err != nil {
			return err
		}
		if err := f(); err != nil {
			return err
		}
	}
	_, err := s.do("SELECT", "0")
	return err
}

// waitExpired waits until no key of the selected database is about to expire.
func (s *server) waitExpired() error {
	return pollUntilOK(func() error {
		left, err := s.do("EVAL", countExpiringScript, "0")
		if err == nil && left.Int > 0 {
			err = fmt.Errorf("%d keys are about to expire", left.Int)
		}
		return err
	})
}

// describeKeyDifferences describes some of the keys that differ between two servers.
func describeKeyDifferences(a, b *server) string {
	var out strings.Builder
	for db := range atoiOrZero(a.directives["databases"]) {
		x, y := a.keyDigests(db), b.keyDigests(db)
		names := slices.Sorted(maps.Keys(x))
		for name := range y {
			if _, both := x[name]; !both {
				names = append(names, name)
			}
		}
		for _, name := range names {
			if x[name] != y[name] && out.Len() < 3000 {
				fmt.Fprintf(&out, "\ndatabase %d, %s: %s %s; %s %s", db, name, a.name, a.describeKey(name, x[name]), b.name, b.describeKey(name, y[name]))
			}
		}
	}
	for _, s := range []*server{a, b} {
		_, _ = s.do("SELECT", "0") // the next command would say so too
	}
	return out.String()
}

// keyDigests returns the digest of each key of a database, which stays selected.
func (s *server) keyDigests(db int) map[string]string {
	found := map[string]string{}
	if _, err := s.do("SELECT", fmt.Sprint(db)); err != nil {
		return found
	}
	keys, err := s.do("KEYS", "*")
	if err != nil {
		return found
	}
	for _, key := range keys.Strings() {
		if v, err := s.do("DEBUG", "DIGEST-VALUE", key); err == nil && len(v.Items) == 1 {
			found[key] = v.Items[0].Text
		}
	}
	return found
}

func (s *server) describeKey(key, digest string) string {
	if digest == "" {
		return "lacks it"
	}
	kind, err := s.do("TYPE", key)
	if err != nil {
		return err.Error()
	}
	read := map[string][]string{
		"string": {"GET", key}, "list": {"LRANGE", key, "0", "-1"}, "set": {"SORT", key, "ALPHA"}, "hash": {"HGETALL", key},
		"zset": {"ZRANGE", key, "0", "-1", "WITHSCORES"}, "stream": {"XRANGE", key, "-", "+"},
	}[kind.Text]
	v, err := s.do(read...)
	if err != nil {
		return err.Error()
	}
	return fmt.Sprintf("%s %.300q", kind.Text, strings.Join(strings.Fields(v.String()), " "))
}
