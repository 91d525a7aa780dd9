package kept

import (
	"bytes"
	"compress/gzip"
	"encoding/binary"
	"encoding/json"
	"errors"
	"io"
	"os"
	"time"

	"redislab/exercises/kit"
	"redislab/lab/say"
)

// Kind says on which occasion a checkpoint was saved.
type Kind string

// The kinds of checkpoints.
const (
	Passed   Kind = "passed"   // the learner had just passed the step before
	Prepared Kind = "prepared" // the step was about to begin
	Broken   Kind = "broken"   // the screen had just offered a repair
	Left     Kind = "left"     // the learner left
	WentBack Kind = "back"     // the learner went to another checkpoint
)

// ID is the name of a checkpoint's file.
type ID string

// Checkpoint describes a saved lab. The zero value stands for none.
type Checkpoint struct {
	ID   ID
	Kind Kind
	Step int // the index of the step with which the lesson goes on; after the last, and in the task, their number
	At   time.Time
	// IsFormerEnd means that the lesson ended here in an earlier release. The learner may have gone on in other labs.
	IsFormerEnd bool

	number int // orders checkpoints, since the machine's clock may go back; 0 for an export
	size   int64
}

// Exists reports whether c is not the zero value.
func (c Checkpoint) Exists() bool { return c.ID != "" }

// isExport reports whether the file holds only the data of lab.Export, as earlier releases wrote it.
func (c Checkpoint) isExport() bool { return c.number == 0 }

const formatVersion = 2

// content is what a checkpoint's file holds: a line of JSON and then the lab, in gzip, whose checksum shows damage.
type content struct {
	Version   int              `json:"version"`
	Ancestors []ID             `json:"ancestors"` // the checkpoints that these nodes have gone through
	Values    *kit.SavedValues `json:"values"`

	lab []byte
}

// maxContentBytes is the most that a checkpoint takes unpacked. It leaves room beyond the 384 MB of keys and files that
// lab.Checkpoint allows, which are a third larger in JSON.
const maxContentBytes = 640 << 20

func (c content) encode() ([]byte, error) {
	c.Version = formatVersion
	head, err := json.Marshal(c)
	if err != nil {
		return nil, err
	}
	if len(head)+len(c.lab) >= maxContentBytes {
		return nil, say.Errorf("they have too much data: delete some keys", "数据太多：请删除一些键")
	}
	var file bytes.Buffer
	w, _ := gzip.NewWriterLevel(&file, gzip.BestSpeed) // the level is valid
	_, headErr := w.Write(append(head, '\n'))
	_, err = w.Write(c.lab)
	err = errors.Join(headErr, err, w.Close())
	return file.Bytes(), err
}

// readFile is like os.ReadFile, but doesn't open a file that is larger than the limit, or that may never end.
func readFile(path string, limit int64) ([]byte, error) {
	info, err := os.Stat(path)
	switch {
	case err != nil:
		return nil, err
	case !info.Mode().IsRegular():
		return nil, say.Errorf("this is not a regular file: %s", "这不是普通文件：%s", path)
	case info.Size() > limit:
		return nil, say.Errorf("this file is too large for a checkpoint (%d MB, at most %d): %s",
			"这个文件太大，不可能是检查点（%d MB，上限为 %d）：%s", info.Size()>>20, limit>>20, path)
	}
	return os.ReadFile(path)
}

func (h *History) read(c Checkpoint) (content, error) {
	file, err := readFile(h.path(c.ID), maxContentBytes)
	if err != nil || c.isExport() {
		return content{lab: file}, err
	}
	found, err := decode(file)
	switch {
	case err != nil:
		return found, say.Errorf("this checkpoint is damaged: %s", "这个检查点已损坏：%s", h.path(c.ID))
	case found.Version != formatVersion:
		return found, say.Errorf("%s needs a newer redislab", "%s 需要更新的 redislab", h.path(c.ID))
	}
	return found, nil
}

var errWrongSize = errors.New("it unpacks to more than it may")

func decode(file []byte) (c content, err error) {
	r, err := gzip.NewReader(bytes.NewReader(file))
	if err != nil {
		return c, err
	}
	size := int64(binary.LittleEndian.Uint32(file[len(file)-4:])) // gzip ends with the unpacked size
	if size > maxContentBytes {
		return c, errWrongSize
	}
	data, err := io.ReadAll(io.LimitReader(r, size+1))
	if err != nil {
		return c, err
	}
	if int64(len(data)) != size {
		return c, errWrongSize
	}
	head, rest, _ := bytes.Cut(data, []byte("\n"))
	c.lab = rest
	err = json.Unmarshal(head, &c)
	return c, err
}
