package resp

import (
	"math"
	"strconv"
)

// ShortDouble is Double in the form of [AppendShortDouble].
func (w *Writer) ShortDouble(f float64) {
	var tmp [40]byte
	w.writeDouble(AppendShortDouble(tmp[:0], f))
}

// AppendShortDouble appends f as Redis prints doubles in replies and listpacks since 7.2: whole numbers up to 2^62 with all their digits,
// other numbers as [AppendShortest] does.
func AppendShortDouble(dst []byte, f float64) []byte {
	if f != 0 && math.Abs(f) <= 1<<62 && f == math.Trunc(f) {
		return strconv.AppendInt(dst, int64(f), 10)
	}
	return AppendShortest(dst, f)
}

// AppendShortest appends f with just enough digits to read it back, and with an exponent if it would have many zeros: 0.1, 1e+8, 1.5e-7.
// DEBUG DIGEST takes scores in this form since Redis 7.2.
func AppendShortest(dst []byte, f float64) []byte {
	if f == 0 || math.IsInf(f, 0) || math.IsNaN(f) {
		return AppendDouble(dst, f)
	}
	if f < 0 {
		dst = append(dst, '-')
	}
	var tmp [20]byte
	d := grisu(math.Abs(f))
	digits := strconv.AppendUint(tmp[:0], d.digits, 10)
	point := len(digits) + d.exp // digits before the point
	const zeros = "0000000"
	switch {
	case d.exp >= 0 && d.exp <= len(zeros):
		return append(append(dst, digits...), zeros[:d.exp]...)
	case d.exp < 0 && (d.exp > -7 || point > -3 && point < 5):
		if point <= 0 {
			return append(append(append(dst, "0."...), zeros[:-point]...), digits...)
		}
		return append(append(append(dst, digits[:point]...), '.'), digits[point:]...)
	}
	if dst = append(dst, digits[0]); len(digits) > 1 {
		dst = append(append(dst, '.'), digits[1:]...)
	}
	if dst = append(dst, 'e'); point > 0 {
		dst = append(dst, '+')
	}
	return strconv.AppendInt(dst, int64(point-1), 10)
}
