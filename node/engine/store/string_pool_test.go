package store

import (
	"math/rand/v2"
	"strconv"
	"testing"
)

func TestLimitSpares(t *testing.T) {
	ks := NewKeyspace(1, rand.New(rand.NewPCG(1, 2)))
	ks.LimitSpares(10_000)
	for i := range 1000 {
		key := []byte(strconv.Itoa(i))
		ks.DB(0).Put(key, NewString(make([]byte, 100)))
		ks.DB(0).Delete(key)
		ks.Settle()
	}
	if got := ks.stringPool.bytes; got < 9000 || got > 11_000 {
		t.Errorf("%d bytes are kept, want about 10000", got)
	}
}
