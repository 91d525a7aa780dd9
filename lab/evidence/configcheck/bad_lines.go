package configcheck

import (
	"strings"

	"redislab/lab/evidence/carry"
	"redislab/lab/say"
	"redislab/lab/view"
	"redislab/node/redis/confline"
)

// BadLine is what a report may say about a refused line. It has no password.
type BadLine struct {
	Name      string // "" if the line has no directive
	Value     string // "" unless it can't be a secret
	Reason    string
	IsCertain bool // the real server refuses the line too

	HasOddCharacter bool // such as a byte order mark, before the arguments
}

// Describe returns the line behind one of the configuration's refusals.
func (c Config) Describe(e view.ConfigError) BadLine {
	bad := BadLine{Name: directiveOf(c.line(e)), Reason: strings.TrimSuffix(e.Reason, "."), IsCertain: c.isCertain(e)}
	line := confline.Parse(c.line(e))
	words := line.Words
	bad.HasOddCharacter = line.Name() != bad.Name
	if !directivePattern.MatchString(bad.Name) || len(words) < 2 && !carry.IsKnown(bad.Name) { // it may be the rest of a password
		bad.Name = ""
	}
	hasOneValue := len(words) == 2 && line.Quotes == confline.Balanced && !bad.HasOddCharacter
	if carry.IsPlain(carry.Name(bad.Name)) && hasOneValue && carry.IsPlainValue(strings.ReplaceAll(words[1], "+", "")) {
		bad.Value = words[1]
	}
	if bad.Name == "user" { // Redis quotes the rule
		bad.Reason = "Error in user declaration"
	}
	return bad
}

// String returns the directive, and its value if that can't be a secret.
func (bad BadLine) String() string { return strings.TrimSpace(bad.Name + " " + bad.Value) }

// Text says that some nodes can't start, and what to do. place is the line's FILE:LINE, or "".
func (bad BadLine) Text(nodes, place string) say.Text {
	line := say.Textf("a line", "某一行")
	if bad.Name != "" {
		line = say.Textf("`%s`", "`%s`", bad.String())
	}
	if place != "" {
		line = say.Textf("%s (%s)", "%s（%s）", line, place)
	}
	switch {
	case bad.HasOddCharacter && bad.IsCertain:
		return say.Textf("%s can't start: %s has a byte order mark (BOM), a no-break space or a full-width character. "+
			"Retype that line, and save the file as UTF-8 without a BOM.",
			"%s 无法启动：%s 含有字节顺序标记（BOM）、不换行空格或全角字符。请重新输入这一行，并另存为不带 BOM 的 UTF-8。", nodes, line)
	case !bad.IsCertain:
		return say.Textf("%s may be unable to start: the lab's server refuses %s with \"%s\". Check that your version takes that line.",
			"%s 可能无法启动：实验环境的服务器拒绝 %s，原因是“%s”。请确认你的版本接受这一行。", nodes, line, bad.Reason)
	case bad.SwitchValue() != "":
		return say.Textf("%s can't start: the server refuses %s. Write \"%s\", in quotes if that is YAML.",
			"%s 无法启动：服务器拒绝 %s。请写成 \"%s\"，在 YAML 里要加引号。", nodes, line, bad.SwitchValue())
	}
	return say.Textf("%s can't start: the server refuses %s with \"%s\". Correct or remove that line.",
		"%s 无法启动：服务器拒绝 %s，原因是“%s”。请更正或删除这一行。", nodes, line, bad.Reason)
}

// SwitchValue returns the yes or no that a wrong value stands for, or "".
func (bad BadLine) SwitchValue() string {
	value := map[string]string{"true": "yes", "on": "yes", "false": "no", "off": "no"}[strings.ToLower(bad.Value)]
	if _, ok := carry.Value(carry.Name(bad.Name), value); !ok {
		return ""
	}
	return value
}
