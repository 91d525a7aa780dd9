package widget

import (
	"strings"

	"github.com/charmbracelet/bubbles/key"
)

const separatorWidth = 3 // of " · "

// KeyHint returns a binding for display only: a key and what it does now.
func KeyHint(keys, label string) key.Binding {
	return key.NewBinding(key.WithKeys(keys), key.WithHelp(keys, label))
}

// Footer draws hints on one line, the primary action first. If there is not enough room, it leaves some
// out but always keeps the last one, which leads to the help. (The library's own short help drops the last
// ones.)
func Footer(t *Theme, hints []key.Binding, width int) string {
	if len(hints) == 0 {
		return strings.Repeat(" ", max(0, width))
	}
	last := hints[len(hints)-1]
	line := " "
	for i, h := range hints {
		need := Width(line) + separatorWidth + Width(hintText(h))
		if i < len(hints)-1 {
			need += separatorWidth + Width(hintText(last))
		}
		if i > 0 && need > width {
			continue
		}
		if i > 0 {
			line += t.Faint.Render(" · ")
		}
		line += t.Target(renderHint(t, h, i == 0), Press(h.Help().Key))
	}
	return FitWidth(line, width)
}

// TwoPartFooter draws the hints in lasting at the right edge, where they keep their places. On the left it draws those of now that fit, the
// primary action first. That is the zero Binding if there is none.
func TwoPartFooter(t *Theme, now, lasting []key.Binding, width int) string {
	separator := t.Faint.Render(" · ")
	var right []string
	for _, h := range lasting {
		right = append(right, t.Target(renderHint(t, h, false), Press(h.Help().Key)))
	}
	end := strings.Join(right, separator) + " "
	line, room := " ", width-Width(end)
	for i, h := range now {
		if !h.Enabled() {
			continue
		}
		text := t.Target(renderHint(t, h, i == 0), Press(h.Help().Key))
		if line != " " {
			text = separator + text
		}
		if i == 0 || Width(line+text)+2 <= room {
			line += text
		}
	}
	return FitWidth(FitWidth(line, max(0, room))+end, width)
}

func hintText(b key.Binding) string { return b.Help().Key + " " + b.Help().Desc }

func renderHint(t *Theme, b key.Binding, primary bool) string {
	if primary {
		return t.Primary.Render("[" + b.Help().Key + "] " + b.Help().Desc)
	}
	return t.Key.Render(b.Help().Key) + " " + b.Help().Desc
}
