package node

import (
	"fmt"
	"strings"

	"redislab/node/command"
	"redislab/node/tracking"
)

func (n *Node) cachingHandlers() map[string]command.Handler {
	return map[string]command.Handler{
		"client|tracking":     n.clientTracking,
		"client|caching":      clientCaching,
		"client|trackinginfo": clientTrackingInfo,
		"client|getredir":     func(ctx *command.Ctx) { ctx.Int(ctx.Client.(*client).trackingRedirectID()) },
	}
}

// trackingRedirectID returns the ID of the client that gets this client's invalidations: 0 for the client itself, -1 without tracking.
func (c *client) trackingRedirectID() int64 {
	if c.tracking == nil {
		return -1
	}
	return int64(c.tracking.redirect)
}

func (n *Node) clientTracking(ctx *command.Ctx) {
	c := ctx.Client.(*client)
	wish, problem := n.parseTracking(ctx)
	if problem != "" {
		ctx.Error(problem)
		return
	}
	switch strings.ToLower(ctx.Arg(2)) {
	case "on":
		if problem := c.checkTrackingOptions(&wish); problem != "" {
			ctx.Error(problem)
			return
		}
		n.tracking.track(c, wish)
	case "off":
		n.tracking.untrack(c)
	default:
		ctx.Error(command.ErrSyntax)
		return
	}
	ctx.OK()
}

// parseTracking reads the options of CLIENT TRACKING, which must be valid for OFF too.
func (n *Node) parseTracking(ctx *command.Ctx) (wish trackingOptions, problem string) {
	for i := 3; i < len(ctx.Argv); i++ {
		more := i+1 < len(ctx.Argv)
		switch word := strings.ToLower(ctx.Arg(i)); {
		case word == "redirect" && more:
			i++
			if wish.redirect != 0 {
				return wish, command.ErrTrackingRedirects
			}
			id, ok := intArg(ctx, i)
			if !ok {
				return wish, command.ErrNotInteger
			}
			if n.clients[uint64(id)] == nil {
				return wish, command.ErrTrackingNoClient
			}
			wish.redirect = uint64(id)
		case word == "prefix" && more:
			i++
			wish.newPrefixes = append(wish.newPrefixes, ctx.Arg(i))
		case word == "bcast":
			wish.bcast = true
		case word == "optin":
			wish.optin = true
		case word == "optout":
			wish.optout = true
		case word == "noloop":
			wish.noloop = true
		default:
			return wish, command.ErrSyntax
		}
	}
	return wish, ""
}

// checkTrackingOptions returns an error if the options contradict each other or those that the client already has.
func (c *client) checkTrackingOptions(wish *trackingOptions) string {
	has := c.tracking
	switch {
	case !wish.bcast && len(wish.newPrefixes) > 0:
		return command.ErrTrackingPrefix
	case has != nil && has.bcast != wish.bcast:
		return command.ErrTrackingSwitchBcast
	case wish.bcast && (wish.optin || wish.optout):
		return command.ErrTrackingBcastOpt
	case wish.optin && wish.optout:
		return command.ErrTrackingBothOpt
	case has != nil && (wish.optin && has.optout || wish.optout && has.optin):
		return command.ErrTrackingSwitchOpt
	}
	first, second := tracking.FirstOverlap(wish.newPrefixes)
	for i, prefix := range wish.newPrefixes {
		if has != nil {
			if own, found := has.prefixes.Overlapping(prefix); found {
				return fmt.Sprintf(command.ErrTrackingOverlapsF, prefix, own)
			}
		}
		if i == first { // for a prefix after the first, Redis 7.0 replies OK as well and adds them all
			return fmt.Sprintf(command.ErrTrackingOverlapF, prefix, wish.newPrefixes[second])
		}
	}
	return ""
}

func clientCaching(ctx *command.Ctx) {
	k := ctx.Client.(*client).tracking
	if k == nil {
		ctx.Error(command.ErrCachingMode)
		return
	}
	switch word := strings.ToLower(ctx.Arg(2)); {
	case word == "yes" && !k.optin:
		ctx.Error(command.ErrCachingYes)
	case word == "no" && !k.optout:
		ctx.Error(command.ErrCachingNo)
	case word == "yes", word == "no":
		k.overrideNext = true
		ctx.OK()
	default:
		ctx.Error(command.ErrSyntax)
	}
}

func clientTrackingInfo(ctx *command.Ctx) {
	c := ctx.Client.(*client)
	flags, prefixes := []string{"off"}, &tracking.Names{}
	if k := c.tracking; k != nil {
		flags, prefixes = k.flagNames(), &k.prefixes
	}
	ctx.Map(3)
	ctx.BulkString("flags")
	ctx.Set(len(flags))
	for _, word := range flags {
		ctx.BulkString(word)
	}
	ctx.BulkString("redirect")
	ctx.Int(c.trackingRedirectID())
	ctx.BulkString("prefixes")
	ctx.Array(prefixes.Len())
	for prefix := range prefixes.All() {
		ctx.BulkString(prefix)
	}
}

// flagNames returns the flags for CLIENT TRACKINGINFO.
func (k *trackingOptions) flagNames() []string {
	words := []string{"on"}
	for _, f := range []struct {
		on   bool
		word string
	}{
		{k.bcast, "bcast"},
		{k.optin, "optin"}, {k.optin && k.overrideNext, "caching-yes"},
		{k.optout, "optout"}, {k.optout && k.overrideNext, "caching-no"},
		{k.noloop, "noloop"},
		{k.redirectBroken, "broken_redirect"},
	} {
		if f.on {
			words = append(words, f.word)
		}
	}
	return words
}
