package console

// History has the lines typed so far, and the position of a learner who goes through them.
type History struct {
	lines  []string
	cursor int    // index into lines; len(lines) means that no earlier line is shown
	draft  string // the unfinished line, to return to
}

const maxHistory = 500

// Add appends a line, unless it repeats the last one.
func (h *History) Add(line string) {
	if n := len(h.lines); n == 0 || h.lines[n-1] != line {
		h.lines = append(h.lines, line)
	}
	h.lines = h.lines[max(0, len(h.lines)-maxHistory):]
	h.cursor = len(h.lines)
}

// Back returns the previous line. It keeps current, so that Forward can return to it.
func (h *History) Back(current string) string {
	if h.cursor == len(h.lines) {
		h.draft = current
	}
	h.cursor = max(0, h.cursor-1)
	return h.line()
}

// Forward returns the next line, and finally the unfinished one.
func (h *History) Forward(current string) string {
	if h.cursor == len(h.lines) {
		return current
	}
	h.cursor++
	return h.line()
}

func (h *History) line() string {
	if h.cursor == len(h.lines) {
		return h.draft
	}
	return h.lines[h.cursor]
}
