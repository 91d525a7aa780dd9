package node

import (
	"errors"
	"fmt"
	"os"

	"redislab/node/acl"
	"redislab/node/command"
	"redislab/node/config"
	"redislab/node/version"
)

// What later releases have changed.
const (
	denialNamesUserSince = version.Redis72
	denialCountsSince    = version.Redis72
	aclLogIDsSince       = version.Redis72 // entries of ACL LOG have an ID and two times
)

// aclState holds the users and what they may do. Package acl decides; this file asks it about clients and their commands.
type aclState struct {
	users        *acl.Users
	log          acl.Log
	ruleIDs      []int // by Spec.ID: the command's ID in the ACL rules
	authRequired bool  // connections have to authenticate first

	denialsByReason [acl.DeniedChannel + 1]int64 // refusals by their reason, for INFO; CONFIG RESETSTAT leaves them

	keyRefsScratch []command.KeyRef // newACLCall's memory for the keys of one command
	keysScratch    []acl.Key
}

// createConfiguredUsers creates the users that the directives describe.
func (n *Node) createConfiguredUsers() error {
	users, err := n.directives.NewUsers()
	if err != nil {
		return err
	}
	n.directives.Users, n.acl.users, n.acl.log.Speaks = users, users, n.version
	if n.acl.ruleIDs == nil {
		n.acl.ruleIDs = aclRuleIDs(n.commandTable, users.Catalog())
	}
	n.updateAuthRequired()
	return nil
}

// aclRuleIDs returns the ID that each command has in the ACL rules, by Spec.ID.
func aclRuleIDs(table *command.Table, catalog *acl.Catalog) []int {
	ids := make([]int, table.Len())
	for id := range ids {
		ids[id] = catalog.ID(table.ByID(id).FullName())
	}
	return ids
}

// loadUsers reads aclfile, if there is one, when the node starts.
func (n *Node) loadUsers() error {
	for _, line := range n.directives.UserLines() {
		if name := line.Args[0]; !n.acl.users.Find(name).Enabled() {
			n.noticef("The user '%s' is disabled (there is no 'on' modifier in the user description). Make sure this is not a configuration error.", name)
		}
	}
	if n.directives.String("aclfile") == "" {
		return nil
	}
	if len(n.directives.UserLines()) > 0 {
		return fmt.Errorf("Configuring %s with users defined in %s and at the same setting an ACL file path is invalid. "+
			"This setup is very likely to lead to configuration errors and security holes, please define either an ACL file or declare "+
			"users directly in your %[2]s, but not both.", n.version.Product(), n.redisOrValkeyText("redis.conf", "valkey.conf"))
	}
	_, err := n.readACLFile()
	if err == nil {
		return nil
	}
	err = fmt.Errorf("Aborting %s startup because of ACL errors: %w", n.version.Product(), err)
	n.warnf("%v", err)
	if errors.Is(err, os.ErrNotExist) {
		return fmt.Errorf("%w. Create the file, which may be empty, or leave out `aclfile`", err)
	}
	return err
}

// readACLFile replaces all users with those in aclfile, or none if the file has an error.
func (n *Node) readACLFile() (acl.Loaded, error) {
	name := n.directives.String("aclfile")
	text, err := os.ReadFile(n.filePath(name))
	if err != nil {
		return acl.Loaded{}, fmt.Errorf("Error loading ACLs, opening file '%s': %w", name, rootCause(err))
	}
	done, err := n.acl.users.Load(name, config.DropNULs(string(text)))
	if err == nil {
		n.updateAuthRequired()
	}
	return done, err
}

// updateAuthRequired updates whether connections have to authenticate. Call it after each change of the default user, because every
// connection starts as that user.
func (n *Node) updateAuthRequired() {
	u := n.acl.users.Default()
	if guarded := !u.NoPass() || !u.Enabled(); guarded != n.acl.authRequired {
		n.acl.authRequired = guarded
		n.onLimitsChanged()
	}
}

// needsAuth reports whether the client must authenticate before it may do anything else.
func (c *client) needsAuth() bool { return c.n.acl.authRequired && !c.authenticated }

// logOut gives the client the user and the rights of a new connection.
func (c *client) logOut() {
	c.user, c.authenticated = c.n.acl.users.Default(), !c.n.acl.authRequired
	c.reader.Limits.Authenticated = c.authenticated
}

