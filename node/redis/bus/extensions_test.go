package bus

import (
	"errors"
	"reflect"
	"strings"
	"testing"

	"redislab/node/redis/slot"
)

// The extensions as real Valkey 8.0.1 has sent them. Redis 7.2.6 and 7.4.1 send the same.
func TestExtensionsOfARealServer(t *testing.T) {
	gone, shard, host := strings.Repeat("d", idLen), "a1b2b7a520ac054306fa2f33a6b325c59bad0d3f", "h"
	real := "\x00\x00\x00\x10\x00\x00\x00\x00h\x00\x00\x00\x00\x00\x00\x00" + "\x00\x00\x00\x10\x00\x01\x00\x00me\x00\x00\x00\x00\x00\x00" +
		"\x00\x00\x008\x00\x02\x00\x00" + gone + "\x00\x00\x00\x00\x00\x00\x00<" + "\x00\x00\x000\x00\x03\x00\x00" + shard
	p := &Packet{Type: Pong, Slots: new(slot.Set), Hostname: &host, Extensions: Extensions{Name: "me", Forgotten: []Forgotten{{gone, 60}}, Shard: shard}}
	wire := Append(nil, p)
	if got := string(wire[headerLen:]); got != real || wire[extensionCountOffset+1] != 4 || wire[messageFlagsOffset] != ExtData {
		t.Errorf("%d extensions: got %q, want 4 extensions: %q", wire[extensionCountOffset+1], got, real)
	}
	p.ClientIPv4, p.ClientIPv6 = "10.0.0.1", "::1"
	if got := roundTrip(t, p); !reflect.DeepEqual(got.Extensions, p.Extensions) {
		t.Errorf("read as %+v, want %+v", got.Extensions, p.Extensions)
	}
	wire[headerLen+5], wire[headerLen+16+5] = 99, forgottenNodeExt // the second is too short for that
	if got, _, _ := Parse(wire); !reflect.DeepEqual(got.Unknown, []uint16{99}) || len(got.Forgotten) != 1 || got.Shard != shard {
		t.Errorf("read as %+v, want unknown extension 99, one forgotten node and the shard", got.Extensions)
	}
}

// Redis 8.8 has sent its secret like this. Valkey's address for clients has the same number.
func TestExtensionsOfTheNewestServers(t *testing.T) {
	const secret = "149f4e2e4d33b63b3ab263c89e15b3ee115fae72"
	p := &Packet{Type: Ping, Slots: new(slot.Set), Extensions: Extensions{Secret: secret}}
	if got, want := string(Append(nil, p)[headerLen:]), "\x00\x00\x000\x00\x04\x00\x00"+secret; got != want {
		t.Errorf("got %q, want %q", got, want)
	}
	p.ClientIPv4, p.ClientPort, p.ClientTLSPort, p.Zone = "10.0.0.1", 7000, 7001, "east"
	if got := roundTrip(t, p); !reflect.DeepEqual(got.Extensions, p.Extensions) {
		t.Errorf("read as %+v, want %+v", got.Extensions, p.Extensions)
	}
}

// roundTrip writes a packet and reads it. No beginning of it may be an error, and its sections must add up.
func roundTrip(t *testing.T, p *Packet) *Packet {
	t.Helper()
	wire := Append(nil, p)
	for end := range wire {
		if _, used, err := Parse(wire[:end]); used != 0 || err != nil {
			t.Fatalf("the first %d bytes: %d used, %v; want 0", end, used, err)
		}
	}
	got, size, err := Parse(wire)
	if err != nil || size != len(wire) || size != p.Len() {
		t.Fatalf("%d of %d bytes used, %v; want all of them", size, len(wire), err)
	}
	for _, s := range got.Sections(strings.Clone) {
		size -= s.Size
	}
	if size != 0 {
		t.Errorf("%d bytes are in no section, want 0", size)
	}
	return got
}

func TestLightHeader(t *testing.T) {
	p := &Packet{Type: PublishShard, Light: true, Slots: new(slot.Set), Channel: []byte("c"), Message: []byte("hello")}
	if got := roundTrip(t, p); !reflect.DeepEqual(got, p) {
		t.Errorf("read as %+v, want %+v", got, p)
	}
	wire := Append(nil, p)
	if _, _, err := new(Spares).ParseFullInPlace(wire); !errors.Is(err, ErrNoBus) {
		t.Errorf("ParseFullInPlace: got %v, want %v", err, ErrNoBus)
	}
	wire[lightHeaderLen+3] = 200
	if got, _, _ := Parse(wire); got.Ignored != "Received invalid publishshard packet of length 30 but expected length 229" {
		t.Errorf("with a wrong length: %+v; want it ignored for its length", got)
	}
	wire[typeOffset+1] = byte(Ping)
	if _, _, err := Parse(wire); !errors.Is(err, ErrNoBus) {
		t.Errorf("a light ping: got %v, want %v", err, ErrNoBus)
	}
}
