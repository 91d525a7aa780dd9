package bus

import "strconv"

// The offsets of the header's fields, and some lengths.
const (
	signature = "RCmb"
	version   = 1

	atLength       = 4
	atVersion      = 8
	atPort         = 10
	atType         = 12
	atCount        = 14
	atCurrentEpoch = 16
	atConfigEpoch  = 24
	atOffset       = 32
	atSender       = 40
	atSlots        = 80
	atMaster       = 2128
	atIP           = 2168
	atExtensions   = 2214
	atPlainPort    = 2246
	atBusPort      = 2248
	atFlags        = 2250
	atState        = 2252
	atMFlags       = 2253
	headerLen      = 2256

	idLen          = 40
	ipLen          = 46
	slotsLen       = 2048
	gossipLen      = idLen + 8 + ipLen + 10
	publishLen     = 8 // two lengths, then channel and message
	updateLen      = 8 + idLen + slotsLen
	moduleLen      = 13 // module ID, length and type, then the payload
	extensionLen   = 8  // of an extension's own header
	extensionAlign = 8
)

// names are the types' names in CLUSTER INFO and in the log.
var names = [typeCount]string{
	Ping: "ping", Pong: "pong", Meet: "meet", Fail: "fail", Publish: "publish", AuthRequest: "auth-req", AuthAck: "auth-ack",
	Update: "update", MFStart: "mfstart", Module: "module", PublishShard: "publishshard",
}

// String returns Redis's name of the type.
func (t Type) String() string {
	if t < typeCount {
		return names[t]
	}
	return "unknown"
}

// GoString makes a type readable where a test prints a whole packet.
func (t Type) GoString() string { return t.String() + "(" + strconv.Itoa(int(t)) + ")" }

// gossips reports whether packets of a type carry gossip and extensions.
func (t Type) gossips() bool { return t == Ping || t == Pong || t == Meet }
