package clients

import (
	"errors"
	"fmt"
	"os"
	"strings"

	"redislab/node/base/syserr"
	"redislab/node/engine/acl"
	"redislab/node/engine/command"
	"redislab/node/engine/config"
	"redislab/node/internal/part/core"
	"redislab/node/redis/version"
)

// What later releases have changed.
const (
	DenialNamesUserSince = version.Redis72
	denialCountsSince    = version.Redis72
	aclLogIDsSince       = version.Redis72 // entries of ACL LOG have an ID and two times
)

// aclState holds the users and what they may do. Package acl decides; this file asks it about clients and their commands.
type aclState struct {
	users        *acl.Users
	log          acl.Log
	ruleIDs      []int // by Spec.ID: the command's ID in the ACL rules
	authRequired bool  // connections have to authenticate first

	denialsByReason [acl.DeniedDatabase + 1]int64 // refusals by their reason, for INFO; CONFIG RESETSTAT leaves them

	keyRefsScratch []command.KeyRef // NewACLCall's memory for the keys of one command
	keysScratch    []acl.Key
}

// CreateConfiguredUsers creates the users that the directives describe.
func (reg *Registry) CreateConfiguredUsers() error {
	users, err := reg.Directives.NewUsers()
	if err != nil {
		return err
	}
	reg.Directives.Users, reg.acl.users, reg.acl.log.Speaks = users, users, reg.Version
	if reg.acl.ruleIDs == nil {
		reg.acl.ruleIDs = ACLRuleIDs(reg.Commands, users.Catalog())
	}
	reg.UpdateAuthRequired()
	return nil
}

// ACLRuleIDs returns the ID that each command has in the ACL rules, by Spec.ID.
func ACLRuleIDs(table *command.Table, catalog *acl.Catalog) []int {
	ids := make([]int, table.Len())
	for id := range ids {
		ids[id] = catalog.ID(table.ByID(id).FullName())
	}
	return ids
}

// UsersText returns the users as an ACL file.
func (reg *Registry) UsersText() string { return strings.Join(reg.acl.users.Lines(), "\n") }

// restoreUsers replaces the users by those that UsersText has returned.
func (reg *Registry) restoreUsers(text string) error {
	if text == reg.UsersText() {
		return nil
	}
	_, err := reg.acl.users.Load("image", text)
	reg.UpdateAuthRequired()
	return err
}

// LoadUsers reads aclfile, if there is one, when the node starts.
func (reg *Registry) LoadUsers() error {
	if reg.Config.Image != nil {
		return reg.restoreUsers(reg.Config.Image.Users)
	}
	for _, line := range reg.Directives.UserLines() {
		if name := line.Args[0]; !reg.acl.users.Find(name).Enabled() {
			reg.Noticef("The user '%s' is disabled (there is no 'on' modifier in the user description). Make sure this is not a configuration error.", name)
		}
	}
	if reg.Directives.String("aclfile") == "" {
		return nil
	}
	if len(reg.Directives.UserLines()) > 0 {
		return fmt.Errorf("Configuring %s with users defined in %s and at the same setting an ACL file path is invalid. "+
			"This setup is very likely to lead to configuration errors and security holes, please define either an ACL file or declare "+
			"users directly in your %[2]s, but not both.", reg.Version.Product(), reg.RedisOrValkeyText("redis.conf", "valkey.conf"))
	}
	_, err := reg.readACLFile()
	if err == nil {
		return nil
	}
	err = fmt.Errorf("Aborting %s startup because of ACL errors: %w", reg.Version.Product(), err)
	reg.Warnf("%v", err)
	if errors.Is(err, os.ErrNotExist) {
		return fmt.Errorf("%w. Create the file, which may be empty, or leave out `aclfile`", err)
	}
	return err
}

// readACLFile replaces all users with those in aclfile, or none if the file has an error.
func (reg *Registry) readACLFile() (acl.Loaded, error) {
	name := reg.Directives.String("aclfile")
	text, err := os.ReadFile(reg.FilePath(name))
	if err != nil {
		return acl.Loaded{}, fmt.Errorf("Error loading ACLs, opening file '%s': %w", name, syserr.Plain(err))
	}
	done, err := reg.acl.users.Load(name, config.DropNULs(string(text)))
	if err == nil {
		reg.UpdateAuthRequired()
	}
	return done, err
}

// UpdateAuthRequired updates whether connections have to authenticate. Call it after each change of the default user, because every
// connection starts as that user.
func (reg *Registry) UpdateAuthRequired() {
	u := reg.acl.users.Default()
	if guarded := !u.NoPass() || !u.Enabled(); guarded != reg.acl.authRequired {
		reg.acl.authRequired = guarded
		reg.OnLimitsChanged()
	}
}

// NeedsAuth reports whether the client must authenticate before it may do anything else.
func (c *Client) NeedsAuth() bool { return c.reg.acl.authRequired && !c.Authenticated }

// logOut gives the client the user and the rights of a new connection.
func (c *Client) logOut() {
	c.User, c.Authenticated = c.reg.acl.users.Default(), !c.reg.acl.authRequired
	c.Reader.Limits.Authenticated = c.Authenticated
}

// logIn authenticates the client as the named user. It reports whether the name and the password are right, and
// adds a failure to ACL LOG.
func (c *Client) logIn(name string, password []byte) bool {
	u := c.reg.acl.users.Find(name)
	if !u.Accepts(password) {
		c.logDenial(acl.DeniedAuth, name, string(c.Ctx.Argv[0]))
		return false
	}
	c.User, c.Authenticated = u, true
	c.Reader.Limits.Authenticated = true
	c.hasLoggedIn = true
	return true
}

