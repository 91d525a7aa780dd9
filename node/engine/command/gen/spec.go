package main

import (
	"bytes"
	"fmt"
	"regexp"
	"sort"
	"strconv"
	"strings"
)

// These are facts that redis-server does not report about its commands.
var (
	mayReplicateCommands = map[string]bool{
		"publish": true, "spublish": true, "pfcount": true, "eval": true, "evalsha": true, "fcall": true, "cluster|syncslots": true,
	}
	protectedCommands = map[string]bool{
		"debug": true, "module|load": true, "module|loadex": true, "module|unload": true,
	}
	// keyFinderNames names the function of keys_special.go that finds keys where the key specs fail.
	keyFinderNames = map[string]string{
		"sort": "sortKeys", "sort_ro": "sortReadOnlyKeys", "migrate": "migrateKeys", "set": "setCommandKeys",
		"bitfield": "bitfieldKeys", "georadius": "georadiusKeys", "georadiusbymember": "georadiusKeys",
		"xread": "xreadKeys", "xreadgroup": "xreadKeys", "msetex": "msetexKeys", "delex": "delexKeys",
		"zunion": "numkeysAt1", "zinter": "numkeysAt1", "zdiff": "numkeysAt1", "zintercard": "numkeysAt1",
		"sintercard": "numkeysAt1", "lmpop": "numkeysAt1", "zmpop": "numkeysAt1",
		"blmpop": "numkeysAt2", "bzmpop": "numkeysAt2",
		"eval": "numkeysAt2", "eval_ro": "numkeysAt2", "evalsha": "numkeysAt2", "evalsha_ro": "numkeysAt2",
		"fcall": "numkeysAt2", "fcall_ro": "numkeysAt2",
		"zunionstore": "numkeysAfterStore", "zinterstore": "numkeysAfterStore", "zdiffstore": "numkeysAfterStore",
	}
	// keyFinderByOption names another function for the releases in which a command has an option.
	keyFinderByOption = map[string]map[string]string{"set": {"IFDEQ": "conditionalSetKeys"}, "xreadgroup": {"CLAIM": "xreadClaimKeys"}}
)

// These maps lead from the words in the replies to the names in package command.
var (
	commandFlags = map[string]string{
		"write": "Write", "readonly": "ReadOnly", "denyoom": "DenyOOM", "module": "Module", "admin": "Admin",
		"pubsub": "PubSub", "noscript": "NoScript", "blocking": "Blocking", "loading": "Loading", "stale": "Stale",
		"skip_monitor": "SkipMonitor", "skip_slowlog": "SkipSlowlog", "skip_commandlog": "SkipSlowlog", "asking": "Asking", "fast": "Fast",
		"no_auth": "NoAuth", "no_mandatory_keys": "NoMandatoryKeys", "no_async_loading": "NoAsyncLoading",
		"no_multi": "NoMulti", "movablekeys": "MovableKeys", "allow_busy": "AllowBusy",
	}
	keyFlags = map[string]string{
		"RO": "KeyRO", "RW": "KeyRW", "OW": "KeyOW", "RM": "KeyRM", "access": "KeyAccess", "update": "KeyUpdate",
		"insert": "KeyInsert", "delete": "KeyDelete", "not_key": "KeyNotKey", "incomplete": "KeyIncomplete",
		"variable_flags": "KeyVariable",
	}
	argFlags = map[string]string{
		"optional": "Optional", "multiple": "Multiple", "multiple_token": "MultipleToken",
	}
	argTypes = map[string]string{
		"string": "StringArg", "integer": "IntegerArg", "double": "DoubleArg", "key": "KeyArg", "pattern": "PatternArg",
		"unix-time": "UnixTimeArg", "pure-token": "PureToken", "oneof": "OneOf", "block": "BlockArg",
	}
)

// sourceWriter collects Go source.
type sourceWriter struct{ bytes.Buffer }

// field is a field of a Go struct.
type field struct{ name, value string }

// writeFields writes a line with those fields that do not have the zero value, or no line if there are none.
func (e *sourceWriter) writeFields(list ...field) {
	empty := true
	for _, f := range list {
		if f.value != "" && f.value != "0" && f.value != `""` {
			fmt.Fprintf(e, "%s: %s, ", f.name, f.value)
			empty = false
		}
	}
	if !empty {
		e.WriteString("\n")
	}
}

