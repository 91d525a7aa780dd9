// Package bytesize reads and writes sizes in the units of redis.conf.
//
//	n, err := bytesize.Parse("20gb")
//
// The manual doesn't show this package's names, so it promises nothing.
package bytesize

import (
	"strconv"
	"strings"

	"redislab/lab/say"
)

// Max is the largest size: 1024gb.
const Max = 1 << 40

// Parse returns the number of bytes in a size such as "512", "1.5mb" or "20GB". As in redis.conf, 1k is 1000 and 1kb is 1024.
func Parse(text string) (int64, error) {
	digits := strings.TrimRight(text, "kmgbKMGB")
	unit, known := map[string]float64{"": 1, "b": 1, "k": 1e3, "kb": 1 << 10, "m": 1e6, "mb": 1 << 20, "g": 1e9, "gb": 1 << 30}[strings.ToLower(text[len(digits):])]
	n, err := strconv.ParseFloat(digits, 64)
	if !known || err != nil || !(n >= 0 && n*unit <= Max) {
		return 0, say.Errorf("%q is not a size like 100kb, 10mb or 20gb, at most 1024gb", "%q 不是大小；例如 100kb、10mb 或 20gb，最大 1024gb", text)
	}
	return int64(n * unit), nil
}

// Format returns the shortest text from which Parse reads n.
func Format(n int64) string {
	text := strconv.FormatInt(n, 10)
	for _, unit := range []string{"kb", "k", "mb", "m", "gb", "g"} {
		one, _ := Parse("1" + unit)
		if t := strconv.FormatFloat(float64(n)/float64(one), 'f', -1, 64) + unit; n >= one && len(t) <= len(text) {
			text = t
		}
	}
	return text
}
