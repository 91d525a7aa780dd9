package serve

import "bytes"

// The program reads up to readBufferSize bytes at a time. As long as it gets exactly that many, it assumes that more follows, and parses
// everything collected so far again. So after maxBatch full reads it has to get fewer bytes.
const (
	readBufferSize = 256
	maxBatch       = 64
)

// The marks that a terminal puts around pasted text, and the longest paste to accept. The program collects a paste until it ends, and
// parses all of it again with each piece.
const (
	pasteStart    = "\x1b[200~"
	pasteEnd      = "\x1b[201~"
	maxPasteBytes = 256 << 10
)

// pasteBuffer holds pasted text back until the paste ends, so that the program gets all of it or none.
type pasteBuffer struct {
	inPaste bool
	tooLong bool
	text    []byte // the open paste; otherwise the latest bytes, which may be the beginning of a mark
}

// filter returns what the program should get of the next typed bytes, and reports whether a paste has just become too long.
func (p *pasteBuffer) filter(typed []byte) (pass []byte, refused bool) {
	for _, c := range typed {
		p.text = append(p.text, c)
		switch {
		case !p.inPaste:
			if pass = append(pass, c); bytes.HasSuffix(p.text, []byte(pasteStart)) {
				*p = pasteBuffer{inPaste: true}
			}
		case bytes.HasSuffix(p.text, []byte(pasteEnd)):
			if p.tooLong {
				p.text = []byte(pasteEnd)
			}
			pass = append(pass, p.text...)
			*p = pasteBuffer{}
		case len(p.text) >= maxPasteBytes+len(pasteEnd) && !p.tooLong:
			p.tooLong, refused = true, true
		}
	}
	if !p.inPaste || p.tooLong {
		p.text = bytes.Clone(p.text[max(0, len(p.text)-len(pasteEnd)):])
	}
	return pass, refused
}
