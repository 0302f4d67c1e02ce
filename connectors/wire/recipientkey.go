package wire

import (
	"bytes"
	"crypto/aes"
	"crypto/cipher"
	"encoding/base64"
	"slices"
)

// recipientKey is one version of the key that encrypts recipients. It is safe for concurrent use.
//
// A sealed value is base64 of:
//
//	nonce (12 bytes) | AES-256-GCM of the value, padded with zeros to a multiple of 32 bytes | tag (16 bytes)
//
// The identifier's type is the additional data. The nonce is a keyed hash of type and value, because a decoder must
// give the same result on every node, and a home must recognise a value that it has. So equal values are sealed
// alike, which their pseudonyms reveal anyway.
//
// Sealed values are stored, so none of this may change.
type recipientKey struct {
	cipher   cipher.AEAD
	nonceKey []byte
}

const recipientPadding = 32

// newRecipientKey derives a version from that of the pseudonym key.
func newRecipientKey(secret []byte) *recipientKey {
	// No pseudonym equals one of these keys, since the text of each pseudonym has a zero byte.
	block, err := aes.NewCipher(computeHMAC(secret, "anabranch pseudonym key, recipients"))
	if err != nil {
		panic(err) // 32 bytes are a valid key
	}
	aead, err := cipher.NewGCM(block)
	if err != nil {
		panic(err) // AES has the block size of GCM
	}
	return &recipientKey{cipher: aead, nonceKey: computeHMAC(secret, "anabranch pseudonym key, recipient nonces")}
}

func (k *recipientKey) sealValue(typ, value string) string {
	nonce := computeHMAC(k.nonceKey, typ+"\x00"+value)[:k.cipher.NonceSize()]
	padded := make([]byte, (len(value)+recipientPadding-1)/recipientPadding*recipientPadding)
	copy(padded, value)
	return base64.RawStdEncoding.EncodeToString(k.cipher.Seal(slices.Clone(nonce), nonce, padded, []byte(typ)))
}

// openValue undoes sealValue. It returns false for a text that this version has not sealed for the type.
func (k *recipientKey) openValue(typ, sealed string) (string, bool) {
	b, err := base64.RawStdEncoding.DecodeString(sealed)
	size := k.cipher.NonceSize()
	if err != nil || len(b) < size {
		return "", false
	}
	padded, err := k.cipher.Open(nil, b[:size], b[size:], []byte(typ))
	return string(bytes.TrimRight(padded, "\x00")), err == nil
}

// openRecipient tries every version of the key, the newest first.
func (p *Pseudonymiser) openRecipient(typ, sealed string) (string, bool) {
	for version := p; version != nil; version = version.previous {
		if value, ok := version.recipients.openValue(typ, sealed); ok {
			return value, true
		}
	}
	return "", false
}
