package deploy

import (
	"fmt"
	"regexp"
	"strings"

	"redislab/lab/say"
)

// Limits on what small files may expand to. The comment of package twin states them.
const (
	maxExpanded = 8 << 20  // bytes that variables, aliases, extends and commands yield in one deployment
	maxRead     = 64 << 20 // bytes of mounted and written files, each time that a container uses one
	maxValues   = 50_000   // in a YAML document, after aliases and extends
	maxDepth    = 100      // of YAML, of extends, and of variables' defaults
	maxSteps    = 5000     // containers, commands and includes

	maxDirectives = 20_000 // of a server, up to its last include
)

var (
	errExpanded = say.Errorf("it expands beyond the limit of %d MB; look for variables, aliases or commands that repeat each other, or huge ranges",
		"展开后超过了 %d MB 的上限；请检查互相重复引用的变量、别名或命令，以及过大的范围", maxExpanded>>20)
	errRead = say.Errorf("its containers read more than the limit of %d MB; look for includes or commands that repeat",
		"其容器读取的内容超过了 %d MB 的上限；请检查重复的 include 或命令", maxRead>>20)
	errValues = say.Errorf("it expands beyond the limit of %d values; look for aliases or extends that repeat each other",
		"展开后超过了 %d 个值的上限；请检查互相重复引用的别名或 extends", maxValues)
	errDepth = say.Errorf("it is nested deeper than the limit of %d levels", "嵌套超过了 %d 层的上限", maxDepth)
)

// usage is what a reading has used of its limits.
type usage struct{ expanded, read int }

// wordCost is the least that a word or a variable counts, so that millions of empty ones reach the limit too.
const wordCost = 16

func (r *reading) refuseFor(err error) { r.refuse("%s", "%s", err) }

// spend counts n bytes of expanded text, and reports whether they are within the limit.
func (r *reading) spend(n int) bool {
	if r.usage.expanded += n + wordCost; r.usage.expanded > maxExpanded {
		r.refuseFor(errExpanded)
	}
	return r.usage.expanded <= maxExpanded
}

// expanded counts a text as spend does. It returns the text, or "" beyond the limit.
func (r *reading) expanded(text string) string {
	if !r.spend(len(text)) {
		return ""
	}
	return text
}

// reread counts the text of a file that is used once more. It returns the text, or "" beyond the limit.
func (r *reading) reread(text string) string {
	if r.usage.read += len(text); r.usage.read > maxRead {
		r.refuseFor(errRead)
		return ""
	}
	return text
}

// read is like input.read within the limit.
func (r *reading) read(path string) (string, bool) {
	if r.usage.read > maxRead {
		return "", false
	}
	text, ok := r.input.read(path)
	return r.reread(text), ok
}

// variableDefault also finds the octal escapes of .env files, which can spell a default.
var variableDefault = regexp.MustCompile(`\$\{\w+:?[-+?]|\\0\d`)

// maySubstitute reports whether a text is within the limits before its variables are replaced. For each default, compose-go goes through
// the rest of the line again, one level deeper.
func (r *reading) maySubstitute(text string) bool {
	for line := range strings.Lines(text) {
		defaults := len(variableDefault.FindAllStringIndex(line, maxDepth+1))
		if defaults > maxDepth {
			r.refuse("a line has more than the limit of %d variables with defaults", "某一行中带默认值的变量超过了 %d 个的上限", maxDepth)
			return false
		}
		if !r.spend(len(line) * (1 + defaults)) {
			return false
		}
	}
	return true
}

// portCost is how many bytes a published port counts. compose-go makes an entry for each port of a range.
const portCost = 64

var portRange = regexp.MustCompile(`(\d{1,5})-(\d{1,5})`)

// checkServices counts the copies that extends makes of services, and their ports.
func (r *reading) checkServices(services object) {
	values := 0
	for _, service := range services {
		for depth := 0; service != nil && r.Refusal == nil; depth++ {
			if values += countValues(service); values > maxValues {
				r.refuseFor(errValues)
			}
			r.spend(len(fmt.Sprint(service)))
			for _, port := range at[[]any](service, "ports") {
				if m := portRange.FindStringSubmatch(fmt.Sprint(port)); m != nil {
					r.spend(portCost * max(0, number(m[2])-number(m[1])))
				}
			}
			if depth > maxDepth { // also a cycle
				r.refuse("its extends form a cycle, or a chain beyond the limit of %d levels", "其 extends 形成循环，或超过了 %d 层的上限", maxDepth)
			}
			if at[any](service, "extends.file") != nil {
				break // see noFiles
			}
			service = services[at[string](service, "extends")+at[string](service, "extends.service")]
		}
	}
}

func countValues(value any) int {
	n := 1
	switch value := value.(type) {
	case object:
		for _, item := range value {
			n += countValues(item)
		}
	case []any:
		for _, item := range value {
			n += countValues(item)
		}
	}
	return n
}
