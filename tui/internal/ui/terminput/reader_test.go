package terminput

import (
	"errors"
	"fmt"
	"io"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	tea "github.com/charmbracelet/bubbletea"
	"github.com/google/go-cmp/cmp"
)

// recorder is a program that notes its input. It notes each letter by itself, as our screens take them.
type recorder struct{ seen []string }

func (*recorder) Init() tea.Cmd { return nil }
func (*recorder) View() string  { return "" }

func (r *recorder) Update(msg tea.Msg) (tea.Model, tea.Cmd) {
	switch msg := msg.(type) {
	case tea.KeyMsg:
		if msg.Type == tea.KeyRunes && !msg.Paste && !msg.Alt {
			r.seen = append(r.seen, letters(string(msg.Runes))...)
		} else {
			r.seen = append(r.seen, msg.String())
		}
	case tea.MouseMsg:
		r.seen = append(r.seen, fmt.Sprint(msg.String(), " ", msg.X, msg.Y))
	case tea.FocusMsg, tea.BlurMsg:
		r.seen = append(r.seen, fmt.Sprintf("%T", msg))
	}
	return r, nil
}

func letters(text string) []string { return strings.Split(text, "") }

func paste(text string) string { return string(pasteStart) + text + string(pasteEnd) }

// play sends the parts to a real program, with a pause after each, and returns what the program has seen by then.
func play(t *testing.T, pause time.Duration, parts ...string) []string {
	var r recorder
	synctest.Test(t, func(t *testing.T) {
		in, keyboard := io.Pipe()
		p := tea.NewProgram(&r, tea.WithInput(FromStream(in)), tea.WithOutput(io.Discard), tea.WithoutRenderer(),
			tea.WithoutSignalHandler())
		go func() {
			for _, part := range parts {
				_, _ = io.WriteString(keyboard, part)
				time.Sleep(pause)
			}
			synctest.Wait()
			p.Quit()
		}()
		if _, err := p.Run(); err != nil {
			t.Error(err)
		}
		_ = keyboard.Close()
	})
	return r.seen
}

// input is what a terminal sends, and what a program must see of it.
type input struct {
	bytes string
	want  []string
}

func event(bytes, want string) input { return input{bytes, []string{want}} }
func typed(text string) input        { return input{text, letters(text)} }

func samples() []input {
	long := strings.Repeat("主从 set a 1\r", 17)
	return []input{
		typed("get a"), typed("[<65;30;20M"), typed("é主从切换🙂"), typed(strings.Repeat("哨兵", 45)),
		event("\r", "enter"), event("\x7f", "backspace"), event("\x03", "ctrl+c"),
		event("\x1b[A", "up"), event("\x1b[1;5C", "ctrl+right"), event("\x1b[6~", "pgdown"),
		event("\x1bOP", "f1"), event("\x1bOB", "down"), event("\x1b[[B", "f2"), event("\x1b[OA", "shift+up"),
		event("\x1b[7$", "shift+home"), event("\x1bb", "alt+b"), event("\x1b主", "alt+主"),
		event("\x1b\x7f", "alt+backspace"), event("\x1b\x1b[D", "alt+left"),
		event("\x1b[<65;30;20M", "wheel down 29 19"), event("\x1b[<0;120;3m", "left release 119 2"),
		event("\x1b[M`\xe4!", "wheel up 195 0"), // the column looks like the start of a character
		event("\x1b[I", "tea.FocusMsg"),
		event(paste(""), "[]"), event(paste("a\x1b[A\x1b[201"), "[a\x1b[A\x1b[201]"), event(paste(long), "["+long+"]"),
		{"\x1b\x1b[<64;1;1M", []string{"esc", "wheel up 0 0"}},
		{"\x1b[O1", []string{"tea.BlurMsg", "1"}},
		{"\x1b[<65;3\x1b[B", []string{"down"}},
		{"\xe4\xb8x", []string{"x"}},
		{"\x1b[?1;2$y\x1b[2$\x1bOH", nil},
	}
}

func TestProgramSeesTheSameInputWhereverItIsCut(t *testing.T) {
	for seed := range uint64(3) {
		random := rand.New(rand.NewPCG(seed, 0))
		var stream string
		var want []string
		all := samples()
		for _, i := range random.Perm(len(all)) {
			stream += all[i].bytes
			want = append(want, all[i].want...)
		}
		check := func(how string, parts ...string) {
			if got := play(t, escTimeout/2, parts...); !slices.Equal(got, want) {
				t.Fatalf("seed %d, %s (-want +got):\n%s", seed, how, cmp.Diff(want, got))
			}
		}
		for at := range len(stream) {
			check(fmt.Sprint("cut at ", at), stream[:at], stream[at:])
		}
		for _, size := range []int{1, 2, 3, 255, 256, 257} {
			check(fmt.Sprint("parts of ", size), chunks(stream, func() int { return size })...)
		}
		for range 20 {
			check("random parts", chunks(stream, func() int { return 1 + random.IntN(40) })...)
		}
	}
}

