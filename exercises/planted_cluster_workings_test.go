package exercises_test

func clusterWorkingsClaims() []lessonClaims {
	return nil
}
