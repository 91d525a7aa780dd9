package exercises_test

func sentinelClaims() []lessonClaims {
	return nil
}
