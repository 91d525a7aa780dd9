package exercises_test

func document5Claims() []lessonClaims {
	return nil
}
