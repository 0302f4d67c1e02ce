package backup

import (
	"crypto/hmac"
	"crypto/sha256"
	"encoding/hex"
	"errors"

	"anabranch.dev/internal/lib/stored"
)

var (
	// ErrNoMAC means that the manifest is not authenticated: anyone may have written it.
	ErrNoMAC = errors.New("the backup is NOT AUTHENTICATED: " +
		"its manifest has no MAC, so anyone with write access could have changed the backup")
	// ErrWrongMAC means that the manifest was changed, or written with another key.
	ErrWrongMAC = errors.New("the manifest's MAC does not match: " +
		"the backup was changed, or was saved with another pseudonym key")
)

// computeMAC hashes the stored text, so that the MAC covers fields that this build does not
// know.
func computeMAC(key []byte, o stored.Object) string {
	mac := hmac.New(sha256.New, key)
	mac.Write(o.WithoutMember("sum").WithoutMember("mac").MarshalCompact()) // never fails
	return hex.EncodeToString(mac.Sum(nil))
}

// setMAC must be called after all other fields but the checksum are set.
func (m *Manifest) setMAC(id string, key []byte) error {
	m.ID = id
	o, err := manifestEncoding.Write(m, nil)
	if err != nil {
		return err
	}
	m.MAC = computeMAC(key, o)
	return nil
}

// Authenticate checks a manifest that was read from a folder with the key of its ID.
func (m *Manifest) Authenticate(key []byte) error {
	switch {
	case m.MAC == "":
		return ErrNoMAC
	case !hmac.Equal([]byte(m.MAC), []byte(computeMAC(key, m.text))):
		return ErrWrongMAC
	}
	return nil
}
