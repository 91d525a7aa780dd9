package lesson

import "redislab/tui/internal/page"

// rect is the size of a part of the page, including any frame.
type rect struct{ w, h int }

func (r rect) inner() (w, h int) { return max(0, r.w-4), max(0, r.h-2) }

// layout has the size of everything between the header and the footer. The stage is on top: see stageHeight.
// A panel stands beside the transcript, or else above it, or else in its place.
type layout struct {
	stage    rect
	talk     rect // the step's title, the transcript, the status and the prompt
	panel    rect
	isBeside bool
}

// coversTranscript reports whether the panel leaves room for the prompt only.
func (l layout) coversTranscript() bool { return l.talk.h < minTalkHeight }

const (
	headerHeight = 1
	footerHeight = 2 // with the line above it: the prompt, or the status

	minTalkWidth, minTalkHeight = 60, 8
	minStackedHeight            = 40 // of a screen that has room for a panel above the transcript
	figuresWidth                = 40 // of the panel that a playground shows unasked
)

func (m *Model) layout() layout {
	w := m.common.Width
	l := layout{stage: rect{w, m.stage.shownHeight()}}
	h := m.common.Height - headerHeight - l.stage.h - 1
	l.talk = rect{w, h}
	switch {
	case m.panel.view == noPanel:
		if m.step.text.hasLoadProgram() && w >= page.MinWidth+figuresWidth {
			l.panel, l.isBeside = rect{max(figuresWidth, w/3), h}, true
		}
	case w >= page.MinWidth+minTalkWidth:
		l.panel, l.isBeside = rect{max(page.MinWidth, w/2), h}, true
	case m.common.Height >= minStackedHeight:
		l.panel = rect{w, h - max(minTalkHeight, h/3)}
	default:
		l.panel = rect{w, h - 1}
	}
	if l.isBeside {
		l.talk.w -= l.panel.w
	} else {
		l.talk.h -= l.panel.h
	}
	return l
}

// stageHeightLimit returns how many rows the stage may take.
func (m *Model) stageHeightLimit() int {
	h := m.common.Height - headerHeight - footerHeight
	if m.seen.hasAutoFailover() || m.step.text.hasLoadProgram() {
		const roomy = 16 // large boxes, the slot bar and an election
		return min((h+1)/2, max(roomy, h*9/20))
	}
	return h * 3 / 8 // there is no election to caption, and no program to show
}

// showsProjector reports whether the view for a wall is on the screen. It gives way to a question and to typing.
func (m *Model) showsProjector() bool {
	return m.panel.projector == projectorOn && !m.step.IsAsking() && m.console.Empty()
}

func (m *Model) showsTranscript() bool {
	isCovered := m.panel.pager != nil || m.inspector != nil || m.menus.isOpen()
	return !isCovered && !m.showsProjector() && !m.layout().coversTranscript()
}

func (m *Model) uncoverTranscript() {
	if m.layout().coversTranscript() {
		m.panel.close()
	}
	if m.panel.projector == projectorOn {
		m.panel.projector = projectorPaused
	}
}
