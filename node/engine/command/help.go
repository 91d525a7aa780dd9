package command

import (
	"cmp"
	"slices"
	"strings"

	"redislab/node/redis/version"
)

// subcommandHelp lists how the sub-commands of a container command are called, as HELP shows it.
type subcommandHelp struct {
	container  string
	usageLines []string
}

// ReplyHelp is the handler of HELP for every container: bind it to "config|help" and the like. The handler of DEBUG, which has no
// sub-commands in COMMAND, calls it.
func ReplyHelp(c *Ctx) {
	lines := helpLines(c.Spec, c.Speaks)
	c.Array(len(lines))
	for _, l := range lines {
		c.Simple(l)
	}
}

// helpLines returns the reply to HELP of a container command or of one of its sub-commands; nil when there is none.
func helpLines(s *Spec, v version.Version) []string {
	name := s.Parent
	name = cmp.Or(name, s.Name)
	for i := range helpSyntax {
		if helpSyntax[i].container == name {
			lines := []string{strings.ToUpper(name) + " <subcommand> [<arg> [value] [opt] ...]. Subcommands are:"}
			lines = append(lines, explainForms(s.Group, name, helpSyntax[i].usageLinesIn(v))...)
			if v.Behaves(version.Redis72) {
				return append(lines, "HELP", "    Print this help.")
			}
			return append(lines, "HELP", "    Prints this help.")
		}
	}
	return nil
}

// usageLinesIn returns the forms as a version has them.
func (s subcommandHelp) usageLinesIn(v version.Version) []string {
	switch s.container {
	case "debug":
		return withDebugForms(slices.Clone(s.usageLines), v)
	case "sentinel":
		return sentinelHelpForms(s.usageLines, v)
	}
	return slices.Concat(s.usageLines, addedHelpForms(s.container, v))
}

// addedHelpForms returns how the sub-commands that a version has added to a container are called.
func addedHelpForms(container string, v version.Version) (forms []string) {
	for _, sub := range findSpec(specsOfVersion(v), container).Subs {
		if sub.Added() != version.All {
			forms = append(forms, sub.doc().helpSyntax)
		}
	}
	return forms
}

// explainForms returns the lines of HELP for some forms of syntax, each followed by what the sub-command does. Adjacent
// forms of one sub-command are explained together, after the last of them.
func explainForms(group, container string, syntax []string) (lines []string) {
	for i, form := range syntax {
		lines = append(lines, strings.Split(form, "\n")...)
		name := subcommandNameOfForm(container, form)
		if i+1 < len(syntax) && subcommandNameOfForm(container, syntax[i+1]) == name {
			continue
		}
		own := docOf(group, name)
		for _, l := range append([]string{own.summary + debugSummary(name)}, own.extraHelpLines...) {
			lines = append(lines, "    "+l)
		}
	}
	return lines
}

// subcommandNameOfForm returns the full name of the sub-command in one form of HELP's syntax.
func subcommandNameOfForm(container, form string) string {
	if form == "(no subcommand)" {
		return container
	}
	sub, _, _ := strings.Cut(form, " ")
	return container + "|" + strings.ToLower(sub)
}

// sentinelHelpForms returns the syntax in SENTINEL HELP of a version, made from that of Redis 7.0. Valkey lists only its own names.
func sentinelHelpForms(forms []string, v version.Version) (own []string) {
	var changes []string
	if v.Behaves(version.Redis72) {
		changes = append(changes, "CONFIG SET <param> <value>", "CONFIG SET param value [param value ...]",
			"CONFIG GET <param>", "CONFIG GET <param> [param param param ...]")
	}
	if v.Offers(version.Valkey90) {
		name := map[bool]string{false: "master", true: "primary"}[v.IsValkey()]
		changes = append(changes, "FAILOVER <master-name>", "FAILOVER <"+name+"-name> [COORDINATED]")
	}
	if v.IsValkey() {
		changes = append(changes, "MASTERS", "PRIMARIES", "MASTER", "PRIMARY", "master", "primary")
	}
	r := strings.NewReplacer(changes...)
	for _, form := range forms {
		own = append(own, r.Replace(form))
	}
	if v.IsValkey() {
		return own
	}
	return append(own, addedHelpForms("sentinel", v)...)
}

// debugHelpChanges has what later releases changed in DEBUG HELP, which has no rows in the table. A form takes the place of the older one of
// its sub-command, or else comes before the one that begins with the given word.
var debugHelpChanges = []struct {
	since        version.Version
	form, before string
}{
	{version.Redis72, "HTSTATS <dbid> [full]", ""},
	{version.Redis72, "HTSTATS-KEY <key> [full]", ""},
	{version.Valkey80, "OBJECT <key> [fast]", ""},
	{version.Valkey80, "CLOSE-CLUSTER-LINK-ON-PACKET-DROP <0|1>", "OOM"},
	{version.Valkey80, "PAUSE-AFTER-FORK <0|1>", "CLUSTERLINK"},
	{version.Valkey80, "DELAY-RDB-CLIENT-FREE-SECOND <seconds>", "CLUSTERLINK"},
	{version.Redis74 | version.Valkey80, "DICT-RESIZING <0|1>", "CLUSTERLINK"},
	{version.Valkey90, "SLOTMIGRATION PREVENT-PAUSE <0|1>", "CLUSTERLINK"},
	{version.Valkey90, "SLOTMIGRATION PREVENT-FAILOVER <0|1>", "CLUSTERLINK"},
	{version.Redis74, "SCRIPT <LIST|<sha>>", "CLUSTERLINK"},
}

// withDebugForms returns the forms of DEBUG, changed by debugHelpChanges. It may change forms in place.
func withDebugForms(forms []string, v version.Version) []string {
	at := func(form string) int {
		word, _, _ := strings.Cut(form, " ")
		return slices.IndexFunc(forms, func(f string) bool { return strings.HasPrefix(f+" ", word+" ") })
	}
	for _, d := range debugHelpChanges {
		switch {
		case !v.Offers(d.since):
		case d.before == "":
			forms[at(d.form)] = d.form
		default:
			forms = slices.Insert(forms, at(d.before), d.form)
		}
	}
	return forms
}

// debugSummary explains a sub-command that only debugHelpChanges has. It returns "" for others.
func debugSummary(full string) string {
	return map[string]string{
		"debug|close-cluster-link-on-packet-drop": "Closes a link of the bus whose packet is dropped; refused by this server.",
		"debug|pause-after-fork":                  "Stops the server after each fork; refused by this server, which doesn't fork.",
		"debug|delay-rdb-client-free-second":      "Sets a delay of dual-channel replication; refused by this server, which has none.",
		"debug|dict-resizing":                     "With 0, hash tables keep their size; refused by this server.",
		"debug|slotmigration":                     "Holds atomic slot migrations back before the source pauses writes, or before the target takes over.",
		"debug|script":                            "Prints the text of a loaded script, or of all, to the server's log.",
	}[full]
}
