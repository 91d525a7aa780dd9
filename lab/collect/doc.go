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
// The manual is lab/docs/COLLECT.md. It says which addresses are dialled, where passwords go, and what the files are.
//
// The manual doesn't show this package's names, so it promises nothing.
package collect
