package acl

import (
	"errors"
	"fmt"
	"strings"
)

// The errors in rules, in Redis's words.
var (
	ErrUnknown                 = errors.New("Unknown command or category name in ACL")
	errSyntax                  = errors.New("Syntax error")
	errPatternAfterAllKeys     = errors.New("Adding a pattern after the * pattern (or the 'allkeys' flag) is not valid and does not have any effect. Try 'resetkeys' to start with an empty list of patterns")
	errPatternAfterAllChannels = errors.New("Adding a pattern after the * pattern (or the 'allchannels' flag) is not valid and does not have any effect. Try 'resetchannels' to start with an empty list of channels")
	errNoSuchPassword          = errors.New("The password you are trying to remove from the user does not exist")
	errBadPasswordHash         = errors.New("The password hash must be exactly 64 characters and contain only lowercase hexadecimal characters")
	errFirstArgOfSubcommand    = errors.New("Allowing first-arg of a subcommand is not supported")
	errDatabaseRange           = errors.New("The provided database ID is out of range")
	errBadUserName             = errors.New("Usernames can't contain spaces or null characters")

	// ErrDuplicate means that a configuration defines a user twice.
	ErrDuplicate = errors.New("Duplicate user found. A user can only be defined once in config files")
)

// RuleError is the error for a rule that cannot be applied.
type RuleError struct {
	Rule string
	At   int // position among the rules, where a "(…)" counts as one
	Err  error
}

func (e *RuleError) Error() string {
	shown, _, _ := strings.Cut(e.Rule, "\x00") // as C prints it
	return fmt.Sprintf("Error in ACL SETUSER modifier '%s': %v", shown, e.Err)
}

func (e *RuleError) Unwrap() error { return e.Err }

// OpenError is the error for a "(" without its ")".
type OpenError struct {
	Rule string
	At   int // position among the words
}

func (e *OpenError) Error() string {
	return fmt.Sprintf("Unmatched parenthesis in acl selector starting at '%s'.", e.Rule)
}
