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
	denialsNameUser = version.Redis72
	countsDenials   = version.Redis72
	logWithIDs      = version.Redis72 // entries of ACL LOG have an ID and two times
)

// access holds the users and what they may do. Package acl decides; this file asks it about clients and their commands.
type access struct {
	users   *acl.Users
	log     acl.Log
	rules   []int // by Spec.ID: the command's ID in the ACL rules
	guarded bool  // connections have to authenticate first

	denied [acl.DeniedChannel + 1]int64 // refusals by their reason, for INFO; CONFIG RESETSTAT leaves them

	refs []command.KeyRef // callOf's memory for the keys of one command
	keys []acl.Key
}

// makeUsers creates the users that the directives describe.
func (n *Node) makeUsers() error {
	users, err := n.set.NewUsers()
	if err != nil {
		return err
	}
	n.set.Users, n.access.users, n.access.log.Speaks = users, users, n.speaks
	n.access.rules = make([]int, n.table.Len())
	for id := range n.access.rules {
		n.access.rules[id] = users.Catalog().ID(n.table.ByID(id).FullName())
	}
	n.guard()
	return nil
}

// loadUsers reads aclfile, if there is one, when the node starts.
func (n *Node) loadUsers() error {
	for _, line := range n.set.UserLines() {
		if name := line.Args[0]; !n.access.users.Find(name).Enabled() {
			n.noticef("The user '%s' is disabled (there is no 'on' modifier in the user description). Make sure this is not a configuration error.", name)
		}
	}
	if n.set.String("aclfile") == "" {
		return nil
	}
	if len(n.set.UserLines()) > 0 {
		return fmt.Errorf("Configuring %s with users defined in %s and at the same setting an ACL file path is invalid. "+
			"This setup is very likely to lead to configuration errors and security holes, please define either an ACL file or declare "+
			"users directly in your %[2]s, but not both.", n.speaks.Product(), n.valkeyText("redis.conf", "valkey.conf"))
	}
	_, err := n.readUsers()
	if err == nil {
		return nil
	}
	err = fmt.Errorf("Aborting %s startup because of ACL errors: %w", n.speaks.Product(), err)
	n.warnf("%v", err)
	if errors.Is(err, os.ErrNotExist) {
		return fmt.Errorf("%w. Create the file, which may be empty, or leave out `aclfile`", err)
	}
	return err
}

// readUsers replaces all users with those in aclfile, or none if the file has an error.
func (n *Node) readUsers() (acl.Loaded, error) {
	name := n.set.String("aclfile")
	text, err := os.ReadFile(n.path(name))
	if err != nil {
		return acl.Loaded{}, fmt.Errorf("Error loading ACLs, opening file '%s': %w", name, rootCause(err))
	}
	done, err := n.access.users.Load(name, config.DropNULs(string(text)))
	if err == nil {
		n.guard()
	}
	return done, err
}

// guard updates whether connections have to authenticate. Call it after each change of the default user, because every
// connection starts as that user.
func (n *Node) guard() {
	u := n.access.users.Default()
	if guarded := !u.NoPass() || !u.Enabled(); guarded != n.access.guarded {
		n.access.guarded = guarded
		n.limitsChanged()
	}
}

// needsAuth reports whether the client must authenticate before it may do anything else.
func (c *client) needsAuth() bool { return c.n.access.guarded && !c.authed }

// logOut gives the client the user and the rights of a new connection.
func (c *client) logOut() {
	c.user, c.authed = c.n.access.users.Default(), !c.n.access.guarded
	c.reader.Limits.Authenticated = c.authed
}

// logIn authenticates the client as the named user. It reports whether the name and the password are right, and
// adds a failure to ACL LOG.
func (c *client) logIn(name string, password []byte) bool {
	u := c.n.access.users.Find(name)
	if !u.Accepts(password) {
		c.refused(acl.DeniedAuth, name, string(c.ctx.Argv[0]))
		return false
	}
	c.user, c.authed = u, true
	c.reader.Limits.Authenticated = true
	return true
}

