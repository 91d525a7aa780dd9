package command

import (
	"bytes"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"

	"redislab/node/redis/version"
)

// Table holds the commands that a node serves. Several goroutines may use it at once, except for Rename.
type Table struct {
	version version.Version
	specs   []*Spec    // served commands by name, sub-commands within them
	byID    []*Spec    // commands and sub-commands
	byName  *specIndex // by the names that clients call, see Rename
}

// NewTable returns the table of the commands of a version that have a handler, under names such as "get" and "config|get". It ignores
// the handlers of commands that only other versions have. The table has its own handlers for COMMAND and its sub-commands.
func NewTable(v version.Version, handlers ...map[string]Handler) (*Table, error) {
	return buildTable(v, servedByServer, handlers)
}

// buildTable binds handlers to the rows of the commands that are wanted.
func buildTable(v version.Version, wanted func(name string) bool, handlers []map[string]Handler) (*Table, error) {
	t := &Table{version: v}
	bound, err := mergeHandlers(append(handlers, t.handlers())...)
	if err != nil {
		return nil, err
	}
	maps.DeleteFunc(bound, func(full string, _ Handler) bool {
		name, _, _ := strings.Cut(full, "|")
		return !wanted(name) || !v.Offers(addedIn[full])
	})
	b := handlerBinder{handlersByName: bound, boundNames: make([]string, 0, len(bound)), rows: make([]Spec, 0, len(bound)+maxContainers)}
	for _, row := range specsOfVersion(v) {
		if s := b.bindWithSubcommands(row); s != nil {
			t.specs = append(t.specs, s)
		}
	}
	if len(b.boundNames) != len(bound) {
		return nil, fmt.Errorf("handlers for commands that have no row: %s", strings.Join(b.unboundNames(), ", "))
	}
	slices.SortFunc(t.specs, compareByName)
	t.assignIDs()
	return t, nil
}

func mergeHandlers(handlers ...map[string]Handler) (map[string]Handler, error) {
	size := 0
	for _, m := range handlers {
		size += len(m)
	}
	bound := make(map[string]Handler, size)
	for _, m := range handlers {
		for name, h := range m {
			if h == nil {
				return nil, fmt.Errorf("the handler of %q is nil", name)
			}
			if _, dup := bound[name]; dup {
				return nil, fmt.Errorf("two handlers for %q", name)
			}
			bound[name] = h
		}
	}
	return bound, nil
}

// maxContainers is an upper limit for the number of container commands.
const maxContainers = 32

// handlerBinder copies the generated rows for one table and sets their handlers.
type handlerBinder struct {
	handlersByName map[string]Handler
	boundNames     []string
	rows           []Spec // the copies
}

// bind copies a row if there is a handler for it.
func (b *handlerBinder) bind(row *Spec) *Spec {
	h := b.handlersByName[row.FullName()]
	if h == nil {
		return nil
	}
	b.boundNames = append(b.boundNames, row.FullName())
	own := b.copy(row)
	own.Handler = h
	return own
}

func (b *handlerBinder) copy(row *Spec) *Spec {
	b.rows = append(b.rows, *row) // within the capacity, so that pointers to the copies stay valid
	own := &b.rows[len(b.rows)-1]
	own.Subs = nil
	return own
}

// bindWithSubcommands returns a command with those of its sub-commands that have handlers, or nil when none has one.
func (b *handlerBinder) bindWithSubcommands(row *Spec) *Spec {
	own := b.bind(row)
	if len(row.Subs) == 0 {
		return own
	}
	var subs []*Spec
	for _, sub := range row.Subs {
		if s := b.bind(sub); s != nil {
			subs = append(subs, s)
		}
	}
	if len(subs) == 0 {
		return own
	}
	if own == nil {
		own = b.copy(row) // a container without a command of its own
	}
	own.Subs = subs
	own.subcommandIndex = newSpecIndex(len(subs))
	for _, s := range subs {
		own.subcommandIndex.add(s.Name, s)
	}
	return own
}

// unboundNames returns the names of the handlers that belong to no row.
func (b *handlerBinder) unboundNames() []string {
	var list []string
	for name := range b.handlersByName {
		if !slices.Contains(b.boundNames, name) {
			list = append(list, name)
		}
	}
	slices.Sort(list)
	return list
}

func (t *Table) assignIDs() {
	t.byName = newSpecIndex(len(t.specs))
	add := func(s *Spec) {
		s.ID = len(t.byID)
		t.byID = append(t.byID, s)
	}
	for _, s := range t.specs {
		t.byName.add(s.Name, s)
		add(s)
		for _, sub := range s.Subs {
			add(sub)
		}
	}
}

// Rename applies the directive rename-command: clients then call the command by another name, or not at all if to is empty. Call
// it before other goroutines use the table.
func (t *Table) Rename(from, to string) error {
	from, to = strings.ToLower(from), strings.ToLower(to)
	s := t.byName.find([]byte(from))
	if s == nil {
		return errors.New("No such command in rename-command")
	}
	next := newSpecIndex(len(t.specs))
	for _, slot := range t.byName.slots {
		if slot.spec != nil && slot.name != from {
			next.add(slot.name, slot.spec)
		}
	}
	if to != "" && !next.add(to, s) {
		return errors.New("Target command name already exists")
	}
	if to == "" {
		t.specs = slices.DeleteFunc(t.specs, func(one *Spec) bool { return one == s })
	}
	t.byName = next
	return nil
}

// Outcome is the result of Lookup.
type Outcome uint8

// The outcomes of Lookup.
const (
	Found Outcome = iota
	NoCommand
	NoSubcommand // of the container command in the Spec
	BadArity     // for the command in the Spec
)

// Lookup finds the command that argv calls, in upper or lower case, and checks its arity. It does not allocate. When the
// outcome is not Found, Outcome.Error returns the reply.
func (t *Table) Lookup(argv [][]byte) (*Spec, Outcome) {
	if len(argv) == 0 {
		return nil, NoCommand
	}
	s := t.byName.find(argv[0])
	if s == nil {
		return nil, NoCommand
	}
	if s.subcommandIndex != nil && len(argv) > 1 {
		sub := s.subcommandIndex.find(argv[1])
		if sub == nil {
			return s, NoSubcommand
		}
		s = sub
	}
	if !s.ArityOK(len(argv)) || s.Handler == nil {
		return s, BadArity
	}
	return s, Found
}

// Find returns the command with a full name ("get", "config|get") in upper or lower case, or nil when it is not served.
func (t *Table) Find(full string) *Spec { return t.byFullName([]byte(full)) }

func (t *Table) byFullName(full []byte) *Spec {
	name, sub, isSub := bytes.Cut(full, []byte{'|'})
	s := t.byName.find(name)
	if s == nil || !isSub {
		return s
	}
	if s.subcommandIndex == nil {
		return nil
	}
	return s.subcommandIndex.find(sub)
}

// Len returns the number of served commands and sub-commands. Every Spec.ID is less than that.
func (t *Table) Len() int { return len(t.byID) }

// ByID returns the command or sub-command with an ID.
func (t *Table) ByID(id int) *Spec { return t.byID[id] }
