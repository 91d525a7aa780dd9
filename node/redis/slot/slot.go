// Package slot maps keys to a cluster's 16384 hash slots and provides a set type for slots.
//
//	slot.Of([]byte("user:7"))          // 2780
//	slot.Of([]byte("{user:7}:orders")) // the same: only the part in braces is hashed
//
//	var own slot.Set
//	own.Add(0, 5460)
//	own.String() // "0-5460"
//
// The manual doesn't show this package's names, so it promises nothing.
package slot

import "bytes"

// Count is the number of slots.
const Count = 16384

// Of returns the slot of a key.
func Of(key []byte) int { return int(crc16(Tag(key))) & (Count - 1) }

// Checksum returns the CRC16 of a key's tag. Its remainder by Count is the slot.
func Checksum(tag []byte) int { return int(crc16(tag)) }

// Tag returns the part of a key that decides its slot: the text between the first { and the next }. If there is no such text, or it is
// empty, that is the whole key.
func Tag(key []byte) []byte {
	open := bytes.IndexByte(key, '{')
	if open < 0 {
		return key
	}
	length := bytes.IndexByte(key[open+1:], '}')
	if length <= 0 {
		return key
	}
	return key[open+1 : open+1+length]
}

// crc16 returns the checksum of data in the XMODEM variant: polynomial 0x1021, no reflection, start at 0. It takes eight bytes at a time,
// because every command in a cluster waits for it.
func crc16(data []byte) uint16 {
	t := &crcTables
	var crc uint16
	for ; len(data) >= 8; data = data[8:] {
		crc = t[7][data[0]^byte(crc>>8)] ^ t[6][data[1]^byte(crc)] ^ t[5][data[2]] ^ t[4][data[3]] ^
			t[3][data[4]] ^ t[2][data[5]] ^ t[1][data[6]] ^ t[0][data[7]]
	}
	for _, b := range data {
		crc = crc<<8 ^ t[0][byte(crc>>8)^b]
	}
	return crc
}

// crcTables[n][b] is the checksum of the byte b followed by n zero bytes.
var crcTables = makeCRCTables()

func makeCRCTables() (t [8][256]uint16) {
	for b := range t[0] {
		crc := uint16(b) << 8
		for range 8 {
			crc = crc<<1 ^ 0x1021*(crc>>15)
		}
		t[0][b] = crc
	}
	for n := 1; n < len(t); n++ {
		for b, before := range t[n-1] {
			t[n][b] = before<<8 ^ t[0][before>>8]
		}
	}
	return t
}
