package serve

import (
	"fmt"
	"os"
	"strings"
	"testing"
)

func TestPasswordsAsPeopleSaveThem(t *testing.T) {
	for _, file := range []string{"testdata/saved/password-with-bom.txt", "testdata/saved/password-utf16-powershell.txt", writeTempFile(t, "redis2026\r\n\xc3\xdc\xc2\xeb")} {
		if word, err := ReadPassword(file); word != "redis2026" {
			t.Errorf("%s: %q, %v, want %q", file, word, err, "redis2026")
		}
	}
	for text, want := range map[string]string{"\xc3\xdc\xc2\xeb": "save the file as UTF-8", "{\\rtf1\nredis2026}": "RTF", "\u200b\n": "is empty"} {
		if _, err := ReadPassword(writeTempFile(t, text)); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%q: %v, want %q", text, err, want)
		}
	}
}

func TestKeysAsPeopleSaveThem(t *testing.T) {
	const body = "AAAAC3NzaC1lZDI1NTE5AAAAIJSGSwPXWB7NzJmqCFkgBO55VA6JME3IpL80lPwpD8NM"
	saved := func(name string) string {
		data, err := os.ReadFile("testdata/saved/" + name)
		if err != nil {
			t.Fatal(err)
		}
		return string(data)
	}
	putty := func(comment string) string {
		return strings.Join([]string{ssh2BeginMarker, `Comment: "` + comment + `"`, body[:64], body[64:], ssh2EndMarker, ""}, "\r\n")
	}
	for _, c := range []struct{ text, want string }{
		{saved("authorized_keys-with-bom.txt"), "[lina zhangwei wangfang]"},
		{saved("authorized_keys-two-students-one-name"), "2 keys have the name administrator (Administrator@LAPTOP-1, Administrator@LAPTOP-2)"},
		{saved("puttygen-public-key.txt"), "names no student. Change the Comment line"},
		{putty("eddsa-key-20261221"), "names no student"},
		{putty("Lina") + putty("lina") + "ssh-ed25519 " + body + " bo", "[lina bo]"},
		{"# \xd1\xa7\xc9\xfa\nssh-ed25519\u00a0" + body + "\u3000CAMPUS\\lina@PC", "[lina]"},
		{"ssh-ed25519 " + body[:40] + "\n" + body[40:] + " lina", "each key on one line"},
		{"PuTTY-User-Key-File-3: ssh-ed25519", "private key"},
	} {
		keys, err := ReadKeys(writeTempFile(t, c.text))
		var names []string
		for _, k := range keys {
			names = append(names, k.Student)
		}
		if got := fmt.Sprint(names, err, Credentials{Keys: keys}.Warnings()); !strings.Contains(got, c.want) {
			t.Errorf("%q: %s, want %s", c.text, got, c.want)
		}
	}
}
