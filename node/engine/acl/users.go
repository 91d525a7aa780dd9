package acl

import (
	"errors"
	"maps"
	"slices"
)

// Default is the name of the user that a connection has until it logs in as another one. This user always exists.
const Default = "default"

// Users are all users of a server.
type Users struct {
	AllChannels bool // acl-pubsub-default: what new users begin with

	catalog *Catalog
	byName  map[string]*User
}

// NewUsers returns Users with only the default user, who may do everything without a password.
func NewUsers(c *Catalog) *Users {
	us := &Users{catalog: c, byName: map[string]*User{}}
	us.byName[Default] = us.ruleApplier().defaultUser()
	return us
}

func (r ruleApplier) defaultUser() *User {
	u := r.newUser(Default)
	u.enabled, u.noPass = true, true
	u.selectors[0] = selector{commands: allCommands(), allKeys: true, allChannels: true}
	u.updateUnrestricted()
	return u
}

func (us *Users) ruleApplier() ruleApplier { return ruleApplier{us.catalog, us.AllChannels} }

// Catalog returns the commands that rules can name.
func (us *Users) Catalog() *Catalog { return us.catalog }

// Default returns the default user. It is the same *User for as long as the Users live.
func (us *Users) Default() *User { return us.byName[Default] }

// Find returns the user with a name, or nil if there is none.
func (us *Users) Find(name string) *User { return us.byName[name] }

// Names returns the names of all users, sorted.
func (us *Users) Names() []string { return slices.Sorted(maps.Keys(us.byName)) }

// Lines returns all users in the form of the ACL file.
func (us *Users) Lines() []string {
	lines := make([]string, 0, len(us.byName))
	for _, name := range us.Names() {
		lines = append(lines, "user "+name+" "+us.Describe(us.byName[name]))
	}
	return lines
}

// Set changes a user by rules, or creates it if it does not exist. It applies all rules or none. before is the user as it was, nil for a
// new one. The error is a *RuleError, an *OpenError or one about the name.
func (us *Users) Set(name string, words []string) (u, before *User, err error) {
	if hasSpace(name) {
		return nil, nil, errBadUserName
	}
	r := us.ruleApplier()
	rules, err := r.joinSelectors(words)
	if err != nil {
		return nil, nil, err
	}
	u = us.byName[name]
	changed := r.newUser(name)
	if u != nil {
		changed, before = u.clone(), u.clone()
	}
	for i, rule := range rules {
		if err := r.apply(changed, rule); err != nil {
			return nil, nil, &RuleError{rule, i, err}
		}
	}
	if u == nil {
		u = &User{}
		us.byName[name] = u
	}
	*u = *changed
	return u, before, nil
}

// Validate returns the first error in rules. It ignores unknown commands.
func (us *Users) Validate(words []string) error {
	r := us.ruleApplier()
	rules, err := r.joinSelectors(words)
	if err != nil {
		return err
	}
	u := r.newUser("")
	for i, rule := range rules {
		if err := r.apply(u, rule); err != nil && !errors.Is(err, ErrUnknown) {
			return &RuleError{rule, i, err}
		}
	}
	return nil
}

// SetPassword gives the default user one password, or none at all if it is empty, as `requirepass` does.
func (us *Users) SetPassword(password string) {
	u := us.Default()
	u.noPass, u.passwordHashes = password == "", nil
	if password != "" {
		u.passwordHashes = []string{hashPassword(password)}
	}
}

// Delete removes a user and returns it, or nil if there was none.
func (us *Users) Delete(name string) *User {
	u := us.byName[name]
	delete(us.byName, name)
	return u
}
