package wire

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"io"
	"net"
	"strconv"
	"strings"
	"time"

	"redislab/lab/say"
	"redislab/node/resp"
)

// PSyncReply is a master's answer to PSYNC.
type PSyncReply struct {
	Line   string // the whole line, with its first byte
	Full   bool
	ID     string // from FULLRESYNC, or from CONTINUE if it has one
	Offset int64  // from FULLRESYNC
	Err    error  // the master's error reply
}

// Introduce sends what a replica sends before PSYNC.
func (c *Conn) Introduce(port int) error {
	steps := [][]string{
		{"PING"},
		{"REPLCONF", "listening-port", strconv.Itoa(port)},
		{"REPLCONF", "capa", "eof", "capa", "psync2"},
	}
	for _, s := range steps {
		v, err := c.Do(s...)
		if err == nil {
			err = v.Err()
		}
		if err != nil {
			return fmt.Errorf("%s: %w", s[0], err)
		}
	}
	return nil
}

// PSync asks for a resynchronisation from the byte at offset; ("?", -1) asks for a full one.
func (c *Conn) PSync(id string, offset int64) (PSyncReply, error) {
	if err := c.Send("PSYNC", id, strconv.FormatInt(offset, 10)); err != nil {
		return PSyncReply{}, err
	}
	line, err := c.lineAfterKeepalives()
	if err != nil {
		return PSyncReply{}, fmt.Errorf("PSYNC reply: %w", err)
	}
	rep := PSyncReply{Line: line}
	f := strings.Fields(line)
	switch {
	case line[0] == '-':
		rep.Err = resp.Error(line[1:])
	case f[0] == "+FULLRESYNC" && len(f) == 3:
		rep.Full, rep.ID = true, f[1]
		rep.Offset, err = strconv.ParseInt(f[2], 10, 64)
	case f[0] == "+CONTINUE" && len(f) <= 2:
		if len(f) == 2 {
			rep.ID = f[1]
		}
	default:
		err = say.Errorf("PSYNC reply: unexpected line %q", "PSYNC 的响应：意外的一行 %q", line)
	}
	return rep, err
}

// lineAfterKeepalives skips the bare newlines that a master sends while it
// prepares a snapshot.
func (c *Conn) lineAfterKeepalives() (string, error) {
	for {
		line, err := c.readLine()
		if err != nil || line != "" {
			return line, err
		}
	}
}

// Snapshot is an RDB payload as it was received.
type Snapshot struct {
	Data     []byte
	Diskless bool // sent with an end mark instead of a length
}

// ReadSnapshot reads the RDB that follows +FULLRESYNC.
func (c *Conn) ReadSnapshot() (Snapshot, error) {
	line, err := c.lineAfterKeepalives()
	if err != nil {
		return Snapshot{}, fmt.Errorf("snapshot: %w", err)
	}
	if line[0] != '$' {
		return Snapshot{}, say.Errorf("snapshot: unexpected line %q", "快照：意外的一行 %q", line)
	}
	if mark, ok := strings.CutPrefix(line, "$EOF:"); ok {
		data, err := c.readUntil([]byte(mark))
		return Snapshot{Data: data, Diskless: true}, err
	}
	n, err := strconv.Atoi(line[1:])
	if err != nil {
		return Snapshot{}, fmt.Errorf("snapshot: length %q", line)
	}
	data := make([]byte, n)
	if _, err := io.ReadFull(c.br, data); err != nil {
		return Snapshot{}, fmt.Errorf("snapshot: %w", err)
	}
	return Snapshot{Data: data}, nil
}

func (c *Conn) readUntil(mark []byte) ([]byte, error) {
	var data []byte
	for !bytes.HasSuffix(data, mark) {
		b, err := c.br.ReadByte()
		if err != nil {
			return data, fmt.Errorf("snapshot: %w", err)
		}
		data = append(data, b)
	}
	return data[:len(data)-len(mark)], nil
}

// ReadCommand reads the next command of the replication stream and returns it with its size on the
// wire.
func (c *Conn) ReadCommand() (args []string, size int64, err error) {
	for {
		b, err := c.br.Peek(1)
		if err != nil {
			return nil, 0, say.Errorf("command stream: %w", "命令流：%w", err)
		}
		if b[0] != '\n' {
			break
		}
		_, _ = c.br.Discard(1)
	}
	from := c.Consumed()
	v, err := c.Read()
	if err != nil {
		return nil, 0, say.Errorf("command stream: %w", "命令流：%w", err)
	}
	return v.Strings(), c.Consumed() - from, nil
}

// Ack tells the master how far this replica has got.
func (c *Conn) Ack(offset int64) error {
	return c.Send("REPLCONF", "ACK", strconv.FormatInt(offset, 10))
}

// ackInterval is how often AwaitStream repeats its acknowledgement. A master that is still busy with
// the end of the snapshot ignores it.
const ackInterval = 100 * time.Millisecond

// AwaitStream acknowledges the snapshot again and again until the command stream begins. A diskless
// master sends nothing before it gets an acknowledgement.
func (c *Conn) AwaitStream(offset int64) error {
	whole := c.ctx
	defer func() { c.ctx = whole }()
	for end := c.deadline(); ; {
		if err := c.Ack(offset); err != nil {
			return err
		}
		ctx, cancel := context.WithTimeout(whole, ackInterval)
		c.ctx = ctx
		_, err := c.br.Peek(1)
		cancel()
		c.ctx = whole
		var late net.Error
		if err == nil || !errors.As(err, &late) || !late.Timeout() || !time.Now().Before(end) {
			if err != nil {
				err = say.Errorf("command stream: %w", "命令流：%w", err)
			}
			return err
		}
	}
}