func (e *sourceWriter) writeSpec(c *command, parent string) error {
	name := strings.TrimPrefix(c.fullName, parent+"|")
	flags, err := flagsExpr(c.row[2], commandFlags)
	if err != nil {
		return err
	}
	flags = addHiddenFlags(flags, c.fullName)
	full := ""
	if parent != "" {
		full = quote(c.fullName)
	}
	finder := keyFinderNames[c.fullName]
	for option, name := range keyFinderByOption[c.fullName] {
		if strings.Contains(fmt.Sprint(c.doc["arguments"]), option) {
			finder = name
		}
	}
	e.WriteString("{\n")
	e.writeFields(field{"Name", quote(name)}, field{"Parent", quote(parent)}, field{"fullName", full}, field{"Arity", intLiteral(c.row[1])}, field{"Flags", flags})
	e.writeFields(field{"ACL", stringSlice(c.row[6], "@")}, field{"Tips", stringSlice(c.row[7], "")})
	e.writeFields(field{"FirstKey", intLiteral(c.row[3])}, field{"LastKey", intLiteral(c.row[4])}, field{"Step", intLiteral(c.row[5])}, field{"GetKeys", finder})
	if err := e.writeKeySpecs(c.row[8].([]any)); err != nil {
		return err
	}
	if err := e.writeDocs(c.doc); err != nil {
		return err
	}
	if len(c.subs) != 0 {
		e.WriteString("Subs: []*Spec{\n")
		for _, s := range c.subs {
			if err := e.writeSpec(s, name); err != nil {
				return fmt.Errorf("%s: %w", s.fullName, err)
			}
			e.WriteString(",\n")
		}
		e.WriteString("},\n")
	}
	e.WriteString("}")
	return nil
}

func addHiddenFlags(flags, full string) string {
	var hidden []string
	if flags != "" {
		hidden = append(hidden, flags)
	}
	if mayReplicateCommands[full] {
		hidden = append(hidden, "MayReplicate")
	}
	if protectedCommands[full] {
		hidden = append(hidden, "Protected")
	}
	return strings.Join(hidden, " | ")
}

// bigOPattern finds the O(…) in a sentence on complexity, or a sum of such terms.
var bigOPattern = regexp.MustCompile(`O\((?:[^()]|\([^()]*\))+\)(?: ?\+ ?O\((?:[^()]|\([^()]*\))+\))*`)

// writeDocs writes the facts of COMMAND DOCS. Its sentences are written by hand, see docs.go.
func (e *sourceWriter) writeDocs(doc map[any]any) error {
	var versions []any
	history, _ := doc["history"].([]any)
	for _, change := range history {
		versions = append(versions, change.([]any)[0])
	}
	e.writeFields(field{"Group", stringField(doc, "group")}, field{"Since", stringField(doc, "since")}, field{"History", stringSlice(versions, "")},
		field{"DocFlags", stringSlice(doc["doc_flags"], "")}, field{"Deprecated", stringField(doc, "deprecated_since")},
		field{"Complexity", quote(bigOPattern.FindString(stringField(doc, "complexity")))})
	args, ok := doc["arguments"].([]any)
	if !ok {
		return nil
	}
	e.WriteString("Args: ")
	if err := e.writeArgs(args, listSeparator(args)); err != nil {
		return err
	}
	e.WriteString(",\n")
	return nil
}

// listSeparator returns what stands between the elements of a list: a single one needs no line of its own.
func listSeparator(list []any) string {
	if len(list) == 1 {
		return " "
	}
	return "\n"
}

// writeArgs writes a list of arguments with gap between them.
func (e *sourceWriter) writeArgs(list []any, gap string) error {
	e.WriteString("[]Arg{" + gap)
	for _, a := range list {
		if err := e.writeArg(a.(map[any]any)); err != nil {
			return err
		}
		e.WriteString("," + gap)
	}
	e.WriteString("}")
	return nil
}

