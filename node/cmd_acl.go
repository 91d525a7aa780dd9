package node

import (
	"crypto/rand"
	"encoding/hex"
	"fmt"
	"strings"

	"redislab/node/acl"
	"redislab/node/command"
	"redislab/node/config"
)

func (n *Node) aclHandlers() map[string]command.Handler {
	return map[string]command.Handler{
		"acl|cat": n.aclCat, "acl|deluser": n.aclDelUser, "acl|dryrun": n.aclDryRun, "acl|genpass": aclGenPass,
		"acl|getuser": n.acl.cmdGetUser, "acl|help": command.ReplyHelp, "acl|load": n.aclLoad, "acl|log": n.aclLog, "acl|save": n.aclSave,
		"acl|setuser": n.aclSetUser,
		"acl|list":    func(ctx *command.Ctx) { replyStrings(ctx, n.acl.users.Lines()) },
		"acl|users":   func(ctx *command.Ctx) { replyStrings(ctx, n.acl.users.Names()) },
		"acl|whoami":  func(ctx *command.Ctx) { ctx.BulkString(ctx.Client.(*client).userName()) },
	}
}

func replyStrings(ctx *command.Ctx, list []string) {
	ctx.Array(len(list))
	for _, s := range list {
		ctx.BulkString(s)
	}
}

// aclCat lists only the commands that this server has. The rules know all others too.
func (n *Node) aclCat(ctx *command.Ctx) {
	switch len(ctx.Argv) {
	case 2:
		replyStrings(ctx, acl.Categories())
	case 3:
		names, ok := n.acl.users.Catalog().In(ctx.Arg(2))
		if !ok {
			ctx.Error(fmt.Sprintf(command.ErrCategoryF, command.Shown(ctx.Argv[2][:min(len(ctx.Argv[2]), 128)])))
			return
		}
		var served []string
		for _, name := range names {
			if n.commandTable.Find(name) != nil {
				served = append(served, name)
			}
		}
		replyStrings(ctx, served)
	default:
		ctx.Error(command.UnknownSubcommandOrArgs(ctx.Argv))
	}
}

func (n *Node) aclSetUser(ctx *command.Ctx) {
	u, before, err := n.acl.users.Set(ctx.Arg(2), argStrings(ctx, 3))
	if err != nil {
		ctx.Error(command.ErrPrefix + err.Error())
		return
	}
	ctx.OK()
	if u == n.acl.users.Default() {
		n.updateAuthRequired()
	}
	if before != nil && before.HasChannels() {
		n.closeForbiddenSubscribers(u, ctx.Client.(*client))
	}
}

// closeForbiddenSubscribers closes the connections of a user that are subscribed to a channel that the user has lost.
func (n *Node) closeForbiddenSubscribers(u *acl.User, caller *client) {
	for _, c := range n.clients.sortedByID() {
		if c.user == u && !n.mayKeepSubscriptions(c) {
			n.killClient(c, caller)
		}
	}
}

// mayKeepSubscriptions reports whether the client's user may still use all channels that the client is subscribed to.
func (n *Node) mayKeepSubscriptions(c *client) bool {
	for _, t := range []*clientTopics{&n.pubsub.Channels, &n.pubsub.Patterns, &n.pubsub.Shard} {
		for _, name := range t.NamesOf(c) {
			if !c.user.MaySubscribe(name, t == &n.pubsub.Patterns) {
				return false
			}
		}
	}
	return true
}

func (n *Node) aclDelUser(ctx *command.Ctx) {
	names, deleted := argStrings(ctx, 2), 0
	for _, name := range names {
		if name == acl.Default {
			ctx.Error(command.ErrDefaultUser)
			return
		}
	}
	for _, name := range names {
		if u := n.acl.users.Delete(name); u != nil {
			n.disconnectUser(u, ctx.Client.(*client))
			deleted++
		}
	}
	ctx.Int(int64(deleted))
}

// disconnectUser closes the connections of a user that no longer exists. The caller's own connection closes after the reply.
func (n *Node) disconnectUser(u *acl.User, caller *client) {
	for _, c := range n.clients.sortedByID() {
		if c.user != u {
			continue
		}
		c.user, c.authenticated = n.acl.users.Default(), false
		if c == caller {
			c.flags |= flagCloseAfterReply
		} else {
			c.closeAsync()
		}
	}
}

func (a *aclState) cmdGetUser(ctx *command.Ctx) {
	users := a.users
	u := users.Find(ctx.Arg(2))
	if u == nil {
		ctx.Null()
		return
	}
	rules := users.Rules(u)
	ctx.Map(6)
	ctx.BulkString("flags")
	flags := u.Flags()
	ctx.Set(len(flags))
	for _, f := range flags {
		ctx.BulkString(f)
	}
	ctx.BulkString("passwords")
	replyStrings(ctx, u.Passwords())
	replyRules(ctx, rules[0])
	ctx.BulkString("selectors")
	ctx.Array(len(rules) - 1)
	for _, r := range rules[1:] {
		ctx.Map(3)
		replyRules(ctx, r)
	}
}

func replyRules(ctx *command.Ctx, r acl.Rules) {
	for _, pair := range [...][2]string{{"commands", r.Commands}, {"keys", r.Keys}, {"channels", r.Channels}} {
		ctx.BulkString(pair[0])
		ctx.BulkString(pair[1])
	}
}

func (n *Node) noACLFileError() string {
	return n.redisOrValkeyText(command.ErrNoACLFile, command.ErrNoACLFileValkey)
}

