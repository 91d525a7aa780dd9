package collect

import (
	"bufio"
	"cmp"
	"context"
	"crypto/tls"
	"errors"
	"io"
	"net"
	"os"
	"regexp"
	"slices"
	"strings"
	"time"
	"unicode"

	"redislab/lab/say"
	"redislab/node/resp"
)

// maxReplyBytes bounds all replies of one node.
const maxReplyBytes = 32 << 20

// conn is a connection to one node. After its first error it does nothing, and all replies are zero.
type conn struct {
	addr       string  // that was dialed
	skipped    Missing // an announced host name that was dialed in vain before addr
	socket     net.Conn
	reader     *bufio.Reader
	err        error
	stopLimit  func() bool
	isRejected bool     // a password was sent, and none was accepted
	login      []string // the arguments of the AUTH that was accepted
	isPaced    bool     // its socket counts each write as one command
}

// connect tries a node's addresses in order. At its IP address, the certificate may still be for its host name.
func (o Options) connect(ctx context.Context, t target) (*conn, error) {
	var first error
	for _, addr := range t.dials {
		c, err := o.dial(ctx, addr, t.dials[0])
		if addr != t.dials[0] && errors.As(err, new(*tls.CertificateVerificationError)) {
			c, err = o.dial(ctx, addr, addr)
		}
		if err == nil && c.isLocal() && !t.mayBeLocal {
			c.close()
			return nil, say.Errorf("not asked: here, its name leads to a loopback address; collect on its own host",
				"未询问：它的名称在本机指向回环地址；请在它所在的主机上收集")
		}
		if err == nil {
			if first != nil {
				c.skipped = Missing{t.dials[0], o.explainError(ctx, first)}
			}
			return c, nil
		}
		if first == nil || errors.As(first, new(*net.DNSError)) { // that says nothing about the node
			first = err
		}
	}
	return nil, first
}

// dial connects to addr. With TLS, it expects the host of certifiedAddr in the certificate.
func (o Options) dial(ctx context.Context, addr, certifiedAddr string) (*conn, error) {
	dialing, cancel := context.WithTimeout(ctx, o.Timeout)
	defer cancel()
	socket, err := o.Dial(dialing, "tcp", addr)
	if err != nil {
		return nil, err
	}
	if o.TLS != nil {
		config := o.TLS.Clone()
		if config.ServerName == "" {
			config.ServerName, _, _ = net.SplitHostPort(certifiedAddr)
		}
		secure := tls.Client(socket, config)
		if err := secure.HandshakeContext(dialing); err != nil {
			_ = socket.Close() // the handshake's error says more
			return nil, err
		}
		socket = secure
	}
	c := &conn{addr: addr, socket: socket, reader: bufio.NewReader(io.LimitReader(socket, maxReplyBytes)), stopLimit: func() bool { return false }}
	c.limit(ctx, o.Timeout)
	return c, nil
}

// limit makes reads and writes fail after a time, or when ctx ends. It replaces the limit before it.
func (c *conn) limit(ctx context.Context, d time.Duration) {
	c.stopLimit()
	_ = c.socket.SetDeadline(time.Now().Add(d)) // it fails only on a closed connection, and then so does the next read
	c.stopLimit = context.AfterFunc(ctx, func() { _ = c.socket.SetDeadline(time.Unix(1, 0)) })
}

func (c *conn) close() {
	c.stopLimit()
	c.err = net.ErrClosed
	_ = c.socket.Close() // all replies have been read
}

// do sends commands in one pipeline, and returns a reply for each.
func (c *conn) do(commands ...[]string) (replies []resp.Value) {
	if c.isPaced && len(commands) > 1 {
		for _, words := range commands {
			replies = append(replies, c.do(words)...)
		}
		return replies
	}
	var request []byte
	for _, words := range commands {
		request = resp.AppendCommand(request, words...)
	}
	if c.err == nil {
		_, c.err = c.socket.Write(request)
	}
	for range commands {
		replies = append(replies, c.read())
	}
	return replies
}

func (c *conn) read() (v resp.Value) {
	if c.err == nil {
		v, c.err = resp.ReadValue(c.reader)
	}
	if c.isPaced { // its replies go to a screen
		v.Text = printable(v.Text)
		makeWords(v.Items)
	}
	return v
}

// makeWords removes line feeds and whatever could control a terminal from the strings in an array.
func makeWords(items []resp.Value) {
	for i := range items {
		items[i].Text = strings.ReplaceAll(printable(items[i].Text), "\n", " ")
		makeWords(items[i].Items)
	}
}

// logIn tries logins until one works. A failure isn't an error yet: sentinels often have no password although their servers do.
func (c *conn) logIn(logins []Login) {
	// A server without a password accepts any for the user "default", but counts a bare AUTH as an error. So that form
	// comes last. Redis before 6 and some managed services need it.
	var withUser, bare [][]string
	for _, l := range logins {
		if l.Password != "" {
			withUser = append(withUser, []string{cmp.Or(l.User, "default"), l.Password})
		}
		if l.Password != "" && l.User == "" {
			bare = append(bare, []string{l.Password})
		}
	}
	for _, args := range append(withUser, bare...) {
		c.isRejected = c.auth(args...).Err() != nil
		if !c.isRejected {
			return
		}
	}
}

