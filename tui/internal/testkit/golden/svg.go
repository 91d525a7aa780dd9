package golden

import (
	"cmp"
	"fmt"
	"html"
	"regexp"
	"strconv"
	"strings"
	"time"

	"github.com/charmbracelet/x/ansi"
)

const (
	cellWidth, cellHeight = 8.4, 16.0 // of a 14 px monospace font
	margin                = 14.0
)

// Shot is a screen with its colours, and how long it is shown.
type Shot struct {
	Screen   string
	Duration time.Duration
}

// SVG draws screens as a dark or a light terminal shows them, one after the other and over and over. A viewer that doesn't animate shows
// the screen with the index still.
func SVG(dark bool, still int, shots ...Shot) string {
	p := paletteOf(dark)
	first := strings.Split(shots[0].Screen, "\n")
	var out strings.Builder
	fmt.Fprintf(&out, `<svg xmlns="http://www.w3.org/2000/svg" viewBox="0 0 %.0f %.0f" font-size="14" xml:space="preserve" `+
		`font-family="Menlo, 'DejaVu Sans Mono', Consolas, ui-monospace, monospace">`+"\n",
		float64(ansi.StringWidth(first[0]))*cellWidth+2*margin, float64(len(first))*cellHeight+2*margin)
	fmt.Fprintf(&out, `<rect width="100%%" height="100%%" rx="8" fill="%s"/>`+"\n", p.background)
	type line struct { // is drawn once, however often it is shown
		y    int
		text string
	}
	var order []line
	shown := map[line][]bool{}
	for i, shot := range shots {
		for y, text := range strings.Split(shot.Screen, "\n") {
			l := line{y, text}
			if shown[l] == nil {
				shown[l], order = make([]bool, len(shots)), append(order, l)
			}
			shown[l][i] = true
		}
	}
	for _, l := range order {
		fmt.Fprintf(&out, `<g display="%s">%s`, svgDisplayValue(shown[l][still]), animateElement(shown[l], shots))
		p.drawLine(&out, l.text, margin+(float64(l.y)+0.78)*cellHeight)
		out.WriteString("</g>\n")
	}
	return out.String() + "</svg>\n"
}

func svgDisplayValue(shown bool) string { return map[bool]string{true: "inline", false: "none"}[shown] }

// animateElement returns the element that shows a line during some of the shots, or "" if it is there in all of them.
func animateElement(shown []bool, shots []Shot) string {
	var total, at time.Duration
	for _, s := range shots {
		total += s.Duration
	}
	var values, times []string
	for i, s := range shots {
		if i == 0 || shown[i] != shown[i-1] {
			values, times = append(values, svgDisplayValue(shown[i])), append(times, strconv.FormatFloat(float64(at)/float64(total), 'g', 4, 64))
		}
		at += s.Duration
	}
	if len(values) == 1 {
		return ""
	}
	return fmt.Sprintf(`<animate attributeName="display" values="%s" keyTimes="%s" dur="%.1fs" calcMode="discrete" repeatCount="indefinite"/>`,
		strings.Join(values, ";"), strings.Join(times, ";"), total.Seconds())
}

// palette has a terminal's colours. The sixteen base colours are its own choice.
type palette struct {
	background, foreground string
	baseColours            []string
}

func paletteOf(dark bool) palette {
	if dark {
		return palette{"#16181d", "#d8dee9", strings.Fields("#16181d #e0606a #8fc97a #e5c07b #61afef #c792ea #56b6c2 #d8dee9 " +
			"#7a8290 #ff7a85 #a6e08f #f0d197 #82c4ff #d7a6ff #7fdbe6 #ffffff")}
	}
	return palette{"#ffffff", "#24292f", strings.Fields("#24292f #cd3131 #107c10 #949800 #0451a5 #bc05bc #0598bc #555555 " +
		"#666666 #cd3131 #14ce14 #b5ba00 #0451a5 #bc05bc #0598bc #a5a5a5")}
}

// colour returns one of the 256 colours.
func (p palette) colour(n int) string {
	if n < len(p.baseColours) {
		return p.baseColours[n]
	}
	r, g, b, _ := ansi.IndexedColor(n).RGBA()
	return fmt.Sprintf("#%02x%02x%02x", r>>8, g>>8, b>>8)
}

// style is how the text after an escape sequence looks.
type style struct {
	colour, background string
	bold, reverse      bool
}

func (p palette) drawLine(out *strings.Builder, line string, y float64) {
	at, now := 0, style{}
	for line != "" {
		if rest, ok := strings.CutPrefix(line, "\x1b["); ok {
			codes, after, _ := strings.Cut(rest, "m")
			now, line = p.applySGR(now, strings.Split(codes, ";")), after
			continue
		}
		text, _, _ := strings.Cut(line, "\x1b")
		line = line[len(text):]
		p.drawTextRuns(out, now, text, at, y)
		at += ansi.StringWidth(text)
	}
}

// applySGR returns the style after the numbers of an escape sequence.
func (p palette) applySGR(s style, codes []string) style {
	for i := 0; i < len(codes); i++ {
		switch n, _ := strconv.Atoi(codes[i]); {
		case n == 0:
			s = style{}
		case n == 1 || n == 22:
			s.bold = n == 1
		case n == 7 || n == 27:
			s.reverse = n == 7
		case n >= 30 && n <= 37, n >= 90 && n <= 97:
			s.colour = p.colour(n%10 + n/90*8)
		case n == 39:
			s.colour = ""
		case n == 49:
			s.background = ""
		case (n == 38 || n == 48) && i+2 < len(codes):
			index, _ := strconv.Atoi(codes[i+2])
			*map[int]*string{38: &s.colour, 48: &s.background}[n] = p.colour(index)
			i += 2
		}
	}
	return s
}

// drawTextRuns places each run of text where its first cell is, since fonts differ in width.
func (p palette) drawTextRuns(out *strings.Builder, s style, text string, at int, y float64) {
	colour, ground := cmp.Or(s.colour, p.foreground), s.background
	if s.reverse {
		colour, ground = cmp.Or(ground, p.background), colour
	}
	if ground != "" {
		fmt.Fprintf(out, `<rect x="%.1f" y="%.1f" width="%.1f" height="%.0f" fill="%s"/>`,
			margin+float64(at)*cellWidth, y-0.78*cellHeight, float64(ansi.StringWidth(text))*cellWidth, cellHeight, ground)
	}
	weight := map[bool]string{true: ` font-weight="bold"`}[s.bold]
	for _, run := range textRunPattern.FindAllStringIndex(text, -1) {
		part := text[run[0]:run[1]]
		fmt.Fprintf(out, `<text x="%.1f" y="%.1f" textLength="%.1f" fill="%s"%s>%s</text>`, margin+float64(at+ansi.StringWidth(text[:run[0]]))*cellWidth,
			y, float64(ansi.StringWidth(part))*cellWidth, colour, weight, html.EscapeString(part))
	}
}

// textRunPattern matches wide characters, or narrow ones with single spaces between them.
var textRunPattern = regexp.MustCompile(`[\x{2e80}-\x{ffef}]+|[^ \x{2e80}-\x{ffef}]+( [^ \x{2e80}-\x{ffef}]+)*`)
