package widget

import (
	"strings"

	"github.com/charmbracelet/x/ansi"
)

// Overlay puts the lines of front over the middle of back.
func Overlay(back, front []string, width int) []string {
	return OverlayAt(back, front, width, (len(back)-len(front))/2)
}

// OverlayAt puts the lines of front over back from line y on, centred in the width.
func OverlayAt(back, front []string, width, y int) []string {
	fw := MaxWidth(front)
	x := max(0, (width-fw)/2)
	y = max(0, y)
	out := append([]string(nil), back...)
	for i, l := range front {
		if y+i >= len(out) {
			break
		}
		out[y+i] = overlayLine(out[y+i], FitWidth(l, fw), x, fw, width)
	}
	return out
}

func overlayLine(back, front string, x, fw, width int) string {
	back = FitWidth(back, width)
	left := ansi.Truncate(back, x, "")
	left += strings.Repeat(" ", max(0, x-Width(left))) // the cut may have removed half of a wide character
	right := ansi.TruncateLeft(back, x+fw, "")
	if Width(right) > width-x-fw {
		right = ansi.TruncateLeft(back, x+fw+1, "")
	}
	right = strings.Repeat(" ", max(0, width-x-fw-Width(right))) + right
	return left + front + right
}

// JoinSideBySide joins two blocks of lines side by side. All lines of left must have the same width.
func JoinSideBySide(left, right []string) []string {
	out := make([]string, max(len(left), len(right)))
	copy(out, left)
	for i, line := range right {
		out[i] += line
	}
	return out
}