func chunks(s string, size func() int) (parts []string) {
	for s != "" {
		n := min(size(), len(s))
		parts, s = append(parts, s[:n]), s[n:]
	}
	return parts
}

// Each byte of each sample is once the last that fits into Bubble Tea's buffer. Nothing follows to push it through.
func TestBufferBoundary(t *testing.T) {
	for _, sample := range samples() {
		for inside := range min(len(sample.bytes), 20) + 1 {
			padding := strings.Repeat("x", 256-inside)
			want := append(letters(padding), sample.want...)
			if got := play(t, 0, padding+sample.bytes); !slices.Equal(got, want) {
				t.Fatalf("%q after %d bytes (-want +got):\n%s", sample.bytes, len(padding), cmp.Diff(want, got))
			}
		}
	}
}

func TestPauses(t *testing.T) {
	const wheel = "wheel down 29 19"
	for _, c := range []struct {
		pause       time.Duration
		parts, want []string
	}{
		{60 * time.Millisecond, []string{"\x1b"}, []string{"esc"}},
		{60 * time.Millisecond, []string{"\x1b", "q"}, []string{"esc", "q"}},
		{110 * time.Millisecond, []string{"\x1b\x1b"}, []string{"esc", "esc"}},
		{time.Second, []string{"\x1b", "[", "A"}, []string{"esc", "[", "A"}},
		{time.Second, []string{"\x1b", "[root"}, []string{"esc", "[", "r", "o", "o", "t"}},
		{time.Second, []string{"\x1b", "[<65;30;20M"}, []string{"esc", wheel}},
		{time.Second, []string{"\x1b", paste("a\rb")[1:]}, []string{"esc", "[a\rb]"}},
		{time.Second, []string{"\x1b[", "<65;30;20M", "\x1bO", "P"}, []string{wheel, "f1"}},
		{time.Hour, []string{"\x1b[", "a", "\x1bO", "P"}, []string{"alt+[", "a", "alt+O", "P"}},
		{time.Hour, []string{"\x1b[<65;3", "0;20M"}, []string{wheel}},
		{time.Hour, []string{"\xe4", "\xb8", "\xbb"}, []string{"主"}},
		{time.Hour, []string{"\x1b[200~a\x1b", "[201~"}, []string{"[a]"}},
	} {
		if got := play(t, c.pause, c.parts...); !slices.Equal(got, c.want) {
			t.Errorf("%q with pauses of %v = %q, want %q", c.parts, c.pause, got, c.want)
		}
	}
}

func TestPasteArrivesWholeOrNotAtAll(t *testing.T) {
	const longest, refusal = "0123456789", "(refused)"
	for sent, want := range map[string]string{
		longest + longest:                              longest + longest,
		"a" + paste(longest) + "b":                     "a" + paste(longest) + "b",
		"a" + paste(longest+"\n") + "b":                "a" + refusal + "b",
		paste(strings.Repeat(longest, 9)) + paste("a"): refusal + paste("a"),
		paste("a") + string(pasteStart) + "FLUSHALL\n": paste("a"),
	} {
		for size := 1; size <= len(sent); size++ {
			var parts []io.Reader
			for _, part := range chunks(sent, func() int { return size }) {
				parts = append(parts, strings.NewReader(part))
			}
			var got string
			synctest.Test(t, func(*testing.T) {
				r := FromStream(io.MultiReader(parts...))
				r.MaxPasteBytes = len(longest)
				for piece, err := r.Next(); !errors.Is(err, io.EOF); piece, err = r.Next() {
					got += string(piece)
					if errors.Is(err, ErrPasteTooLong) {
						got += refusal
					}
				}
			})
			if got != want {
				t.Errorf("%q in parts of %d = %q, want %q", sent, size, got, want)
			}
		}
	}
}

func TestWaitingBytesBeatAnExpiredTimeout(t *testing.T) {
	for range 200 { // select picks at random
		synctest.Test(t, func(t *testing.T) {
			r := FromStream(strings.NewReader("[A"))
			synctest.Wait()
			if got, err := r.source.read(0); string(got) != "[A" {
				t.Fatalf("read = %q, %v, want the bytes that waited", got, err)
			}
		})
	}
}