// checkACL returns why the client's user may not run a command, or acl.Allowed. It adds a refusal to ACL LOG.
func (c *client) checkACL(spec *command.Spec, argv [][]byte) acl.Reason {
	if c.user.Unlimited() {
		return acl.Allowed
	}
	denial := c.user.Check(c.n.callOf(c.user, spec, argv))
	if denial.Reason == acl.Allowed {
		return acl.Allowed
	}
	object := spec.FullName()
	if denial.Reason != acl.DeniedCommand {
		object = string(argv[denial.At])
	}
	c.refused(denial.Reason, c.user.Name, object)
	return denial.Reason
}

// refused adds to ACL LOG what the client was refused.
func (c *client) refused(reason acl.Reason, user, object string) {
	where := "toplevel"
	switch {
	case c.is(flagScript):
		c, where = c.n.scripts.run.caller, "lua"
	case c.multi != nil:
		where = "multi"
	}
	c.n.access.denied[reason]++
	c.n.access.log.Add(acl.Event{Reason: reason, Context: where, Object: object, User: user, Client: c.infoLine(), At: c.n.nowMs})
}

// deniedInfo writes the last lines of INFO stats.
func (n *Node) deniedInfo(t *infoText) {
	if !n.speaks.Behaves(countsDenials) {
		return
	}
	t.line("acl_access_denied_auth", n.access.denied[acl.DeniedAuth])
	t.line("acl_access_denied_cmd", n.access.denied[acl.DeniedCommand])
	t.line("acl_access_denied_key", n.access.denied[acl.DeniedKey])
	t.line("acl_access_denied_channel", n.access.denied[acl.DeniedChannel])
}

// callOf describes a command for package acl. The result is valid until the next call.
func (n *Node) callOf(u *acl.User, spec *command.Spec, argv [][]byte) *acl.Call {
	call := &acl.Call{Command: n.access.rules[spec.ID], Public: spec.Flags&command.NoAuth != 0, Args: argv}
	if spec.HasKeys() && u.LooksAtKeys() {
		a := &n.access
		a.refs, _ = spec.AppendKeys(a.refs[:0], argv) // with wrong arguments there are no keys: the command itself replies with the error
		a.keys = a.keys[:0]
		for _, ref := range a.refs {
			a.keys = append(a.keys, acl.Key{At: ref.Pos, Access: accessOf(ref.Flags)})
		}
		call.Keys = a.keys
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

// accessOf returns the access that the rules must grant for a key. It is 0 for commands that only ask about a key, such as its type:
// any rule for the key will do.
func accessOf(flags command.KeyFlags) (access acl.Access) {
	if flags&command.KeyAccess != 0 {
		access |= acl.Read
	}
	if flags&(command.KeyInsert|command.KeyDelete|command.KeyUpdate) != 0 {
		access |= acl.Write
	}
	return access
}

// denialText returns the error reply to a command that the user may not run.
func (c *client) denialText(reason acl.Reason, spec *command.Spec) string {
	if c.n.speaks.Behaves(denialsNameUser) {
		return command.ErrDeniedPrefix + c.denial(reason, spec)
	}
	switch reason {
	case acl.DeniedKey:
		return command.ErrDeniedKey
	case acl.DeniedChannel:
		return command.ErrDeniedChannel
	}
	return fmt.Sprintf(command.ErrDeniedCommandF, spec.FullName())
}

// denial says why the user may not run a command, in the words of Redis 7.2.
func (c *client) denial(reason acl.Reason, spec *command.Spec) string {
	if reason == acl.DeniedCommand {
		return fmt.Sprintf(command.DeniedCommandF, c.user.Name, spec.FullName())
	}
	return fmt.Sprintf(command.DeniedUnnamedF, reason)
}

// ReadsEverything reports whether the user who runs the command may read all keys with it.
func (n *Node) ReadsEverything(ctx *command.Ctx) bool {
	c, _ := ctx.Client.(*client)
	return c == nil || c.user.Unlimited() || c.user.ReadsEverything(n.callOf(c.user, ctx.Spec, ctx.Argv))
}
