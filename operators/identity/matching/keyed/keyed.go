// Package keyed turns the fields of a description of a person into keyed hashes, as
// package matching compares them.
//
// A field is normalised (lower case, without marks over letters, without anything
// but letters and digits), then hashed whole, by how it sounds (American Soundex, as
// the National Archives describe it), and bigram by bigram into a filter: every
// bigram sets a few bits, chosen by its keyed hash.
package keyed

import (
	"crypto/hmac"
	"crypto/sha256"
	"encoding/binary"
	"hash"
	"strings"
	"unicode"

	"golang.org/x/text/unicode/norm"

	"anabranch.dev/internal/lib/stabletext"
	"anabranch.dev/operators/identity/matching"
)

// bitsPerBigram is how many bits a bigram sets.
const bitsPerBigram = 8

const filterBits = 64 * matching.FilterWords

// Hasher hashes fields under a secret key. It is for one goroutine.
type Hasher struct{ mac hash.Hash }

// NewHasher makes a Hasher. Descriptions can be compared only if they were hashed
// under the same key.
func NewHasher(key []byte) *Hasher { return &Hasher{mac: hmac.New(sha256.New, key)} }

// Value hashes a field. The same text in two fields gives two different values. A
// text without a letter or digit gives none.
func (h *Hasher) Value(field, text string) (v matching.Value) {
	plain := Normalise(text)
	if plain == "" {
		return v
	}
	v.Exact = h.nonzeroHash(field, "exact", plain)
	if sound := Soundex(plain); sound != "" {
		v.Sound = h.nonzeroHash(field, "sound", sound)
	}
	padded := []rune("_" + plain + "_")
	for i := 0; i+1 < len(padded); i++ {
		h.addBigram(&v.Filter, field, string(padded[i:i+2]))
	}
	return v
}

func (h *Hasher) nonzeroHash(parts ...string) uint64 {
	sum := h.hashParts(parts...)
	return max(1, binary.BigEndian.Uint64(sum[:8]))
}

func (h *Hasher) addBigram(filter *[matching.FilterWords]uint64, field, bigram string) {
	sum := h.hashParts(field, "bigram", bigram)
	for i := range bitsPerBigram {
		bit := binary.BigEndian.Uint16(sum[2*i:]) % filterBits
		filter[bit/64] |= 1 << (bit % 64)
	}
}

// hashParts returns the HMAC-SHA256 of the parts, with a zero byte after each so that they can't run together.
// A value is made from three kinds of message:
//
//	field | 0 | "exact"  | 0 | normalised text | 0
//	field | 0 | "sound"  | 0 | its Soundex     | 0
//	field | 0 | "bigram" | 0 | two runes       | 0
//
// Exact and Sound are the first 8 bytes of their sums, big endian, with 1 in place of 0, which means unknown.
// The bigrams are those of the normalised text with "_" at both ends. The first 16 bytes of a bigram's sum are
// eight big-endian numbers, and each, modulo filterBits, is a bit to set. Bit 0 is the lowest of the first word.
//
// None of this may change, or new values would no longer agree with those that were made before.
func (h *Hasher) hashParts(parts ...string) [sha256.Size]byte {
	h.mac.Reset()
	for _, p := range parts {
		h.mac.Write([]byte(p))
		h.mac.Write([]byte{0})
	}
	var sum [sha256.Size]byte
	h.mac.Sum(sum[:0])
	return sum
}

// Normalise keeps only letters and digits, in lower case and without diacritics.
func Normalise(text string) string {
	var b strings.Builder
	known := strings.Map(func(r rune) rune {
		if !stabletext.IsAssigned(r) { // stored hashes were made without it
			return -1
		}
		return r
	}, text)
	for _, r := range norm.NFKD.String(stabletext.ToLower(known)) {
		if unicode.IsLetter(r) || unicode.IsDigit(r) {
			b.WriteRune(r)
		}
	}
	return b.String()
}

// soundexCodes has the digit of each letter. Vowels have none and separate equal digits; h and
// w have none and don't.
const soundexCodes = "01230120022455012623010202"

// Soundex returns an English word's first letter and three digits for its sound, or "" if the
// text does not begin with a to z.
func Soundex(plain string) string {
	out := make([]byte, 0, 4)
	last := byte('0')
	for i := 0; i < len(plain) && len(out) < 4; i++ {
		c := plain[i]
		if c < 'a' || c > 'z' {
			if len(out) == 0 {
				return ""
			}
			continue
		}
		code := soundexCodes[c-'a']
		switch {
		case len(out) == 0:
			out = append(out, c)
		case code != '0' && code != last:
			out = append(out, code)
		}
		if c != 'h' && c != 'w' {
			last = code
		}
	}
	if len(out) == 0 {
		return ""
	}
	for len(out) < 4 {
		out = append(out, '0')
	}
	return string(out)
}
