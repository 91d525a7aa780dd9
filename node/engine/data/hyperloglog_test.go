package data

import (
	"fmt"
	"math/rand/v2"
	"testing"
)

func TestHyperLogLog(t *testing.T) {
	compare(t, []script{
		{"sketches", []string{
			`PFADD h`,
			`GET h`,
			`PFADD h`,
			`PFADD h a b c`,
			`PFADD h a`,
			`GET h`,
			`PFCOUNT h`,
			`GET h`,
			`PFCOUNT h`,
			`PFCOUNT none`,
			`PFADD i c d`,
			`PFCOUNT h i none`,
			`PFMERGE m h i none`,
			`GET m`,
			`PFCOUNT m`,
			`PFMERGE m`,
			`PFMERGE new`,
			`GET new`,
			`PFDEBUG ENCODING h`,
			`PFDEBUG DECODE h`,
			`PFDEBUG TODENSE h`,
			`PFDEBUG TODENSE h`,
			`PFDEBUG DECODE h`,
			`PFDEBUG ENCODING h`,
			`GET h`,
			`PFCOUNT h`,
			`PFADD h z`,
			`PFCOUNT h`,
			`PFMERGE m h`,
			`GET m`,
			`PFDEBUG GETREG i`,
			`PFDEBUG ENCODING i`,
			`PFDEBUG GETREG none`,
			`PFDEBUG what h`,
			`PFSELFTEST`,
			`SET s abc`,
			`PFADD s a`,
			`PFCOUNT s`,
			`PFCOUNT h s`,
			`PFMERGE s a`,
			`PFMERGE d s`,
			`PFDEBUG ENCODING s`,
			`LPUSH l 1`,
			`PFADD l a`,
			`PFCOUNT l`,
			`PFMERGE d l`,
		}},
		{"damaged", []string{
			`SET b "HYLL\x01\x00\x00\x00\x00\x00\x00\x00\x00\x00\x00\x80\x01"`,
			`PFCOUNT b`,
			`PFCOUNT b b`,
			`PFADD b x`,
			`PFMERGE q b`,
			`PFDEBUG TODENSE b`,
			`PFDEBUG GETREG b`,
			`SET b "HYLL\x00\x00\x00\x00\x00\x00\x00\x00\x00\x00\x00\x80\x01"`,
			`PFCOUNT b`,
			`SET b "HYLL\x02\x00\x00\x00\x00\x00\x00\x00\x00\x00\x00\x80\x01"`,
			`PFCOUNT b`,
			`SET b HYLL`,
			`PFADD b x`,
			`SET b "HYLL\x01\x00\x00\x00\x00\x00\x00\x00\x00\x00\x00\x00\x01"`,
			`PFCOUNT b`,
		}},
	})
}

// TestHyperLogLogRandom grows sketches until they are dense; each byte is compared on the way.
func TestHyperLogLogRandom(t *testing.T) {
	r := rand.New(rand.NewPCG(1, 2))
	steps := []string{`config> hll-sparse-max-bytes 1000`}
	for i := range 120 {
		line := fmt.Sprintf("PFADD k%d", r.IntN(2))
		for range 1 + r.IntN(20) {
			line += fmt.Sprint(" ", r.IntN(100_000))
		}
		steps = append(steps, line)
		if i%10 == 9 {
			steps = append(steps, `GET k0`, `PFCOUNT k1`, `PFCOUNT k0 k1`, fmt.Sprintf(`PFMERGE m%d k0 k1`, i%3), fmt.Sprintf(`GET m%d`, i%3))
		}
	}
	compare(t, []script{{"random", steps}})
}
