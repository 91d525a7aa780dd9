package data

import (
	"fmt"
	"math"

	"redislab/node/engine/command"
	"redislab/node/engine/hll"
	"redislab/node/engine/store"
)

func hyperloglogHandlers() map[string]command.Handler {
	return map[string]command.Handler{"pfadd": pfadd, "pfcount": pfcount, "pfmerge": pfmerge, "pfdebug": pfdebug, "pfselftest": pfselftest}
}

const (
	errNotHLL     = "WRONGTYPE Key is not a valid HyperLogLog string value."
	errCorruptHLL = "INVALIDOBJ Corrupted HLL object detected"
	errNoSuchKey  = "ERR The specified key does not exist"
	errNotSparse  = "ERR HLL encoding is not sparse"
	errPfdebugF   = "ERR Unknown PFDEBUG subcommand '%s'"
)

// isHLL reports whether a string is a sketch or does not exist. Otherwise it replies with an error.
func isHLL(c *command.Ctx, o *store.Object) bool {
	if o != nil && !hll.Valid(o.Bytes()) {
		c.Error(errNotHLL)
		return false
	}
	return true
}

// hllForWrite returns the sketch at a key for editing. It creates one if there is none.
func hllForWrite(c *command.Ctx, key []byte) (buf *store.Buf, made, ok bool) {
	o, ok := lookupWrite(c, key, store.KindString)
	if !ok || !isHLL(c, o) {
		return nil, false, false
	}
	if o == nil {
		return c.DB.Put(key, store.NewBuf(hll.New())).Buf(), true, true
	}
	return o.Buf(), false, true
}

func hllSparseMaxBytes(c *command.Ctx) int { return int(c.Server.ConfigInt("hll-sparse-max-bytes")) }

func pfadd(c *command.Ctx) {
	key := c.Argv[1]
	buf, made, ok := hllForWrite(c, key)
	if !ok {
		return
	}
	updated, limit := 0, hllSparseMaxBytes(c)
	if made {
		updated++
	}
	for _, element := range c.Argv[2:] {
		out, changed, err := hll.Add(buf.B, element, limit)
		if err != nil {
			c.Error(errCorruptHLL)
			return
		}
		if buf.B = out; changed {
			updated++
		}
	}
	if updated == 0 {
		c.Int(0)
		return
	}
	hll.InvalidateCount(buf.B)
	c.Changed('$', "pfadd", key)
	c.Dirty += updated - 1
	c.Int(1)
}

// pfcount stores the count of a single sketch in the sketch, which is a change like any other.
func pfcount(c *command.Ctx) {
	if len(c.Argv) > 2 {
		if u, _, ok := mergeHLLs(c, c.Argv[1:]); ok {
			c.Int(int64(u.Count()))
		}
		return
	}
	o, ok := lookupRead(c, c.Argv[1], store.KindString)
	if !ok || !isHLL(c, o) {
		return
	}
	if o == nil {
		c.Int(0)
		return
	}
	if o.Encoding() != "raw" {
		o = c.DB.Edit(c.Argv[1])
		o.Buf() // Redis copies a short string that came from a file, even if it does not change it
	}
	n, good := hll.CachedCount(o.Bytes())
	if !good {
		var err error
		if n, err = hll.Count(o.Bytes()); err != nil {
			c.Error(errCorruptHLL)
			return
		}
		hll.SetCachedCount(c.DB.Edit(c.Argv[1]).Buf().B, n)
		c.DB.Modified(c.Argv[1])
		c.Dirty++
	}
	c.Int(int64(n))
}

// mergeHLLs merges several sketches. sparse is false if one of them is dense.
func mergeHLLs(c *command.Ctx, keys [][]byte) (u *hll.Union, sparse, ok bool) {
	u, sparse = new(hll.Union), true
	for _, key := range keys {
		o, ok := lookupRead(c, key, store.KindString)
		if !ok || !isHLL(c, o) {
			return nil, false, false
		}
		if o == nil {
			continue
		}
		sparse = sparse && hll.IsSparse(o.Bytes())
		if u.Merge(o.Bytes()) != nil {
			c.Error(errCorruptHLL)
			return nil, false, false
		}
	}
	return u, sparse, true
}

