package replication

import (
	"time"

	"redislab/node/internal/part/core/option"
	"redislab/node/machine/repl"
)

// FillImage adds the node's place in replication to an image. The caller holds the lock.
func (rep *Shell) FillImage(image *option.Image) {
	image.Offset = rep.Offset()
	if !rep.IsReplica() {
		return
	}
	link := rep.replica.View()
	image.Master = link.Master.String()
	image.IsLinked = rep.replica.Connected()
	image.HadLink = image.IsLinked || link.DownSince != 0
	if link.DownSince != 0 {
		image.LinkDownFor = rep.Host.Now().Sub(time.UnixMilli(link.DownSince))
	}
}

// RestoreLinkAge tells a replica that starts from an image when it last had a link. A replica that never had one
// doesn't stand for election.
func (rep *Shell) RestoreLinkAge() {
	image := rep.Config.Image
	if image == nil || !image.HadLink {
		return
	}
	lost := repl.LinkLost{At: rep.NowMs}
	if rep.InCluster() { // sentinels compare the age with the master's downtime, which they count from 0 again
		lost.At -= image.LinkDownFor.Milliseconds()
	}
	rep.Step(lost)
}
