package bus

import "strconv"

// The offsets of the header's fields, and some lengths.
const (
	signature = "RCmb"
	version   = 1

	lengthOffset         = 4
	versionOffset        = 8
	portOffset           = 10
	typeOffset           = 12
	countOffset          = 14
	currentEpochOffset   = 16
	configEpochOffset    = 24
	replOffsetOffset     = 32
	senderOffset         = 40
	slotsOffset          = 80
	masterOffset         = 2128
	ipOffset             = 2168
	extensionCountOffset = 2214
	plainPortOffset      = 2246
	busPortOffset        = 2248
	flagsOffset          = 2250
	stateOffset          = 2252
	messageFlagsOffset   = 2253
	headerLen            = 2256

	idLen              = 40
	ipLen              = 46
	slotBitmapLen      = 2048
	gossipEntryLen     = idLen + 8 + ipLen + 10
	publishHeaderLen   = 8 // two lengths, then channel and message
	updateLen          = 8 + idLen + slotBitmapLen
	moduleHeaderLen    = 13 // module ID, length and type, then the payload
	extensionHeaderLen = 8  // of an extension's own header
	extensionAlign     = 8
)

// typeNames are the types' names in CLUSTER INFO and in the log.
var typeNames = [typeCount]string{
	Ping: "ping", Pong: "pong", Meet: "meet", Fail: "fail", Publish: "publish", AuthRequest: "auth-req", AuthAck: "auth-ack",
	Update: "update", MFStart: "mfstart", Module: "module", PublishShard: "publishshard",
}

// String returns Redis's name of the type.
func (t Type) String() string {
	if t < typeCount {
		return typeNames[t]
	}
	return "unknown"
}

// GoString makes a type readable where a test prints a whole packet.
func (t Type) GoString() string { return t.String() + "(" + strconv.Itoa(int(t)) + ")" }

// hasGossip reports whether packets of a type carry gossip and extensions.
func (t Type) hasGossip() bool { return t == Ping || t == Pong || t == Meet }
