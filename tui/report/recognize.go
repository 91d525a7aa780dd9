package report

import (
	"encoding/csv"
	"html"
	"regexp"
	"slices"
	"strings"
)

// layout is what a table has looked like in any release and language, with two or more spaces between its cells.
type layout struct{ title, header, row *regexp.Regexp }

// layouts has the words of earlier releases too. If you reword a title or a column, add the new words here.
var layouts = func() (all []layout) {
	const (
		count  = `'?-?\d+`
		ratio  = `(?:\d+ of \d+|\d+/\d+|\d+（共 \d+）)`
		cell   = `\S+(?: \S+)*`
		tries  = `(?:failed tries|失败次数|无效的尝试)  (?:hints|提示)  (?:by the lab|代做次数|由实验环境解决)`
		lesson = `(?:lesson|课程)`
		step   = `(?:step|步骤)`
	)
	compile := func(pattern string) *regexp.Regexp {
		return regexp.MustCompile(`^(?:` + strings.ReplaceAll(pattern, "  ", " {2,}") + `) *$`)
	}
	for _, t := range [][3]string{{
		`The class|全班`,
		`(?:student|学生)  (?:steps|通过的步骤)  (?:predicted right|预测正确)  ` + tries + `  (?:points|挑战得分)  (?:minutes|分钟)  ` +
			`(?:last seen|最后活动|最近一次)(?:  ` + lesson + `  ` + step + `)?`,
		`.*  ` + count + `  ` + ratio + `(?:  ` + count + `){5}(?:  \d+-\d\d-\d\d \d\d:\d\d)?(?:  ` + cell + `){0,2}`,
	}, {
		`Most common wrong predictions|Most often predicted wrong at first|Predicted wrongly most, the first time|第一次预测时错得最多的问题`,
		`(?:wrong|错误)  (?:question|问题)  (?:usual mistake|常见的错误答案)  (?:right answer|正确答案)  ` + lesson,
		ratio + `  .+`,
	}, {
		`Steps that took (?:the )?most tries and help|尝试和求助最多的步骤`,
		tries + `  (?:students|学生数)  ` + step + `  ` + lesson,
		`(?:` + count + `  ){4}.+`,
	}} {
		all = append(all, layout{compile(t[0]), compile(t[1]), compile(t[2])})
	}
	return all
}()

// IsReport reports whether a text is a whole report, as [Report.Write] of any release has written it, with nothing added. It can't see
// a change that keeps the form of a table.
func IsReport(text string) bool {
	var r Report
	var ok bool
	switch {
	case strings.HasPrefix(text, "\ufeff"):
		r, ok = parseCSV(text)
	case strings.HasPrefix(text, "<"):
		r, ok = parseHTML(text)
	default:
		r, ok = parseText(text)
	}
	return ok && !slices.ContainsFunc(r.Tables, func(t Table) bool { return !t.hasKnownLayout() })
}

func (t Table) hasKnownLayout() bool {
	return slices.ContainsFunc(layouts, func(l layout) bool {
		isForeign := func(row []string) bool {
			return len(row) != len(t.Header) || !l.row.MatchString(strings.Join(row, "  "))
		}
		return (t.Title == "" || l.title.MatchString(t.Title)) && l.header.MatchString(strings.Join(t.Header, "  ")) &&
			!slices.ContainsFunc(t.Rows, isForeign)
	})
}

// parseCSV also reports false for a file that a spreadsheet has saved again with other quotes or line ends.
func parseCSV(text string) (r Report, ok bool) {
	for part := range strings.SplitSeq(strings.TrimPrefix(text, "\ufeff"), "\n\n") {
		reader := csv.NewReader(strings.NewReader(part))
		reader.FieldsPerRecord = -1
		lines, err := reader.ReadAll()
		var again strings.Builder
		if err != nil || len(lines) == 0 || csv.NewWriter(&again).WriteAll(lines) != nil || again.String() != strings.TrimSuffix(part, "\n")+"\n" {
			return r, false
		}
		var t Table
		if len(lines[0]) == 1 && len(lines) > 1 {
			t.Title, lines = lines[0][0], lines[1:]
		}
		t.Header, t.Rows = lines[0], lines[1:]
		r.Tables = append(r.Tables, t)
	}
	return r, true
}

var (
	pageTitle   = regexp.MustCompile(`<title>(Redis Lab: class report|Redis Lab: what the class did|Redis Lab：全班的学习情况)</title>`)
	pageElement = regexp.MustCompile(`<(tr)>|<(h2|th|td)>([^<]*)<`)
)

func parseHTML(text string) (r Report, ok bool) {
	title := pageTitle.FindStringSubmatch(text)
	if title == nil {
		return r, false
	}
	r.Title = title[1]
	for _, m := range pageElement.FindAllStringSubmatch(text, -1) {
		tag, content := m[1]+m[2], html.UnescapeString(m[3])
		if tag == "h2" {
			r.Tables = append(r.Tables, Table{Title: content})
		}
		if r.Tables == nil {
			return r, false
		}
		switch t := &r.Tables[len(r.Tables)-1]; {
		case tag == "th":
			t.Header = append(t.Header, content)
		case tag == "tr" && t.Header != nil:
			t.Rows = append(t.Rows, nil)
		case tag == "td" && t.Rows != nil:
			t.Rows[len(t.Rows)-1] = append(t.Rows[len(t.Rows)-1], content)
		}
	}
	var again strings.Builder
	return r, pageTemplate.Execute(&again, r) == nil && again.String() == text
}

var textTable = regexp.MustCompile(`(.+)\n\n(.+)\n─+\n((?:.+\n)+)\n`)

// parseText returns tables in which a whole line is one cell.
func parseText(text string) (r Report, ok bool) {
	for _, m := range textTable.FindAllStringSubmatch(text, -1) {
		t := Table{Title: m[1], Header: []string{m[2]}}
		for line := range strings.Lines(m[3]) {
			t.Rows = append(t.Rows, []string{strings.TrimSuffix(line, "\n")})
		}
		r.Tables = append(r.Tables, t)
	}
	return r, textTable.ReplaceAllString(text, "") == ""
}
