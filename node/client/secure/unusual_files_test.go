package secure

import (
	"os"
	"path/filepath"
	"strings"
	"testing"
)

// The files were made by openssl. The authority's key is for RSA-PSS only, the server's certificate has the serial number -5, and both of
// its files begin with a byte order mark. Redis accepts them.
func TestUnusualFiles(t *testing.T) {
	file := func(name string) string { return filepath.Join("testdata", "unusual", name) }
	byFolder := t.TempDir()
	text, err := os.ReadFile(file("authority.crt"))
	if err != nil {
		t.Fatal(err)
	}
	if err := os.WriteFile(filepath.Join(byFolder, "0123abcd.0"), append([]byte("\uFEFF"), text...), 0o600); err != nil {
		t.Fatal(err)
	}
	for name, s := range map[string]Settings{"file": {CAFile: file("authority.crt")}, "folder": {CADir: byFolder}} {
		t.Run(name, func(t *testing.T) {
			s.Cert, s.Key = file("server.crt"), file("server.key")
			conf, err := Load(s, osFiles{})
			if err != nil {
				t.Fatal(err)
			}
			if _, err := handshake(t, conf, conf.Client()); err != nil {
				t.Error(err)
			}
		})
	}
}

// An error for something that only Go cannot do must not look like one of OpenSSL.
func TestGoIsStricter(t *testing.T) {
	pss := Settings{Cert: "testdata/unusual/pss.crt", Key: "testdata/unusual/pss.key"}
	if _, err := Load(pss, osFiles{}); err == nil || !strings.Contains(err.Error(), "RSA-PSS") || strings.Contains(err.Error(), "routines") {
		t.Errorf("a server with a key for RSA-PSS only: %v; want our own error about RSA-PSS", err)
	}
	t.Setenv("GODEBUG", "x509negativeserial=0")
	negative := Settings{Cert: "testdata/unusual/server.crt", Key: "testdata/unusual/server.key"}
	if _, err := Load(negative, osFiles{}); err == nil || !strings.Contains(err.Error(), "negative serial number") {
		t.Errorf("a negative serial number where the program does not allow it: %v; want it to contain %q", err, "negative serial number")
	}
}