func (c *conn) auth(args ...string) resp.Value {
	reply := c.do(append([]string{"AUTH"}, args...))[0]
	if refusalPattern.MatchString(reply.Text) { // the server may have closed the connection
		c.err = c.explainRefusal(reply)
	}
	if c.err == nil && reply.Err() == nil {
		c.login = args
	}
	return reply
}

// refusalPattern matches the errors of a server that serves nobody, as far as they can't repeat a password.
var refusalPattern = regexp.MustCompile(`^(BUSY (Redis|Valkey) is busy running a (script|module command)` +
	`(\. You can only call (SCRIPT|FUNCTION) KILL or SHUTDOWN NOSAVE)?|` +
	`LOADING (Redis|Valkey) is loading the dataset in memory|MASTERDOWN Link with MASTER is down|` +
	`DENIED|ERR max number of clients( \+ cluster connections)? reached)`)

// errorCode returns the first word of an error reply. The rest may repeat what was sent, such as a password.
func errorCode(reply resp.Value) string {
	code, _, _ := strings.Cut(reply.Text, " ")
	if code == "" || len(code) > 20 || strings.ContainsFunc(code, func(r rune) bool { return r < 'A' || r > 'Z' }) {
		return "ERR"
	}
	return code
}

// loginError is the error of a node that needs another password.
type loginError struct{ error }

func (e loginError) Unwrap() error { return e.error }

// NeedsLogin reports whether a node has refused to answer because the password is missing or wrong.
func NeedsLogin(err error) bool { return errors.As(err, new(loginError)) }

// explainRefusal says what to do about an error reply to INFO.
func (c *conn) explainRefusal(reply resp.Value) error {
	switch code := errorCode(reply); {
	case code == "DENIED":
		return say.Errorf("it is running in protected mode: collect on its own host", "它处于保护模式：请在它所在的主机上收集")
	case refusalPattern.MatchString(reply.Text):
		return say.Errorf("it answered: %s", "它回复：%s", refusalPattern.FindString(reply.Text))
	case c.isRejected && (code == "NOAUTH" || code == "NOPERM"):
		return loginError{say.Errorf("it rejected the user or the password; sentinels may have their own in %s, and a master in %sNAME",
			"用户名或密码被拒绝；哨兵的密码如果不同，请放在 %s 里，某个主节点的放在 %sNAME 里", SentinelPasswordVariable, MasterPasswordPrefix)}
	case code == "NOAUTH":
		return loginError{say.Errorf("it needs a password: set %s, or %s for sentinels",
			"它需要密码：请设置 %s，哨兵的密码用 %s", PasswordVariable, SentinelPasswordVariable)}
	case code == "NOPERM":
		return say.Errorf("this user may not run INFO: add +info to its ACL rules", "这个用户不能运行 INFO：请在它的 ACL 规则里加上 +info")
	default:
		return say.Errorf("it answered INFO with the error %s", "它对 INFO 回复了错误 %s", code)
	}
}

// explainError says what to do about a connection that failed.
func (o Options) explainError(ctx context.Context, err error) error {
	var certificate *tls.CertificateVerificationError
	var network *net.OpError
	isNetwork := errors.As(err, &network)
	hint := say.Textf("if it needs TLS, use rediss://", "如果它要求 TLS，请使用 rediss://")
	if o.TLS != nil {
		hint = say.Textf("check that this port has TLS, and whether it needs --cert and --key", "请确认这个端口启用了 TLS，以及是否需要 --cert 和 --key")
	}
	switch {
	case ctx.Err() != nil:
		return say.Errorf("interrupted", "已中断")
	case errors.As(err, &certificate):
		return say.Errorf("%s; name its authority with --cacert, or the name in its certificate with --sni", "%s；请用 --cacert 指定签发机构，或用 --sni 指定证书里的名称",
			strings.ReplaceAll(printable(certificate.Err.Error()), "\n", " "))
	case errors.Is(err, os.ErrDeadlineExceeded) || errors.Is(err, context.DeadlineExceeded):
		return say.Errorf("no answer within %v (timeout)", "%v 内没有回应", o.Timeout)
	case isNetwork && network.Op == "dial":
		return cannotConnect(network.Err)
	case errors.Is(err, resp.ErrProtocol) || errors.As(err, new(tls.RecordHeaderError)): // these quote what the other side sent
		return say.Errorf("its answer is not that of Redis; %s", "它的回应不是 Redis 的协议；%s", hint)
	case isNetwork || errors.Is(err, io.EOF) || errors.Is(err, io.ErrUnexpectedEOF):
		return say.Errorf("it closed the connection; %s", "它关闭了连接；%s", hint)
	}
	return err
}

func cannotConnect(err error) error {
	return say.Errorf("cannot connect: %w", "无法连接：%w", err)
}

// printable removes what could control a terminal, except line feeds.
func printable(text string) string {
	if !slices.ContainsFunc([]byte(text), func(b byte) bool { return b > '~' || b < ' ' && b != '\n' && b != '\r' }) { // the usual case, and much faster
		return strings.ReplaceAll(text, "\r", "")
	}
	return strings.Map(func(r rune) rune {
		if r != '\n' && (r < ' ' || r > '~' && !unicode.IsGraphic(r)) {
			return -1
		}
		return r
	}, text)
}
