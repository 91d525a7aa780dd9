// Package collect asks a live Redis deployment for its state, and writes the replies in a form that package evidence reads.
//
//	o, err := collect.ParseURL("redis://10.0.0.5:26379", password)
//	o.Interval = collect.DefaultInterval
//	result, err := collect.Run(ctx, o)
//	err = result.Write("prod")
//
// It sends only commands that read. It dials the first node, and the addresses that nodes give for their masters, replicas, sentinels and
// cluster members.
//
// The manual is lab/COLLECT.md. The following sections have the details that it leaves out.
//
// # Addresses and passwords
//
//   - It dials a cluster node by its announced host name, and by its IP address if that fails.
//   - It doesn't dial a loopback address that it learns from another host.
//   - It sends no password to a loopback address that it learns through a port-forward.
//   - It reads no password from a node.
//   - If the sentinels' masters have different passwords, redislab collect reads each from a variable of its own. For a master
//     named shop-eu, that is REDISLAB_MASTER_AUTH_SHOP_EU.
//
// # Files
//
// The folder has one file for each node that answered. The other nodes are listed in missing.txt, or in
// unreached-missing.txt if the first node didn't answer.
//
// If the wait for the second sample is interrupted, or a node fails during it, the first sample is kept. Each file ends with the
// line "# end". If that line is missing, explain and whatif report the file as cut off, and don't pass.
package collect
