// Package tracking records which clients have cached which keys, for CLIENT TRACKING. It identifies clients only by ID, and leaves notifying them to
// the caller.
//
//	var readers tracking.Readers
//	readers.Add([]byte("k"), 7)                // client 7 has read k
//	ids := readers.Take([]byte("k"))           // k has changed: notify client 7, once
//
//	var prefixes tracking.Prefixes
//	prefixes.Add("user:", 8)                   // client 8 wants to know when such a key changes
//	prefixes.RecordChange([]byte("user:1"), 9)      // client 9 has changed one
//	for _, news := range prefixes.TakeInvalidations() { … } // changes since the last call
package tracking
