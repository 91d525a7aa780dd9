package node

import (
	"log/slog"
	"net"
	"os"
	"path/filepath"
	"reflect"
	"strings"
	"testing"

	"redislab/node/engine/config"
	"redislab/node/io/host"
)

// listenHook is a network that tells when it is listened on.
type listenHook struct {
	host.SystemNet
	listening func()
}

func (l *listenHook) Listen(network, address string) (net.Listener, error) {
	l.listening()
	return l.SystemNet.Listen(network, address)
}

// TestNobodyIsServedBeforeTheLoad wants LOADING for whoever connects as early as one can.
func TestNobodyIsServedBeforeTheLoad(t *testing.T) {
	for name, want := range map[string]bool{"a file": true, "no file": false} {
		dir := t.TempDir()
		if want {
			const oneKey = "REDIS0010\x00\x01k\x01v\xff\x00\x00\x00\x00\x00\x00\x00\x00" // without a checksum
			if err := os.WriteFile(filepath.Join(dir, "dump.rdb"), []byte(oneKey), 0o644); err != nil {
				t.Fatal(err)
			}
		}
		set, err := config.Parse([]string{"--bind", "127.0.0.1", "--port", "0", "--dir", dir}, strings.NewReader(""), os.ReadFile)
		if err != nil {
			t.Fatal(err)
		}
		hook := &listenHook{}
		n, err := newNode(Config{AnyPort: true, Net: hook, Logger: slog.New(slog.DiscardHandler)}, set, nil)
		if err != nil {
			t.Fatal(err)
		}
		hook.listening = func() {
			if n.disk.IsLoading() != want {
				t.Errorf("%s: loading is %v when clients can connect; want %v", name, n.disk.IsLoading(), want)
			}
		}
		if err := n.start(t.Context()); err != nil {
			t.Error(err)
		}
		if n.disk.IsLoading() {
			t.Errorf("%s: the node is still loading, want the load to have ended", name)
		}
		n.Kill()
	}
}

func TestEveryPartHasWhatItNeeds(t *testing.T) {
	set, err := config.Parse([]string{"--dir", t.TempDir()}, nil, nil)
	if err != nil {
		t.Fatal(err)
	}
	n, err := newNode(Config{Logger: slog.New(slog.DiscardHandler)}, set, nil)
	if err != nil {
		t.Fatal(err)
	}
	defer n.Kill()
	checked := 0
	for _, field := range reflect.VisibleFields(reflect.TypeFor[Node]()) {
		part := reflect.ValueOf(n).Elem().FieldByIndex(field.Index)
		if part.Kind() != reflect.Struct || !part.FieldByName("Needs").IsValid() {
			continue
		}
		needs := part.FieldByName("Needs")
		for i := range needs.NumField() {
			checked++
			if needs.Field(i).IsNil() {
				t.Errorf("%s lacks %s: set it in connectParts", field.Name, needs.Type().Field(i).Name)
			}
		}
	}
	if checked == 0 {
		t.Error("no part has Needs")
	}
}
