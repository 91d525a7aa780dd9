package serve

import (
	"encoding/json"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"unicode"
	"unicode/utf8"

	"github.com/charmbracelet/ssh"

	"redislab/exercises/kit"
	"redislab/lab/base/textfile"
	"redislab/lab/say"
	"redislab/tui/internal/saved/state"
	"redislab/tui/internal/ui/i18n"
)

const maxNameLen = 32 // runes

// StudentName returns a student's name in the class for the name they log in with. The result is safe to use as a folder name.
func StudentName(user string) (string, error) {
	name := strings.ToLower(user) // some file systems ignore case too
	odd := func(r rune) bool {
		return !unicode.IsLetter(r) && !unicode.IsDigit(r) && !strings.ContainsRune("-_.", r)
	}
	if name == "" || !utf8.ValidString(name) || utf8.RuneCountInString(name) > maxNameLen || strings.ContainsFunc(name, odd) || strings.ContainsAny(name[:1], "-.") {
		return "", say.Errorf("a name has up to %d letters, digits and -_. and begins with a letter or digit", "名字只能用字母、数字和 -_.，以字母或数字开头，最长 %d 个字符", maxNameLen)
	}
	return name, nil
}

// numberedName returns the name of the nth student who logs in under a name.
func numberedName(name string, n int) string {
	if n == 1 {
		return name
	}
	suffix, runes := fmt.Sprint("-", n), []rune(name)
	return string(runes[:min(len(runes), maxNameLen-len(suffix))]) + suffix
}

// keyOwnersFile, in the state folder, says which student has logged in with each key. That matters when keys share a name.
const keyOwnersFile = "key_owners.json"

// nameRegistry knows which names belong to keys.
type nameRegistry struct {
	keys []StudentKey
	file string // "" if owners are not kept

	mu           sync.Mutex
	ownerByKeyID map[string]string // students by StudentKey.id
}

func readNameRegistry(keys []StudentKey, dir string) (*nameRegistry, error) {
	n := &nameRegistry{keys: keys, ownerByKeyID: map[string]string{}}
	if dir == "" {
		return n, nil
	}
	n.file = filepath.Join(dir, keyOwnersFile)
	text, err := textfile.Read(n.file)
	if errors.Is(err, fs.ErrNotExist) {
		return n, nil
	}
	var kept map[string]string
	if err == nil {
		err = json.Unmarshal([]byte(text), &kept)
	}
	for id, name := range kept {
		if err == nil {
			n.ownerByKeyID[id], err = StudentName(name)
		}
	}
	if err != nil {
		return nil, say.Errorf("%s: %w; fix it, or delete it and the students are asked again", "%s：%w；请修正，或者删除它，学生会被重新询问", n.file, err)
	}
	return n, nil
}

// owner returns the student who owns a key, or "" before its first login.
func (n *nameRegistry) owner(k StudentKey) string {
	n.mu.Lock()
	defer n.mu.Unlock()
	return n.ownerByKeyID[k.id()]
}

// setOwner remembers who owns a key.
func (n *nameRegistry) setOwner(k StudentKey, student string, b *state.WriteQueue) {
	n.mu.Lock()
	defer n.mu.Unlock()
	n.ownerByKeyID[k.id()] = student
	if n.file != "" {
		data, _ := json.MarshalIndent(n.ownerByKeyID, "", "  ") // a map of strings can't fail
		b.ReplaceFile(n.file, append(data, '\n'))
	}
}

// keyAllowed reports whether a key may log in under a name.
func (n *nameRegistry) keyAllowed(k StudentKey, name string) bool {
	return name != "" && (k.Student == name || n.owner(k) == name)
}

// hasKey reports whether a name belongs to a key.
func (n *nameRegistry) hasKey(name string) bool {
	return slices.ContainsFunc(n.keys, func(k StudentKey) bool { return n.keyAllowed(k, name) })
}

// keyOf returns the class's key with which a user logs in, or nil.
func (n *nameRegistry) keyOf(user string, key ssh.PublicKey) *StudentKey {
	name, _ := StudentName(user)
	if i := slices.IndexFunc(n.keys, func(k StudentKey) bool { return n.keyAllowed(k, name) && ssh.KeysEqual(k.key, key) }); i >= 0 {
		return &n.keys[i]
	}
	return nil
}

// isKnownStudent reports whether a student has been in this class, today or earlier. The caller holds mu.
func (c *Class) isKnownStudent(name string) bool {
	if _, today := c.lastAddr[name]; today || c.cfg.StateDir == "" {
		return today
	}
	_, err := os.Stat(state.StudentDir(c.cfg.StateDir, name))
	return err == nil
}

// namesakes returns the known students whom a visitor may be, and the name for a new one. The caller holds mu.
func (c *Class) namesakes(v *terminalConn) (known []string, next string) {
	for n := 1; ; n++ {
		name := numberedName(v.name, n)
		switch {
		case c.isKnownStudent(name) && (n == 1 || v.key == nil && !c.names.hasKey(name)):
			known = append(known, name)
		case !c.isKnownStudent(name) && (n == 1 || !c.names.hasKey(name)):
			return known, name
		}
	}
}

// identify returns who a visitor is, or "" if only the visitor can tell. The caller holds mu.
func (c *Class) identify(v *terminalConn) string {
	if v.key != nil {
		if owner := c.names.owner(*v.key); owner != "" {
			return owner
		}
		if len(c.cfg.Login.keyComments(v.name)) > 1 && c.isKnownStudent(v.name) {
			return ""
		}
		return v.name
	}
	known, _ := c.namesakes(v)
	from, today := c.lastAddr[v.name]
	if len(known) > 1 || c.terminalCounts[v.name] > 0 || today && from != v.remoteAddr {
		return ""
	}
	return v.name
}

// askIdentity asks a visitor which of the students of the same name they are. It returns "" for somebody new.
func (c *Class) askIdentity(v *terminalConn) (string, error) {
	c.mu.Lock()
	known, next := c.namesakes(v)
	known = known[:min(len(known), 9)] // the others log in under their numbered names
	// In English too, because the student has not been able to choose a language yet.
	texts := slices.Compact([]string{c.identityPrompt(c.cfg.Lang, v.name, known, next), c.identityPrompt(kit.En, v.name, known, next)})
	c.mu.Unlock()
	key, err := v.promptForKey(strings.Join(texts, "\n"), "123456789"[:len(known)]+"nN")
	if err != nil || key > '9' {
		return "", err
	}
	return known[key-'1'], nil
}

// identityPrompt returns the text for ask. The caller holds mu.
func (c *Class) identityPrompt(lang i18n.Lang, name string, known []string, next string) string {
	lines := []string{fmt.Sprintf(i18n.NameTaken.In(lang), name), ""}
	for i, student := range known {
		choice := i18n.NameChoiceResume.In(lang)
		if c.terminalCounts[student] > 0 {
			choice = i18n.NameChoiceMoveScreen.In(lang)
		}
		lines = append(lines, fmt.Sprintf("  %d  "+choice, i+1, student))
	}
	return strings.Join(append(lines, fmt.Sprintf("  n  "+i18n.NameChoiceNewName.In(lang), next), "", i18n.NameChoiceKeys.In(lang), ""), "\n")
}
