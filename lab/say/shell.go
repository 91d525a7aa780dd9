package say

import (
	"regexp"
	"runtime"
	"strings"
)

var plainWord = regexp.MustCompile(`^[\pL\pN_./:+-][\pL\pN_./:+,=@%-]*$`)

// ShellWords returns the words of a suggested command, quoted so that the system's shell passes them on as they are.
func ShellWords(words ...string) string {
	quoted := make([]string, len(words))
	for i, w := range words {
		switch isWindows := runtime.GOOS == "windows"; {
		case plainWord.MatchString(w), isWindows && plainWord.MatchString(strings.ReplaceAll(w, `\`, "/")):
			quoted[i] = w
		case isWindows:
			quoted[i] = `"` + strings.ReplaceAll(w, `"`, `""`) + `"`
		default:
			quoted[i] = "'" + strings.ReplaceAll(w, "'", `'\''`) + "'"
		}
	}
	return strings.Join(quoted, " ")
}

// ShellPath is like ShellWords for a path, which must not look like a flag.
func ShellPath(path string) string {
	if strings.HasPrefix(path, "-") {
		path = "./" + path
	}
	return ShellWords(path)
}
