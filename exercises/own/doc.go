// Package own reads lessons that are written without Go: a folder of Markdown files, one per lesson. The files look like those of the
// built-in lessons (see package kit). They also contain blocks, hidden from learners, that say what the lab does and checks.
//
//	course := own.Read(os.DirFS("course"), "course")
//	for _, m := range course.Mistakes {
//		fmt.Println(m) // first.md:12: unknown check "got": redislab lint --help lists them
//	}
//
// The examples folder has two lessons to start from. They are tested like the built-in ones.
//
// The manual doesn't show this package's names, so it promises nothing.
package own
