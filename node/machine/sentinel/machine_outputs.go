package sentinel

// Output is something that the shell must do, in the order given: Save, Dial, Send, Close, Event, Log, SetLogLevel, Script,
// KillScript, Answer or Crash.
type Output interface{ output() }

// Save asks the shell to write the state to sentinel.conf and to sync it, before it carries out the outputs after it. A sentinel that
// restarts without its last vote on disk could vote twice. If writing fails, Redis logs it and continues.
type Save struct {
	State State  // for shells that keep it elsewhere
	Lines []Line // for sentinel.conf
}

// Dial asks for a connection. Commands for it may follow at once, and must wait until the connection is up.
type Dial struct {
	Conn      ConnID
	IP        string
	Port      int
	Subscribe bool // the connection for messages, not for commands
	Role      Role
	Master    string // the name of the monitored master
	Instance  string // name of the instance, "127.0.0.1:9002", a master's name or a sentinel's ID
}

// Close asks the shell to close a connection, or to give it up while connecting.
type Close struct{ Conn ConnID }

// Purpose is what a command is sent for.
type Purpose uint8

// The purposes of commands. Replies to Setup and Reconfigure are ignored: INFO shows their effect.
const (
	Setup       Purpose = iota // AUTH, CLIENT SETNAME
	Ping                       // PING
	Info                       // INFO
	Publish                    // PUBLISH of a hello
	Subscribe                  // SUBSCRIBE to hellos
	AskDown                    // SENTINEL IS-MASTER-DOWN-BY-ADDR
	Reconfigure                // the transactions with SLAVEOF, FAILOVER, CONFIG REWRITE and CLIENT
	KillScripts                // SCRIPT KILL to a server that is busy
)

// Send asks for a command to be sent.
type Send struct {
	Conn ConnID
	Args []string
	For  Purpose
}

// Level is a log level of Redis.
type Level uint8

// The log levels. Events of level Debug are not published. Events of level Warning also run the notification script.
const (
	Debug Level = iota
	Verbose
	Notice
	Warning
)

// SetLogLevel asks the shell to change the directive loglevel. A Save follows.
type SetLogLevel struct{ Name string }

// Event is an event of Sentinel. The log gets "Name Payload", and subscribers of the channel Name get Payload.
type Event struct {
	Level   Level
	Name    string // "+sdown"
	Payload string // "master mymaster 127.0.0.1 9001"

	// What the event is about, for those who do not want to parse the payload.
	Master   string // name of the monitored master, "" for the sentinel's own events
	Role     Role   // 0 for the sentinel's own events
	Instance string // name of the instance
	Addr     string // its address
}

// Log is a remark for the log only.
type Log struct {
	Level Level
	Text  string
}

// Script asks the shell to start a program, and to report its end with ScriptDone.
type Script struct {
	ID   int
	Argv []string
}

// KillScript asks the shell to kill a Script that runs for too long (SIGKILL). Its end is reported as usual.
type KillScript struct{ ID int }

// Answer is the reply to a Command, in RESP.
type Answer struct {
	ID    uint64
	Reply []byte
	// Saved means that the reply depends on the Save before it. If that has failed, the reply must be "-ERR Failed to save config file.
	// Check server logs." instead.
	Saved bool
}

// Crash asks for an immediate exit with status 99, because of SENTINEL SIMULATE-FAILURE. Nothing follows it.
type Crash struct{}

func (Save) output()        {}
func (Dial) output()        {}
func (Close) output()       {}
func (Send) output()        {}
func (Event) output()       {}
func (Log) output()         {}
func (SetLogLevel) output() {}
func (Script) output()      {}
func (KillScript) output()  {}
func (Answer) output()      {}
func (Crash) output()       {}
