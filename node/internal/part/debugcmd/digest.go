package debugcmd

import (
	"crypto/sha1"
	"crypto/subtle"
	"encoding/binary"
	"encoding/hex"
	"fmt"

	"redislab/node/engine/command"
	"redislab/node/engine/store"
	"redislab/node/engine/stream"
	"redislab/node/redis/version"
	"redislab/node/resp"
)

// datasetDigest is the fingerprint of DEBUG DIGEST: 160 bits made of SHA-1 sums, which are the same on every server that holds the same
// data. Elements with an order are mixed in one after the other. Elements without an order are combined by exclusive or, so that
// their order does not matter.
type datasetDigest [sha1.Size]byte

// xor combines d with the SHA-1 sum of b. The order of calls does not matter.
func (d *datasetDigest) xor(b []byte) {
	sum := sha1.Sum(b)
	subtle.XORBytes(d[:], d[:], sum[:])
}

// mix combines d with b. The order of calls matters.
func (d *datasetDigest) mix(b []byte) {
	d.xor(b)
	*d = sha1.Sum(d[:])
}

// mixInt mixes in a number as four bytes in network order.
func (d *datasetDigest) mixInt(n int) {
	var b [4]byte
	binary.BigEndian.PutUint32(b[:], uint32(n))
	d.mix(b[:])
}

func (d *datasetDigest) String() string { return hex.EncodeToString(d[:]) }

// add combines d with a value: its type, its elements, and whether it expires.
func (d *datasetDigest) add(o *store.Object, expires bool, speaks version.Version) {
	d.mixInt(int(o.Kind()))
	switch v := o.Value().(type) {
	case *store.List:
		for e := range v.All() {
			d.mix(e)
		}
	case *store.Set:
		for m := range v.All() {
			d.xor(m)
		}
	case *store.Hash:
		for f := range v.Fields() {
			d.addPair(f.Name, f.Value, f.ExpireAt != 0 && !speaks.IsValkey())
		}
	case *store.ZSet:
		format := resp.AppendDouble
		if speaks.Behaves(command.ShortDoubles) {
			format = resp.AppendShortest
		}
		for member, score := range v.All() {
			d.addPair(member, format(nil, score), false)
		}
	case store.Stream:
		d.addStream(v)
	default:
		d.mix(o.Bytes())
	}
	if expires {
		d.xor([]byte("!!expire!!"))
	}
}

// addStream combines d with the entries of a stream. Consumer groups do not count.
func (d *datasetDigest) addStream(s store.Stream) {
	for r := s.Range(stream.ID{}, stream.MaxID); r.Next(); {
		d.mix(fmt.Appendf(nil, "%d.%d", r.ID.Ms, r.ID.Seq))
		for range r.Len() {
			field, value := r.Pair()
			d.mix(field)
			d.mix(value)
		}
	}
}

// addPair combines d with two values that belong together, such as a field and its value, and with whether they expire.
func (d *datasetDigest) addPair(a, b []byte, expires bool) {
	var both datasetDigest
	both.mix(a)
	both.mix(b)
	if expires {
		both.xor([]byte("!!hexpire!!"))
	}
	d.xor(both[:])
}

// KeyspaceDigest returns the fingerprint of all databases: 40 zeros if they are empty.
func KeyspaceDigest(ks *store.Keyspace) (d datasetDigest) {
	for i := range ks.Databases() {
		db := ks.DB(i)
		if db.Len() == 0 {
			continue
		}
		d.mixInt(i)
		db.Each(func(key string, o *store.Object) bool {
			var one datasetDigest
			one.mix([]byte(key))
			_, expires := db.ExpireAt([]byte(key))
			one.add(o, expires, ks.Limits.Speaks)
			d.xor(one[:])
			return true
		})
	}
	return d
}

func (dbg *Handler) debugDigest(ctx *command.Ctx) {
	d := KeyspaceDigest(dbg.Keys)
	ctx.Simple(d.String())
}

// debugDigestValue replies with the fingerprints of single values, without their keys.
func (dbg *Handler) debugDigestValue(ctx *command.Ctx) {
	ctx.Array(len(ctx.Argv) - 2)
	for _, key := range ctx.Argv[2:] {
		var d datasetDigest
		if o := ctx.DB.Peek(key); o != nil {
			_, expires := ctx.DB.ExpireAt(key)
			d.add(o, expires, ctx.Speaks)
		}
		ctx.Simple(d.String())
	}
}
