package engine

import (
	"crypto/sha256"
	"encoding/pem"
	"errors"
	"fmt"
	"io/fs"
	"net"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/magiconair/properties"

	"redislab/node/testkit/testset"
)

func answerPing(http.ResponseWriter, *http.Request) {}

func startMock(t *testing.T) (host string) {
	l, err := net.Listen("unix", filepath.Join(testset.SocketDir(t), "s"))
	if err != nil {
		t.Fatal(err)
	}
	server := &httptest.Server{Listener: l, Config: &http.Server{Handler: http.HandlerFunc(answerPing)}}
	server.Start()
	t.Cleanup(server.Close)
	return "unix://" + l.Addr().String()
}

// writeConfig writes a file of the docker command. ID in its name stands for the folder of the context vm.
func writeConfig(t *testing.T, s Settings, name, text string) {
	id := fmt.Sprintf("%x", sha256.Sum256([]byte("vm")))
	path := filepath.Join(s.ConfigDir, strings.Replace(name, "ID", id, 1))
	if err := errors.Join(os.MkdirAll(filepath.Dir(path), 0o700), os.WriteFile(path, []byte(text), 0o600)); err != nil {
		t.Fatal(err)
	}
}

func withContext(t *testing.T, usual, host string) Settings {
	s := Settings{Properties: properties.NewProperties(), ConfigDir: t.TempDir(), Default: usual}
	writeConfig(t, s, "config.json", `{"currentContext":"vm"}`)
	writeConfig(t, s, "contexts/meta/ID/meta.json", fmt.Sprintf(`{"Endpoints":{"docker":{"Host":%q}}}`, host))
	return s
}

func TestChoiceOfEngine(t *testing.T) {
	usual, vm, other := startMock(t), startMock(t), startMock(t)
	down, remote := vm+"-down", "tcp://engine.invalid:2375"
	for name, c := range map[string]struct {
		usual, context, host, contextName, properties string
		forLab, forTest                               string // an address, or a part of an error
	}{
		"only a context":  {usual: down, context: vm, forLab: vm, forTest: vm},
		"two engines":     {usual: usual, context: vm, forLab: vm, forTest: usual},
		"stopped context": {usual: usual, context: down, forLab: down, forTest: usual},
		"remote context":  {usual: down, context: remote, forLab: "production", forTest: "production"},
		"remote beside":   {usual: usual, context: remote, forLab: "production", forTest: usual},
		"default context": {usual: usual, context: vm, contextName: "default", forLab: usual, forTest: usual},
		"unknown context": {usual: usual, context: vm, contextName: "x", forLab: "no such context", forTest: usual},
		"DOCKER_HOST":     {usual: usual, context: vm, host: other, forLab: other, forTest: other},
		"stopped host":    {usual: usual, context: vm, host: down, forLab: down, forTest: usual},
		"tc.host":         {usual: usual, host: vm, properties: "tc.host=" + other, forLab: other, forTest: other},
		"docker.host":     {usual: down, context: vm, properties: "docker.host=" + other, forLab: other, forTest: other},
	} {
		s := withContext(t, c.usual, c.context)
		s.Host, s.Context = c.host, c.contextName
		s.Properties = properties.MustLoadString(strings.ReplaceAll(c.properties, `\`, `\\`))
		matches := func(e Endpoint, err error, want string) bool {
			if strings.HasPrefix(want, "unix:") {
				return err == nil && e.Host == want
			}
			return err != nil && strings.Contains(err.Error(), want)
		}
		if e, err := s.ForLab(t.Context()); !matches(e, err, c.forLab) {
			t.Errorf("%s: ForLab = %s, %v; want %s", name, e.Host, err, c.forLab)
		}
		e, warning, err := s.ForTest(t.Context())
		wantsWarning := c.forLab != c.forTest
		if !matches(e, err, c.forTest) || wantsWarning != (warning != "") {
			t.Errorf("%s: ForTest = %s, %q, %v; want %s, warning %t", name, e.Host, warning, err, c.forTest, wantsWarning)
		}
	}
}

func TestContextWithTLS(t *testing.T) {
	server := httptest.NewTLSServer(http.HandlerFunc(answerPing))
	defer server.Close()
	s := withContext(t, startMock(t), "tcp://"+server.Listener.Addr().String())
	authority := pem.EncodeToMemory(&pem.Block{Type: "CERTIFICATE", Bytes: server.Certificate().Raw})
	writeConfig(t, s, "contexts/tls/ID/docker/ca.pem", string(authority))
	if e, err := s.Chosen(t.Context()); err != nil || e.IsLocal() || !e.answers(t.Context()) {
		t.Errorf("Chosen = %s, %v; want the context's engine, answering", e.Host, err)
	}
}

func TestAdvice(t *testing.T) {
	down := "unix://" + filepath.Join(testset.SocketDir(t), "s")
	for want, e := range map[string]Endpoint{
		"start Docker":       {Host: down},
		"docker context use": {Host: down, Context: "vm"},
		"(DOCKER_HOST)":      {Host: down, Setting: "DOCKER_HOST"},
		"over SSH":           {Host: "ssh://"},
	} {
		if _, err := e.Connect(t.Context()); !errors.Is(err, ErrNoAnswer) || !strings.Contains(err.Error(), want) {
			t.Errorf("Connect = %v, want ErrNoAnswer with %q", err, want)
		}
	}
	got := Endpoint{Host: down}.advice(fs.ErrPermission).En
	if !strings.Contains(got, "usermod") {
		t.Errorf("advice for a denied socket = %q, want usermod", got)
	}
}
