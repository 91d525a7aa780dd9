package script

import (
	"container/list"
	"crypto/sha1"
	"encoding/hex"
	"strings"

	lua "github.com/yuin/gopher-lua"

	"redislab/node/engine/script/syntax"
)

// Script is a script that was loaded.
type Script struct {
	SHA   string
	Flags Flags
	body  string

	function    *lua.LFunction
	params      []syntax.Param
	hasLoops    bool
	usesGlobals bool
	lruElement  *list.Element // in Cache.lruList, nil if the script is never evicted
}

// Text returns the script as it was loaded.
func (s *Script) Text() string { return s.body }

// Cache holds the loaded scripts until Engine.Reset, or until they are evicted.
type Cache struct {
	// Evicted counts the scripts that had to make room.
	Evicted int64

	bySHA   map[string]*Script
	byBody  map[string]*Script
	bytes   int64
	lruList list.List // the scripts that may be evicted, the least recently run first
}

// Find returns the script with a digest, which may be in upper or lower case, or nil if there is none.
func (c *Cache) Find(sha []byte) *Script {
	if s := c.bySHA[string(sha)]; s != nil {
		return s
	}
	return c.bySHA[strings.ToLower(string(sha))]
}

// Len returns the number of scripts.
func (c *Cache) Len() int { return len(c.bySHA) }

// The memory of a script besides its text, as Redis counts it.
const scriptOverhead = 160

// Bytes returns the approximate memory of the scripts.
func (c *Cache) Bytes() int64 { return c.bytes }

func (c *Cache) add(s *Script) {
	if c.bySHA == nil {
		c.bySHA, c.byBody = map[string]*Script{}, map[string]*Script{}
	}
	c.bySHA[s.SHA], c.byBody[s.body] = s, s
	c.bytes += int64(len(s.body)) + scriptOverhead
}

// maxEvalScripts is how many scripts of EVAL are kept. Programs that put their arguments into the text would otherwise fill the memory.
const maxEvalScripts = 500

// markEvictable makes a new script one of those that may be evicted, and makes room for it.
func (c *Cache) markEvictable(s *Script) {
	if c.lruList.Len() == maxEvalScripts {
		old := c.lruList.Remove(c.lruList.Front()).(*Script)
		delete(c.bySHA, old.SHA)
		delete(c.byBody, old.body)
		c.bytes -= int64(len(old.body)) + scriptOverhead
		c.Evicted++
	}
	s.lruElement = c.lruList.PushBack(s)
}

// touch records that a script runs.
func (c *Cache) touch(s *Script) {
	if s.lruElement != nil {
		c.lruList.MoveToBack(s.lruElement)
	}
}

// SHA1 returns the digest of a text in the form by which scripts are known.
func SHA1(text []byte) string {
	sum := sha1.Sum(text)
	return hex.EncodeToString(sum[:])
}

// Load returns the script with a text for EVAL, and compiles it if it is new. The error is meant for the client.
func (e *Engine) Load(body []byte) (*Script, error) {
	if s := e.byBody[string(body)]; s != nil {
		return s, nil
	}
	s, err := e.addText(body)
	if err == nil && e.version.Behaves(scriptEvictionSince) {
		e.markEvictable(s)
	}
	return s, err
}

// LoadPinned is Load for SCRIPT LOAD, whose scripts are not evicted. In Redis, that is true only if EVAL hasn't loaded the script first.
func (e *Engine) LoadPinned(body []byte) (*Script, error) {
	s := e.byBody[string(body)]
	if s == nil {
		return e.addText(body)
	}
	if s.lruElement != nil && e.version.Offers(loadPinsScriptSince) {
		e.lruList.Remove(s.lruElement)
		s.lruElement = nil
	}
	return s, nil
}

func (e *Engine) addText(body []byte) (*Script, error) {
	began := e.beginLuaWork()
	s := &Script{SHA: SHA1(body), body: string(body)}
	first, err := s.readShebang(e.version)
	if err != nil {
		return nil, err
	}
	if err := e.compile(s, s.body[first:]); err != nil {
		return nil, err
	}
	if e.add(s); e.exceedsMemoryLimit(began, e.memory.libraries) {
		return nil, e.resetState()
	}
	return s, nil
}

// Texts returns the text of each loaded script by its digest.
func (c *Cache) Texts() map[string]string {
	texts := make(map[string]string, len(c.bySHA))
	for sha, s := range c.bySHA {
		texts[sha] = s.body
	}
	return texts
}
