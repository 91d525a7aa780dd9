package clients

import (
	"crypto/rand"
	"encoding/hex"
	"fmt"
	"slices"
	"strings"

	"redislab/node/engine/acl"
	"redislab/node/engine/command"
	"redislab/node/engine/config"
	"redislab/node/internal/part/core"
)

func (reg *Registry) ACLHandlers() map[string]command.Handler {
	return map[string]command.Handler{
		"acl|cat": reg.aclCat, "acl|deluser": reg.aclDelUser, "acl|dryrun": reg.aclDryRun, "acl|genpass": aclGenPass,
		"acl|getuser": reg.acl.cmdGetUser, "acl|help": command.ReplyHelp, "acl|load": reg.aclLoad, "acl|log": reg.aclLog, "acl|save": reg.aclSave,
		"acl|setuser": reg.aclSetUser,
		"acl|list":    func(ctx *command.Ctx) { ctx.StringArray(reg.acl.users.Lines()) },
		"acl|users":   func(ctx *command.Ctx) { ctx.StringArray(reg.acl.users.Names()) },
		"acl|whoami":  func(ctx *command.Ctx) { ctx.BulkString(ctx.Client.(*Client).userName()) },
	}
}

// aclCat lists only the commands that this server has. The rules know all others too.
func (reg *Registry) aclCat(ctx *command.Ctx) {
	switch len(ctx.Argv) {
	case 2:
		ctx.StringArray(acl.Categories())
	case 3:
		names, ok := reg.acl.users.Catalog().In(ctx.Arg(2))
		if !ok {
			ctx.Error(fmt.Sprintf(command.ErrCategoryF, command.Shown(ctx.Argv[2][:min(len(ctx.Argv[2]), 128)])))
			return
		}
		ctx.StringArray(slices.DeleteFunc(slices.Clone(names), func(name string) bool { return reg.Commands.Find(name) == nil }))
	default:
		ctx.Error(command.UnknownSubcommandOrArgs(ctx.Argv))
	}
}

func (reg *Registry) aclSetUser(ctx *command.Ctx) {
	u, before, err := reg.acl.users.Set(ctx.Arg(2), core.ArgStrings(ctx, 3))
	if err != nil {
		ctx.Error(command.ErrPrefix + err.Error())
		return
	}
	ctx.OK()
	if u == reg.acl.users.Default() {
		reg.UpdateAuthRequired()
	}
	if before != nil && before.HasChannels() {
		reg.closeForbiddenSubscribers(u, ctx.Client.(*Client))
	}
}

// closeForbiddenSubscribers closes the connections of a user that are subscribed to a channel that the user has lost.
func (reg *Registry) closeForbiddenSubscribers(u *acl.User, caller *Client) {
	for _, c := range reg.clients.sortedByID() {
		if c.User == u && !reg.mayKeepSubscriptions(c) {
			reg.killClient(c, caller)
		}
	}
}

// mayKeepSubscriptions reports whether the client's user may still use all channels that the client is subscribed to.
func (reg *Registry) mayKeepSubscriptions(c *Client) bool {
	for _, t := range []*clientTopics{&reg.PubSub.Channels, &reg.PubSub.Patterns, &reg.PubSub.Shard} {
		for _, name := range t.NamesOf(c) {
			if !c.User.MaySubscribe(name, t == &reg.PubSub.Patterns) {
				return false
			}
		}
	}
	return true
}

func (reg *Registry) aclDelUser(ctx *command.Ctx) {
	names, deleted := core.ArgStrings(ctx, 2), 0
	if slices.Contains(names, acl.Default) {
		ctx.Error(command.ErrDefaultUser)
		return
	}
	for _, name := range names {
		if u := reg.acl.users.Delete(name); u != nil {
			reg.disconnectUser(u, ctx.Client.(*Client))
			deleted++
		}
	}
	ctx.Int(int64(deleted))
}

