package moments

import (
	"bytes"
	"context"
	"encoding/json"
	"fmt"
	"hash/crc32"

	"redislab/lab/internal/part/fleet"
	"redislab/lab/internal/runtime/lifetime"
	"redislab/lab/say"
)

// checkpointVersion is the version of savedState's JSON. Raise it when an older program would misread the JSON.
const checkpointVersion = 1

// checkpointFile is the JSON of a checkpoint, and as much of an export as tells the two apart.
type checkpointFile struct {
	Version  int             `json:"checkpoint"`
	Checksum uint32          `json:"crc32"` // of State, without white space
	State    json.RawMessage `json:"state"`

	ExportVersion int `json:"version"`
}

// Checkpoint returns the lab's present state as JSON, for [ReadCheckpoint].
func (p *Part) Checkpoint(ctx context.Context) ([]byte, error) {
	if err := ctx.Err(); err != nil {
		return nil, err
	}
	m, err := p.saveMoment(ctx, fleet.ForCheckpoint)
	if p.fleet.Ctx.Err() != nil { // Close may have ended nodes, or deleted their files, before they were saved
		return nil, lifetime.ErrClosed
	}
	if err != nil {
		return nil, err
	}
	if err := m.state.validate(); err != nil { // fail now, while the nodes still have their data
		return nil, err
	}
	state, err := json.Marshal(m.state)
	if err != nil {
		return nil, err
	}
	const format = `{"checkpoint":%d,"crc32":%d,"state":%s}` // json.Marshal would parse all of state again
	return fmt.Appendf(nil, format, checkpointVersion, crc32.ChecksumIEEE(state), state), nil
}

// ReadCheckpoint returns the moment that Lab.Checkpoint or Lab.Export has returned, for lab.From.
func ReadCheckpoint(data []byte) (*Moment, error) {
	var file checkpointFile
	if err := json.Unmarshal(data, &file); err != nil {
		return nil, errDamagedCheckpoint(err)
	}
	switch {
	case file.Version > checkpointVersion:
		return nil, say.Errorf("a checkpoint of version %d needs a newer redislab",
			"版本为 %d 的检查点需要更新的 redislab", file.Version)
	case file.Version == 0 && file.ExportVersion > 0:
		return Import(data)
	case file.Version < 1:
		return nil, errDamagedCheckpoint(say.Errorf("it has no version", "缺少版本号"))
	case !file.matchesChecksum():
		return nil, errDamagedCheckpoint(say.Errorf("its checksum doesn't match", "校验和不匹配"))
	}
	m := &Moment{purpose: fleet.ForCheckpoint}
	if err := json.Unmarshal(file.State, &m.state); err != nil {
		return nil, errDamagedCheckpoint(err)
	}
	if err := m.state.validate(); err != nil {
		return nil, errDamagedCheckpoint(err)
	}
	return m, nil
}

// matchesChecksum reports whether the state is intact. It may have been indented as a part of other JSON.
func (f checkpointFile) matchesChecksum() bool {
	if crc32.ChecksumIEEE(f.State) == f.Checksum {
		return true
	}
	var compact bytes.Buffer
	return json.Compact(&compact, f.State) == nil && crc32.ChecksumIEEE(compact.Bytes()) == f.Checksum
}

func errDamagedCheckpoint(cause error) error {
	return say.Errorf("the checkpoint is damaged: %w", "检查点已损坏：%w", cause)
}
