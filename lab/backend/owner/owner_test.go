package owner

import (
	"fmt"
	"os/exec"
	"runtime"
	"strings"
	"testing"
	"time"
)

func TestOwner(t *testing.T) {
	own := ProcessTag()
	part := strings.Split(own, "-")
	for name, c := range map[string]struct {
		owner string
		lives bool
	}{
		"this process": {own, true},
		"another process that had this one's number": {part[0] + "-1-" + part[2], runtime.GOOS != "linux"},
		"one of another machine":                     {part[0] + "-1-elsewhere", true},
		"no owner":                                   {"bench", true},
		"nothing":                                    {"", true},
	} {
		if IsAlive(c.owner) != c.lives {
			t.Errorf("%s, %q: lives is %v; want %v", name, c.owner, !c.lives, c.lives)
		}
	}
}

// A killed process counts as dead for its lab's folder, even while nobody has waited for it.
func TestOwnerEnds(t *testing.T) {
	other := exec.Command("cat")
	in, err := other.StdinPipe()
	if err == nil {
		err = other.Start()
	}
	if err != nil {
		t.Fatal(err)
	}
	place := ProcessTag()[strings.LastIndexByte(ProcessTag(), '-'):]
	owner := fmt.Sprintf("%d-0%s", other.Process.Pid, place) // 0 is a start that was not known
	if !IsAlive(owner) {
		t.Errorf("IsAlive(%s) = false, want true", owner)
	}
	if err := in.Close(); err != nil {
		t.Error(err)
	}
	for stuck := time.Now().Add(time.Minute); runtime.GOOS == "linux" && IsAlive(owner); <-time.After(time.Millisecond) {
		if time.Now().After(stuck) {
			t.Fatalf("IsAlive(%s) stays true, want false", owner)
		}
	}
	if err := other.Wait(); err != nil || IsAlive(owner) {
		t.Errorf("%v; lives: %v, want no error and false", err, IsAlive(owner))
	}
}
