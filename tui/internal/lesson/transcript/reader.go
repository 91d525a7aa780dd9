package transcript

// reader is where somebody is in a transcript.
type reader struct {
	page        ID    // earlier entries are shown only after scrolling
	context     ID    // shown too if all from here on fits; 0 for none
	top         place // the window follows new lines until this one is its first
	hasScrolled bool  // the reader has chosen top
	hasSeenEnd  bool  // all from top on has been read, so new lines may push it out

	unread    place // from here up to unreadEnd, lines must still be shown
	unreadEnd ID

	pinned    ID   // see PinCommands; 0 for none
	hasReadOn bool // since then

	presented, presentedEnd ID // the entries of the latest Present, read or not
}

func (r *reader) moveTo(top place, hasScrolled bool) {
	r.top, r.hasScrolled, r.hasSeenEnd = top, hasScrolled, false
}

// NewPage clears the window. The entries so far can still be reached by scrolling.
func (l *Log) NewPage() {
	l.reader.page, l.reader.context, l.reader.pinned = l.Next(), 0, 0
	l.Follow()
}

// Follow shows the end, also when more is added.
func (l *Log) Follow() { l.reader.moveTo(theEnd, false) }

// Present makes sure that the reader gets to see the entries so far, from one on. It moves the window there, unless the
// reader has scrolled.
func (l *Log) Present(from ID) {
	r := &l.reader
	r.unread, r.unreadEnd = place{entry: from}, l.Next()
	r.presented, r.presentedEnd = from, l.Next()
	if !r.hasScrolled {
		r.moveTo(r.unread, false)
	}
	if _, isCommand := l.Entry(from).(Command); isCommand {
		r.unread.entry++
	}
}

// PresentToo is like Present, but what is unread stays so, and comes first.
func (l *Log) PresentToo(from ID) {
	if !l.HasUnread() {
		l.Present(from)
	}
	l.reader.unreadEnd = l.Next()
}

// KeepInView gives up blank lines if an entry of this page then stays in the window.
func (l *Log) KeepInView(id ID) { l.reader.context = id }

// SkipUnread gives up on showing the rest of what was presented.
func (l *Log) SkipUnread() { l.reader.unreadEnd = 0 }

// ScrollTo moves an entry to the top of the window.
func (l *Log) ScrollTo(id ID) { l.reader.moveTo(place{entry: id}, true) }

// IsScrolled reports whether the reader has left the end.
func (w Window) IsScrolled() bool { return w.log.reader.hasScrolled && !w.ShowsEnd() }

// firstUnread returns where the unread lines begin once this window has been read.
func (w Window) firstUnread() place {
	unread := w.log.reader.unread
	if w.log.hasReplyInLine(unread.entry-1, w.frame) {
		unread = place{entry: unread.entry - 1}
	}
	rows := w.log.rowsFrom(unread, 1, w.frame) // the line may be gone, or the width have changed
	if len(rows) == 0 {
		return theEnd
	}
	unread = rows[0].place
	if !unread.isBefore(w.from) && unread.isBefore(w.next) {
		return w.next
	}
	return unread
}

// HasUnread reports whether there is more to read than the window shows.
func (w Window) HasUnread() bool {
	r := w.log.reader
	return !w.ShowsEnd() && !r.hasScrolled || w.log.HasUnread() && w.firstUnread().entry < r.unreadEnd
}

// HasUnread reports whether something that was presented has not been marked as read.
func (l *Log) HasUnread() bool { return l.reader.unread.entry < l.reader.unreadEnd }

// IsUnread reports whether the reader has yet to get past an entry that was presented.
func (l *Log) IsUnread(id ID) bool { return l.HasUnread() && l.reader.unread.entry <= id }

// UnreadRows returns how many rows the unread entries take without the blank ones, at most limit.
func (l *Log) UnreadRows(s Style, limit int) int {
	if !l.HasUnread() {
		return 0
	}
	return min(limit, countNonBlank(l.rowsFrom(l.reader.unread, 2*limit, Frame{Style: s})))
}

// MarkRead records that the reader has had the window on the screen.
func (w Window) MarkRead() {
	r := &w.log.reader
	r.unread = w.firstUnread()
	r.hasSeenEnd = w.ShowsEnd()
	r.hasScrolled = w.IsScrolled()
}

// ReadOn shows the next unread lines.
func (w Window) ReadOn() {
	w.MarkRead()
	r := &w.log.reader
	r.hasReadOn = true
	if w.log.HasUnread() {
		r.moveTo(r.unread, false)
	} else {
		ending := place{entry: w.log.Next()} // what lies before it has been on the screen
		if ending.isBefore(w.next) {
			ending = w.next
		}
		r.moveTo(ending, false)
	}
}

// Scroll moves the window down by n lines, or up if n is negative.
func (w Window) Scroll(n int) {
	l := w.log
	w.MarkRead()
	if n < 0 {
		if above := l.rowsBefore(w.from, -n, w.frame); len(above) > 0 {
			l.reader.moveTo(above[0].place, true)
		}
		return
	}
	if !w.ShowsEnd() {
		below := l.rowsFrom(w.from, n+1, w.frame)
		l.reader.moveTo(below[len(below)-1].place, true)
	}
	if after := l.Window(w.frame); after.ShowsEnd() {
		after.MarkRead()
	}
}
