package repo

import (
	"cmp"
	"errors"
	"flag"
	"fmt"
	"go/ast"
	"go/parser"
	"go/token"
	"os"
	"slices"
	"strings"
	"testing"

	"redislab/docker"
	"redislab/lab"
	"redislab/lab/backend"
	"redislab/lab/commands"
	"redislab/lab/inproc"
	"redislab/node/engine/command"
	"redislab/node/engine/config"
	"redislab/node/redis/version"
	"redislab/node/testkit/recording"
	"redislab/node/testkit/testset"
)

var rewriteDocs = flag.Bool("rewrite", false, "write the generated parts of the manual anew")

// generatedSection is a generated part of a page, between two marks.
type generatedSection struct{ page, name, text string }

// TestManual compares the generated parts of the manual with what a running node, its table of directives and the examples say.
func TestManual(t *testing.T) {
	served := servedCommands(t)
	for name := range omissionReasons() {
		served[name] = false
	}
	parts := []generatedSection{
		{"node/README.md", "commands", commandTable(served)},
		{"node/README.md", "added", addedCommandsTable(served)},
		{"node/README.md", "left out", omittedCommandsTable(t, served)},
		{"node/README.md", "directives", directiveTable()},
		firstPythonTest(t),
	}
	for _, p := range slices.Concat(parts, readmeExamples(t)) {
		p.check(t)
	}
}

func TestManualOfBackends(t *testing.T) {
	testset.NeedPeers(t)
	table, err := backendTable(t)
	testset.Uses(t, "docker", err)
	generatedSection{"lab/docs/TESTS.md", "backends", table}.check(t)
}

func (p generatedSection) check(t *testing.T) {
	t.Helper()
	raw, err := os.ReadFile(fromTop(p.page))
	if err != nil {
		t.Fatal(err)
	}
	text := string(raw)
	was, ok := markedSection(text, p.name)
	if !ok {
		t.Fatalf("%s has no part %q between two marks", p.page, p.name)
	}
	if was == p.text {
		return
	}
	if !*rewriteDocs {
		t.Errorf("%s: the part %q is out of date: make generate PKG=./.ci/repo\n got: %s\nwant: %s",
			p.page, p.name, was, p.text)
		return
	}
	text = strings.Replace(text, sectionMarker(p.name)+was+sectionMarker("/"+p.name), sectionMarker(p.name)+p.text+sectionMarker("/"+p.name), 1)
	if err := os.WriteFile(fromTop(p.page), []byte(text), 0o644); err != nil {
		t.Fatal(err)
	}
}

// readmeExamples returns the functions of a test file that TESTS.md and EXPLORE.md show, as Markdown.
func readmeExamples(t *testing.T) (all []generatedSection) {
	t.Helper()
	src, err := os.ReadFile(fromTop("lab/inproc/manual_test.go"))
	if err != nil {
		t.Fatal(err)
	}
	files := token.NewFileSet()
	file, err := parser.ParseFile(files, "", src, parser.SkipObjectResolution)
	if err != nil {
		t.Fatal(err)
	}
	for _, d := range file.Decls {
		f, ok := d.(*ast.FuncDecl)
		if !ok {
			continue
		}
		page := "lab/docs/TESTS.md"
		if slices.Contains([]string{"TestOrdersSurvive", "ordersSurvive", "TestOrdersRecover"}, f.Name.Name) {
			page = "lab/docs/EXPLORE.md"
		}
		if f.Recv == nil {
			code := src[files.Position(f.Pos()).Offset:files.Position(f.End()).Offset]
			all = append(all, generatedSection{page, "example " + f.Name.Name, "```go\n" + string(code) + "\n```\n"})
		}
	}
	return all
}

// firstPythonTest returns the file that LANGUAGES.md shows, as Markdown.
func firstPythonTest(t *testing.T) generatedSection {
	t.Helper()
	const name = "first/test_first.py"
	code, err := os.ReadFile(fromTop("lab/control/examples/" + name))
	if err != nil {
		t.Fatal(err)
	}
	return generatedSection{"lab/docs/LANGUAGES.md", "example " + name, "```python\n" + string(code) + "```\n"}
}

