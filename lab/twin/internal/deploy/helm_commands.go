package deploy

import (
	"cmp"
	"fmt"
	"path/filepath"
	"regexp"
	"slices"
	"strings"

	"redislab/lab/base/lists"
	"redislab/lab/base/textfile"
)

var (
	helmCommand = regexp.MustCompile(`helm3? [^\n\x60]*(install|upgrade.* -i)\b[^\n\x60]*`)
	helmFlag    = regexp.MustCompile(`\s(-f|--values|--version|--set[\w-]*|--post-renderer)[ =]+([^\s;]+)`)
	helmSetting = regexp.MustCompile(`([^=,]+)=(\{[^}]*\}|[^,]*)`)
	constant    = regexp.MustCompile(`(?m)^(\w+) *[:?]?= *(\S+) *$`)
	constantUse = regexp.MustCompile(`\$(\(\w+\)|\{\w+\}|\w+ )`)
)

// installation is a helm command in a script, Makefile or README.
type installation struct {
	file, chart string
	flags       [][]string // matches of helmFlag
}

// installations returns the input's helm commands for known charts, by their values files.
func (in *input) installations() map[string][]installation {
	found := map[string][]installation{}
	for _, file := range in.files {
		text := unquote.Replace(in.commandsIn(file))
		constants := map[string]string{}
		for _, m := range slices.Backward(constant.FindAllStringSubmatch(text, -1)) { // the first one counts
			constants["$("+m[1]+")"], constants["${"+m[1]+"}"], constants["$"+m[1]+" "] = m[2], m[2], m[2]+" "
		}
		left := textfile.MaxSize // beyond that, a variable stays as it is written, like one that isn't set
		for _, line := range helmCommand.FindAllString(text, -1) {
			line = constantUse.ReplaceAllStringFunc(line+" ", func(use string) string {
				if left -= len(constants[use]); left < 0 {
					return use
				}
				return cmp.Or(constants[use], use)
			})
			command := installation{file: file, flags: helmFlag.FindAllStringSubmatch(line, -1)}
			if m := chartMention.FindStringSubmatch(helmFlag.ReplaceAllString(line, "")); m != nil {
				command.chart = m[1]
			}
			for _, flag := range command.flags {
				if oneOf(flag[1], "-f --values") && command.chart != "" {
					name := in.locate(filepath.Dir(file), flag[2])
					found[name] = append(found[name], command)
				}
			}
		}
	}
	return found
}

// locate returns the file that a command in dir means: the only likely one with that base name, or else the one at that path.
func (in *input) locate(dir, name string) string {
	same := slices.DeleteFunc(slices.Clone(in.files), func(file string) bool { return filepath.Base(file) != filepath.Base(name) })
	if len(same) == 1 && (filepath.Dir(same[0]) == dir || mentionsRedis.MatchString(same[0])) {
		return same[0]
	}
	return filepath.Join(dir, name)
}

// settings returns the keys and values of a command's --set and --set-string flags.
func (c installation) settings() (all [][2]string) {
	for _, flag := range c.flags {
		if !oneOf(flag[1], "--set --set-string") {
			continue
		}
		for _, m := range helmSetting.FindAllStringSubmatch(flag[2], -1) {
			if strings.Count(m[1], ".") < maxDepth { // no chart has such a key
				all = append(all, [2]string{m[1], m[2]})
			}
		}
	}
	return all
}

// applyCommand lays the values of a command over those of the files, and returns its chart.
func (v *valuesSource) applyCommand(command installation) chart {
	c := chart{name: command.chart}
	for _, flag := range command.flags {
		if flag[1] == "--version" && chartVersion.MatchString(flag[2]) {
			c.version = flag[2]
		} else if !oneOf(flag[1], "-f --values --version --set --set-string") {
			v.unread = append(v.unread, flag[1])
		}
	}
	for _, setting := range command.settings() {
		var value any = setting[1] // --set leaves yes and large numbers as they are
		if oneOf(setting[1], "true false") {
			value = setting[1] == "true"
		} else if setting[1] == "null" {
			value = nil
		} else if items, isList := strings.CutPrefix(setting[1], "{"); isList {
			value = lists.Map(strings.Split(strings.TrimSuffix(items, "}"), ","), func(item string) any { return item })
		}
		if strings.Contains(setting[0], "[") && !harmlessValue.MatchString(strings.Split(setting[0], "[")[0]) {
			v.unread = append(v.unread, setting[0])
		}
		setValue(v.tree, setting[0], value)
	}
	return c
}

// checkCommand refuses a helm command that installs something else than the release's first command does.
func (r *release) checkCommand(command installation) {
	differs := command.chart != r.name
	for _, flag := range command.flags {
		differs = differs || oneOf(flag[1], "-f --values") && !r.usesFileIn(flag[2])
	}
	for _, setting := range command.settings() {
		key := setting[0]
		matters := (r.used[key] || !harmlessValue.MatchString(key)) && !strings.HasSuffix(key, "password")
		isFirst := slices.Contains(r.source.commands[0].settings(), setting)
		differs = differs || matters && !isFirst && fmt.Sprint(at[any](r.source.tree, key)) != setting[1]
	}
	if differs {
		r.refuse("the helm command in %s has further values or another chart; pass only the output of `helm get values`",
			"%s 中的 helm 命令带有其他 values，或使用了别的 chart；请只传入 `helm get values` 的输出", command.file)
	}
	r.Files = append(r.Files, command.file)
	r.assume("The helm command in %s installs the chart, and nothing else there changes Redis.",
		"chart 由 %s 中的 helm 命令安装，该文件的其余内容不改变 Redis。", command.file)
}
