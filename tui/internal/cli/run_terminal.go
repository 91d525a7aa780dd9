package cli

import (
	"context"
	"io"
	"os"

	"github.com/charmbracelet/lipgloss"
	"github.com/charmbracelet/x/term"

	"redislab/docker"
	"redislab/lab/backend"
	"redislab/lab/say"
	"redislab/tui/internal/lesson/headless"
	"redislab/tui/internal/ui/widget"
)

// usualWidth is for output whose width is unknown.
const usualWidth = 80

// liveTerminal returns the terminal on which run shows each step, or nil if out is not one.
func liveTerminal(out io.Writer, asciiOnly bool) *headless.Terminal {
	const minWidth = 20
	file, ok := out.(*os.File)
	if !ok || !isTerminalFile(file) {
		return nil
	}
	width := func() int {
		columns, _, err := term.GetSize(file.Fd())
		if err != nil || columns < minWidth {
			return usualWidth
		}
		return columns
	}
	return &headless.Terminal{Out: out, Theme: terminalTheme(asciiOnly), Width: width, Describe: describeContainers}
}

// describeContainers returns nil for a backend without containers.
func describeContainers(ctx context.Context, b backend.Backend) []headless.Detail {
	inDocker, ok := b.(*docker.Backend)
	if !ok {
		return nil
	}
	return containerDetails(inDocker.Describe(ctx), b.Capabilities().Server)
}

// printContainers prints the heading of run in plain text, or nothing for a backend without containers.
func printContainers(ctx context.Context, w io.Writer, b backend.Backend, lang say.Lang) {
	plainTerminal(w).PrintDetails(describeContainers(ctx, b), lang)
}

func plainTerminal(w io.Writer) *headless.Terminal {
	theme := widget.NewTheme(lipgloss.NewRenderer(io.Discard), true, true)
	return &headless.Terminal{Out: w, Theme: theme, Width: func() int { return usualWidth }}
}

func containerDetails(d docker.Description, server string) []headless.Detail {
	image := d.Image
	if server != "" {
		image += " (" + server + ")"
	}
	details := []headless.Detail{
		{Label: say.Textf("engine", "引擎"), Values: []say.Text{d.Engine}},
		{Label: say.Textf("image", "镜像"), Values: []say.Text{{En: image}}},
	}
	if len(d.Containers) == 0 { // the lesson starts its nodes itself
		return details
	}
	names := headless.Detail{Label: say.Textf("containers", "容器")}
	for _, name := range d.Containers {
		names.Values = append(names.Values, say.Text{En: name})
	}
	example := headless.Detail{Label: say.Textf("try", "试一试"), Values: []say.Text{{En: d.Example}}}
	return append(details, names, example)
}
