package miniredis

import (
	"cmp"
	"errors"
	"slices"
	"strconv"
	"strings"
	"sync/atomic"
	"time"

	"redislab/lab/say"
	"redislab/node"
	"redislab/node/engine/command"
	"redislab/node/resp"
)

// The errors of the methods for data.
var (
	ErrKeyNotFound           = errors.New(command.ErrNoKey)
	ErrWrongType             = errors.New(command.ErrWrongType)
	ErrNotValidHllValue      = errors.New("WRONGTYPE Key is not a valid HyperLogLog string value.")
	ErrIntValueError         = errors.New(command.ErrNotInteger)
	ErrIntValueOverflowError = errors.New(command.ErrOverflow)
	ErrFloatValueError       = errors.New(command.ErrNotFloat)
)

// RedisDB is one of the numbered databases. A [Miniredis] has the same methods, for its selected database. Those that read a value return
// ErrKeyNotFound or ErrWrongType, unless their comment says otherwise.
type RedisDB struct {
	session *node.Session
	id      atomic.Int64
}

// database lets a Miniredis embed a RedisDB without an exported field.
type database = RedisDB

// StreamEntry is an entry of a stream. Values has each field followed by its value.
type StreamEntry struct {
	ID     string
	Values []string
}

const databaseCount = 16

// DB returns a database. It panics unless i is from 0 to 15.
func (m *Miniredis) DB(i int) *RedisDB {
	if i < 0 || i >= databaseCount {
		panic(say.Errorf("miniredis: there is no database %d: use 0 to %d", "miniredis：没有数据库 %d，请用 0 到 %d", i, databaseCount-1))
	}
	db := &RedisDB{session: m.direct}
	db.id.Store(int64(i))
	return db
}

// Select chooses the database for the methods of m. It does not affect clients.
func (m *Miniredis) Select(i int) { m.id.Store(m.DB(i).id.Load()) }

// do runs a command. An error reply becomes one of the package's errors if there is one for it.
func (db *RedisDB) do(words ...string) (resp.Value, error) {
	v := db.session.Do(int(db.id.Load()), words...)
	if v.Err() == nil {
		return v, nil
	}
	for _, known := range []error{ErrWrongType, ErrNotValidHllValue, ErrIntValueError, ErrIntValueOverflowError, ErrFloatValueError} {
		if v.Text == known.Error() {
			return resp.Value{}, known
		}
	}
	switch v.Text {
	case command.ErrHashInt:
		return resp.Value{}, ErrIntValueError
	case command.ErrHashFloat:
		return resp.Value{}, ErrFloatValueError
	}
	return resp.Value{}, errors.New(v.Text)
}

// must is do for methods that can't return an error. A key of another type gives the zero Value; with other errors must panics.
func (db *RedisDB) must(words ...string) resp.Value {
	v, err := db.do(words...)
	if err != nil && err != ErrWrongType {
		panic(say.Errorf("miniredis: %s: %w", "miniredis：%s：%w", words[0], err))
	}
	return v
}

// onKey is do for a command whose key must exist.
func (db *RedisDB) onKey(command, key string, args ...string) (resp.Value, error) {
	if !db.Exists(key) {
		return resp.Value{}, ErrKeyNotFound
	}
	return db.do(join(args, command, key)...)
}

func join(rest []string, first ...string) []string { return append(first, rest...) }

func asText(v resp.Value, err error) (string, error) { return v.Text, err }
func asInt(v resp.Value, err error) (int, error)     { return int(v.Int), err }
func asBool(v resp.Value, err error) (bool, error)   { return v.Int == 1, err }

func asFloat(v resp.Value, err error) (float64, error) { return parseFloat(v.Text), err }

func asList(v resp.Value, err error) ([]string, error) {
	if err != nil {
		return nil, err
	}
	return append([]string{}, v.Strings()...), nil
}

// parseFloat returns 0 for a null.
func parseFloat(text string) float64 {
	f, _ := strconv.ParseFloat(text, 64)
	return f
}

func formatFloat(f float64) string { return strconv.FormatFloat(f, 'f', -1, 64) }

// formatTTL returns whole milliseconds, rounded up.
func formatTTL(d time.Duration) string {
	return strconv.FormatInt((max(d, 0) + time.Millisecond - 1).Milliseconds(), 10)
}

func asTTL(ms int64) time.Duration { return time.Duration(max(ms, 0)) * time.Millisecond }

// Keys returns all keys, sorted.
func (db *RedisDB) Keys() []string { return append([]string{}, db.must("KEYS", "*").Strings()...) }

// Exists reports whether there is such a key.
func (db *RedisDB) Exists(k string) bool { return db.must("EXISTS", k).Int == 1 }

// Type returns the type of a key as TYPE does, or "" if there is no such key.
func (db *RedisDB) Type(k string) string { return strings.TrimPrefix(db.must("TYPE", k).Text, "none") }

// Del deletes a key, and reports whether it existed.
func (db *RedisDB) Del(k string) bool { return db.must("DEL", k).Int == 1 }

