// Package aof reads and writes the multi-part append-only file of Redis 7: the manifest that lists the files, the commands in those files, and values
// encoded as commands. It uses neither the file system nor a clock.
//
//	m, err := aof.ParseManifest(text)
//	r := aof.NewReader(f)
//	for b := new(aof.Batch); err == nil; err = r.Read(b) {
//		for argv := range b.Commands() {
//			…
//		}
//	}
//
// The manual doesn't show this package's names, so it promises nothing.
package aof
