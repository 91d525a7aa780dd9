//go:build unix

package terminput

import (
	"errors"
	"io"
	"os"
	"slices"
	"strings"
	"testing"

	tea "github.com/charmbracelet/bubbletea"
)

// openPipe returns a terminal's input, the file behind it, and the end to type into.
func openPipe(t *testing.T, onError func()) (in terminal, file, keyboard *os.File) {
	file, keyboard, err := os.Pipe()
	if err != nil {
		t.Fatal(err)
	}
	opened, err := Open(file, onError)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _, _, _ = opened.Close(), file.Close(), keyboard.Close() })
	return opened.(terminal), file, keyboard
}

// The program ends at a lone esc, which no further byte pushes through. What is typed afterwards is for others.
func TestLocalProgramGetsAllOfABurstAndNoMore(t *testing.T) {
	in, file, keyboard := openPipe(t, func() {})
	text := strings.Repeat("主", 200)
	_, _ = keyboard.WriteString(strings.Repeat("\x1b[<65;30;20M", 30) + text + "\x1b")
	quitAtEsc := func(_ tea.Model, msg tea.Msg) tea.Msg {
		if key, ok := msg.(tea.KeyMsg); ok && key.Type == tea.KeyEsc {
			return tea.QuitMsg{}
		}
		return msg
	}
	var r recorder
	_, err := tea.NewProgram(&r, tea.WithInput(in), tea.WithOutput(io.Discard), tea.WithoutRenderer(),
		tea.WithoutSignalHandler(), tea.WithFilter(quitAtEsc)).Run()
	want := append(slices.Repeat([]string{"wheel down 29 19"}, 30), letters(text)...)
	if err != nil || !slices.Equal(r.seen, want) {
		t.Errorf("the program saw %q and returned %v, want %q", r.seen, err, want)
	}

	_ = in.Close()
	_, _ = keyboard.WriteString("ls\n")
	_ = keyboard.Close()
	if rest, err := io.ReadAll(file); string(rest) != "ls\n" {
		t.Errorf("the next reader got %q, %v, want the line", rest, err)
	}
}

func TestBytesInTheKernelBeatAnExpiredTimeout(t *testing.T) {
	in, _, keyboard := openPipe(t, func() {})
	_, _ = keyboard.WriteString("[A")
	if got, err := in.source.read(0); string(got) != "[A" {
		t.Errorf("read = %q, %v, want the bytes that waited", got, err)
	}
}

func TestClosedTerminalIsReported(t *testing.T) {
	isReported := false
	in, _, keyboard := openPipe(t, func() { isReported = true })
	_ = keyboard.Close()
	if _, err := in.Next(); !errors.Is(err, io.EOF) || !isReported {
		t.Errorf("error = %v, reported = %v, want a reported EOF", err, isReported)
	}
}
