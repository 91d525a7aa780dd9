package exercises_test

func clusterBuildingClaims() []lessonClaims {
	return nil
}
