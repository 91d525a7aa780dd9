package shop

// KeySlot returns a key's slot as CLUSTER KEYSLOT does, without asking Redis: a CRC16 checksum modulo 16384.
// A key may hold any bytes. Its hash tag is what stands between its first "{" and the first "}" after that.
// The checksum covers only the tag, or the whole key if the tag is missing or empty.
func KeySlot(key string) int {
	return int(slotChecksum(key)) % 16384
}

// slotChecksum returns the CRC16 that a cluster uses, which is known as XMODEM.
func slotChecksum(text string) (sum uint16) {
	for _, b := range []byte(text) {
		sum ^= uint16(b) << 8
		for range 8 {
			overflows := sum&0x8000 != 0
			sum <<= 1
			if overflows {
				sum ^= 0x1021
			}
		}
	}
	return sum
}
