package main

import (
	"fmt"
	"testing"
)

func TestAgreeOnSlots(t *testing.T) {
	const (
		first  = "a 127.0.0.1:7001@17001 myself,master - 0 0 1 connected "
		second = "b 127.0.0.1:7002@17002 master - 0 5 2 connected "
		moved  = first + "1000-16383\n" + second + "0-999\n"
	)
	for other, want := range map[string]bool{
		second + "0-999\n" + first + "1000-16383\n":            true,
		first + "999-16383\n" + second + "0-998\n":             false,
		first + "0-16383\n" + second + "\n":                    false,
		first + "1000-16383 [1000->-b]\n" + second + "0-999\n": false,
	} {
		var links []*serverConn
		for _, reply := range []string{moved, other} {
			addr, _ := fakeServer(t, fmt.Sprintf("$%d\r\n%s\r\n", len(reply), reply))
			links = append(links, fakeLink(t, addr))
		}
		if got, err := agreeOnSlots(links); got != want || err != nil {
			t.Errorf("with a node that says\n%sagreeOnSlots = %t, %v; want %t", other, got, err, want)
		}
	}
}
