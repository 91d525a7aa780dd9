package kept

import (
	"bytes"
	"compress/gzip"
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
	Step int // the index of the step with which the lesson goes on; after the last one, the number of steps
	At   time.Time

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

func (c content) encode() ([]byte, error) {
	var file bytes.Buffer
	w, _ := gzip.NewWriterLevel(&file, gzip.BestSpeed) // the level is valid
	c.Version = formatVersion
	headErr := json.NewEncoder(w).Encode(c)
	_, err := w.Write(c.lab)
	err = errors.Join(headErr, err, w.Close())
	return file.Bytes(), err
}

func (h *History) read(c Checkpoint) (content, error) {
	file, err := os.ReadFile(h.path(c.ID))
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

func decode(file []byte) (c content, err error) {
	r, err := gzip.NewReader(bytes.NewReader(file))
	if err != nil {
		return c, err
	}
	data, err := io.ReadAll(r)
	if err != nil {
		return c, err
	}
	head, rest, _ := bytes.Cut(data, []byte("\n"))
	c.lab = rest
	err = json.Unmarshal(head, &c)
	return c, err
}
