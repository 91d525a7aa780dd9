package cli

import (
	"strings"
	"testing"
	"testing/synctest"

	"redislab/docker"
	"redislab/lab/say"
	"redislab/tui/internal/ui/widget"
)

func TestContainerExampleCanBeCopied(t *testing.T) {
	const name = "redislab-sentinel-1-kywmz2ue"
	d := docker.Description{Containers: []string{name, name, name}}
	d.Example = "docker exec " + name + " valkey-cli -p 26379 ROLE"
	for _, lang := range []say.Lang{say.En, say.Zh} {
		var out strings.Builder
		plainTerminal(&out).PrintDetails(containerDetails(d, ""), lang)
		width := widget.MaxWidth(strings.Split(out.String(), "\n"))
		if !strings.HasSuffix(out.String(), d.Example+"\n") || width > usualWidth {
			t.Errorf("want the example last, within 80 columns, in:\n%s", &out)
		}
	}
}

// progressChannel passes on each line of progress.
type progressChannel chan string

func (c progressChannel) Write(line []byte) (int, error) {
	c <- string(line)
	return len(line), nil
}

func TestBackendProgressFollowsPull(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		s, lines := settings{lang: "en"}, make(progressChannel)
		defer s.showBackendProgress(lines)()
		for want, pull := range map[string]docker.PullProgress{
			"pulling redis:8":       {Image: "redis:8"},
			"preparing the backend": {Image: "redis:8", HasEnded: true},
		} {
			s.reportPull(pull)
			got := <-lines
			if !strings.Contains(got, want) {
				t.Errorf("progress = %q, want %q", got, want)
			}
		}
	})
}
