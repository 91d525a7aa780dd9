package exercises_test

func document2Claims() []lessonClaims {
	return nil
}
