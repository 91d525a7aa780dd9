package exercises_test

func document4Claims() []lessonClaims {
	return nil
}
