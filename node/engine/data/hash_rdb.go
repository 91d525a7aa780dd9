package data

import (
	"fmt"
	"iter"

	"redislab/node/engine/store"
	"redislab/node/redis/rdb"
)

// hashRDBType returns the type as which a hash is written. Before version 12, none of its fields may expire.
func hashRDBType(h *store.Hash, format int) rdb.Type {
	switch encoding := h.Encoding(); {
	case format == rdb.Version80 && h.FirstExpiry() != 0:
		return rdb.TypeValkeyHashExpiry
	case format == rdb.Version80 && encoding == "listpackex":
		return rdb.TypeHashListpack
	case encoding == "listpackex" && format >= rdb.Version12:
		return rdb.TypeHashListpackExpiry
	case encoding != "hashtable":
		return rdb.TypeHashListpack
	case h.FirstExpiry() != 0:
		return rdb.TypeHashExpiry
	}
	return rdb.TypeHash
}

func appendHash(dst []byte, s *rdb.Serializer, format int, h *store.Hash) []byte {
	switch hashRDBType(h, format) {
	case rdb.TypeHashListpackExpiry:
		return rdb.AppendHashListpackExpiry(dst, s, h.Due(), rdbFields(h))
	case rdb.TypeValkeyHashExpiry:
		return rdb.AppendValkeyHashExpiry(dst, s, h.Len(), rdbFields(h))
	case rdb.TypeHashExpiry:
		return rdb.AppendHashExpiry(dst, s, h.FirstExpiry(), h.Len(), rdbFields(h))
	case rdb.TypeHashListpack:
		return rdb.AppendHashListpack(dst, s, h.All())
	}
	return rdb.AppendHash(dst, s, h.Len(), h.All())
}

func rdbFields(h *store.Hash) iter.Seq[rdb.Field] {
	return func(yield func(rdb.Field) bool) {
		for f := range h.Fields() {
			if !yield(rdb.Field(f)) {
				return
			}
		}
	}
}

// hashFromRDB builds a hash. It keeps fields that have expired, as Redis does: a master deletes them soon, and tells its replicas.
func hashFromRDB(v *rdb.Value, lim *store.Limits) (*store.Hash, error) {
	h := store.NewHash()
	h.Expect(lim, v.Elems)
	for i := 0; i+1 < len(v.Elems); i += 2 {
		if !h.Set(lim, v.Elems[i], v.Elems[i+1]) {
			return nil, fmt.Errorf("the hash has the field %q twice", v.Elems[i])
		}
	}
	if len(v.Expiries) > 0 {
		h.PrepareExpiry()
	}
	for i := len(v.Expiries) - 1; i >= 0; i-- { // backwards, because a field goes before the others that expire at the same time
		if at := v.Expiries[i]; at != 0 {
			h.SetExpire(v.Elems[2*i], at)
		}
	}
	return h, nil
}
