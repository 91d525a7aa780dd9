// Package slotsync decides how slots move atomically between masters, as in Valkey 9. It is a state machine without I/O.
//
//	m := slotsync.New(clusterMachine, node, rand)
//	m.Step(now, slotsync.Command{Args: []string{"migrateslots", "slotsrange", "0", "99", "node", id}})
//	m.Tick(now) // ten times a second
//	for _, out := range m.Drain() { … }
//
// The source connects to the target as a client. Both then send CLUSTER SYNCSLOTS with one of these words:
//
//	source                                        target
//	ESTABLISH, ACK                          →     hides the slots' keys, and so do its replicas
//	keys and writes as commands             →
//	SNAPSHOT-EOF                            →
//	                                        ←     REQUEST-PAUSE
//	pauses writes, PAUSED                   →
//	                                        ←     REQUEST-FAILOVER
//	FAILOVER-GRANTED                        →     takes the slots, and sends FINISH to its replicas
//	learns the owner from the bus, resumes
//
// Until the last step the source owns all data, so after any failure the target only has to delete its copy.
//
// The manual doesn't show this package's names, so it promises nothing.
package slotsync
