package clients

import (
	"fmt"
	"strings"

	"redislab/node/engine/command"
	"redislab/node/internal/part/clients/tracking"
	"redislab/node/internal/part/core"
)

func (reg *Registry) CachingHandlers() map[string]command.Handler {
	return map[string]command.Handler{
		"client|tracking":     reg.clientTracking,
		"client|caching":      cmdClientCaching,
		"client|trackinginfo": clientTrackingInfo,
		"client|getredir":     func(ctx *command.Ctx) { ctx.Int(ctx.Client.(*Client).trackingRedirectID()) },
	}
}

// trackingRedirectID returns the ID of the client that gets this client's invalidations: 0 for the client itself, -1 without tracking.
func (c *Client) trackingRedirectID() int64 {
	if c.Tracking == nil {
		return -1
	}
	return int64(c.Tracking.redirectClientID)
}

func (reg *Registry) clientTracking(ctx *command.Ctx) {
	c := ctx.Client.(*Client)
	opts, problem := reg.parseTrackingOptions(ctx)
	if problem != "" {
		ctx.Error(problem)
		return
	}
	switch strings.ToLower(ctx.Arg(2)) {
	case "on":
		if problem := c.checkTrackingOptions(&opts); problem != "" {
			ctx.Error(problem)
			return
		}
		reg.tracking.track(c, opts)
	case "off":
		reg.tracking.untrack(c)
	default:
		ctx.Error(command.ErrSyntax)
		return
	}
	ctx.OK()
}

// parseTrackingOptions reads the options of CLIENT TRACKING, which must be valid for OFF too.
func (reg *Registry) parseTrackingOptions(ctx *command.Ctx) (opts trackingOptions, problem string) {
	for i := 3; i < len(ctx.Argv); i++ {
		more := i+1 < len(ctx.Argv)
		switch word := strings.ToLower(ctx.Arg(i)); {
		case word == "redirect" && more:
			i++
			if opts.redirectClientID != 0 {
				return opts, command.ErrTrackingRedirects
			}
			id, ok := core.IntArg(ctx, i)
			if !ok {
				return opts, command.ErrNotInteger
			}
			if reg.clients[uint64(id)] == nil {
				return opts, command.ErrTrackingNoClient
			}
			opts.redirectClientID = uint64(id)
		case word == "prefix" && more:
			i++
			opts.newPrefixes = append(opts.newPrefixes, ctx.Arg(i))
		case word == "bcast":
			opts.bcast = true
		case word == "optin":
			opts.optin = true
		case word == "optout":
			opts.optout = true
		case word == "noloop":
			opts.noloop = true
		default:
			return opts, command.ErrSyntax
		}
	}
	return opts, ""
}

// checkTrackingOptions returns an error if the options contradict each other or those that the client already has.
func (c *Client) checkTrackingOptions(opts *trackingOptions) string {
	has := c.Tracking
	switch {
	case !opts.bcast && len(opts.newPrefixes) > 0:
		return command.ErrTrackingPrefix
	case has != nil && has.bcast != opts.bcast:
		return command.ErrTrackingSwitchBcast
	case opts.bcast && (opts.optin || opts.optout):
		return command.ErrTrackingBcastOpt
	case opts.optin && opts.optout:
		return command.ErrTrackingBothOpt
	case has != nil && (opts.optin && has.optout || opts.optout && has.optin):
		return command.ErrTrackingSwitchOpt
	}
	first, second := tracking.FirstOverlap(opts.newPrefixes)
	for i, prefix := range opts.newPrefixes {
		if has != nil {
			if own, found := has.prefixes.Overlapping(prefix); found {
				return fmt.Sprintf(command.ErrTrackingOverlapsF, prefix, own)
			}
		}
		if i == first { // for a prefix after the first, Redis 7.0 replies OK as well and adds them all
			return fmt.Sprintf(command.ErrTrackingOverlapF, prefix, opts.newPrefixes[second])
		}
	}
	return ""
}

func cmdClientCaching(ctx *command.Ctx) {
	k := ctx.Client.(*Client).Tracking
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
		k.cachingOverride = true
		ctx.OK()
	default:
		ctx.Error(command.ErrSyntax)
	}
}

func clientTrackingInfo(ctx *command.Ctx) {
	c := ctx.Client.(*Client)
	flags, prefixes := []string{"off"}, &tracking.PrefixSet{}
	if k := c.Tracking; k != nil {
		flags, prefixes = k.flagNames(), &k.prefixes
	}
	ctx.Map(3)
	ctx.BulkString("flags")
	ctx.StringSet(flags)
	ctx.IntField("redirect", c.trackingRedirectID())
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
		{k.optin, "optin"}, {k.optin && k.cachingOverride, "caching-yes"},
		{k.optout, "optout"}, {k.optout && k.cachingOverride, "caching-no"},
		{k.noloop, "noloop"},
		{k.redirectBroken, "broken_redirect"},
	} {
		if f.on {
			words = append(words, f.word)
		}
	}
	return words
}
