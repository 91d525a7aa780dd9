package script

import (
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"
)

// Functions is a set of libraries in which each function name occurs only once. The zero value is empty.
type Functions struct {
	libraries map[string]*Library
	functions map[string]*Function // by their names in lower case
	count     int
	bytes     int64
	measured  bool // Engine.RetainedBytes counts exactly these libraries
}

// Function returns the function with a name, which may be in upper or lower case, or nil if there is none.
func (f *Functions) Function(name []byte) *Function {
	if found := f.functions[string(name)]; found != nil {
		return found
	}
	return f.functions[strings.ToLower(string(name))]
}

// Libraries returns all libraries, sorted by name.
func (f *Functions) Libraries() []*Library {
	return slices.SortedFunc(maps.Values(f.libraries), func(a, b *Library) int { return strings.Compare(a.Name, b.Name) })
}

// Texts returns the text of each library, as passed to FUNCTION LOAD.
func (f *Functions) Texts() (texts []string) {
	for _, l := range f.Libraries() {
		texts = append(texts, l.Code)
	}
	return texts
}

// Count returns the number of libraries and of functions.
func (f *Functions) Count() (libraries, functions int) { return len(f.libraries), f.count }

// Bytes returns the approximate memory of all libraries.
func (f *Functions) Bytes() int64 { return f.bytes }

// LoadLibrary adds the library in a text. With replace, it replaces an existing one with the same name. The error is meant for the client;
// after an error, nothing has changed.
func (e *Engine) LoadLibrary(f *Functions, code []byte, replace bool) (name string, err error) {
	began := e.beginLuaWork()
	l := &Library{Code: string(code)}
	first, err := l.parseShebang()
	if err != nil {
		return "", err
	}
	old := f.libraries[l.Name]
	if old != nil && !replace {
		return "", fmt.Errorf("Library '%s' already exists", l.Name)
	}
	if err := e.addLibrary(f, l, first, libraryLoadTimeout); err != nil {
		return "", err
	}
	if !e.exceedsMemoryLimit(began, f) {
		return l.Name, nil
	}
	defer e.remeasure()
	if f.Delete(l.Name); old != nil {
		_ = f.add(old) // its names were free a moment ago
	}
	return "", fmt.Errorf("%w. The library was not loaded.", ErrNoRoom)
}

// addLibrary runs a library's text, which begins at first, and adds the library.
func (e *Engine) addLibrary(f *Functions, l *Library, first int, timeout time.Duration) error {
	if err := e.runLibraryBody(l, l.Code[first:], timeout); err != nil {
		return err
	}
	if len(l.Functions) == 0 {
		return fmt.Errorf("No functions registered")
	}
	return f.add(l)
}

// add adds a library, and replaces the one with the same name.
func (f *Functions) add(l *Library) error {
	old := f.libraries[l.Name]
	for _, fn := range l.Functions {
		if other := f.Function([]byte(fn.SHA)); other != nil && (old == nil || !slices.Contains(old.Functions, other)) {
			return fmt.Errorf("Function %s already exists", fn.SHA)
		}
	}
	f.Delete(l.Name)
	if f.libraries == nil {
		f.libraries, f.functions = map[string]*Library{}, map[string]*Function{}
	}
	f.libraries[l.Name] = l
	for _, fn := range l.Functions {
		if name := strings.ToLower(fn.SHA); f.functions[name] == nil {
			f.functions[name] = fn
		}
	}
	f.count += len(l.Functions)
	f.bytes += l.size()
	f.measured = false
	return nil
}

// Delete removes a library and its functions. It reports whether there was one.
func (f *Functions) Delete(name string) bool {
	l := f.libraries[name]
	if l == nil {
		return false
	}
	delete(f.libraries, name)
	for _, fn := range l.Functions {
		delete(f.functions, strings.ToLower(fn.SHA))
	}
	f.count -= len(l.Functions)
	f.bytes -= l.size()
	f.measured = false
	return true
}

// size returns the memory of a library, roughly as Redis counts it.
func (l *Library) size() int64 {
	return int64(len(l.Code)) + scriptOverhead*int64(len(l.Functions))
}

// Join adds all libraries of another set. If there is an error, it adds none.
func (f *Functions) Join(other *Functions, replace bool) error {
	joined := f.clone()
	for _, l := range other.Libraries() {
		if joined.libraries[l.Name] != nil && !replace {
			return fmt.Errorf("Library %s already exists", l.Name)
		}
		joined.Delete(l.Name)
	}
	for _, l := range other.Libraries() {
		if err := joined.add(l); err != nil {
			return err
		}
	}
	*f = joined
	return nil
}

func (f *Functions) clone() Functions {
	return Functions{libraries: maps.Clone(f.libraries), functions: maps.Clone(f.functions), count: f.count, bytes: f.bytes}
}