// CheckACL returns why the client's user may not run a command, or acl.Allowed. It adds a refusal to ACL LOG.
func (c *Client) CheckACL(spec *command.Spec, argv [][]byte) acl.Reason {
	if c.User.Unlimited() {
		return acl.Allowed
	}
	denial := c.User.Check(c.NewACLCall(c.User, spec, argv))
	if denial.Reason == acl.Allowed {
		return acl.Allowed
	}
	object := spec.FullName()
	if denial.At > 0 {
		object = string(argv[denial.At])
	}
	c.logDenial(denial.Reason, c.User.Name, object)
	return denial.Reason
}

// logDenial adds to ACL LOG what the client was refused.
func (c *Client) logDenial(reason acl.Reason, user, object string) {
	where := "toplevel"
	switch {
	case c.HasFlag(FlagScriptClient):
		c, where = c.reg.Scripts.Caller(), "lua"
	case c.Multi != nil:
		where = "multi"
	}
	c.reg.acl.denialsByReason[reason]++
	c.reg.acl.log.Add(acl.Event{Reason: reason, Context: where, Object: object, User: user, Client: c.clientListLine(), At: c.reg.NowMs})
}

// WriteACLDenialInfo writes the last lines of INFO stats.
func (reg *Registry) WriteACLDenialInfo(t *core.InfoText) {
	if !reg.Version.Behaves(denialCountsSince) {
		return
	}
	t.AddLine("acl_access_denied_auth", reg.acl.denialsByReason[acl.DeniedAuth])
	t.AddLine("acl_access_denied_cmd", reg.acl.denialsByReason[acl.DeniedCommand])
	t.AddLine("acl_access_denied_key", reg.acl.denialsByReason[acl.DeniedKey])
	t.AddLine("acl_access_denied_channel", reg.acl.denialsByReason[acl.DeniedChannel])
	if reg.Version.Behaves(version.Redis88 | version.Valkey91) {
		t.AddLine("acl_access_denied_tls_cert", 0) // certificates don't decide about access here
	}
	if reg.Version.Behaves(version.Valkey91) {
		t.AddLine("acl_access_denied_db", reg.acl.denialsByReason[acl.DeniedDatabase])
	}
}

// NewACLCall describes a command of this client for package acl. The result is valid until the next call.
func (c *Client) NewACLCall(u *acl.User, spec *command.Spec, argv [][]byte) *acl.Call {
	reg := c.reg
	call := &acl.Call{Command: reg.acl.ruleIDs[spec.ID], Public: spec.Flags&command.NoAuth != 0, Args: argv}
	if spec.HasKeys() && u.NeedsKeys() {
		a := &reg.acl
		a.keyRefsScratch, _ = spec.AppendKeys(a.keyRefsScratch[:0], argv) // with wrong arguments there are no keys: the command itself replies with the error
		a.keysScratch = a.keysScratch[:0]
		for _, ref := range a.keyRefsScratch {
			a.keysScratch = append(a.keysScratch, acl.Key{At: ref.Pos, Access: requiredAccess(ref.Flags)})
		}
		call.Keys = a.keysScratch
	}
	if u.NeedsDatabases() {
		call.Databases = c.databasesUsedBy(spec, argv)
	}
	if spec.Parent == "" {
		switch spec.Name {
		case "publish", "spublish":
			call.FirstChannel, call.LastChannel = 1, 1
		case "subscribe", "ssubscribe", "psubscribe":
			call.FirstChannel, call.LastChannel, call.Patterns = 1, len(argv)-1, spec.Name == "psubscribe"
		}
	}
	return call
}

// requiredAccess returns the access that the rules must grant for a key. It is 0 for commands that only ask about a key, such as its type:
// any rule for the key will do.
func requiredAccess(flags command.KeyFlags) (access acl.Access) {
	if flags&command.KeyAccess != 0 {
		access |= acl.Read
	}
	if flags&(command.KeyInsert|command.KeyDelete|command.KeyUpdate) != 0 {
		access |= acl.Write
	}
	return access
}

// DenialReply returns the error reply to a command that the user may not run.
func (c *Client) DenialReply(reason acl.Reason, spec *command.Spec) string {
	if c.reg.Version.Behaves(DenialNamesUserSince) {
		return command.ErrDeniedPrefix + c.DenialReason(reason, spec)
	}
	switch reason {
	case acl.DeniedKey:
		return command.ErrDeniedKey
	case acl.DeniedChannel:
		return command.ErrDeniedChannel
	}
	return fmt.Sprintf(command.ErrDeniedCommandF, spec.FullName())
}

// DenialReason says why the user may not run a command, in the words of Redis 7.2.
func (c *Client) DenialReason(reason acl.Reason, spec *command.Spec) string {
	if reason == acl.DeniedCommand {
		return fmt.Sprintf(command.DeniedCommandF, c.User.Name, spec.FullName())
	}
	if reason == acl.DeniedDatabase {
		return deniedDatabase
	}
	return fmt.Sprintf(command.DeniedUnnamedF, reason)
}

// ShareRuleIDs spares CreateConfiguredUsers the work of ACLRuleIDs, for nodes that share a command table.
func (reg *Registry) ShareRuleIDs(ids []int) { reg.acl.ruleIDs = ids }

// FollowPassword applies a new password to a connection that has never logged in.
func (c *Client) FollowPassword() {
	if !c.hasLoggedIn {
		c.Authenticated = !c.reg.acl.authRequired
	}
}
