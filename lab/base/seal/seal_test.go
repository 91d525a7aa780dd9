package seal

import (
	"encoding/json"
	"encoding/xml"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
)

func TestEveryEditShows(t *testing.T) {
	for _, text := range []string{"<a><b>1</b></a>\n", `{"a": {"b": 1}}`, "1s end\n", Add("quoted\n") + "1s end"} {
		sealed := Add(text)
		if got := Check(sealed); got != Intact {
			t.Errorf("Check(%q) = %v, want Intact", sealed, got)
		}
		for i := range len(sealed) + 1 {
			edited := sealed[:i] + "x" + sealed[i:]
			if Check(edited) == Intact {
				t.Errorf("Check(%q) = Intact after an edit", edited)
			}
		}
	}
}

func TestFormatsStayValid(t *testing.T) {
	var fromJSON, fromXML struct{ B int }
	if err := json.Unmarshal([]byte(Add("{\n  \"B\": 1\n}\n")), &fromJSON); err != nil || fromJSON.B != 1 {
		t.Errorf("JSON: B = %d, %v; want 1", fromJSON.B, err)
	}
	if err := xml.Unmarshal([]byte(Add("<a><B>1</B></a>\n")), &fromXML); err != nil || fromXML.B != 1 {
		t.Errorf("XML: B = %d, %v; want 1", fromXML.B, err)
	}
}

// Users' files have this form, so it must stay.
func TestStoredForm(t *testing.T) {
	const stored = "1s end\n# redislab_checksum: 7d035bbe69fb5f8c\n"
	for text, want := range map[string]State{stored: Intact, "2" + stored: Broken, "1s end\n": Missing} {
		if got := Check(text); got != want {
			t.Errorf("Check(%q) = %v, want %v", text, got, want)
		}
	}
}

func TestBackUpKeepsEachDoubtfulContentOnce(t *testing.T) {
	path := filepath.Join(t.TempDir(), "result")
	edited := strings.Replace(Add("ours"), "ours", "mine", 1)
	for _, text := range []string{"", Add("ours"), "old", edited, "old"} {
		if err := os.WriteFile(path, []byte(text), 0o644); err != nil {
			t.Fatal(err)
		}
		if err := BackUp(path); err != nil {
			t.Fatal(err)
		}
	}
	var got []string
	backups, _ := filepath.Glob(path + ".*.bak")
	for _, backup := range backups {
		text, _ := os.ReadFile(backup)
		got = append(got, string(text))
	}
	want := []string{"old", edited}
	if !slices.Equal(got, want) {
		t.Errorf("backups = %q, want %q", got, want)
	}
}
