package wire

import (
	"crypto/aes"
	"crypto/cipher"
	"encoding/base32"
	"encoding/binary"
	"encoding/hex"
	"strings"

	"anabranch.dev/operators/event"
	"anabranch.dev/state"
)

// codeDigits is Crockford's alphabet, which has no letters that look like digits.
var codeDigits = base32.NewEncoding("0123456789ABCDEFGHJKMNPQRSTVWXYZ").WithPadding(base32.NoPadding)

// typedCode undoes what people add or confuse when they print or type a code.
var typedCode = strings.NewReplacer(" ", "", "-", "", "O", "0", "I", "1", "L", "1")

// couponKey turns a coupon's public id into its secret code, and back. It has one or more versions, and is
// safe for concurrent use.
//
// The simple way would be to draw a random code for each coupon and store it. Then every log, backup
// and replica would hold codes that are worth money. So a code is computed from the id where it leaves
// the cluster, and the id is computed from the code where it comes back. Nothing is stored.
//
// A code is one AES block, encrypted and written as 26 digits. The plain block is:
//
//	bytes  0-3   when the coupon was granted, in seconds since 1970, big-endian
//	bytes  4-11  the rest of the id
//	bytes 12-15  zero
//
// Knowing any number of ids and codes does not help to find another code, and the zeros tell a
// granted code from a guess or a typo. Only the version of the key that was in force at the grant
// is taken for a coupon. A code therefore outlives a rotation, and a leaked version forges no coupon
// that was granted after its end.
//
// Codes are in customers' hands, so none of this may change.
type couponKey struct {
	cipher   cipher.Block
	from     state.Time // the first grant that this version is for
	previous *couponKey
}

// newCouponKey derives a version from that of the pseudonym key. previous is nil for the first.
func newCouponKey(secret []byte, from state.Time, previous *couponKey) *couponKey {
	// No pseudonym equals the cipher's key, since the text of each pseudonym has a zero byte.
	block, err := aes.NewCipher(computeHMAC(secret, "anabranch pseudonym key, coupons"))
	if err != nil {
		panic(err) // 32 bytes are a valid key
	}
	return &couponKey{cipher: block, from: from, previous: previous}
}

// findVersion returns the version that was in force when the coupon with an id was granted.
func (k *couponKey) findVersion(id []byte) *couponKey {
	granted := state.Time(binary.BigEndian.Uint32(id)) * state.Second
	for k.previous != nil && granted < k.from {
		k = k.previous
	}
	return k
}

// makeCode returns the code of the coupon with an id, or "" if that is no id.
func (k *couponKey) makeCode(coupon string) string {
	id, err := hex.DecodeString(strings.TrimPrefix(coupon, event.CouponIDPrefix))
	if err != nil || len(id) != event.CouponIDBytes {
		return ""
	}
	block := make([]byte, aes.BlockSize)
	copy(block, id)
	k.findVersion(id).cipher.Encrypt(block, block)
	return codeDigits.EncodeToString(block)
}

// findCoupon undoes [couponKey.makeCode]. It returns "" for a code that this key has not made.
func (k *couponKey) findCoupon(code string) string {
	code = typedCode.Replace(strings.ToUpper(code))
	block, err := codeDigits.DecodeString(code)
	if err != nil || len(block) != aes.BlockSize || codeDigits.EncodeToString(block) != code { // the last digit has spare bits
		return ""
	}
	id := make([]byte, aes.BlockSize)
	for version := k; version != nil; version = version.previous {
		version.cipher.Decrypt(id, block)
		if binary.BigEndian.Uint32(id[event.CouponIDBytes:]) == 0 && k.findVersion(id) == version {
			return event.CouponIDPrefix + hex.EncodeToString(id[:event.CouponIDBytes])
		}
	}
	return ""
}