func TestManualNamesEveryCommand(t *testing.T) {
	table := "| command | effect | example | undo with |\n| --- | --- | --- | --- |\n"
	for _, c := range commands.All() {
		undo := ""
		if c.Undo != "" {
			undo = "`" + c.Undo + "` "
		}
		if c.Undo == "heal NODE *" && c.Name != "isolate" { // heal needs the fault's own two ends
			undo = "`heal " + strings.Join(strings.Fields(c.Args)[:2], " ") + "` "
		}
		usage := strings.ReplaceAll(c.Usage(), "|", `\|`)
		table += fmt.Sprintf("| `%s` | %s | `%s` | %s|\n", usage, c.Help, c.ExampleLine(), undo)
	}
	generatedSection{"lab/docs/REFERENCE.md", "commands", table}.check(t)
}

func sectionMarker(name string) string { return "<!-- " + name + " -->\n" }

func markedSection(text, name string) (string, bool) {
	_, after, ok := strings.Cut(text, sectionMarker(name))
	if !ok {
		return "", false
	}
	body, _, ok := strings.Cut(after, sectionMarker("/"+name))
	return body, ok
}

// servedCommands asks a running node which of Redis's commands and sub-commands it has.
func servedCommands(t *testing.T) map[string]bool {
	t.Helper()
	l := inproc.Run(t, lab.Single())
	ask := []any{"COMMAND", "INFO"}
	var names []string
	for _, s := range command.Documented(version.All) {
		names = append(names, s.FullName())
		for _, sub := range s.Subs {
			names = append(names, sub.FullName())
		}
	}
	for _, n := range names {
		ask = append(ask, n)
	}
	rows, err := l.MustNode("node-1").Client().Do(t.Context(), ask...).Slice()
	if err != nil {
		t.Fatal(err)
	}
	if len(rows) != len(names) {
		t.Fatalf("COMMAND INFO gave %d rows for %d names, want one each", len(rows), len(names))
	}
	served := map[string]bool{}
	for i, n := range names {
		served[n] = rows[i] != nil
	}
	return served
}

// backendTable says what each backend can do; the error names one that cannot be had on this machine.
func backendTable(t *testing.T) (string, error) {
	ours, err := docker.Node(t.Context())
	if err != nil {
		return "", err
	}
	real, err := docker.Redis(t.Context())
	if err != nil {
		return "", errors.Join(err, ours.Close())
	}
	all := []backend.Backend{inproc.New(), inproc.Sim(), ours, real}
	var b strings.Builder
	b.WriteString("| | `inproc` | `sim` | `proc`, `docker` | `redis`, `docker-redis` |\n| --- | --- | --- | --- | --- |\n")
	for _, row := range []struct {
		can  backend.Capability
		what string
	}{
		{backend.CanFault, "cut links, isolate nodes and partition the network, by link type"},
		{backend.CanOneWay, "cut one direction only"},
		{backend.CanDelay, "delay or drop packets"},
		{backend.CanPause, "freeze a node"},
		{backend.CanRecord, "record the traffic between nodes"},
		{backend.CanEvents, "get events directly from nodes instead of from their logs"},
		{backend.CanAnswer, "inject error replies and slow replies"},
		{backend.CanClock, "pause, step and speed up the clock"},
		{backend.CanSim, "skip waits by simulating time"},
	} {
		fmt.Fprintf(&b, "| %s |", row.what)
		for _, backend := range all {
			b.WriteString(map[bool]string{true: " yes |", false: " – |"}[backend.Capabilities().Has(row.can)])
		}
		b.WriteString("\n")
	}
	for _, backend := range all {
		if err := backend.Close(); err != nil {
			t.Error(err)
		}
	}
	return b.String(), nil
}

// commandGroups are the command groups in reading order.
func commandGroups() []string {
	return []string{"connection", "server", "generic", "string", "bitmap", "list", "hash", "set", "sorted-set", "pubsub",
		"transactions", "scripting", "stream", "geo", "hyperloglog", "cluster"}
}

func commandTable(served map[string]bool) string {
	var b strings.Builder
	added := map[string]bool{}
	for _, s := range commandsAfterRedis70() {
		added[s.FullName()] = true
	}
	b.WriteString("| group | commands |\n| --- | --- |\n")
	for _, g := range commandGroups() {
		if list := listCommands(g, func(name string) bool { return served[name] && !added[name] }); list != "" {
			fmt.Fprintf(&b, "| %s | %s |\n", g, list)
		}
	}
	return b.String()
}

