package product_test

import (
	"errors"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"redislab/node/base/product"
)

func TestVersion(t *testing.T) {
	t.Cleanup(func() { product.Stamp = "" })
	for stamp, want := range map[string]string{"": "devel", "v1.0.0+abc": "v1.0.0+abc"} {
		product.Stamp = stamp
		if product.Version() != want {
			t.Errorf("Version with stamp %q = %q, want %q", stamp, product.Version(), want)
		}
	}
}

func TestLookRealSkipsMarkedPrograms(t *testing.T) {
	const name = "server.exe" // Windows needs the extension
	install := func(text string) string {
		path := filepath.Join(t.TempDir(), name)
		if err := os.WriteFile(path, []byte(text), 0o700); err != nil {
			t.Fatal(err)
		}
		return path
	}
	mark := product.Mark{Name: "redis-server", Speaks: "7.2"}
	ours := install(strings.Repeat("code", 100) + mark.String())
	theirs := install(mark.String() + "a mark counts only at the end")
	if got, ok := product.ReadMark(ours); got != mark || !ok {
		t.Errorf("ReadMark = %#v, %v; want %#v", got, ok, mark)
	}
	for _, c := range []struct {
		name, first, second, want string
		err                       error
	}{
		{name, ours, theirs, theirs, nil},
		{theirs, ours, ours, theirs, nil},
		{name, ours, ours, ours, product.ErrNotReal},
		{ours, theirs, theirs, ours, product.ErrNotReal},
	} {
		t.Setenv("PATH", filepath.Dir(c.first)+string(os.PathListSeparator)+filepath.Dir(c.second))
		got, err := product.LookReal(c.name)
		if got != c.want || !errors.Is(err, c.err) {
			t.Errorf("LookReal(%s) = %s, %v; want %s, %v", c.name, got, err, c.want, c.err)
		}
	}
}