func (e *sourceWriter) writeArg(a map[any]any) error {
	kind, ok := argTypes[a["type"].(string)]
	if !ok {
		return fmt.Errorf("unknown argument type %v", a["type"])
	}
	fmt.Fprintf(e, "{Name: %s, Type: %s", stringField(a, "name"), kind)
	if shown := stringField(a, "display_text"); shown != "" && shown != stringField(a, "name") {
		fmt.Fprintf(e, ", Display: %s", shown)
	}
	if k, ok := a["key_spec_index"].(int64); ok {
		fmt.Fprintf(e, ", Key: %d", k+1)
	}
	for _, f := range [...][2]string{{"Token", "token"}, {"Since", "since"}, {"Deprecated", "deprecated_since"}} {
		if v := stringField(a, f[1]); v != "" {
			fmt.Fprintf(e, ", %s: %s", f[0], v)
		}
	}
	if a["flags"] != nil {
		flags, err := flagsExpr(a["flags"], argFlags)
		if err != nil {
			return err
		}
		fmt.Fprintf(e, ", Flags: %s", flags)
	}
	if sub, ok := a["arguments"].([]any); ok {
		e.WriteString(", Args: ")
		if err := e.writeArgs(sub, " "); err != nil {
			return err
		}
	}
	e.WriteString("}")
	return nil
}

func (e *sourceWriter) writeKeySpecs(list []any) error {
	if len(list) == 0 {
		return nil
	}
	gap := listSeparator(list)
	e.WriteString("KeySpecs: []KeySpec{" + gap)
	for _, v := range list {
		k := v.(map[any]any)
		flags, err := flagsExpr(k["flags"], keyFlags)
		if err != nil {
			return err
		}
		e.WriteString("{")
		begin, err := beginSearchExpr(k["begin_search"].(map[any]any))
		if err != nil {
			return err
		}
		find, err := findKeysExpr(k["find_keys"].(map[any]any))
		if err != nil {
			return err
		}
		fmt.Fprintf(e, "Flags: %s, Begin: Begin{%s}, Find: Find{%s}},"+gap, flags, begin, find)
	}
	e.WriteString("},\n")
	return nil
}

func beginSearchExpr(b map[any]any) (string, error) {
	spec, _ := b["spec"].(map[any]any)
	switch b["type"] {
	case "index":
		return "Kind: AtIndex, Index: " + intLiteral(spec["index"]), nil
	case "keyword":
		return fmt.Sprintf("Kind: AfterKeyword, Keyword: %s, StartFrom: %s", stringField(spec, "keyword"), intLiteral(spec["startfrom"])), nil
	case "unknown":
		return "", nil
	}
	return "", fmt.Errorf("unknown begin_search type %v", b["type"])
}

func findKeysExpr(f map[any]any) (string, error) {
	spec, _ := f["spec"].(map[any]any)
	switch f["type"] {
	case "range":
		return fmt.Sprintf("Kind: Range, LastKey: %s, KeyStep: %s, Limit: %s",
			intLiteral(spec["lastkey"]), intLiteral(spec["keystep"]), intLiteral(spec["limit"])), nil
	case "keynum":
		return fmt.Sprintf("Kind: KeyNum, NumIndex: %s, FirstKey: %s, KeyStep: %s",
			intLiteral(spec["keynumidx"]), intLiteral(spec["firstkey"]), intLiteral(spec["keystep"])), nil
	case "unknown":
		return "", nil
	}
	return "", fmt.Errorf("unknown find_keys type %v", f["type"])
}

func intLiteral(v any) string { return strconv.FormatInt(v.(int64), 10) }

func stringField(m map[any]any, key string) string {
	s, ok := m[key].(string)
	if !ok || s == "" {
		return ""
	}
	return quote(s)
}

// quote returns s as a Go string literal, in backquotes where that avoids escapes.
func quote(s string) string {
	if strings.Contains(s, `"`) && strconv.CanBackquote(s) {
		return "`" + s + "`"
	}
	return strconv.Quote(s)
}

func stringSlice(v any, trim string) string {
	list, _ := v.([]any)
	if len(list) == 0 {
		return ""
	}
	words := make([]string, len(list))
	for i, w := range list {
		words[i] = quote(strings.TrimPrefix(w.(string), trim))
	}
	return "[]string{" + strings.Join(words, ", ") + "}"
}

// flagsExpr returns the Go expression for a set of flags.
func flagsExpr(v any, names map[string]string) (string, error) {
	var words []string
	for _, w := range v.([]any) {
		name, ok := names[w.(string)]
		if !ok {
			return "", fmt.Errorf("unknown flag %v", w)
		}
		words = append(words, name)
	}
	sort.Strings(words)
	return strings.Join(words, " | "), nil
}
