package option

import "time"

// Image is what a running node has in memory, apart from its clients, its statistics and the work under way.
type Image struct {
	Config    string // the directives in force and a sentinel's state, as a configuration file
	Users     string // as an ACL file
	NodesConf string // "" outside of a cluster

	// Data is an RDB file. It is empty for a sentinel, and for a node that was loading: that node loads its files again.
	Data         []byte
	UsedMemory   int64 // bytes that the keys took
	Changes      int64 // since the last save
	AOFIsCurrent bool  // the append-only file in the node's folder had every write

	Offset      int64         // in the replication stream
	Master      string        // host:port; "" unless the node is a replica
	IsLinked    bool          // the link to the master was up
	HadLink     bool          // it was up then, or earlier
	LinkDownFor time.Duration // since it last was
}