func pfmerge(c *command.Ctx) {
	u, sparse, ok := mergeHLLs(c, c.Argv[1:])
	if !ok {
		return
	}
	buf, _, _ := hllForWrite(c, c.Argv[1])
	out, err := buf.B, error(nil)
	if !sparse {
		out, err = hll.ToDense(out)
	}
	limit := hllSparseMaxBytes(c)
	for i := 0; i < len(u) && err == nil; i++ {
		if u[i] > 0 {
			out, _, err = hll.UpdateRegister(out, i, u[i], limit)
		}
	}
	if err != nil {
		c.Error(errCorruptHLL)
		return
	}
	hll.InvalidateCount(out)
	buf.B = out
	c.Changed('$', "pfadd", c.Argv[1])
	c.OK()
}

func pfdebug(c *command.Ctx) {
	o, ok := lookupWrite(c, c.Argv[2], store.KindString)
	switch {
	case !ok:
		return
	case o == nil:
		c.Error(errNoSuchKey)
		return
	case !isHLL(c, o):
		return
	}
	sketch, sub := o.Buf().B, c.Argv[1]
	switch {
	case isWord(sub, "getreg"):
		pfdebugRegisters(c, o)
	case isWord(sub, "encoding") && hll.IsSparse(sketch):
		c.Simple("sparse")
	case isWord(sub, "encoding"):
		c.Simple("dense")
	case isWord(sub, "decode") && hll.IsSparse(sketch):
		c.BulkString(hll.DescribeRuns(sketch))
	case isWord(sub, "decode"):
		c.Error(errNotSparse)
	case isWord(sub, "todense") && !hll.IsSparse(sketch):
		c.Int(0)
	case isWord(sub, "todense"):
		if makeDense(c, o) {
			c.Int(1)
		}
	default:
		c.Error(fmt.Sprintf(errPfdebugF, command.Shown(sub)))
	}
}

func pfdebugRegisters(c *command.Ctx, o *store.Object) {
	if hll.IsSparse(o.Bytes()) && !makeDense(c, o) {
		return
	}
	var u hll.Union
	_ = u.Merge(o.Bytes()) // a dense sketch is always valid
	c.Array(len(u))
	for _, value := range u {
		c.Int(int64(value))
	}
}

func makeDense(c *command.Ctx, o *store.Object) bool {
	out, err := hll.ToDense(o.Bytes())
	if err != nil {
		c.Error(errCorruptHLL)
		return false
	}
	o.Buf().B = out
	c.Dirty++
	return true
}

// pfselftest counts known numbers of elements in both encodings.
func pfselftest(c *command.Ctx) {
	if err := checkHLLAccuracy(); err != nil {
		c.Error("ERR TESTFAILED " + err.Error())
		return
	}
	c.OK()
}

// checkHLLAccuracy counts in both encodings. It returns an error if an estimate is further off than chance allows: four times the
// standard error.
func checkHLLAccuracy() error {
	const tolerated = 4 * 1.04 / 128 // 128 is the root of the number of registers
	for _, try := range []struct{ limit, elements int }{{0, 100_000}, {3000, 1000}} {
		sketch := hll.New()
		for i := range try.elements {
			var err error
			if sketch, _, err = hll.Add(sketch, fmt.Append(nil, "element:", i), try.limit); err != nil {
				return err
			}
		}
		n, err := hll.Count(sketch)
		if off := math.Abs(float64(n)/float64(try.elements) - 1); err != nil || off > tolerated {
			return fmt.Errorf("%d elements were counted as %d", try.elements, n)
		}
	}
	return nil
}
