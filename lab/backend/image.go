package backend

import (
	"context"
	"time"

	"redislab/lab/say"
)

// Image is what a running node has in memory. [redislab/node/internal/part/core/option.Image] documents the fields.
type Image struct {
	Config    string `json:"config"`
	Users     string `json:"users"`
	NodesConf string `json:"nodes_conf,omitempty"`

	Data         []byte `json:"data,omitempty"`
	UsedMemory   int64  `json:"used_memory,omitempty"`
	Changes      int64  `json:"changes,omitempty"`
	AOFIsCurrent bool   `json:"aof_is_current,omitempty"`

	Offset      int64         `json:"offset,omitempty"`
	Master      string        `json:"master,omitempty"`
	IsLinked    bool          `json:"is_linked,omitempty"`
	HadLink     bool          `json:"had_link,omitempty"`
	LinkDownFor time.Duration `json:"link_down_for,omitempty"`
}

// Imager is a Backend that can copy the memory of its nodes, and start nodes from [LaunchSpec.Image].
type Imager interface {
	Backend
	// Hold calls visit while the instances stand still, and returns its error. visit must not call the instances.
	Hold(ctx context.Context, instances []Instance, visit func(TakeImage) error) error
	// IsLinked reports whether an instance is a replica whose link to its master is up.
	IsLinked(Instance) bool
}

// TakeImage returns the image of an instance that is held, unless its keys take more than limit bytes of memory. The
// image is nil if the instance has ended.
type TakeImage func(inst Instance, limit int64) (*Image, error)

// The errors of a [TakeImage].
var (
	ErrTooMuchData = say.Errorf("there is too much data", "数据太多")
	ErrScriptWrote = say.Errorf("a script has written and still runs", "有脚本已写入数据且仍在运行")
)
