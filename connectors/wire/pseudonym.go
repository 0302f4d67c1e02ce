package wire

import (
	"crypto/hmac"
	"crypto/sha256"
	"encoding/hex"
	"errors"
	"fmt"
	"hash"
	"path"
	"strings"
	"sync"

	"github.com/nyaruka/phonenumbers"

	"anabranch.dev/operators/identity/matching/keyed"
	"anabranch.dev/state"
)

// Pseudonymiser replaces personal identifiers by keyed pseudonyms: the first 16 bytes of
// HMAC-SHA-256 over type and normalised value, in hexadecimal. Without the key they can be neither
// reversed nor guessed.
type Pseudonymiser struct {
	region      string
	words       map[string]bool // blocked values without wildcards
	globs       []string        // blocked patterns
	macs        sync.Pool       // of *mac
	hashers     sync.Pool       // of *keyed.Hasher
	coupons     *couponKey
	recipients  *recipientKey
	fingerprint string

	from     state.Time     // event time from which this version of the key is used
	previous *Pseudonymiser // of the version before
}

// DefaultBlocked are the values that people and programs type when there is no
// identifier. Values without any letter or digit other than 0 are always
// blocked.
var DefaultBlocked = []string{
	"null", "nil", "none", "n/a", "na", "nan", "undefined", "unknown", "anonymous", "anon", "guest", "no*reply@*",
}

// Privacy configures a [Pseudonymiser].
type Privacy struct {
	// Key is required.
	Key Key
	// Region is the country (ISO 3166, such as "CN") that phone numbers without
	// a country code belong to. Without it they are kept as typed.
	Region string
	// Blocked are patterns of values that identify nobody, compared as
	// typed and as normalised, without regard to case: * stands for any characters but /, ? for one, [a-z] for
	// one of a range. Nil: [DefaultBlocked].
	Blocked []string
}

// Validate reports every fault.
func (c *Privacy) Validate() error {
	var faults []error
	if len(c.Key.secret) < MinKeyBytes {
		faults = append(faults, fmt.Errorf("%w: missing", ErrKey))
	}
	if err := CheckRegion(c.Region); err != nil {
		faults = append(faults, fmt.Errorf("privacy: region %w", err))
	}
	for _, pattern := range c.Blocked {
		if _, err := path.Match(pattern, ""); err != nil {
			faults = append(faults, fmt.Errorf("privacy: blocked value %q: %w", pattern, err))
		}
	}
	return errors.Join(faults...)
}

// CheckRegion refuses what can't be the Region of a [Privacy].
func CheckRegion(region string) error {
	if region != "" && !phonenumbers.GetSupportedRegions()[region] {
		return fmt.Errorf("%q is not a country code such as CN", region)
	}
	return nil
}

// mac is a keyed hash with its buffers.
type mac struct {
	hash hash.Hash
	in   []byte
	sum  [sha256.Size]byte
}

// NewPseudonymiser makes a Pseudonymiser.
func NewPseudonymiser(cfg Privacy) (*Pseudonymiser, error) {
	if err := cfg.Validate(); err != nil {
		return nil, err
	}
	return newPseudonymiser(cfg), nil
}

func newPseudonymiser(cfg Privacy) *Pseudonymiser {
	p := &Pseudonymiser{region: cfg.Region, words: map[string]bool{}, fingerprint: cfg.Key.Fingerprint(), from: cfg.Key.from}
	var previousCoupons *couponKey
	if before := cfg; cfg.Key.previous != nil {
		before.Key = *cfg.Key.previous
		p.previous = newPseudonymiser(before)
		previousCoupons = p.previous.coupons
	}
	p.coupons = newCouponKey(cfg.Key.secret, cfg.Key.from, previousCoupons)
	p.recipients = newRecipientKey(cfg.Key.secret)
	p.macs.New = func() any { return &mac{hash: hmac.New(sha256.New, cfg.Key.secret)} }
	p.hashers.New = func() any { return cfg.Key.Hasher() }
	blocked := cfg.Blocked
	if blocked == nil {
		blocked = DefaultBlocked
	}
	for _, pattern := range blocked {
		pattern = strings.ToLower(pattern)
		if strings.ContainsAny(pattern, `*?[\`) {
			p.globs = append(p.globs, pattern)
		} else {
			p.words[pattern] = true
		}
	}
	return p
}

// versionAt is the Pseudonymiser for events of a time.
func (p *Pseudonymiser) versionAt(t state.Time) *Pseudonymiser {
	for p.previous != nil && t < p.from {
		p = p.previous
	}
	return p
}

// Fingerprint is the key's.
func (p *Pseudonymiser) Fingerprint() string { return p.fingerprint }

// Pseudonym returns the pseudonym of an identifier as it is typed, for looking
// a person up, under the newest version of the key. It is false if the type is no
// word or the value identifies nobody.
func (p *Pseudonymiser) Pseudonym(typ, value string) (string, bool) {
	t, ok := appendType(nil, []byte(typ))
	if !ok || isStandIn(string(t), value) {
		return "", false
	}
	b, ok := p.appendPseudonym(nil, string(t), respellContact(string(t), value, p.region))
	if revised := reviseIdentifier(string(t), value, p.region); ok && revised != "" {
		b = p.appendHash(nil, string(t), revised)
	}
	return string(b), ok
}

// appendPseudonym appends the pseudonym of a value of a type, unless the value
// is blocked.
func (p *Pseudonymiser) appendPseudonym(b []byte, typ, value string) ([]byte, bool) {
	if value = strings.TrimSpace(value); !isMeaningful(value) || p.isBlocked(value) || isFiller(value) {
		return b, false
	}
	normal := normaliseIdentifier(typ, value, p.region)
	if normal != value && p.isBlocked(normal) {
		return b, false
	}
	return p.appendHash(b, typ, normal), true
}

// appendHash appends the pseudonym of a normalised value.
func (p *Pseudonymiser) appendHash(b []byte, typ, value string) []byte {
	m := p.macs.Get().(*mac)
	defer p.macs.Put(m)
	m.in = append(append(append(m.in[:0], typ...), 0), value...)
	m.hash.Reset()
	m.hash.Write(m.in)
	clear(m.in)
	sum := m.hash.Sum(m.sum[:0])
	return hex.AppendEncode(b, sum[:16])
}

// hashRecord hashes a record's value under the key. A plain hash would confirm a guessed phone number if
// the rest is known.
func (p *Pseudonymiser) hashRecord(value []byte) []byte {
	m := p.macs.Get().(*mac)
	defer p.macs.Put(m)
	m.hash.Reset()
	m.hash.Write([]byte{0}) // where identifiers have their type
	m.hash.Write(value)
	return m.hash.Sum(nil)
}

// hashDescription returns the keyed hashes of a field of a description, packed.
func (p *Pseudonymiser) hashDescription(field, text string) []byte {
	if text = strings.TrimSpace(text); !isMeaningful(text) || p.isBlocked(text) || isFillerInDescription(text) {
		return nil
	}
	h := p.hashers.Get().(*keyed.Hasher)
	defer p.hashers.Put(h)
	v := h.Value(field, text)
	return []byte(v.Pack())
}

func (p *Pseudonymiser) isBlocked(value string) bool {
	value = strings.ToLower(value)
	if p.words[value] {
		return true
	}
	for _, glob := range p.globs {
		if c := glob[0]; c >= 'a' && c <= 'z' && !strings.HasPrefix(value, glob[:1]) {
			continue // Match would go through the whole pattern for its syntax
		}
		if ok, _ := path.Match(glob, value); ok { // its syntax was checked
			return true
		}
	}
	return false
}
