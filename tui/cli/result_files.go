package cli

import (
	"fmt"
	"os"
	"regexp"

	"redislab/lab/output"
)

// How each kind of result begins, in every release. A command replaces only a file of its own kind.
var (
	junitKind = regexp.MustCompile(`^<\?xml.*\s*<testsuites name="redislab"`)
	scoreKind = regexp.MustCompile(`^\{[^{]*"lessons_passed":`)
	pageKind  = regexp.MustCompile(`^<!doctype html>\s*<html lang="\w*">\s*<meta charset="utf-8">\s*<meta [^>]*"default-src 'none'; style-src`)
	foundKind = regexp.MustCompile(`^# Found by a search`)
	// A class report is HTML, or begins with a table's title, or with its first columns.
	classKind = regexp.MustCompile(`^<!doctype html>(?s:.*)<title>Redis Lab[:：]|^\x{feff}?(` +
		`(The class|全班|Most common wrong predictions|Most often predicted wrong at first|第一次预测时错得最多的问题|` +
		`Steps that took the most tries and help|尝试和求助最多的步骤)\r?\n|` +
		`(student,steps|学生,通过的步骤|wrong,question|错误,问题|failed tries,hints|失败次数,提示),)`)
)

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
func verdictFile(flag, name string, kind *regexp.Regexp, inputs []string) (*output.File, error) {
	file, err := output.Check(name, kind, inputs...)
	if err == nil {
		err = file.Clear()
	}
	if err != nil {
		return nil, fmt.Errorf("%s: %w", flag, err)
	}
	return file, nil
}