func (n *Node) aclLoad(ctx *command.Ctx) {
	if n.directives.String("aclfile") == "" {
		ctx.Error(n.noACLFileError())
		return
	}
	done, err := n.readACLFile()
	if err != nil {
		ctx.Error(command.ErrPrefix + err.Error())
		return
	}
	for _, u := range done.Gone {
		n.disconnectUser(u, ctx.Client.(*client))
	}
	for _, u := range done.Narrowed {
		n.closeForbiddenSubscribers(u, ctx.Client.(*client))
	}
	ctx.OK()
}

func (n *Node) aclSave(ctx *command.Ctx) {
	name := n.directives.String("aclfile")
	if name == "" {
		ctx.Error(n.noACLFileError())
		return
	}
	text := strings.Join(n.acl.users.Lines(), "\n") + "\n"
	if err := config.ReplaceFile(n.filePath(name), n.directives.NoSync, func([]byte) []byte { return []byte(text) }); err != nil {
		n.warnf("Writing ACL file for ACL SAVE: %s", config.Reason(err))
		ctx.Error(command.ErrACLSave)
		return
	}
	ctx.OK()
}

func (n *Node) aclLog(ctx *command.Ctx) {
	count := int64(10)
	switch {
	case len(ctx.Argv) > 3:
		ctx.Error(command.UnknownSubcommandOrArgs(ctx.Argv))
		return
	case len(ctx.Argv) == 3 && argEqualsFold(ctx.Argv[2], "reset"):
		n.acl.log.Reset()
		ctx.OK()
		return
	case len(ctx.Argv) == 3:
		var ok bool
		if count, ok = intArg(ctx, 2); !ok {
			ctx.Error(command.ErrNotInteger)
			return
		}
	}
	events := n.acl.log.Last(count)
	ctx.Array(len(events))
	for _, e := range events {
		if !n.version.Behaves(aclLogIDsSince) {
			ctx.Map(7)
			n.replyACLLogEntry(ctx, &e)
			continue
		}
		ctx.Map(10)
		n.replyACLLogEntry(ctx, &e)
		ctx.BulkString("entry-id")
		ctx.Int(e.ID)
		ctx.BulkString("timestamp-created")
		ctx.Int(e.Created)
		ctx.BulkString("timestamp-last-updated")
		ctx.Int(e.At)
	}
}

// replyACLLogEntry writes the fields of ACL LOG that all versions have.
func (n *Node) replyACLLogEntry(ctx *command.Ctx, e *acl.Event) {
	ctx.BulkString("count")
	ctx.Int(int64(e.Count))
	for _, pair := range [...][2]string{{"reason", e.Reason.String()}, {"context", e.Context}, {"object", e.Object}, {"username", e.User}} {
		ctx.BulkString(pair[0])
		ctx.BulkString(pair[1])
	}
	ctx.BulkString("age-seconds")
	ctx.Double(float64(n.nowMs-e.At) / 1000)
	ctx.BulkString("client-info")
	ctx.BulkString(e.Client)
}

// aclDryRun replies with a string, not with an error, if the user may not run the command.
func (n *Node) aclDryRun(ctx *command.Ctx) {
	u, argv := n.acl.users.Find(ctx.Arg(2)), ctx.Argv[3:]
	if u == nil {
		ctx.Error(fmt.Sprintf(command.ErrDryRunUserF, command.Shown(ctx.Argv[2])))
		return
	}
	spec, outcome := n.commandTable.Lookup(argv)
	switch outcome {
	case command.NoCommand, command.NoSubcommand:
		ctx.Error(fmt.Sprintf(command.ErrDryRunCommandF, command.Shown(argv[0])))
		return
	case command.BadArity:
		ctx.Error(outcome.Error(spec, argv))
		return
	}
	switch denial, named := u.Check(n.newACLCall(u, spec, argv)), n.version.Behaves(denialNamesUserSince); {
	case denial.Reason == acl.Allowed:
		ctx.OK()
	case denial.Reason == acl.DeniedCommand && named:
		ctx.BulkString(fmt.Sprintf(command.DeniedCommandF, u.Name, spec.FullName()))
	case named:
		ctx.BulkString(fmt.Sprintf(command.DeniedNamedF, u.Name, argv[denial.At], denial.Reason))
	case denial.Reason == acl.DeniedCommand:
		ctx.BulkString(fmt.Sprintf("This user has no permissions to run the '%s' command", spec.FullName()))
	default:
		ctx.BulkString(fmt.Sprintf("This user has no permissions to access the '%s' %s", argv[denial.At], denial.Reason))
	}
}

// maxPasswordBits is the length of the longest password that ACL GENPASS creates.
const maxPasswordBits = 4096

func aclGenPass(ctx *command.Ctx) {
	bits, ok := int64(256), true
	if len(ctx.Argv) > 3 {
		ctx.Error(command.UnknownSubcommandOrArgs(ctx.Argv))
		return
	}
	if len(ctx.Argv) == 3 {
		bits, ok = intArg(ctx, 2)
	}
	switch {
	case !ok:
		ctx.Error(command.ErrNotInteger)
		return
	case bits <= 0 || bits > maxPasswordBits:
		ctx.Error(fmt.Sprintf(command.ErrPasswordBitsF, maxPasswordBits))
		return
	}
	secret := make([]byte, maxPasswordBits/8)
	_, _ = rand.Read(secret) // never fails
	ctx.BulkString(hex.EncodeToString(secret)[:(bits+3)/4])
}
