package serve

import (
	"os"
	"path/filepath"
	"strings"
	"testing"

	gossh "golang.org/x/crypto/ssh"
)

func writeTempFile(t *testing.T, text string) string {
	t.Helper()
	file := filepath.Join(t.TempDir(), "file")
	if err := os.WriteFile(file, []byte(text), 0o600); err != nil {
		t.Fatal(err)
	}
	return file
}

func TestWrongPassword(t *testing.T) {
	r := newClass(t, nil)
	for _, word := range []string{"", "open", password + "x"} {
		if _, err := r.dial("anna", gossh.Password(word)); err == nil {
			t.Errorf("%q opens the door, want an error", word)
		}
	}
}

func TestStudentNames(t *testing.T) {
	for name, want := range map[string]string{
		"anna": "anna", "Anna": "anna", "小明": "小明", "li.wei-2": "li.wei-2",
		"": "", "..": "", ".ssh": "", "-rf": "", "a/b": "", `a\b`: "", "a b": "", "a\x00": "", "\xff": "", strings.Repeat("a", 33): "",
	} {
		if got, err := StudentName(name); got != want || (err == nil) != (want != "") {
			t.Errorf("%q: %q, %v; want %q, or an error if that is empty", name, got, err, want)
		}
	}
	r := newClass(t, nil)
	r.openTerminal("../../etc").waitForText(`"../../etc" is not a valid name`)
}

func TestCredentialFiles(t *testing.T) {
	if word, err := ReadPassword(writeTempFile(t, " secret \nnotes\n")); word != "secret" || err != nil {
		t.Errorf("got %q, %v; want word = %q, no error", word, err, "secret")
	}
	if _, err := ReadPassword(writeTempFile(t, "\nsecret")); err == nil {
		t.Error("an empty password is taken")
	}
	key := "ssh-ed25519 AAAAC3NzaC1lZDI1NTE5AAAAIHVYHFUhpqlBvXMMkMWtrTFpeaBLIsR1bqNX8wHyBcGH"
	for text, want := range map[string]string{"": "there are none", "#": "there are none", "nonsense": "line 1", "\n" + key: "line 2", key + " ../x": "must name its student"} {
		if _, err := ReadKeys(writeTempFile(t, text)); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%q: %v, want %q", text, err, want)
		}
	}
}
