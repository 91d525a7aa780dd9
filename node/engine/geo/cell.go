package geo

// maxStep is the step of the grid for scores.
const maxStep = 26

// cell is a cell of the grid that has 2^step rows and as many columns.
type cell struct {
	step     uint
	lat, lon uint32 // row from the south, column from the west
}

func cellOf(p Point, step uint, lats degreeRange) cell {
	cells := float64(uint64(1) << step)
	return cell{step, uint32(lats.fraction(p.Lat) * cells), uint32(lonSpan.fraction(p.Lon) * cells)}
}

// fraction returns the position of x between the ends, from 0 to 1.
func (s degreeRange) fraction(x float64) float64 { return (x - s.min) / (s.max - s.min) }

// interleavedBits returns the row in the even bits and the column in the odd ones.
func (c cell) interleavedBits() uint64 { return interleaveZeros(c.lat) | interleaveZeros(c.lon)<<1 }

func (c cell) latSpan() degreeRange { return latSpan.subSpan(c.lat, c.step) }
func (c cell) lonSpan() degreeRange { return lonSpan.subSpan(c.lon, c.step) }

// subSpan returns the n-th of 2^step equal parts.
func (s degreeRange) subSpan(n uint32, step uint) degreeRange {
	cells, size := float64(uint64(1)<<step), s.max-s.min
	return degreeRange{s.min + float64(float64(n)/cells*size), s.min + float64((float64(n)+1)/cells*size)}
}

// neighbour returns the cell at an offset of rows and columns. The grid wraps around: after the last row comes the first. A place on the very edge
// of the world has a row or column of its own, which it leaves only by a move that changes that row or column.
func (c cell) neighbour(rows, columns int) cell {
	last := uint32(1)<<c.step - 1
	if rows != 0 {
		c.lat = (c.lat + uint32(rows)) & last
	}
	if columns != 0 {
		c.lon = (c.lon + uint32(columns)) & last
	}
	return c
}

// Range is the scores from From up to, but not including, To.
type Range struct{ From, To uint64 }

// scoreRange returns the scores of all places in the cell.
func (c cell) scoreRange() Range {
	shift := 2 * (maxStep - c.step)
	return Range{c.interleavedBits() << shift, (c.interleavedBits() + 1) << shift}
}

// interleaveZeros inserts a zero before each bit.
func interleaveZeros(x uint32) uint64 {
	v := uint64(x)
	v = (v | v<<16) & 0x0000FFFF0000FFFF
	v = (v | v<<8) & 0x00FF00FF00FF00FF
	v = (v | v<<4) & 0x0F0F0F0F0F0F0F0F
	v = (v | v<<2) & 0x3333333333333333
	return (v | v<<1) & 0x5555555555555555
}

// evenBits returns every other bit, beginning with the lowest.
func evenBits(v uint64) uint32 {
	v &= 0x5555555555555555
	v = (v | v>>1) & 0x3333333333333333
	v = (v | v>>2) & 0x0F0F0F0F0F0F0F0F
	v = (v | v>>4) & 0x00FF00FF00FF00FF
	v = (v | v>>8) & 0x0000FFFF0000FFFF
	return uint32(v | v>>16)
}
