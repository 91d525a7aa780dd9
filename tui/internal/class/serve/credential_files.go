package serve

import (
	"bytes"
	"encoding/base64"
	"regexp"
	"slices"
	"strings"

	"github.com/charmbracelet/ssh"
	gossh "golang.org/x/crypto/ssh"

	"redislab/lab/base/textfile"
	"redislab/lab/say"
)

// StudentKey is a student's public key.
type StudentKey struct {
	Student string
	key     ssh.PublicKey
	comment string // the whole comment
}

// readLines reads a text file. The lines that are only notes may be in any encoding.
func readLines(file string, isNote func(i int, line []byte) bool) ([]string, error) {
	text, err := textfile.Read(file)
	if err == nil {
		return strings.Split(text, "\n"), nil
	}
	data, unreadable := textfile.ReadBytes(file, textfile.MaxSize)
	lines := bytes.Split(data, []byte("\n"))
	if len(lines) == 1 { // the lines may end in CR alone
		lines = bytes.Split(data, []byte("\r"))
	}
	for i, line := range lines {
		if isNote(i, line) {
			lines[i] = nil
		}
	}
	text, still := textfile.Decode(bytes.Join(lines, []byte("\n")))
	if unreadable != nil || still != nil {
		return nil, err
	}
	return strings.Split(text, "\n"), nil
}

// ReadPassword reads the first line of a file.
func ReadPassword(file string) (string, error) {
	lines, err := readLines(file, func(i int, _ []byte) bool { return i > 0 })
	if err != nil {
		return "", say.Errorf("password: %w", "密码：%w", err)
	}
	if strings.TrimSpace(textfile.Plain(lines[0])) == "" {
		return "", say.Errorf("password: the first line of %s is empty", "密码：%s 的第一行是空的", file)
	}
	return strings.TrimSpace(lines[0]), nil
}

// The lines around a key as PuTTYgen saves it (RFC 4716).
const (
	ssh2BeginMarker = "---- BEGIN SSH2 PUBLIC KEY ----"
	ssh2EndMarker   = "---- END SSH2 PUBLIC KEY ----"
)

// ReadKeys reads a file with public keys, as lines of sshd's authorized_keys or as PuTTYgen saves them. The comment of each key names the
// student: "anna", or "anna@laptop".
func ReadKeys(file string) (keys []StudentKey, err error) {
	lines, err := readLines(file, func(_ int, line []byte) bool { return bytes.HasPrefix(bytes.TrimSpace(line), []byte("#")) })
	if err != nil {
		return nil, say.Errorf("keys of the class: %w", "学生的密钥：%w", err)
	}
	for i, line := range lines {
		lines[i] = strings.TrimSpace(textfile.Plain(line))
	}
	for i := 0; i < len(lines); i++ {
		var key StudentKey
		at := i
		switch line := lines[i]; {
		case line == "" || line[0] == '#':
			continue
		case strings.HasPrefix(line, "PuTTY-User-Key-File") || strings.Contains(line, "PRIVATE KEY"):
			err = say.Errorf("this is a private key: ask the student for the public one, which ends in .pub", "这是私钥：请向学生索取公钥（.pub 文件）")
		case line == ssh2BeginMarker && slices.Contains(lines[i:], ssh2EndMarker):
			i += slices.Index(lines[i:], ssh2EndMarker)
			key, err = parseSSH2Block(lines[at+1 : i])
		default:
			key, err = parseAuthorizedKey(line)
		}
		if err != nil {
			return nil, say.Errorf("keys of the class: line %d of %s: %w", "学生的密钥：%[2]s 第 %[1]d 行：%[3]v", at+1, file, err)
		}
		if !slices.ContainsFunc(keys, func(k StudentKey) bool { return k.id() == key.id() }) {
			keys = append(keys, key)
		}
	}
	if len(keys) == 0 {
		return nil, say.Errorf("keys of the class: there are none in %s", "学生的密钥：%s 里没有密钥", file)
	}
	return keys, nil
}

var errNoKey = say.Errorf("this is no public key, or only a part of one. Write each key on one line: ssh-ed25519 AAAA… anna",
	"这不是公钥，或者不完整。每个公钥写成一行：ssh-ed25519 AAAA… anna")

func parseAuthorizedKey(line string) (StudentKey, error) {
	key, comment, _, _, err := gossh.ParseAuthorizedKey([]byte(line))
	if err != nil {
		return StudentKey{}, errNoKey
	}
	return labelledKey(key, comment)
}

// defaultKeyComment matches the comment that PuTTYgen gives to a new key.
var defaultKeyComment = regexp.MustCompile(`^\w+-key-\d{8}$`)

// parseSSH2Block reads the lines between ssh2BeginMarker and ssh2EndMarker.
func parseSSH2Block(lines []string) (StudentKey, error) {
	var comment, body string
	for line := range strings.SplitSeq(strings.ReplaceAll(strings.Join(lines, "\n"), "\\\n", ""), "\n") {
		if header, value, ok := strings.Cut(line, ":"); !ok {
			body += line
		} else if strings.EqualFold(header, "comment") {
			comment = strings.Trim(value, ` "“”`)
		}
	}
	data, _ := base64.StdEncoding.DecodeString(body) // what is left after an error is no key
	key, err := gossh.ParsePublicKey(data)
	if err != nil {
		return StudentKey{}, errNoKey
	}
	k, err := labelledKey(key, comment)
	if err != nil || defaultKeyComment.MatchString(comment) {
		return k, say.Errorf(`this key from PuTTYgen is fine, but its comment %q names no student. Change the Comment line below it to Comment: "anna"`,
			`这个 PuTTYgen 公钥可以使用，但注释 %q 不是学生的名字。请把下面的 Comment 行改成 Comment: "anna"`, comment)
	}
	return k, nil
}

// labelledKey returns a key with the student whom its comment names.
func labelledKey(key ssh.PublicKey, comment string) (StudentKey, error) {
	owner, _, _ := strings.Cut(comment, "@")
	student, err := StudentName(owner[strings.LastIndex(owner, `\`)+1:]) // Windows writes DOMAIN\anna@laptop
	if err != nil {
		return StudentKey{}, say.Errorf("the comment behind the key must name its student, and %q doesn't: %w", "公钥后面的注释必须是学生的名字，%q 不符合：%w", comment, err)
	}
	return StudentKey{student, key, comment}, nil
}

// id identifies the key as long as the teacher gives it the same student.
func (k StudentKey) id() string { return k.Student + " " + gossh.FingerprintSHA256(k.key) }
