package core

import (
	"fmt"
	"math"
	"strconv"
	"strings"
)

func DivideOrZero(a, b int64) float64 {
	if b == 0 {
		return 0
	}
	return float64(a) / float64(b)
}

func PercentOf(part, whole int64) float64 { return DivideOrZero(part, whole) * 100 }

// InfoText collects the lines of INFO.
type InfoText struct{ strings.Builder }

func (t *InfoText) AddLine(name string, value any) {
	var room [20]byte
	t.WriteString(name)
	t.WriteByte(':')
	switch v := value.(type) { // sentinels ask for INFO all the time, so the usual types go around package fmt
	case string:
		t.WriteString(v)
	case int:
		t.Write(strconv.AppendInt(room[:0], int64(v), 10))
	case int64:
		t.Write(strconv.AppendInt(room[:0], v, 10))
	case float64:
		t.Write(strconv.AppendFloat(room[:0], v, 'f', 2, 64))
	case bool:
		digit := byte('0')
		if v {
			digit = '1'
		}
		t.WriteByte(digit)
	default:
		fmt.Fprint(t, v)
	}
	t.WriteString("\r\n")
}

// FormatHumanBytes formats bytes as INFO's *_human fields do.
func FormatHumanBytes(bytes int64) string {
	if bytes < 1024 {
		return fmt.Sprintf("%dB", bytes)
	}
	value, units := float64(bytes)/1024, "KMGTP"
	for value >= 1024 && len(units) > 1 {
		value, units = value/1024, units[1:]
	}
	return fmt.Sprintf("%.2f%c", value, units[0])
}

func RoundedRatio(a, b int64) float64 {
	return math.Round(DivideOrZero(a*100, b)) / 100
}
