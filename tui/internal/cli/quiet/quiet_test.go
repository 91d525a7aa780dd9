package quiet

import (
	"os"
	"testing"
)

func TestChildrenGetTheUsersOwnValue(t *testing.T) {
	for _, own := range []string{"", "1"} {
		t.Setenv("CI", own)
		wasSetByUser = setEnv()
		during := os.Getenv("CI")
		RestoreEnv()
		if after := os.Getenv("CI"); during == "" || after != own {
			t.Errorf("CI = %q at the start and %q afterwards, want it set and then %q", during, after, own)
		}
	}
}
