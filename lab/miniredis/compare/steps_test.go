package compare

import (
	"bufio"
	"fmt"
	"net"
	"reflect"
	"strconv"
	"strings"
	"testing"
	"time"

	"redislab/node/resp"
)

// player plays the lines of steps.txt on a *Miniredis of either package.
type player struct {
	t       *testing.T
	server  reflect.Value
	conn    net.Conn
	replies *bufio.Reader
}

// play returns the result of a line as text.
func (p *player) play(line string) string {
	words, _ := resp.SplitArgs(line)
	method := p.server.MethodByName(words[0])
	if !method.IsValid() || words[0] == "HTTL" && len(words) > 3 {
		return p.send(words)
	}
	if words[0] == "Close" {
		p.conn = nil
	}
	var results []string
	for _, r := range method.Call(arguments(method.Type(), words[1:])) {
		results = append(results, fmt.Sprintf("%#v", r.Interface()))
	}
	return strings.Join(results, ", ")
}

func (p *player) send(words []string) string {
	if p.conn == nil {
		conn, err := net.Dial("tcp", p.server.MethodByName("Addr").Call(nil)[0].String())
		if err != nil {
			p.t.Fatal(err)
		}
		p.t.Cleanup(func() { conn.Close() })
		p.conn, p.replies = conn, bufio.NewReader(conn)
	}
	_ = p.conn.SetDeadline(time.Now().Add(time.Minute))
	if _, err := p.conn.Write(resp.AppendCommand(nil, words...)); err != nil {
		p.t.Fatal(err)
	}
	reply, err := resp.ReadValue(p.replies)
	if err != nil {
		p.t.Fatalf("%q: %v", words, err)
	}
	return strings.Join(strings.Fields(reply.String()), " ")
}

// arguments converts words to the types that a method takes.
func arguments(method reflect.Type, words []string) (args []reflect.Value) {
	for i, word := range words {
		var arg any = word
		switch reflect.Zero(method.In(min(i, method.NumIn()-1))).Interface().(type) {
		case int:
			arg, _ = strconv.Atoi(word)
		case float64:
			arg, _ = strconv.ParseFloat(word, 64)
		case bool:
			arg = word == "true"
		case time.Duration:
			arg, _ = time.ParseDuration(word)
		case time.Time:
			arg, _ = time.Parse(time.RFC3339, word)
		case []string:
			if !method.IsVariadic() {
				return append(args, reflect.ValueOf(words[i:]))
			}
		}
		args = append(args, reflect.ValueOf(arg))
	}
	return args
}
