package clients

import (
	"cmp"
	"fmt"
	"net"
	"slices"
	"strings"

	"redislab/node/engine/command"
	"redislab/node/internal/part/core"
	"redislab/node/redis/version"
)

// moreFiltersSince is the release whose CLIENT LIST takes the filters of CLIENT KILL, and in which both have more of them and their negations.
const moreFiltersSince = version.Valkey90

// clientCondition reports whether a client passes one filter.
type clientCondition func(*Client) bool

// clientFilter holds the conditions of CLIENT KILL or CLIENT LIST by their words. A word that is given twice counts once.
type clientFilter map[string]clientCondition

// matchingClients returns the clients that pass the filters after the subcommand, or an error reply. skipMe is the default of SKIPME.
func (reg *Registry) matchingClients(ctx *command.Ctx, skipMe bool) (list []*Client, problem string) {
	f, ids, more := clientFilter{}, map[string][]uint64{}, ctx.Speaks.Behaves(moreFiltersSince)
	if skipMe {
		f["skipme"] = func(c *Client) bool { return c != ctx.Client }
	}
	for i := 2; i < len(ctx.Argv); i += 2 {
		word := strings.ToLower(ctx.Arg(i))
		name, negated := strings.CutPrefix(word, "not-")
		var passes clientCondition
		switch {
		case more && name == "id":
			for id, ok := idAt(ctx, i+1); ok; id, ok = idAt(ctx, i+1) {
				if id < 1 {
					return nil, command.ErrClientIDZero
				}
				ids[word], i = append(ids[word], uint64(id)), i+1
			}
			passes, i = func(c *Client) bool { return slices.Contains(ids[word], c.ID) }, i-1
		case i+1 >= len(ctx.Argv), negated && (!more || name == "skipme" || name == "maxage" || name == "idle"):
			return nil, command.ErrSyntax
		default:
			if passes, problem = reg.parseCondition(ctx, name, i+1); problem != "" {
				return nil, problem
			}
		}
		f[word] = func(c *Client) bool { return passes(c) != negated }
	}
	return slices.DeleteFunc(reg.clients.sortedByID(), f.rejects), ""
}

func (f clientFilter) rejects(c *Client) bool {
	for _, passes := range f {
		if !passes(c) {
			return true
		}
	}
	return false
}

func idAt(ctx *command.Ctx, i int) (int64, bool) {
	if i >= len(ctx.Argv) {
		return 0, false
	}
	return core.IntArg(ctx, i)
}

// errorUnless returns "" if ok, and otherwise the formatted error reply.
func errorUnless(ok bool, format string, args ...any) string {
	if ok {
		return ""
	}
	return fmt.Sprintf(format, args...)
}

// parseCondition parses the filter whose value is argument i. The condition is valid only if there is no problem.
func (reg *Registry) parseCondition(ctx *command.Ctx, name string, i int) (passes clientCondition, problem string) {
	value := ctx.Arg(i)
	number, isNumber := core.IntArg(ctx, i)
	switch {
	case name == "id":
		return func(c *Client) bool { return c.ID == uint64(number) }, errorUnless(isNumber && number > 0, command.ErrClientIDZero)
	case name == "maxage" && ctx.Speaks.Offers(version.Redis74|version.Valkey80):
		problem = cmp.Or(errorUnless(isNumber, command.ErrMaxAge), errorUnless(number > 0, command.ErrMaxAgeZero))
		return func(c *Client) bool { return (reg.NowMs-c.createdAt)/1000 >= number }, problem
	case name == "addr":
		return func(c *Client) bool { return c.Addr == value }, ""
	case name == "laddr":
		return func(c *Client) bool { return c.laddr == value }, ""
	case name == "user":
		user := reg.acl.users.Find(value)
		return func(c *Client) bool { return c.User == user }, errorUnless(user != nil, command.ErrNoUserF, value)
	case name == "type":
		kind, ok := parseClientType(ctx.Speaks, value)
		return func(c *Client) bool { return c.ClientTypeName() == kind }, errorUnless(ok, command.ErrClientTypeF, value)
	case name == "skipme":
		skip := strings.EqualFold(value, "yes")
		return func(c *Client) bool { return !skip || c != ctx.Client }, errorUnless(skip || strings.EqualFold(value, "no"), command.ErrSyntax)
	case ctx.Speaks.Behaves(moreFiltersSince):
		return reg.parseValkeyCondition(ctx, name, i)
	}
	return nil, command.ErrSyntax
}

// parseValkeyCondition is parseCondition for the filters that came with moreFiltersSince.
func (reg *Registry) parseValkeyCondition(ctx *command.Ctx, name string, i int) (passes clientCondition, problem string) {
	value, word := ctx.Arg(i), strings.ToUpper(ctx.Arg(i-1))
	number, isNumber := core.IntArg(ctx, i)
	where := "provided"
	if !strings.EqualFold(word, name) {
		where = word
	}
	switch name {
	case "name":
		return func(c *Client) bool { return c.Name != "" && c.Name == value }, ""
	case "lib-name":
		return func(c *Client) bool { return c.libName != "" && c.libName == value }, ""
	case "lib-ver":
		return func(c *Client) bool { return c.libVer != "" && c.libVer == value }, ""
	case "ip":
		return func(c *Client) bool {
			ip, port, err := net.SplitHostPort(c.Addr)
			return err == nil && ip == value && port != "0"
		}, ""
	case "idle":
		problem = cmp.Or(errorUnless(isNumber, "ERR idle is not an integer or out of range"), errorUnless(number > 0, "ERR idle should be greater than 0"))
		return func(c *Client) bool { return (reg.NowMs-c.LastActiveAt)/1000 >= number }, problem
	case "db":
		last := int64(reg.Keys.Databases() - 1)
		problem = cmp.Or(errorUnless(isNumber && number == int64(int32(number)), "ERR %s is not an integer or out of range", word),
			errorUnless(number >= 0 && number <= last, "ERR %s number should be between 0 and %d", word, last))
		return func(c *Client) bool { return int64(c.DB.ID) == number }, problem
	case "flags":
		problem = errorUnless(hasOnly(value, "OSMPxbtRBdcuAUreTIiEN"), "ERR Unknown flags found in the %s filter: %s", where, value)
		return func(c *Client) bool { return hasOnly(value, strings.Replace(c.flagLetters(), "O", "OS", 1)) }, problem
	case "capa":
		problem = errorUnless(hasOnly(value, "r"), "ERR Unknown capa found in the %s filter: %s", where, value)
		return func(c *Client) bool { return value == "" || c.HasFlag(FlagCapaRedirect) }, problem
	}
	return nil, command.ErrSyntax
}

func hasOnly(text, letters string) bool { return strings.Trim(text, letters) == "" }
