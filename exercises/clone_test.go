package exercises_test

import (
	"reflect"
	"testing"

	"redislab/exercises"
	"redislab/exercises/kit"
)

// The lessons are built once, but callers may change what they get.
func TestChaptersShareNothingChangeable(t *testing.T) {
	shared := map[string]bool{}
	var compare func(path string, a, b reflect.Value)
	compare = func(path string, a, b reflect.Value) {
		switch a.Kind() {
		case reflect.Struct:
			if a.Type() == reflect.TypeFor[kit.Messages]() { // its fields are private, and its methods return copies
				return
			}
			for i := range a.NumField() {
				compare(path+"."+a.Type().Field(i).Name, a.Field(i), b.Field(i))
			}
		case reflect.Pointer, reflect.Map, reflect.Slice:
			if a.IsNil() || a.Kind() != reflect.Pointer && a.Len() == 0 {
				return
			}
			if a.Pointer() == b.Pointer() {
				shared[path] = true
			} else if a.Kind() == reflect.Pointer {
				compare(path, a.Elem(), b.Elem())
			} else if a.Kind() == reflect.Slice {
				for i := range a.Len() {
					compare(path, a.Index(i), b.Index(i))
				}
			}
		}
	}
	compare("Chapters", reflect.ValueOf(exercises.Chapters()), reflect.ValueOf(exercises.Chapters()))
	for path := range shared {
		t.Errorf("two calls share %s, want cloneLesson to copy it", path)
	}
}