// Unlink is Del.
func (db *RedisDB) Unlink(k string) bool { return db.Del(k) }

// FlushDB deletes all keys of the database.
func (db *RedisDB) FlushDB() { db.must("FLUSHDB") }

// FlushAll deletes the keys of all databases.
func (m *Miniredis) FlushAll() { m.must("FLUSHALL") }

// SwapDB exchanges the keys of two databases, and reports whether both exist.
func (m *Miniredis) SwapDB(i, j int) bool {
	_, err := m.do("SWAPDB", strconv.Itoa(i), strconv.Itoa(j))
	return err == nil
}

// Copy copies a key with its TTL, and replaces dest if that exists.
func (m *Miniredis) Copy(srcDB int, src string, destDB int, dest string) error {
	_, err := m.DB(srcDB).onKey("COPY", src, dest, "DB", strconv.Itoa(destDB), "REPLACE")
	return err
}

// TTL returns how long a key has left, or 0 if it does not expire or does not exist.
func (db *RedisDB) TTL(k string) time.Duration { return asTTL(db.must("PTTL", k).Int) }

// SetTTL sets how long an existing key has left. If that is not positive, the key is deleted.
func (db *RedisDB) SetTTL(k string, ttl time.Duration) { db.must("PEXPIRE", k, formatTTL(ttl)) }

// Get returns a string.
func (db *RedisDB) Get(k string) (string, error) { return asText(db.onKey("GET", k)) }

// Set stores a string without a TTL. It returns ErrWrongType instead of replacing a value of another type.
func (db *RedisDB) Set(k, v string) error {
	_, err := db.do("SET", k, v, "GET")
	return err
}

// Incr adds to an integer, which begins at 0, and returns the sum.
func (db *RedisDB) Incr(k string, delta int) (int, error) {
	return asInt(db.do("INCRBY", k, strconv.Itoa(delta)))
}

// Incrfloat adds to a number, which begins at 0, and returns the sum.
func (db *RedisDB) Incrfloat(k string, delta float64) (float64, error) {
	return asFloat(db.do("INCRBYFLOAT", k, formatFloat(delta)))
}

// List returns the elements of a list.
func (db *RedisDB) List(k string) ([]string, error) { return asList(db.onKey("LRANGE", k, "0", "-1")) }

// Lpush adds an element at the front of a list, and returns the list's length.
func (db *RedisDB) Lpush(k, v string) (int, error) { return asInt(db.do("LPUSH", k, v)) }

// Push adds elements at the end of a list, and returns the list's length.
func (db *RedisDB) Push(k string, v ...string) (int, error) {
	if len(v) == 0 {
		return asInt(db.do("LLEN", k))
	}
	return asInt(db.do(join(v, "RPUSH", k)...))
}

// Lpop removes the first element of a list and returns it.
func (db *RedisDB) Lpop(k string) (string, error) { return asText(db.onKey("LPOP", k)) }

// Pop removes the last element of a list and returns it.
func (db *RedisDB) Pop(k string) (string, error) { return asText(db.onKey("RPOP", k)) }

// HKeys returns the fields of a hash, sorted.
func (db *RedisDB) HKeys(key string) ([]string, error) { return asList(db.onKey("HKEYS", key)) }

// HGet returns the value of a field, or "" if there is no such hash or field.
func (db *RedisDB) HGet(k, f string) string { return db.must("HGET", k, f).Text }

// HSet sets fields, each followed by its value. It replaces a key of another type.
func (db *RedisDB) HSet(k string, fv ...string) {
	if db.Type(k) != "hash" {
		db.Del(k)
	}
	if len(fv) > 0 {
		db.must(join(fv, "HSET", k)...)
	}
}

// HSetEX is HSet for fields that expire.
func (db *RedisDB) HSetEX(key string, ttl time.Duration, fv ...string) {
	db.HSet(key, fv...)
	for pair := range slices.Chunk(fv, 2) {
		db.HExpire(key, pair[0], ttl)
	}
}

// HDel deletes a field.
func (db *RedisDB) HDel(k, f string) { db.must("HDEL", k, f) }

// HIncr adds to the integer in a field, and returns the sum.
func (db *RedisDB) HIncr(k, f string, delta int) (int, error) {
	return asInt(db.do("HINCRBY", k, f, strconv.Itoa(delta)))
}

// HIncrfloat adds to the number in a field, and returns the sum.
func (db *RedisDB) HIncrfloat(k, f string, delta float64) (float64, error) {
	return asFloat(db.do("HINCRBYFLOAT", k, f, formatFloat(delta)))
}

// onField runs a command for the expiry of one field. It returns 0 for a key of another type.
func (db *RedisDB) onField(field string, words ...string) int64 {
	if v := db.must(append(words, "FIELDS", "1", field)...); len(v.Items) == 1 {
		return v.Items[0].Int
	}
	return 0
}