// disconnectUser closes the connections of a user that no longer exists. The caller's own connection closes after the reply.
func (reg *Registry) disconnectUser(u *acl.User, caller *Client) {
	for _, c := range reg.clients.sortedByID() {
		if c.User != u {
			continue
		}
		c.User, c.Authenticated = reg.acl.users.Default(), false
		if c == caller {
			c.Flags |= FlagCloseAfterReply
		} else {
			c.CloseAsync()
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
	withDatabases := users.ShowsDatabases(u)
	ruleFields := 3
	if withDatabases {
		ruleFields++
	}
	ctx.Map(ruleFields + 3) // with flags, passwords and selectors
	ctx.BulkString("flags")
	ctx.StringSet(u.Flags())
	ctx.BulkString("passwords")
	ctx.StringArray(u.Passwords())
	replyRules(ctx, rules[0], withDatabases)
	ctx.BulkString("selectors")
	ctx.Array(len(rules) - 1)
	for _, r := range rules[1:] {
		ctx.Map(ruleFields)
		replyRules(ctx, r, withDatabases)
	}
}

func replyRules(ctx *command.Ctx, r acl.Rules, withDatabases bool) {
	ctx.StringField("commands", r.Commands)
	ctx.StringField("keys", r.Keys)
	ctx.StringField("channels", r.Channels)
	if withDatabases {
		ctx.StringField("databases", r.Databases)
	}
}

func (reg *Registry) noACLFileError() string {
	return reg.RedisOrValkeyText(command.ErrNoACLFile, command.ErrNoACLFileValkey)
}

func (reg *Registry) aclLoad(ctx *command.Ctx) {
	if reg.Directives.String("aclfile") == "" {
		ctx.Error(reg.noACLFileError())
		return
	}
	done, err := reg.readACLFile()
	if err != nil {
		ctx.Error(command.ErrPrefix + err.Error())
		return
	}
	for _, u := range done.Gone {
		reg.disconnectUser(u, ctx.Client.(*Client))
	}
	for _, u := range done.Narrowed {
		reg.closeForbiddenSubscribers(u, ctx.Client.(*Client))
	}
	ctx.OK()
}

func (reg *Registry) aclSave(ctx *command.Ctx) {
	name := reg.Directives.String("aclfile")
	if name == "" {
		ctx.Error(reg.noACLFileError())
		return
	}
	text := strings.Join(reg.acl.users.Lines(), "\n") + "\n"
	if err := config.ReplaceFile(reg.FilePath(name), reg.Directives.NoSync, func([]byte) []byte { return []byte(text) }); err != nil {
		reg.Warnf("Writing ACL file for ACL SAVE: %s", config.Reason(err))
		ctx.Error(command.ErrACLSave)
		return
	}
	ctx.OK()
}

func (reg *Registry) aclLog(ctx *command.Ctx) {
	count := int64(10)
	switch {
	case len(ctx.Argv) > 3:
		ctx.Error(command.UnknownSubcommandOrArgs(ctx.Argv))
		return
	case len(ctx.Argv) == 3 && core.ArgEqualsFold(ctx.Argv[2], "reset"):
		reg.acl.log.Reset()
		ctx.OK()
		return
	case len(ctx.Argv) == 3:
		var ok bool
		if count, ok = core.IntArg(ctx, 2); !ok {
			ctx.Error(command.ErrNotInteger)
			return
		}
	}
	events := reg.acl.log.Last(count)
	ctx.Array(len(events))
	for _, e := range events {
		if !reg.Version.Behaves(aclLogIDsSince) {
			ctx.Map(7)
			reg.replyACLLogEntry(ctx, &e)
			continue
		}
		ctx.Map(10)
		reg.replyACLLogEntry(ctx, &e)
		ctx.IntField("entry-id", e.ID)
		ctx.IntField("timestamp-created", e.Created)
		ctx.IntField("timestamp-last-updated", e.At)
	}
}

// replyACLLogEntry writes the fields of ACL LOG that all versions have.
func (reg *Registry) replyACLLogEntry(ctx *command.Ctx, e *acl.Event) {
	ctx.IntField("count", int64(e.Count))
	ctx.StringField("reason", e.Reason.String())
	ctx.StringField("context", e.Context)
	ctx.StringField("object", e.Object)
	ctx.StringField("username", e.User)
	ctx.BulkString("age-seconds")
	ctx.Double(float64(reg.NowMs-e.At) / 1000)
	ctx.StringField("client-info", e.Client)
}

// aclDryRun replies with a string, not with an error, if the user may not run the command.
func (reg *Registry) aclDryRun(ctx *command.Ctx) {
	u, argv := reg.acl.users.Find(ctx.Arg(2)), ctx.Argv[3:]
	if u == nil {
		ctx.Error(fmt.Sprintf(command.ErrDryRunUserF, command.Shown(ctx.Argv[2])))
		return
	}
	spec, outcome := reg.Commands.Lookup(argv)
	switch outcome {
	case command.NoCommand, command.NoSubcommand:
		ctx.Error(fmt.Sprintf(command.ErrDryRunCommandF, command.Shown(argv[0])))
		return
	case command.BadArity:
		ctx.Error(outcome.Error(spec, argv))
		return
	}
	denial := u.Check(ctx.Client.(*Client).NewACLCall(u, spec, argv))
	named := reg.Version.Behaves(DenialNamesUserSince)
	switch {
	case denial.Reason == acl.Allowed:
		ctx.OK()
	case denial.Reason == acl.DeniedCommand && named:
		ctx.BulkString(fmt.Sprintf(command.DeniedCommandF, u.Name, spec.FullName()))
	case denial.Reason == acl.DeniedDatabase:
		ctx.BulkString(fmt.Sprintf(deniedNamedDatabaseF, u.Name, argv[denial.At]))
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
		bits, ok = core.IntArg(ctx, 2)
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
