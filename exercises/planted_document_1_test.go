package exercises_test

func document1Claims() []lessonClaims {
	return nil
}
