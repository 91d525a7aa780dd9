package main

// syncDisks does nothing: Windows syncs single files only.
func syncDisks() {}
