package simtime

import (
	"bufio"
	"runtime/debug"
	"slices"
	"strings"
	"testing"
)

func TestReadLineDropsHeaders(t *testing.T) {
	header := "\x00\x00PB" + strings.Repeat("\n", 12)
	r := bufio.NewReader(strings.NewReader(header + "a" + header + "\x00b\nplain\n" + header[:6]))
	for _, want := range []string{"a\x00b\n", "plain\n", ""} {
		if got, err := ReadLine(r); got != want || (err != nil) != (want == "") {
			t.Errorf("line = %q, %v; want %q", got, err, want)
		}
	}
}

func TestBuildKeepsTagsAndDropsCgo(t *testing.T) {
	args, env := buildArgs(&debug.BuildInfo{Path: "example.com/shop.test", Settings: []debug.BuildSetting{
		{Key: "-tags", Value: "a,b"}, {Key: "-race", Value: "true"}, {Key: "-ldflags", Value: "-X a.b=c"}, {Key: "CGO_ENABLED", Value: "1"},
	}}, "out")
	got := slices.Concat(args, env)
	for _, want := range []string{"-tags=faketime,a,b", "-race=false", "-ldflags=-X a.b=c", "example.com/shop", "CGO_ENABLED=0"} {
		if !slices.Contains(got, want) {
			t.Errorf("got %q, want %q in it", got, want)
		}
	}
}

func TestSelfTestFailsWithoutTheTag(t *testing.T) {
	if selfTest() == nil {
		t.Error("got no error on the machine's clock")
	}
}
