package acl

import (
	"errors"
	"fmt"
	"strings"
)

// Loaded says what Load has done to the users that existed before. The default user is in neither list: its connections always stay.
type Loaded struct {
	Gone     []*User // no connection may stay logged in as one of them
	Narrowed []*User // they stay with new rules, which may no longer allow what their connections are subscribed to
}

// Load replaces all users by those in the text of an ACL file. If anything in the text is wrong, nothing changes, and the error lists
// everything that is; name is the file's name in it.
func (us *Users) Load(name, text string) (done Loaded, err error) {
	f := aclFileParser{ruleApplier: us.ruleApplier(), name: name, users: map[string]*User{}}
	for i, line := range strings.Split(text, "\n") {
		line = strings.Trim(line, " \t\r\n")
		isComment := strings.HasPrefix(line, "#") && us.catalog.version.Offers(fileCommentsSince)
		if line != "" && !isComment {
			f.parseLine(i+1, strings.Split(line, " "))
		}
	}
	if f.problems.Len() > 0 {
		return done, errors.New(f.problems.String() + "WARNING: ACL errors detected, no change to the previously active ACL rules was performed")
	}
	old := us.Default()
	if u := f.users[Default]; u != nil {
		*old = *u
	} else {
		*old = *f.defaultUser()
	}
	f.users[Default] = old
	for _, name := range us.Names() {
		switch old, u := us.byName[name], f.users[name]; {
		case name == Default:
		case u == nil || !us.catalog.version.Behaves(loadKeepsUsersSince):
			done.Gone = append(done.Gone, old)
		default:
			if old.HasChannels() {
				done.Narrowed = append(done.Narrowed, old)
			}
			*old, f.users[name] = *u, old
		}
	}
	us.byName = f.users
	return done, nil
}

// aclFileParser creates users from the lines of an ACL file, and collects the errors in Redis's words.
type aclFileParser struct {
	ruleApplier
	name     string
	users    map[string]*User
	problems strings.Builder
}

func (f *aclFileParser) addProblem(format string, args ...any) {
	fmt.Fprintf(&f.problems, format+" ", args...)
}

func (f *aclFileParser) parseLine(num int, words []string) {
	if words[0] != "user" || len(words) < 2 {
		f.addProblem("%s:%d should start with user keyword followed by the username.", f.name, num)
		return
	}
	name := words[1]
	if hasSpace(name) {
		f.addProblem("'%s:%d: username '%s' contains invalid characters.", f.name, num, name)
		return
	}
	if f.users[name] != nil {
		f.addProblem("WARNING: Duplicate user '%s' found on line %d.", name, num)
		return
	}
	u := f.newUser(name)
	f.users[name] = u
	rules, err := f.joinSelectors(words[2:])
	if err != nil { // Redis crashes here
		f.addProblem("%s:%d: Unmatched parenthesis in selector definition.", f.name, num)
		return
	}
	reported := false
	for _, rule := range rules {
		rule = strings.Trim(rule, "\t\r\n")
		switch err := f.apply(u, rule); {
		case errors.Is(err, ErrUnknown):
			f.addProblem("%s:%d: Error in applying operation '%s': %v.", f.name, num, rule, err)
		case err != nil && !reported: // others may only follow from the first one, and may show a password
			reported = true
			f.addProblem("%s:%d: %v.", f.name, num, err)
		}
	}
}
