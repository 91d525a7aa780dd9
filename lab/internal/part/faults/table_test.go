package faults_test

import (
	"slices"
	"strings"
	"testing"

	"redislab/lab/internal/faults/faultlog"
	"redislab/lab/internal/part/faults"
)

func TestEveryRecordIsComplete(t *testing.T) {
	names := map[string]bool{}
	for _, f := range faults.All() {
		for _, piece := range f.MissingPieces() {
			t.Errorf("the record of %q needs %s", f.Name, piece)
		}
		if names[f.Name] {
			t.Errorf("two records have the name %q: rename one", f.Name)
		}
		names[f.Name] = true
	}
}

func recordOf(name string) faults.Fault {
	all := faults.All()
	return all[slices.IndexFunc(all, func(f faults.Fault) bool { return f.Name == name })]
}

func TestMissingPiecesAreNamed(t *testing.T) {
	withSpec := func(other faults.Fault, f *faults.Fault) {
		other.Spec = f.Spec
		*f = other
	}
	for want, remove := range map[string]func(*faults.Fault){
		"a Help":      func(f *faults.Fault) { f.Help.Zh = "" },
		"an effect":   func(f *faults.Fault) { withSpec(faults.Fault{}, f); f.Undo = "" },
		"whose Args":  func(f *faults.Fault) { f.Example.Args = "" },
		"a Probe":     func(f *faults.Fault) { f.Example.Probe, f.Example.Changes = "", "" },
		"a Miss":      func(f *faults.Fault) { f.Meets = faultlog.Commands },
		"a perNode":   func(f *faults.Fault) { withSpec(recordOf("kill"), f) },
		"an Undo":     func(f *faults.Fault) { f.Undo = "" },
		"Menu.Label":  func(f *faults.Fault) { f.Menu.Key = "z" },
		"its last wo": func(f *faults.Fault) { f.Example.Args += " 5" },
	} {
		f := recordOf("fill-memory")
		remove(&f)
		if got := f.MissingPieces(); len(got) != 1 || !strings.Contains(got[0], want) {
			t.Errorf("missing pieces = %q, want one with %q", got, want)
		}
	}
}

// keysOfMoments are the keys that a checkpoint has beside those of faults, and the empty one.
var keysOfMoments = []string{
	"", "dir", "at", "topology", "password", "nodes", "roster", "configs", "addresses", "known_masters", "last_stamp",
}

func TestEachStateHasAKeyOfItsOwn(t *testing.T) {
	for _, key := range faults.StateKeys() {
		if slices.Contains(keysOfMoments, key) {
			t.Errorf("a record's state has the key %q: give it one of its own", key)
		}
	}
}

// Checkpoints that users have stored name their states by these keys.
func TestStoredKeysStay(t *testing.T) {
	keys := faults.StateKeys()
	stored := []string{"dns", "links", "key_time", "damage", "answers", "commands_with_keys", "rollout", "endpoint"}
	for _, key := range stored {
		if !slices.Contains(keys, key) {
			t.Errorf("the states have the keys %q, want %q among them", keys, key)
		}
	}
}
