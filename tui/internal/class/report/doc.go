// Package report builds a report on a class from the students' state folders: a table of the students, and lists of the
// most common mistakes.
//
//	students, _, err := report.Read("/srv/redislab/students")
//	r := report.New(students, chapters, kit.En)
//	err = r.Write(os.Stdout, "text")
package report
