package inproc

import (
	"cmp"
	"math/rand/v2"
	"strings"
	"time"

	"redislab/node/client/check"
)

// DataSet returns the size that the node stands for, as the lab's command dataset has set it.
func (i *instance) DataSet() int64 { return i.node.DataSet() }

func (i *instance) SetDataSet(size int64) error { return i.node.SetDataSet(size) }

func (i *instance) SkipDataSetDelays(skip bool) { i.node.SkipDataSetDelays(skip) }

// PowerOff implements [lab.Node.PowerOff].
func (i *instance) PowerOff(torn bool) (lost int64, err error) {
	i.fabric.PowerOff(i.id) // first, or the peers would see the connections end
	i.node.Kill()
	seed := cmp.Or(i.seed, uint64(time.Now().UnixNano()))
	return i.disk.LosePower(rand.New(rand.NewPCG(seed, seed)), torn)
}

// CheckAOF implements the lab's command check-aof.
func (b *Backend) CheckAOF(manifest string, fix bool) (output string) {
	args := []string{manifest}
	if fix {
		args = []string{"--fix", manifest}
	}
	var out strings.Builder
	check.AOF(args, strings.NewReader("y"), &out) // the output tells the outcome
	return strings.TrimSpace(strings.Replace(out.String(), "[y/N]: ", "[y/N]: y\n", 1))
}
