package config

import (
	"errors"
	"fmt"
	"slices"
	"strings"

	"redislab/node/engine/acl"
	"redislab/node/engine/command"
	"redislab/node/resp"
)

// loadUserLine keeps a "user" line if its rules can be valid. NewUsers finds out whether the commands in them exist.
func loadUserLine(l *loader, name string, line Line) error {
	s := l.set
	refuse := func(at int, why error) error {
		return line.Fatal(fmt.Sprintf("Error in user declaration '%s': %v", append([]string{name}, line.Args...)[at], why))
	}
	if slices.ContainsFunc(s.lines[name], func(other Line) bool { return other.Args[0] == line.Args[0] }) {
		return refuse(1, acl.ErrDuplicate)
	}
	err := s.defaultUser().Validate(line.Args[1:])
	var rule *acl.RuleError
	switch {
	case errors.As(err, &rule):
		return refuse(rule.At, rule.Err) // Redis names this word, although it is not the wrong one
	case err != nil:
		return refuse(1, err)
	}
	return storeLine(l, name, line)
}

// defaultUser returns the users as they are before the "user" lines.
func (s *Set) defaultUser() *acl.Users {
	users := acl.NewUsers(command.Catalog(s.version, s.isSentinel))
	users.AllChannels = s.String("acl-pubsub-default") == "allchannels"
	if pass := s.String("requirepass"); pass != "" {
		users.SetPassword(pass)
	}
	return users
}

// NewUsers returns the users that requirepass and the "user" lines make. The server loads those of aclfile itself.
func (s *Set) NewUsers() (*acl.Users, error) {
	users := s.defaultUser()
	for _, line := range s.lines["user"] {
		name, rules := line.Args[0], line.Args[1:]
		if name == acl.Default {
			rules = append([]string{"reset"}, rules...)
		}
		_, _, err := users.Set(name, rules)
		var rule *acl.RuleError
		if errors.As(err, &rule) {
			return nil, fmt.Errorf("Error loading ACL rule '%s' for the user named '%s': %w", rule.Rule, name, rule.Err)
		}
		if err != nil {
			return nil, errors.New("Spaces not allowed in ACL usernames") // loadUserLine has checked everything else
		}
	}
	return users, nil
}

// UserLines returns the "user" lines. The first of their Args is the name.
func (s *Set) UserLines() []Line { return s.lines["user"] }

// rewriteUsers returns the lines for the users, none if there is an aclfile.
func (s *Set) rewriteUsers() (lines []rewriteLine) {
	if s.String("aclfile") != "" {
		return nil
	}
	users, err := s.Users, error(nil)
	if users == nil {
		users, err = s.NewUsers()
	}
	if err != nil { // no server has started with these users, so nobody can have changed them
		for _, line := range s.lines["user"] {
			lines = append(lines, rewriteLine{line.Text, true})
		}
		return lines
	}
	for _, text := range users.Lines() {
		words := strings.Split(text, " ")
		for i := range words {
			words[i] = resp.Word(words[i]) // Redis omits the quotes, and may then fail to start again
		}
		lines = append(lines, rewriteLine{strings.Join(words, " "), true})
	}
	return lines
}
