package adminconn

import (
	"context"
	"net"
	"slices"
	"strings"

	"redislab/lab/backend/netfault"
	"redislab/lab/base/lists"
	"redislab/lab/view"
	"redislab/node/resp"
)

// Login is what AUTH takes. User is "" for the default user.
type Login struct{ User, Password string }

func (l Login) command() []string {
	if l.User == "" {
		return []string{"AUTH", l.Password}
	}
	return []string{"AUTH", l.User, l.Password}
}

// LoginsIn returns the logins that a Redis command, a line of a configuration or a server's command line sets or uses.
func LoginsIn(words []string) (logins []Login) {
	is := func(i int, word string) bool { return i < len(words) && strings.EqualFold(words[i], word) }
	switch {
	case is(0, "auth") && len(words) == 2:
		return []Login{{Password: words[1]}}
	case is(0, "auth") && len(words) == 3:
		return []Login{{User: words[1], Password: words[2]}}
	case is(0, "user") && len(words) > 1:
		return loginsOfUser(words[1], words[2:])
	case is(0, "acl") && is(1, "setuser") && len(words) > 2:
		return loginsOfUser(words[2], words[3:])
	}
	setsOptions := is(0, "requirepass") || is(0, "config") && is(1, "set")
	for i := 1; i < len(words); i++ {
		if words[i] != "" && (setsOptions && is(i-1, "requirepass") || is(i-1, "--requirepass")) {
			logins = append(logins, Login{Password: words[i]})
		}
	}
	return logins
}

func loginsOfUser(user string, rules []string) (logins []Login) {
	for _, rule := range rules {
		if password, ok := strings.CutPrefix(rule, ">"); ok {
			logins = append(logins, Login{User: user, Password: password})
		}
	}
	return logins
}

// maxLogins limits the logins that are tried in a row. Each wrong one shows in the node's ACL LOG.
const maxLogins = 8

// otherLogins is what a connection falls back on when its login no longer works.
type otherLogins struct {
	list   func() []Login // nil if the connection keeps its login
	failed []Login        // the last list, if none of it has worked
}

// FollowLogins makes the connection try the listed logins, in their order, when the node answers NOAUTH or NOPERM. It
// then sends the pipeline again, so use it only for commands that read. A list that has failed isn't tried again until
// it changes. FollowLogins returns a.
func (a *Conn) FollowLogins(list func() []Login) *Conn {
	a.others.list = list
	return a
}

func isDenied(reply resp.Value) bool {
	refusal := view.RefusalOf(reply.Text)
	return reply.Err() != nil && (refusal == view.RefusedLogin || refusal == view.RefusedPermission)
}

// retryWithOtherLogins returns the replies for the first login that may run the commands, or else denied.
func (a *Conn) retryWithOtherLogins(
	ctx context.Context, commands [][]string, denied []resp.Value,
) ([]resp.Value, error) {
	list := a.others.list()
	if slices.Equal(list, a.others.failed) {
		return denied, nil
	}
	tried, hasChangedUser := map[Login]bool{}, false
	for _, login := range list {
		if tried[login] || len(tried) == maxLogins {
			continue
		}
		tried[login] = true
		replies, err := a.send(ctx, append([][]string{login.command()}, commands...))
		if err != nil {
			return nil, err
		}
		if !slices.ContainsFunc(replies[1:], isDenied) {
			a.login, a.others.failed = login, nil
			return replies[1:], nil
		}
		hasChangedUser = hasChangedUser || replies[0].Err() == nil
	}
	a.others.failed = list
	if hasChangedUser {
		a.disconnect() // the next connection has the old login, whose permissions may come back
	}
	return denied, nil
}

// OrLogInWith makes the connection try the listed logins if the node refuses its own. That happens before it sends any
// command, so no command runs twice. OrLogInWith returns a.
func (a *Conn) OrLogInWith(list func() []Login) *Conn {
	a.laterLogins = list
	return a
}

func needsLogin(reply resp.Value) bool {
	return reply.Err() != nil && view.RefusalOf(reply.Text) == view.RefusedLogin
}

// logInAgain tries the default user's passwords first, since another user may lack permissions. If no login works,
// the node's replies will say so.
func (a *Conn) logInAgain(ctx context.Context, c net.Conn) error {
	var defaults, others []Login
	for _, login := range a.laterLogins() {
		switch {
		case login == a.login:
		case login.User == "" || login.User == "default":
			defaults = lists.AppendNew(defaults, Login{Password: login.Password})
		default:
			others = lists.AppendNew(others, login)
		}
	}
	logins := slices.Concat(defaults, others)
	for _, login := range logins[:min(len(logins), maxLogins)] {
		replies, err := a.roundTrip(ctx, c, [][]string{login.command(), {"CLIENT", "SETNAME", netfault.LabEnd}})
		if err != nil {
			return err
		}
		if replies[0].Err() == nil {
			a.login = login
			return nil
		}
	}
	return nil
}

// WorkingLogin connects, and returns the login that the node has accepted. It is empty if the node needs none. If the
// node doesn't answer, or accepts no login, it is the connection's own.
func (a *Conn) WorkingLogin(ctx context.Context) Login {
	if _, err := a.send(ctx, nil); err == nil && a.hasNoPassword {
		return Login{}
	}
	return a.login
}
