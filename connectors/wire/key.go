package wire

import (
	"crypto/hmac"
	"crypto/rand"
	"crypto/sha256"
	"encoding/base64"
	"encoding/hex"
	"errors"
	"fmt"
	"os"
	"strings"
	"time"

	"anabranch.dev/internal/lib/secretfile"
	"anabranch.dev/operators/identity/matching/keyed"
	"anabranch.dev/state"
)

// Key turns identifiers into pseudonyms. All nodes of a cluster must hold the
// same; whoever has it can test guesses, so that it is kept like a password.
//
// It has one version, and one more for each [RotateKey].
type Key struct {
	secret   []byte     // of the newest version
	from     state.Time // event time from which that is used; 0 for the first
	previous *Key
}

// MinKeyBytes is the least a pseudonym key must have.
const MinKeyBytes = 32

// ErrKey is wrapped by every error about a key file.
var ErrKey = errors.New("pseudonym key")

// LoadKey reads a key file: at least [MinKeyBytes] random bytes, as hexadecimal
// or base64 digits, that nobody but its owner and group
// may read.
func LoadKey(path string) (Key, error) {
	info, err := os.Stat(path)
	if err != nil {
		return Key{}, fmt.Errorf("%w: %w", ErrKey, err)
	}
	if !info.Mode().IsRegular() {
		return Key{}, fmt.Errorf("%w: %s is not a file", ErrKey, path)
	}
	if err := secretfile.Check(path); err != nil {
		return Key{}, fmt.Errorf("%w: %w", ErrKey, err)
	}
	text, err := os.ReadFile(path)
	if err != nil {
		return Key{}, fmt.Errorf("%w: %w", ErrKey, err)
	}
	key, err := ParseKey(string(text))
	if err != nil {
		return Key{}, fmt.Errorf("%s: %w", path, err)
	}
	return key, nil
}

// ParseKey reads the text of a key file.
func ParseKey(text string) (Key, error) {
	versions := strings.Split(text, versionPrefix)
	secret, err := parseSecret(versions[0])
	key := Key{secret: secret}
	for i := 1; i < len(versions) && err == nil; i++ {
		key, err = key.parseVersion(versions[i])
	}
	return key, err
}

func parseSecret(text string) ([]byte, error) {
	text = strings.TrimSpace(text)
	secret, err := hex.DecodeString(text)
	if err != nil {
		digits := strings.NewReplacer("-", "+", "_", "/").Replace(strings.TrimRight(text, "="))
		if secret, err = base64.RawStdEncoding.DecodeString(digits); err != nil {
			return nil, fmt.Errorf("%w: neither hexadecimal nor base64", ErrKey)
		}
	}
	if len(secret) < MinKeyBytes {
		return nil, fmt.Errorf("%w: %d bytes after decoding from hexadecimal or base64, want at least %d",
			ErrKey, len(secret), MinKeyBytes)
	}
	return secret, nil
}

// CreateKey makes a new random key and writes it to a new file, for trying
// things out on one machine. An existing file is left alone: the error is then
// [os.ErrExist].
func CreateKey(path string) (Key, error) {
	key := Key{secret: newSecret()}
	if err := key.writeNew(path); err != nil {
		return Key{}, err
	}
	return key, nil
}

// Fingerprint identifies a key without revealing it. Each rotation appends "+" and a hash of the
// new version and its time.
func (k Key) Fingerprint() string {
	const purpose = "anabranch pseudonym key, fingerprint"
	if k.previous == nil {
		return hex.EncodeToString(computeHMAC(k.secret, purpose)[:8])
	}
	return k.previous.Fingerprint() + "+" + hex.EncodeToString(computeHMAC(k.secret, purpose+k.fromText())[:8])
}

func computeHMAC(secret []byte, text string) []byte {
	mac := hmac.New(sha256.New, secret)
	mac.Write([]byte(text))
	return mac.Sum(nil)
}

// Hasher hashes descriptions of persons under the key, so that two of them can be
// compared and neither can be read.
func (k Key) Hasher() *keyed.Hasher { return keyed.NewHasher(k.secret) }

// versionPrefix begins the line of a later version in a key file: "from TIME SECRET".
const versionPrefix = "\nfrom "

// RotateKey copies a key to a new file and adds a random version for events from a time on. Event
// time selects the version, so nodes agree whenever they restart, and a late event meets the
// erasures of its time.
func RotateKey(path, newPath string, from time.Time) (Key, error) {
	old, err := LoadKey(path)
	if err != nil {
		return Key{}, err
	}
	key, err := old.withVersion(newSecret(), from.Truncate(time.Second))
	if err != nil {
		return Key{}, err
	}
	return key, key.writeNew(newPath)
}

// AsOf returns the version with a fingerprint, or k if there is none.
func (k Key) AsOf(fingerprint string) Key {
	for v := &k; v != nil; v = v.previous {
		if v.Fingerprint() == fingerprint {
			return *v
		}
	}
	return k
}

func (k Key) withVersion(secret []byte, from time.Time) (Key, error) {
	if state.TimeOf(from) <= k.from {
		return Key{}, fmt.Errorf("%w: key versions must be in time order, "+
			"but the version from %s follows the version from %s", ErrKey, from.UTC().Format(time.RFC3339), k.fromText())
	}
	return Key{secret: secret, from: state.TimeOf(from), previous: &k}, nil
}

// parseVersion adds the version of a line, given without its prefix.
func (k Key) parseVersion(line string) (Key, error) {
	when, digits, _ := strings.Cut(line, " ")
	from, err := time.Parse(time.RFC3339, when)
	if err != nil { // not passed on: it may quote the secret
		return Key{}, fmt.Errorf("%w: each additional key version must have the form: from 2030-01-31T04:00:00Z DIGITS",
			ErrKey)
	}
	secret, err := parseSecret(digits)
	if err != nil {
		return Key{}, err
	}
	return k.withVersion(secret, from)
}

func (k Key) fromText() string { return k.from.Wall().UTC().Format(time.RFC3339Nano) }

// fileText is what [ParseKey] reads.
func (k Key) fileText() string {
	if k.previous == nil {
		return fmt.Sprintf("%x", k.secret)
	}
	return fmt.Sprintf("%s%s%s %x", k.previous.fileText(), versionPrefix, k.fromText(), k.secret)
}

// writeNew writes the key to a file that does not exist yet.
func (k Key) writeNew(path string) error {
	if err := secretfile.Create(path, []byte(k.fileText()+"\n")); err != nil {
		return fmt.Errorf("%w: %w", ErrKey, err)
	}
	return nil
}

func newSecret() []byte {
	secret := make([]byte, MinKeyBytes)
	rand.Read(secret) // never fails: it would end the program
	return secret
}

// BackupKey derives the key that authenticates one snapshot's manifest. It reveals neither the
// pseudonym key nor another snapshot's.
func (k Key) BackupKey(snapshotID string) []byte {
	// In two steps, so that no identifier's pseudonym is such a key.
	backups := computeHMAC(k.secret, "anabranch pseudonym key, backups")
	return computeHMAC(backups, snapshotID)
}

// ArchiveKey derives the key that authenticates an archive. It comes from the first version, so an
// archive outlasts every rotation.
func (k Key) ArchiveKey() []byte {
	for k.previous != nil {
		k = *k.previous
	}
	// In two steps, so that no identifier's pseudonym is this key.
	archives := computeHMAC(k.secret, "anabranch pseudonym key, archives")
	return computeHMAC(archives, "archive")
}
