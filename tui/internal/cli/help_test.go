package cli

import (
	"regexp"
	"slices"
	"strings"
	"testing"
)

func printedHelp(t *testing.T, command ...string) string {
	t.Helper()
	var out strings.Builder
	args := append([]string{"--lang", "en", "help"}, command...)
	code := execute(t.Context(), args, &out, &out)
	if code != exitOK {
		t.Fatalf("%v: exit code = %d, want 0:\n%s", args, code, &out)
	}
	return out.String()
}

func TestHelpBeginsWithThreeExamples(t *testing.T) {
	intro, _, _ := strings.Cut(printedHelp(t), "Usage:")
	examples := regexp.MustCompile(`(?m)^  redislab (.+?)  `).FindAllStringSubmatch(intro, -1)
	if len(examples) != 3 {
		t.Fatalf("%d examples, want 3:\n%s", len(examples), intro)
	}
	for _, example := range examples {
		cmd, args, err := Command().Find(strings.Fields(example[1]))
		if err != nil {
			t.Fatalf("redislab %s: %v", example[1], err)
		}
		if err := cmd.ValidateArgs(args); err != nil {
			t.Errorf("redislab %s: %v", example[1], err)
		}
	}
}

// A command without a group would add the heading "Additional Commands".
func TestHelpGroupsCommandsByUse(t *testing.T) {
	got := regexp.MustCompile(`(?m)^\S.*:$`).FindAllString(printedHelp(t), -1)
	want := []string{
		"Usage:", "Learn:", "Test your own program:", "Teach a class:", "Set up and get help:",
		"On call, with your own Redis:", "Flags:",
	}
	if !slices.Equal(got, want) {
		t.Errorf("headings = %q, want %q", got, want)
	}
}

func TestHelpShowsBooleanFlagsWithoutValues(t *testing.T) {
	commands := [][]string{nil, {"help"}, {"completion", "bash"}}
	for _, cmd := range Command().Commands() {
		commands = append(commands, []string{cmd.Name()})
	}
	for _, command := range commands {
		help := printedHelp(t, command...)
		if strings.Contains(help, "[=true") || !strings.Contains(help, "-h, --help  ") {
			t.Errorf("help %v: want boolean flags without values, got:\n%s", command, help)
		}
	}
}