// commandsAfterRedis70 returns the commands and sub-commands that Redis 7.0 does not have, in the order of their releases.
func commandsAfterRedis70() (list []*command.Spec) {
	for _, s := range command.Documented(version.All) {
		list = append(append(list, &s), s.Subs...)
	}
	list = slices.DeleteFunc(list, func(s *command.Spec) bool { return s.Added() == version.All })
	slices.SortStableFunc(list, func(a, b *command.Spec) int { return strings.Compare(a.Added().Title(), b.Added().Title()) })
	return list
}

// addedCommandsTable lists the later commands by release, and says whether the tests know a real server that has them.
func addedCommandsTable(served map[string]bool) string {
	var releases []version.Version
	names := map[version.Version][]string{}
	for _, s := range commandsAfterRedis70() {
		if !served[s.FullName()] {
			continue
		}
		if names[s.Added()] == nil {
			releases = append(releases, s.Added())
		}
		names[s.Added()] = append(names[s.Added()], strings.ToUpper(strings.ReplaceAll(s.FullName(), "|", " ")))
	}
	table := "| since | commands | checked against |\n| --- | --- | --- |\n"
	for _, since := range releases {
		var servers []string
		for _, v := range recording.AllLater() {
			if v.Offers(since) {
				servers = append(servers, v.Title())
			}
		}
		table += fmt.Sprintf("| %s | %s | %s |\n", since.Title(), strings.Join(names[since], ", "), cmp.Or(strings.Join(servers, ", "), "the documentation only"))
	}
	return table
}

// listCommands names a group's commands, those with sub-commands as "CONFIG (GET, SET)".
func listCommands(group string, take func(string) bool) string {
	var list []string
	for _, s := range command.Documented(version.All) {
		if s.Group != group {
			continue
		}
		name := strings.ToUpper(s.Name)
		var subs []string
		for _, sub := range s.Subs {
			if take(sub.FullName()) && sub.Name != "help" {
				subs = append(subs, strings.ToUpper(sub.Name))
			}
		}
		slices.Sort(subs)
		switch {
		case len(subs) > 0:
			list = append(list, fmt.Sprintf("%s (%s)", name, strings.Join(subs, ", ")))
		case take(s.FullName()) && (len(s.Subs) == 0 || !take(s.Subs[0].FullName())):
			list = append(list, name)
		}
	}
	return strings.Join(list, ", ")
}

const noModulesReason = "modules aren't supported"

// omissionReasons say why commands are left out, although the node may know them: by their own name, that of their container, or their
// group's.
func omissionReasons() map[string]string {
	return map[string]string{
		"module|load": noModulesReason, "module|loadex": noModulesReason, "module|unload": noModulesReason,
	}
}

func omittedCommandsTable(t *testing.T, served map[string]bool) string {
	t.Helper()
	out := map[string][]string{} // by reason
	var order []string
	for _, s := range command.Documented(version.All) {
		rows := append([]*command.Spec{&s}, s.Subs...)
		whole := !slices.ContainsFunc(rows, func(r *command.Spec) bool { return served[r.FullName()] })
		if whole {
			rows = rows[:1]
		} else if len(s.Subs) > 0 {
			rows = rows[1:]
		}
		for _, r := range rows {
			if served[r.FullName()] {
				continue
			}
			why := omissionReasonFor(r, s)
			if why == "" {
				t.Errorf("%s is left out without a reason", r.FullName())
			}
			if out[why] == nil {
				order = append(order, why)
			}
			out[why] = append(out[why], strings.ToUpper(strings.ReplaceAll(r.FullName(), "|", " ")))
		}
	}
	slices.SortFunc(order, func(a, b string) int { return strings.Compare(out[a][0], out[b][0]) })
	var b strings.Builder
	b.WriteString("| commands | why |\n| --- | --- |\n")
	for _, why := range order {
		fmt.Fprintf(&b, "| %s | %s |\n", strings.Join(out[why], ", "), why)
	}
	return b.String()
}

func omissionReasonFor(r *command.Spec, parent command.Spec) string {
	why := omissionReasons()
	for _, name := range []string{r.FullName(), parent.Name, parent.Group} {
		if why[name] != "" {
			return why[name]
		}
	}
	return ""
}

func directiveTable() string {
	var kept []string
	for _, d := range config.Table(version.All) {
		if d.Effect == config.Kept {
			kept = append(kept, "`"+d.Name+"`")
		}
	}
	slices.Sort(kept)
	return "<details><summary>Directives that have no effect (they are still validated, stored, reported and rewritten)</summary>\n\n" +
		strings.Join(kept, ", ") + "\n</details>\n"
}
