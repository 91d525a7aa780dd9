package exercises_test

func replicationClaims() []lessonClaims {
	return nil
}
