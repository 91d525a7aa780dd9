// Package pubsub tracks subscriptions to channels, patterns and shard channels. Subscribers are opaque values, so the publisher must deliver messages
// to them itself.
//
//	h := pubsub.New[*conn]()
//	h.Channels.Add("news", c)
//	for c := range h.Channels.Subscribers("news") { … }
package pubsub