// logIn authenticates the client as the named user. It reports whether the name and the password are right, and
// adds a failure to ACL LOG.
func (c *client) logIn(name string, password []byte) bool {
	u := c.n.acl.users.Find(name)
	if !u.Accepts(password) {
		c.logDenial(acl.DeniedAuth, name, string(c.ctx.Argv[0]))
		return false
	}
	c.user, c.authenticated = u, true
	c.reader.Limits.Authenticated = true
	if c.session != nil {
		c.session.hasLoggedIn = true
	}
	return true
}

// checkACL returns why the client's user may not run a command, or acl.Allowed. It adds a refusal to ACL LOG.
func (c *client) checkACL(spec *command.Spec, argv [][]byte) acl.Reason {
	if c.user.Unlimited() {
		return acl.Allowed
	}
	denial := c.user.Check(c.n.newACLCall(c.user, spec, argv))
	if denial.Reason == acl.Allowed {
		return acl.Allowed
	}
	object := spec.FullName()
	if denial.Reason != acl.DeniedCommand {
		object = string(argv[denial.At])
	}
	c.logDenial(denial.Reason, c.user.Name, object)
	return denial.Reason
}

// logDenial adds to ACL LOG what the client was refused.
func (c *client) logDenial(reason acl.Reason, user, object string) {
	where := "toplevel"
	switch {
	case c.hasFlag(flagScriptClient):
		c, where = c.n.scripts.currentRun.caller, "lua"
	case c.multi != nil:
		where = "multi"
	}
	c.n.acl.denialsByReason[reason]++
	c.n.acl.log.Add(acl.Event{Reason: reason, Context: where, Object: object, User: user, Client: c.clientListLine(), At: c.n.nowMs})
}

// writeACLDenialInfo writes the last lines of INFO stats.
func (n *Node) writeACLDenialInfo(t *infoText) {
	if !n.version.Behaves(denialCountsSince) {
		return
	}
	t.addLine("acl_access_denied_auth", n.acl.denialsByReason[acl.DeniedAuth])
	t.addLine("acl_access_denied_cmd", n.acl.denialsByReason[acl.DeniedCommand])
	t.addLine("acl_access_denied_key", n.acl.denialsByReason[acl.DeniedKey])
	t.addLine("acl_access_denied_channel", n.acl.denialsByReason[acl.DeniedChannel])
	if n.version.Behaves(version.Redis88 | version.Valkey91) {
		t.addLine("acl_access_denied_tls_cert", 0) // neither certificates nor databases decide about access here
	}
	if n.version.Behaves(version.Valkey91) {
		t.addLine("acl_access_denied_db", 0)
	}
}

// newACLCall describes a command for package acl. The result is valid until the next call.
func (n *Node) newACLCall(u *acl.User, spec *command.Spec, argv [][]byte) *acl.Call {
	call := &acl.Call{Command: n.acl.ruleIDs[spec.ID], Public: spec.Flags&command.NoAuth != 0, Args: argv}
	if spec.HasKeys() && u.NeedsKeys() {
		a := &n.acl
		a.keyRefsScratch, _ = spec.AppendKeys(a.keyRefsScratch[:0], argv) // with wrong arguments there are no keys: the command itself replies with the error
		a.keysScratch = a.keysScratch[:0]
		for _, ref := range a.keyRefsScratch {
			a.keysScratch = append(a.keysScratch, acl.Key{At: ref.Pos, Access: requiredAccess(ref.Flags)})
		}
		call.Keys = a.keysScratch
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

// denialReply returns the error reply to a command that the user may not run.
func (c *client) denialReply(reason acl.Reason, spec *command.Spec) string {
	if c.n.version.Behaves(denialNamesUserSince) {
		return command.ErrDeniedPrefix + c.denialReason(reason, spec)
	}
	switch reason {
	case acl.DeniedKey:
		return command.ErrDeniedKey
	case acl.DeniedChannel:
		return command.ErrDeniedChannel
	}
	return fmt.Sprintf(command.ErrDeniedCommandF, spec.FullName())
}

// denialReason says why the user may not run a command, in the words of Redis 7.2.
func (c *client) denialReason(reason acl.Reason, spec *command.Spec) string {
	if reason == acl.DeniedCommand {
		return fmt.Sprintf(command.DeniedCommandF, c.user.Name, spec.FullName())
	}
	return fmt.Sprintf(command.DeniedUnnamedF, reason)
}

// ReadsEverything reports whether the user who runs the command may read all keys with it.
func (n *Node) ReadsEverything(ctx *command.Ctx) bool {
	c, _ := ctx.Client.(*client)
	return c == nil || c.user.Unlimited() || c.user.ReadsEverything(n.newACLCall(c.user, ctx.Spec, ctx.Argv))
}