// HExpire sets how long a field has left, and reports whether the field exists.
func (db *RedisDB) HExpire(key, field string, ttl time.Duration) bool {
	return db.onField(field, "HPEXPIRE", key, formatTTL(ttl)) > 0
}

// HPersist removes the TTL of a field, and reports whether it had one.
func (db *RedisDB) HPersist(key, field string) bool { return db.onField(field, "HPERSIST", key) > 0 }

// HTTL returns how long a field has left, or 0 if it does not expire or does not exist.
func (db *RedisDB) HTTL(key, field string) time.Duration {
	return asTTL(db.onField(field, "HPTTL", key))
}

// SetAdd adds members to a set, and returns how many were new.
func (db *RedisDB) SetAdd(k string, elems ...string) (int, error) {
	if len(elems) == 0 {
		return 0, nil
	}
	return asInt(db.do(join(elems, "SADD", k)...))
}

// Members returns the members of a set, sorted.
func (db *RedisDB) Members(k string) ([]string, error) { return asList(db.onKey("SMEMBERS", k)) }

// IsMember reports whether a set has a member.
func (db *RedisDB) IsMember(k, v string) (bool, error) { return asBool(db.onKey("SISMEMBER", k, v)) }

// SCard returns the size of a set, or 0 if there is no such key.
func (db *RedisDB) SCard(key string) (int, error) { return asInt(db.do("SCARD", key)) }

// SRandMember returns a random member of a set, or "" if there is no such key.
func (db *RedisDB) SRandMember(key string) (string, error) { return asText(db.do("SRANDMEMBER", key)) }

// SRem removes members from a set, and returns how many of them it had.
func (db *RedisDB) SRem(k string, fields ...string) (int, error) {
	return asInt(db.onKey("SREM", k, fields...))
}

// ZAdd sets the score of a member, and reports whether the member is new.
func (db *RedisDB) ZAdd(k string, score float64, member string) (bool, error) {
	return asBool(db.do("ZADD", k, formatFloat(score), member))
}

// ZRem removes a member from a sorted set, and reports whether it was there.
func (db *RedisDB) ZRem(k, member string) (bool, error) { return asBool(db.onKey("ZREM", k, member)) }

// ZMembers returns the members of a sorted set, from the lowest score to the highest.
func (db *RedisDB) ZMembers(k string) ([]string, error) {
	return asList(db.onKey("ZRANGE", k, "0", "-1"))
}

// ZScore returns the score of a member, or 0 if the sorted set does not have it.
func (db *RedisDB) ZScore(k, member string) (float64, error) {
	return asFloat(db.onKey("ZSCORE", k, member))
}

// ZMScore is ZScore for several members.
func (db *RedisDB) ZMScore(k string, members []string) (scores []float64, err error) {
	v, err := db.onKey("ZMSCORE", k, members...)
	for _, score := range v.Items {
		scores = append(scores, parseFloat(score.Text))
	}
	return scores, err
}

// SortedSet returns the scores of a sorted set, by member.
func (db *RedisDB) SortedSet(k string) (map[string]float64, error) {
	v, err := db.onKey("ZRANGE", k, "0", "-1", "WITHSCORES")
	if err != nil {
		return nil, err
	}
	scores := map[string]float64{}
	for member, score := range v.Fields() {
		scores[member] = parseFloat(score)
	}
	return scores, nil
}

// XAdd adds an entry to a stream, and returns its ID. If id is "" or "*", the ID comes from the clock.
func (db *RedisDB) XAdd(k string, id string, values []string) (string, error) {
	return asText(db.do(join(values, "XADD", k, cmp.Or(id, "*"))...))
}

// Stream returns the entries of a stream from the oldest on, or none if there is no such key.
func (db *RedisDB) Stream(key string) (entries []StreamEntry, err error) {
	v, err := db.do("XRANGE", key, "-", "+")
	for _, e := range v.Items {
		entries = append(entries, StreamEntry{e.Items[0].Text, e.Items[1].Strings()})
	}
	return entries, err
}

// HllAdd adds elements to a HyperLogLog. It returns 1 if that has changed it, and otherwise 0.
func (db *RedisDB) HllAdd(k string, elems ...string) (int, error) {
	changed, err := asInt(db.do(join(elems, "PFADD", k)...))
	if err == ErrNotValidHllValue {
		err = ErrWrongType
	}
	return changed, err
}

// HllCount estimates how many different elements the HyperLogLogs have together. Keys that do not exist count as empty.
func (db *RedisDB) HllCount(keys ...string) (int, error) {
	return asInt(db.onHlls(join(keys, "PFCOUNT")))
}

// HllMerge adds the elements of HyperLogLogs to the one at destKey.
func (db *RedisDB) HllMerge(destKey string, sourceKeys ...string) error {
	_, err := db.onHlls(join(sourceKeys, "PFMERGE", destKey))
	return err
}

func (db *RedisDB) onHlls(words []string) (resp.Value, error) {
	v, err := db.do(words...)
	if err == ErrWrongType {
		err = ErrNotValidHllValue
	}
	return v, err
}
