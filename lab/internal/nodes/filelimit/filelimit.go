// Package filelimit finds out whether this process may open the files that a cluster needs.
package filelimit

import (
	"redislab/lab/backend"
	"redislab/lab/say"
)

// filesPerNode is about how many files a lab keeps open for a node, apart from the cluster bus: listeners, logs, replication and clients.
const filesPerNode = 12

// Check refuses a cluster on real sockets for which this process may not open enough files. Every node connects to every other one,
// and each connection takes two sockets here: both ends, or both sides of a proxy.
func Check(specs []backend.NodeSpec, can backend.Capabilities, fileLimit func() (int64, bool)) error {
	var nodes int64
	for _, s := range specs {
		if s.Cluster && !s.Alone {
			nodes++
		}
	}
	need := nodes * (2*(nodes-1) + filesPerNode)
	if limit, known := fileLimit(); known && !can.OwnPorts && need > limit {
		return say.Errorf("a cluster of %d nodes on real sockets needs about %d open files, and the limit is %d: use fewer nodes, raise `ulimit -n`, "+
			"or use simulated time (--backend sim, inproc.Simulate), which needs no sockets",
			"%d 个节点的集群使用真实套接字时约需打开 %d 个文件，而上限是 %d：请减少节点、调高 `ulimit -n`，"+
				"或改用不需要套接字的模拟时间（--backend sim、inproc.Simulate）", nodes, need, limit)
	}
	return nil
}
