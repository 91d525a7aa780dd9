package collect

import (
	"cmp"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"redislab/lab/base/output"
	"redislab/lab/evidence"
	"redislab/lab/say"
	"redislab/node/base/files"
)

// MissingFile is the name of the file that lists the Missing addresses, if there are any.
const MissingFile = "missing.txt"

// unreachedFile says why the first node gave no replies. A folder with nothing else counts as empty.
const unreachedFile = "unreached-" + MissingFile

// WriteFailure saves an error of Run in a new or empty folder. A server that is killed or frozen logs nothing, so its log alone
// looks healthy.
func WriteFailure(dir string, failure error) error {
	return writeFiles(dir, map[string]string{unreachedFile: fmt.Sprintf("# %v\n", failure)})
}

// CheckDir returns an error unless dir is an empty folder or doesn't exist. Replies from different times would contradict each other.
func CheckDir(dir string) error {
	switch entries, err := os.ReadDir(dir); {
	case len(entries) == 1 && entries[0].Name() == unreachedFile:
	case len(entries) > 0:
		return say.Errorf("%s is not empty: name a new folder", "%s 不是空的：请指定一个新文件夹", dir)
	case err != nil && !errors.Is(err, fs.ErrNotExist):
		return say.Errorf("cannot use %s as a folder: %w", "无法把 %s 用作文件夹：%w", dir, err)
	}
	return output.CheckDir(dir)
}

// Write writes a file for each node to a new or empty folder. Only the user can read the files.
func (r *Result) Write(dir string) error { return writeFiles(dir, r.Files()) }

func writeFiles(dir string, texts map[string]string) error {
	if err := CheckDir(dir); err != nil {
		return err
	}
	err := files.Remove(filepath.Join(dir, unreachedFile))
	if err == nil || errors.Is(err, fs.ErrNotExist) {
		err = os.MkdirAll(dir, 0o700)
	}
	var written []string
	for name, text := range texts {
		if err != nil {
			break
		}
		name = filepath.Join(dir, name)
		if err = writeNew(name, text); err == nil {
			written = append(written, name)
		}
	}
	if err != nil {
		for _, name := range written { // some of the nodes would pass for all of them
			err = errors.Join(err, files.Remove(name))
		}
		return say.Errorf("cannot write the replies: %w", "无法写入回复：%w", err)
	}
	return nil
}

// Files returns the text of each file that Write would write, by its name.
func (r *Result) Files() map[string]string {
	files := map[string]string{}
	add := func(addr, suffix, text string) {
		base := nameReplacer.Replace(strings.ToLower(addr[max(0, len(addr)-200):]))
		name := base + suffix
		for i := 2; files[name] != ""; i++ {
			name = fmt.Sprintf("%s-%d%s", base, i, suffix)
		}
		files[name] = text
	}
	for _, n := range r.Nodes {
		addr := n.Addr
		if len(n.addrs) > 0 {
			addr = n.addrs[0]
		}
		header := strings.Join(append([]string{evidence.CollectedHeader}, n.allAddrs()...), " ")
		add(addr, ".txt", fmt.Sprintf("%s\n# %s\n%s\n%s", header, r.At.Format(time.RFC3339), evidence.CollectedEndNotice, n.text()))
	}
	for _, l := range r.Logs {
		add(cmp.Or(l.Addr, l.Name), ".log", l.text(r.At))
	}
	for _, m := range r.unanswered() {
		files[MissingFile] += fmt.Sprintf("# %s: %v\n", m.Addr, m.Err)
	}
	return files
}

// AddTo hands the result to package evidence. That is like reading its Files, but no reply is printed and parsed.
func (r *Result) AddTo(in *evidence.Input) error {
	for _, n := range r.Nodes {
		replies := evidence.Replies{Dialed: n.Addr, Addrs: n.allAddrs()}
		for _, e := range n.exchanges() {
			replies.Exchanges = append(replies.Exchanges, evidence.Exchange{Command: e.command, Reply: e.reply})
		}
		if !n.second.at.IsZero() {
			replies.Exchanges = append(replies.Exchanges, evidence.Exchange{Command: infoCommand, Reply: n.second.reply})
		}
		replies.SampleErr = n.SampleErr
		in.AddReplies(replies)
	}
	for _, m := range r.unanswered() {
		in.AddUnanswered(m.Addr, m.Err)
	}
	for _, l := range r.Logs {
		name := nameReplacer.Replace(cmp.Or(l.Addr, l.Name)) + ".log"
		if err := in.Add(name, strings.NewReader(l.text(r.At))); err != nil {
			return err
		}
	}
	return nil
}

// unanswered returns the Missing addresses, and the announced host names that led nowhere. Clients may be sent
// to those.
func (r *Result) unanswered() []Missing {
	all := slices.Clone(r.Missing)
	for _, n := range r.Nodes {
		if n.skipped.Err != nil {
			all = append(all, n.skipped)
		}
	}
	return all
}

func (n *Node) allAddrs() []string {
	if n.skipped.Err == nil {
		return n.addrs
	}
	return append(slices.Clip(n.addrs), n.skipped.Addr)
}

// text returns a log with the header that gives its time zone.
func (l Log) text(at time.Time) string {
	header := strings.TrimSpace(fmt.Sprint(evidence.LogHeader, " ", at.Format("-07:00"), " ", l.Addr))
	return header + "\n" + printable(strings.Join(l.Lines, "\n")) + "\n"
}

// exchanges returns all of a node's commands and replies but the second sample.
func (n *Node) exchanges() []exchange {
	return append([]exchange{{infoCommand, n.first.reply}}, n.transcript...)
}

var nameReplacer = strings.NewReplacer(":", "_", "%", "_", "/", "_", `\`, "_", "[", "", "]", "")

// text returns a node's replies. The last line shows that the file hasn't been cut off.
func (n *Node) text() string {
	var b strings.Builder
	for _, e := range n.exchanges() {
		b.WriteString("\n" + n.format(e.command, e.reply))
	}
	text := b.String()
	switch {
	case n.SampleErr != nil:
		text += fmt.Sprintf("\n# no second sample: %v\n", n.SampleErr)
	case !n.second.at.IsZero():
		interval := n.second.at.Sub(n.first.at).Round(time.Millisecond)
		text += fmt.Sprintf("\n# second sample: %s, %v after the first\n", n.second.at.Format(time.RFC3339), interval)
		text += n.format(infoCommand, n.second.reply)
	}
	return text + "\n" + evidence.CollectedEnd + "\n"
}

func writeNew(name, text string) error {
	f, err := output.Check(name, nil)
	if err != nil {
		return err
	}
	f.MakePrivate()
	return f.WriteString(text)
}
