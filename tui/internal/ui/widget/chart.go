package widget

import "strings"

// ProgressBar draws a bar of width cells that is filled up to share, between 0 and 1. It is readable without colour.
func ProgressBar(t *Theme, share float64, width int) string {
	full := min(width, max(0, int(share*float64(width)+0.5)))
	return t.Warn.Render(strings.Repeat("█", full)) + t.Faint.Render(strings.Repeat("░", width-full))
}

// Sparkline draws the latest values, one cell each. Zero gets the lowest sign and the largest value the highest.
func Sparkline(values []int64, width int) string {
	symbols := []rune("▁▂▃▄▅▆▇█")
	values = values[max(0, len(values)-width):]
	maximum := int64(1)
	for _, v := range values {
		maximum = max(maximum, v)
	}
	line := strings.Repeat(" ", width-len(values))
	for _, v := range values {
		at := 0
		if v > 0 { // a small value must look different from zero
			at = max(1, int(v*int64(len(symbols)-1)/maximum))
		}
		line += string(symbols[at])
	}
	return line
}

// bigDigits has each digit as five rows of three cells.
var bigDigits = map[rune][5]string{
	'0': {"███", "█ █", "█ █", "█ █", "███"}, '1': {" █ ", "██ ", " █ ", " █ ", "███"}, '2': {"███", "  █", "███", "█  ", "███"},
	'3': {"███", "  █", " ██", "  █", "███"}, '4': {"█ █", "█ █", "███", "  █", "  █"}, '5': {"███", "█  ", "███", "  █", "███"},
	'6': {"███", "█  ", "███", "█ █", "███"}, '7': {"███", "  █", "  █", " █ ", " █ "}, '8': {"███", "█ █", "███", "█ █", "███"},
	'9': {"███", "█ █", "███", "  █", "███"}, '.': {" ", " ", " ", " ", "█"},
}

// BigDigits draws a number in large digits, five lines high, that people can read from across the room.
func BigDigits(number string) []string {
	lines := make([]string, 5)
	for i, r := range number {
		for y := range lines {
			if i > 0 {
				lines[y] += " "
			}
			lines[y] += bigDigits[r][y]
		}
	}
	return lines
}
