package exercises_test

func document3Claims() []lessonClaims {
	return nil
}
