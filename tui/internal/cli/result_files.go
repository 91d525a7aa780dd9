package cli

import (
	"encoding/json"
	"fmt"
	"os"
	"regexp"

	"github.com/spf13/cobra"

	"redislab/lab"
	"redislab/lab/base/output"
	"redislab/lab/say"
)

// A command replaces only a result of its own kind, from any release. A script may have changed that result, or have
// passed it through a tool that drops comments, sorts keys and changes quotes. Text after its end is somebody's notes.

// prolog matches what may stand before the root of XML or HTML: a byte order mark, declarations and comments.
const prolog = `^\x{FEFF}?(?:\s|<[?!][^>]*>)*`

var (
	junitStart      = regexp.MustCompile(prolog + `<testsuites\b`)
	namedJUnitStart = regexp.MustCompile(prolog + `<testsuites\b[^>]*\sname=["']redislab["']`)
	htmlStart       = regexp.MustCompile(prolog + `(?i)<html\b`)
	pageStyle       = regexp.MustCompile(`(?s)default-src 'none'; style-src.*\barticle\.bad\b`)
	checksumComment = regexp.MustCompile(`<!-- \w+_checksum: [0-9a-f]{16} -->`) // sed may have replaced "redislab"
	markupEnd       = regexp.MustCompile(`>\s*$`)
	foundStart      = regexp.MustCompile(`^# Found by a search with seed \d+ and budget \S+\.\n` +
		`(# The next line can't describe the topology\. Replay this with explore\.On\.\n)?`)
)

func isJUnit(text string) bool {
	isOurs := namedJUnitStart.MatchString(text) || checksumComment.MatchString(text)
	return isOurs && junitStart.MatchString(text) && markupEnd.MatchString(text)
}

func isScore(text string) bool {
	var fields map[string]json.RawMessage
	err := json.Unmarshal([]byte(text), &fields)
	return err == nil && (fields["lessons_passed"] != nil || fields["redislab_checksum"] != nil)
}

// isPage reports whether a text is a page of explain or whatif. A class report is not.
func isPage(text string) bool {
	isOurs := pageStyle.MatchString(text) || checksumComment.MatchString(text)
	return isOurs && htmlStart.MatchString(text) && markupEnd.MatchString(text)
}

// checksumLine ends a scenario: see [output.CheckSealed].
var checksumLine = regexp.MustCompile(`# redislab_checksum: \w+\n$`)

// isFinding reports whether a text is a scenario as the search saves it, without anybody's comments, lines or
// expectations. An edited scenario is somebody's test, so it must stay in its place.
func isFinding(text string) bool {
	header := foundStart.FindString(text)
	if header == "" {
		return false
	}
	if checksumLine.MatchString(text) {
		return true // CheckSealed verifies the checksum
	}
	s, err := lab.ParseScenario(text)
	return err == nil && len(s.Expectations()) == 0 && header+s.String() == text
}

var backupNotice = say.Text{
	En: "redislab: %s may have been edited, so it was backed up as %s\n",
	Zh: "redislab: %s 可能已被修改，已备份为 %s\n",
}

// backupPrinter returns a function that reports each backup on the command's standard error.
func backupPrinter(cmd *cobra.Command) output.BackupFunc {
	return func(name, backup string) {
		chosen := settings{lang: cmd.Flag("lang").Value.String()}
		lang, _ := chosen.language() // the command reports an unknown language
		cmd.PrintErrf(backupNotice.In(lang), name, backup)
	}
}

// freeName returns the first name that doesn't exist, of a format with one number.
func freeName(format string) string {
	for i := 1; ; i++ {
		if _, err := os.Lstat(fmt.Sprintf(format, i)); err != nil {
			return fmt.Sprintf(format, i)
		}
	}
}

// verdictFile checks the file that a flag names, and removes the earlier verdict from it. Call it before anything else can fail.
// It returns nil for an empty name.
func verdictFile(
	cmd *cobra.Command, flag, name string, isResult func(string) bool, inputs []string,
) (*output.File, error) {
	file, err := output.CheckWithBackup(name, isResult, backupPrinter(cmd), inputs...)
	if err == nil {
		err = file.Clear()
	}
	if err != nil {
		return nil, fmt.Errorf("%s: %w", flag, err)
	}
	return file, nil
}
