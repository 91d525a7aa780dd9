package exercises_test

func protectionClaims() []lessonClaims {
	return nil
}
