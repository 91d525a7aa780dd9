package members

import (
	"bytes"
	"encoding/json"
	"errors"
	"io/fs"
	"slices"

	"redislab/lab/base/textfile"
	"redislab/lab/say"
	"redislab/node/base/files"
)

// MastersFileName is the name of the file of [LastMasters] in a kept folder.
const MastersFileName = "redislab-masters.json"

const (
	mastersVersion  = 1 // that this release reads and writes
	maxMastersBytes = 1 << 20
)

type mastersContent struct {
	Version int          `json:"version"`
	Groups  []succession `json:"groups"`
}

// mastersFile is the file of [LastMasters].
type mastersFile struct {
	path       string
	text       []byte // as it was last read or written
	isUnusable bool   // until it is replaced
}

// read returns nothing if there is no file.
func (f *mastersFile) read() ([]succession, error) {
	text, err := textfile.ReadBytes(f.path, maxMastersBytes)
	if errors.Is(err, fs.ErrNotExist) {
		return nil, nil
	}
	var content mastersContent
	if err == nil {
		err = json.Unmarshal(text, &content)
	}
	if err == nil && content.Version != mastersVersion {
		err = say.Errorf("it has version %d, and this release reads version %d",
			"它的版本是 %d，而本程序只能读取版本 %d", content.Version, mastersVersion)
	}
	if err != nil {
		f.isUnusable = true
		return nil, err
	}
	f.text = text
	return slices.DeleteFunc(content.Groups, func(s succession) bool { return s.Master == "" }), nil
}

// write replaces the file if its content changes. A file that this release can't use stays under another name.
func (f *mastersFile) write(groups []succession) error {
	text, err := json.MarshalIndent(mastersContent{mastersVersion, groups}, "", "  ")
	text = append(text, '\n')
	if err != nil || len(groups) == 0 || bytes.Equal(text, f.text) {
		return err
	}
	if f.isUnusable {
		err = files.Rename(f.path, f.path+".bak")
		f.isUnusable = err != nil
	}
	if err == nil {
		err = files.Replace(f.path, bytes.NewReader(text), files.ReplaceOptions{})
	}
	if err != nil {
		return say.Errorf("recording the lab's masters in %s: %w", "把主节点写入 %s：%w", f.path, err)
	}
	f.text = text
	return nil
}
