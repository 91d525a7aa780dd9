package secure

import (
	"bytes"
	"crypto/aes"
	"crypto/cipher"
	"crypto/des"
	"crypto/pbkdf2"
	"crypto/sha1"
	"crypto/sha256"
	"crypto/sha512"
	"crypto/x509/pkix"
	"encoding/asn1"
	"hash"
)

// encryptedKey is a private key in PKCS #8 that is protected by a password, as in RFC 8018. PBKDF2 derives a key from the password. With
// that key, a block cipher in CBC mode has encrypted the private key.
type encryptedKey struct {
	Algorithm struct {
		ID     asn1.ObjectIdentifier
		Params struct {
			Derivation struct {
				ID     asn1.ObjectIdentifier
				Params struct {
					Salt   []byte
					Rounds int
					Length int                      `asn1:"optional"`
					Hash   pkix.AlgorithmIdentifier `asn1:"optional"`
				}
			}
			Cipher struct {
				ID asn1.ObjectIdentifier
				IV []byte
			}
		}
	}
	Data []byte
}

// keyCipher returns a cipher that openssl uses to encrypt keys, and the size of the cipher's key. size is 0 for any other cipher.
func keyCipher(id string) (size int, block func(key []byte) (cipher.Block, error)) {
	switch id {
	case "2.16.840.1.101.3.4.1.2":
		return 16, aes.NewCipher
	case "2.16.840.1.101.3.4.1.22":
		return 24, aes.NewCipher
	case "2.16.840.1.101.3.4.1.42":
		return 32, aes.NewCipher
	case "1.2.840.113549.3.7":
		return 24, des.NewTripleDESCipher
	}
	return 0, nil
}

// keyHash returns the hash function for PBKDF2, which is SHA-1 if none is named.
func keyHash(id string) func() hash.Hash {
	switch id {
	case "", "1.2.840.113549.2.7":
		return sha1.New
	case "1.2.840.113549.2.9":
		return sha256.New
	case "1.2.840.113549.2.10":
		return sha512.New384
	case "1.2.840.113549.2.11":
		return sha512.New
	}
	return nil
}

// maxKDFIterations keeps a damaged file from taking forever.
const maxKDFIterations = 100_000_000

// decryptPKCS8 returns the private key in PKCS #8 without its protection.
func decryptPKCS8(code []byte, pass string) ([]byte, error) {
	var k encryptedKey
	if _, err := asn1.Unmarshal(code, &k); err != nil {
		return nil, errNoKey
	}
	derivation, data := k.Algorithm.Params.Derivation.Params, k.Data
	size, newBlock := keyCipher(k.Algorithm.Params.Cipher.ID.String())
	digest := keyHash(derivation.Hash.Algorithm.String())
	if size == 0 || digest == nil || derivation.Rounds < 1 || derivation.Rounds > maxKDFIterations {
		return nil, errNoKey
	}
	key, err := pbkdf2.Key(digest, pass, derivation.Salt, derivation.Rounds, size)
	if err != nil {
		return nil, errNoKey
	}
	block, err := newBlock(key)
	iv := k.Algorithm.Params.Cipher.IV
	if err != nil || len(iv) != block.BlockSize() || len(data) == 0 || len(data)%block.BlockSize() != 0 {
		return nil, errNoKey
	}
	plain := make([]byte, len(data))
	cipher.NewCBCDecrypter(block, iv).CryptBlocks(plain, data)
	pad := int(plain[len(plain)-1])
	if pad == 0 || pad > block.BlockSize() || !bytes.HasSuffix(plain, bytes.Repeat([]byte{byte(pad)}, pad)) {
		return nil, errWrongKeyPassword
	}
	return plain[:len(plain)-pad], nil
}
