//go:build unix

package main

import (
	"fmt"
	"regexp"
	"slices"
	"strings"

	"redislab/node/resp"
)

// matchRule says how similar the replies of two servers must be.
type matchRule int

const (
	matchExactly      matchRule = iota
	matchIgnoringAges           // times since an event may differ
	matchAnyOrder               // the same items in any order
	matchTypeOnly               // the same type, and for errors the same code
	matchAnything               // nothing is compared from now on
)

// ruleByCommand are the commands whose replies may differ, with the reason. The replies to all others must be equal.
var ruleByCommand = []struct {
	rule  matchRule
	why   string
	names string
}{
	{matchIgnoringAges, "it says when entries were delivered", "xpending xinfo|consumers xinfo|stream"},
	{matchAnyOrder, "the order is that of a hash table with a random seed", `smembers sinter sunion sdiff keys hkeys hvals hgetall
		sort sort_ro spop pubsub|channels pubsub|shardchannels`},
	{matchTypeOnly, "not all commands are here, and what is said about them is in our own words", "command acl|cat"},
	{matchTypeOnly, "likewise, for what it names one by one", "unsubscribe sunsubscribe"},
	{matchTypeOnly, "random, or pages of a hash table", "randomkey srandmember hrandfield zrandmember scan sscan hscan zscan"},
	{matchTypeOnly, "about the process, its clients or its memory", `info config|get time lastsave client|id client|list client|info memory|usage memory|stats
		memory|doctor memory|malloc-stats object|idletime object|freq object|refcount lolwut role hello slowlog|get slowlog|len latency|histogram latency|doctor
		latency|history latency|latest latency|graph latency|reset wait dump ttl pttl expiretime pexpiretime acl|log`},
	{matchTypeOnly, "random, or rules about commands in the order of a hash table", "acl|genpass acl|getuser acl|list"},
	{matchTypeOnly, "sentences of our own", "* help"},
	{matchTypeOnly, "about moments", "sentinel|masters sentinel|master sentinel|replicas sentinel|slaves sentinel|sentinels sentinel|myid sentinel|info-cache"},
	{matchAnything, "a snapshot, which is the server's own, and a stream behind it", "sync psync"},
}

// ruleOf returns the rule for the reply to a command.
func ruleOf(words []string) matchRule {
	if len(words) == 0 {
		return matchExactly
	}
	name := strings.ToLower(words[0])
	full := name
	if len(words) > 1 {
		full += "|" + strings.ToLower(words[1])
	}
	if strings.HasSuffix(full, "|help") {
		return matchTypeOnly
	}
	for _, r := range ruleByCommand {
		if names := strings.Fields(r.names); slices.Contains(names, name) || slices.Contains(names, full) {
			return r.rule
		}
	}
	return matchExactly
}

// In the output of MONITOR, the time and the client's address differ. The test's own commands, which are in capitals, appear more or less
// often.
var (
	passwordCommands      = regexp.MustCompile(`(?i)"(auth|hello)" .*`) // ours also hides the passwords in commands that fail early
	monitorLinePattern    = regexp.MustCompile(`^\d+\.\d+ \[(\d+) [^\]]*\] `)
	controlCommandPattern = regexp.MustCompile(`^\d+\.\d+ \[\d+ [^\]]*\] "((PING|GET)" "` + fenceWord + `"|SELECT|SCAN|KEYS|TYPE|TTL|INFO|SAVE)`)
)

func (r matchRule) matches(a, b resp.Value) bool {
	switch {
	case r >= matchTypeOnly && a.Err() != nil && b.Err() != nil:
		return firstWord(a.Text) == firstWord(b.Text)
	case r >= matchTypeOnly:
		return a.Kind == b.Kind && a.Null == b.Null
	}
	return r.comparedText(a) == r.comparedText(b)
}

func firstWord(text string) string { first, _, _ := strings.Cut(text, " "); return first }

// comparedText returns the parts of a reply that must be equal.
func (r matchRule) comparedText(v resp.Value) string {
	items := make([]string, len(v.Items))
	for i, item := range v.Items {
		if r < matchIgnoringAges || !isAge(v.Items, i) {
			items[i] = r.comparedText(item)
		}
	}
	if r == matchAnyOrder {
		slices.Sort(items)
	}
	return fmt.Sprintf("%c%v%q%d%s", v.Kind, v.Null, passwordCommands.ReplaceAllString(monitorLinePattern.ReplaceAllString(v.Text, "[$1] "), `"$1"`), v.Int, items)
}

// isAge reports whether an item is the time since an event. Such an item follows the ID of an entry, the ID and a
// consumer, or the name "idle" or "seen-time".
func isAge(items []resp.Value, i int) bool {
	if i == 0 || items[i].Kind != resp.Integer {
		return false
	}
	nodeLine := i == len(items)-2 && i < 3 && entryID.MatchString(items[0].Text)
	return nodeLine || slices.Contains([]string{"idle", "seen-time"}, items[i-1].Text)
}

var entryID = regexp.MustCompile(`^\d+-\d+$`)

func abbreviatedReply(v resp.Value) string {
	return fmt.Sprintf("%.600s", matchExactly.comparedText(v))
}
