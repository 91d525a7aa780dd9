package command

import (
	"slices"
	"strings"

	"redislab/node/version"
)

// debugForms has what later releases changed in DEBUG HELP, which has no rows in the table. A form takes the place of the older one of
// its sub-command, or else comes before the one that begins with the given word.
var debugForms = []struct {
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
	{version.Redis74, "SCRIPT <LIST|<sha>>", "CLUSTERLINK"},
}

// withDebugForms returns the forms of DEBUG, changed by debugForms. It may change forms in place.
func withDebugForms(forms []string, v version.Version) []string {
	at := func(form string) int {
		word, _, _ := strings.Cut(form, " ")
		return slices.IndexFunc(forms, func(f string) bool { return strings.HasPrefix(f+" ", word+" ") })
	}
	for _, d := range debugForms {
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

// debugSummary explains a sub-command that only debugForms has. It returns "" for others.
func debugSummary(full string) string {
	return map[string]string{
		"debug|close-cluster-link-on-packet-drop": "Closes a link of the bus whose packet is dropped; refused by this server.",
		"debug|pause-after-fork":                  "Stops the server after each fork; refused by this server, which doesn't fork.",
		"debug|delay-rdb-client-free-second":      "Sets a delay of dual-channel replication; refused by this server, which has none.",
		"debug|dict-resizing":                     "With 0, hash tables keep their size; refused by this server.",
		"debug|script":                            "Prints the text of a loaded script, or of all, to the server's log.",
	}[full]
}
