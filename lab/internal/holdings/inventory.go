package holdings

import (
	"io/fs"
	"maps"
	"slices"
	"time"

	"redislab/node/rdb"
)

// Inventory is what a copy contains, whatever its history. Only that shows the writes which a replica took itself.
type Inventory struct {
	Keys      Digests
	Libraries []string // the code of each function library
}

// ReadInventory returns what a snapshot contains, without the keys that have expired by now.
func ReadInventory(folder fs.FS, name string, now time.Time) (Inventory, error) {
	file, err := folder.Open(name)
	if err != nil {
		return Inventory{}, err
	}
	defer func() { _ = file.Close() }() // it was only read
	inv := Inventory{Keys: Digests{}}
	_, err = rdb.Decode(file, rdb.Handler{
		Entry: func(e *rdb.Entry) error {
			if e.ExpireMS <= 0 || e.ExpireMS > now.UnixMilli() {
				inv.Keys.Add(Key{e.DB, string(e.Key)}, &e.Value, e.ExpireMS)
			}
			return nil
		},
		Function: func(code []byte) error {
			inv.Libraries = append(inv.Libraries, string(code))
			return nil
		},
	})
	return inv, err
}

// IsEmpty reports whether there is neither a key nor a library.
func (inv Inventory) IsEmpty() bool { return len(inv.Keys)+len(inv.Libraries) == 0 }

// KeyNames returns the keys in no particular order, and never nil.
func (inv Inventory) KeyNames() []Key { return slices.AppendSeq([]Key{}, maps.Keys(inv.Keys)) }

// Without returns the keys and libraries that a holder lacks, or has in another version.
func (inv Inventory) Without(holder Inventory) Inventory {
	rest := Inventory{Keys: maps.Clone(inv.Keys)}
	maps.DeleteFunc(rest.Keys, func(key Key, d digest) bool { return holder.Keys[key] == d })
	for _, code := range inv.Libraries {
		if !slices.Contains(holder.Libraries, code) {
			rest.Libraries = append(rest.Libraries, code)
		}
	}
	return rest
}
