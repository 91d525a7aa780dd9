package config

import (
	"errors"
	"fmt"
	"strings"

	"redislab/node/engine/command"
)

// Caller is what CONFIG SET must know about the client and the server.
type Caller struct {
	Local   bool // the client connects from this machine: counts for enable-protected-configs local
	Loading bool // the data set is being loaded
}

// ApplyAs implements CONFIG SET. pairs alternates names and values; either all of them take effect or none.
//
// ApplyAs sets the values, and then calls hook if any value differs from before or names a file. changed has the current names of
// those directives. hook reads their values from the Set and makes the server conform. If hook fails, ApplyAs restores the old
// values and calls hook again with the same names, to undo what it had done; the result of that call is ignored. An *ArgError
// from hook says which parameter is to blame.
//
// The error's text is Redis's reply without the leading '-'.
func (s *Set) ApplyAs(c Caller, pairs []string, hook func(changed []string) error) error {
	rows, err := s.settableRows(c, pairs)
	if err != nil {
		return err
	}
	old := make([]value, len(rows))
	for i, row := range rows {
		old[i] = s.values[row]
	}
	restore := func() {
		for i, row := range rows {
			s.values[row] = old[i]
		}
	}
	for i, row := range rows {
		v, reason := s.parseValue(row, pairs[2*i+1])
		if reason != "" {
			restore()
			return configSetError(lowerASCII(pairs[2*i]), reason)
		}
		s.values[row] = s.clamp(row, v)
	}
	var changed []string
	for i, row := range rows {
		if !s.values[row].equal(old[i]) || s.directives[row].flags&reloadsFile != 0 {
			changed = append(changed, s.directives[row].name)
		}
	}
	if hook == nil || len(changed) == 0 {
		return nil
	}
	if err := hook(changed); err != nil {
		restore()
		_ = hook(changed) // nothing more can be done if this fails too
		return hookError(err, changed[0])
	}
	return nil
}

// settableRows returns the rows of the directives to set. As in Redis, the first thing wrong determines the error.
func (s *Set) settableRows(c Caller, pairs []string) ([]int, error) {
	if len(pairs) < 2 {
		return nil, errors.New(command.WrongArity("config|set"))
	}
	if len(pairs)%2 != 0 {
		return nil, errors.New(command.ErrSyntax)
	}
	rows := make([]int, 0, len(pairs)/2)
	seen := map[string]bool{} // by name, not by row: Redis accepts a directive twice, under both of its names
	for i := 0; i < len(pairs); i += 2 {
		name := lowerASCII(pairs[i])
		row, known := s.rowByName[name]
		if !known {
			return nil, fmt.Errorf(command.ErrConfigSetUnknownF, cutAtNUL(pairs[i]))
		}
		traits := s.directives[row].flags
		switch {
		case traits&immutable != 0:
			return nil, configSetError(pairs[i], "can't set immutable config")
		case traits&protected != 0 && !s.allowsProtectedConfigs(c):
			return nil, configSetError(pairs[i], "can't set protected config")
		case traits&denyLoading != 0 && c.Loading:
			return nil, errors.New(s.Named(command.ErrLoading))
		case seen[name]:
			return nil, configSetError(pairs[i], "duplicate parameter")
		}
		seen[name] = true
		rows = append(rows, row)
	}
	return rows, nil
}

// allowsProtectedConfigs reports whether enable-protected-configs lets this client through.
func (s *Set) allowsProtectedConfigs(c Caller) bool {
	allowed := s.String("enable-protected-configs")
	return allowed == "yes" || allowed == "local" && c.Local
}

// Secret reports whether a directive's value must be kept out of logs, MONITOR and SLOWLOG. It returns false for unknown names.
func (s *Set) Secret(name string) bool {
	i, known := s.rowByName[lowerASCII(name)]
	return known && s.directives[i].flags&sensitive != 0
}

// parseValue parses one value like CONFIG SET, which splits lists at every single space.
func (s *Set) parseValue(row int, val string) (value, string) {
	d, args, old := s.directives[row], []string{val}, s.values[row]
	if d.flags&multiArg != 0 {
		args = nil
		if val != "" {
			args = strings.Split(val, " ")
		}
	}
	if d.name == "save" {
		old = value{} // only the lines of a file add up
	}
	return d.kind.parse(old, args)
}

// clamp brings a value into its range where Redis does so silently instead of refusing it.
func (s *Set) clamp(row int, v value) value {
	switch s.directives[row].name {
	case "hz":
		v.n = min(max(v.n, 1), 500)
	case "repl-backlog-size":
		v.n = max(v.n, 16<<10) // the smallest backlog, which Redis enforces when it resizes one
	}
	return v
}

func configSetError(name, reason string) error {
	return fmt.Errorf(command.ErrConfigSetFailedF, cutAtNUL(name), reason)
}

func hookError(err error, name string) error {
	var arg *ArgError
	if errors.As(err, &arg) {
		return configSetError(arg.Name, arg.Reason)
	}
	return configSetError(name, err.Error())
}
