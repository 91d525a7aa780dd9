package command

func pubsubDocs() map[string]commandDoc {
	return map[string]commandDoc{
		"psubscribe":   {summary: "Subscribes the connection to all channels whose names match a pattern.", complexityNote: "for N patterns that the connection has."},
		"publish":      {summary: "Sends a message to all subscribers of a channel and returns how many this node has.", complexityNote: "for N subscribers and M patterns on the node."},
		"pubsub":       {summary: "Shows which channels have subscribers.", complexityNote: dependsOnSubcommand},
		"punsubscribe": {summary: "Ends subscriptions to patterns: the given ones, or every one.", complexityNote: "for N patterns that the connection has and M on the node."},
		"spublish":     {summary: "Sends a message to the subscribers of a shard channel, which only one shard serves.", complexityNote: "for N subscribers."},
		"ssubscribe":   {summary: "Subscribes the connection to shard channels.", complexityNote: "for N channels."},
		"subscribe":    {summary: "Subscribes the connection to channels: it gets what is published there.", complexityNote: "for N channels."},
		"sunsubscribe": {summary: "Ends subscriptions to shard channels: the given ones, or every one.", complexityNote: "for N subscribers of the channels."},
		"unsubscribe":  {summary: "Ends subscriptions to channels: the given ones, or every one.", complexityNote: "for N subscribers of the channels."},

		"pubsub|channels":      {summary: "Lists the channels with subscribers, all or those that match a pattern.", complexityNote: "for N channels with subscribers."},
		"pubsub|numpat":        {summary: "Counts the different patterns that clients have subscribed to."},
		"pubsub|numsub":        {summary: "Counts the subscribers of each given channel; patterns do not count.", complexityNote: "for N channels given."},
		"pubsub|shardchannels": {summary: "Lists the shard channels with subscribers, all or those that match a pattern.", complexityNote: "for N channels with subscribers."},
		"pubsub|shardnumsub":   {summary: "Counts the subscribers of each given shard channel.", complexityNote: "for N channels given."},
	}
}
