//go:build unix

package main

import (
	"fmt"
	"regexp"
	"slices"
	"strings"

	"redislab/node/resp"
)

// rule says how similar the replies of two servers must be.
type rule int

const (
	equal    rule = iota
	aged          // times since an event may differ
	unsorted      // the same items in any order
	kind          // the same type, and for errors the same code
	deaf          // nothing is compared from now on
)

// rules are the commands whose replies may differ, with the reason. The replies to all others must be equal.
var rules = []struct {
	rule  rule
	why   string
	names string
}{
	{aged, "it says when entries were delivered", "xpending xinfo|consumers xinfo|stream"},
	{unsorted, "the order is that of a hash table with a random seed", `smembers sinter sunion sdiff keys hkeys hvals hgetall
		sort sort_ro spop pubsub|channels pubsub|shardchannels`},
	{kind, "not all commands are here, and what is said about them is in our own words", "command acl|cat"},
	{kind, "likewise, for what it names one by one", "unsubscribe sunsubscribe"},
	{kind, "random, or pages of a hash table", "randomkey srandmember hrandfield zrandmember scan sscan hscan zscan"},
	{kind, "about the process, its clients or its memory", `info config|get time lastsave client|id client|list client|info memory|usage memory|stats
		memory|doctor memory|malloc-stats object|idletime object|freq object|refcount lolwut role hello slowlog|get slowlog|len latency|histogram latency|doctor
		latency|history latency|latest latency|graph latency|reset wait dump ttl pttl expiretime pexpiretime acl|log`},
	{kind, "random, or rules about commands in the order of a hash table", "acl|genpass acl|getuser acl|list"},
	{kind, "sentences of our own", "* help"},
	{kind, "about moments", "sentinel|masters sentinel|master sentinel|replicas sentinel|slaves sentinel|sentinels sentinel|myid sentinel|info-cache"},
	{deaf, "a snapshot, which is the server's own, and a stream behind it", "sync psync"},
}

// ruleOf returns the rule for the reply to a command.
func ruleOf(words []string) rule {
	if len(words) == 0 {
		return equal
	}
	name := strings.ToLower(words[0])
	full := name
	if len(words) > 1 {
		full += "|" + strings.ToLower(words[1])
	}
	if strings.HasSuffix(full, "|help") {
		return kind
	}
	for _, r := range rules {
		if names := strings.Fields(r.names); slices.Contains(names, name) || slices.Contains(names, full) {
			return r.rule
		}
	}
	return equal
}

// In the output of MONITOR, the time and the client's address differ. The test's own commands, which are in capitals, appear more or less
// often.
var (
	secretive  = regexp.MustCompile(`(?i)"(auth|hello)" .*`) // ours also hides the passwords in commands that fail early
	monitored  = regexp.MustCompile(`^\d+\.\d+ \[(\d+) [^\]]*\] `)
	ownCommand = regexp.MustCompile(`^\d+\.\d+ \[\d+ [^\]]*\] "((PING|GET)" "` + fenceWord + `"|SELECT|SCAN|KEYS|TYPE|TTL|INFO|SAVE)`)
)

func (r rule) alike(a, b resp.Value) bool {
	switch {
	case r >= kind && a.Err() != nil && b.Err() != nil:
		return word(a.Text) == word(b.Text)
	case r >= kind:
		return a.Kind == b.Kind && a.Null == b.Null
	}
	return r.text(a) == r.text(b)
}

func word(text string) string { first, _, _ := strings.Cut(text, " "); return first }

// text returns the parts of a reply that must be equal.
func (r rule) text(v resp.Value) string {
	items := make([]string, len(v.Items))
	for i, item := range v.Items {
		if r < aged || !isAge(v.Items, i) {
			items[i] = r.text(item)
		}
	}
	if r == unsorted {
		slices.Sort(items)
	}
	return fmt.Sprintf("%c%v%q%d%s", v.Kind, v.Null, secretive.ReplaceAllString(monitored.ReplaceAllString(v.Text, "[$1] "), `"$1"`), v.Int, items)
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

func shown(v resp.Value) string { return fmt.Sprintf("%.600s", equal.text(v)) }
