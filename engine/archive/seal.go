package archive

import (
	"bytes"
	"crypto/hmac"
	"crypto/sha256"
	"encoding/binary"
	"encoding/hex"
	"errors"
	"fmt"
	"hash/crc32"
	"io"
	"runtime"
	"slices"

	"filippo.io/age"
)

// Version is the format that this build writes, and the highest that it reads.
const Version = 1

// An object is
//
//	magic 8 | version 1 | encryption 1 | key id 8 | owner id 8 | payload | HMAC-SHA-256 32 | CRC-32C 4
//
// The payload is the compressed content, inside an age file if it is encrypted. The MAC covers the owner, the
// object's name and all bytes before it. The checksum and the ids protect nothing: they tell why a MAC
// does not match. Every version keeps magic, version and checksum in their places.
const (
	magic         = "ANABARCH"
	idBytes       = 8
	versionAt     = len(magic)
	encryptionAt  = versionAt + 1
	keyIDAt       = encryptionAt + 1
	ownerIDAt     = keyIDAt + idBytes
	payloadAt     = ownerIDAt + idBytes
	trailerBytes  = sha256.Size + crc32.Size
	encryptionAge = 1
)

func computeChecksum(b []byte) uint32 { return crc32.Checksum(b, crc32.MakeTable(crc32.Castagnoli)) }

// owner is the content of the root object: the cluster that began the archive.
type owner struct {
	Cluster string `json:"cluster"`
	Origin  string `json:"origin"`
}

// sealer turns content into the objects of one archive, and back.
type sealer struct {
	key        []byte
	owner      owner
	recipients []age.Recipient
	identities []age.Identity
}

// computeMAC hashes data under the key. The first label says what for.
func (s *sealer) computeMAC(data []byte, labels ...string) []byte {
	var prefix []byte
	for _, label := range labels {
		prefix = appendBytes(prefix, []byte(label))
	}
	mac := hmac.New(sha256.New, s.key)
	mac.Write(prefix) // never fails
	for len(data) > yieldBytes {
		mac.Write(data[:yieldBytes])
		data = data[yieldBytes:]
		runtime.Gosched()
	}
	mac.Write(data)
	return mac.Sum(nil)
}

func (s *sealer) keyID() []byte { return s.computeMAC(nil, "key")[:idBytes] }

func (s *sealer) ownerID() []byte {
	return s.computeMAC(nil, "owner", s.owner.Cluster, s.owner.Origin)[:idBytes]
}

func (s *sealer) signObject(name string, body []byte) []byte {
	return s.computeMAC(body, "object", s.owner.Cluster, s.owner.Origin, name)
}

// hashForName is keyed, so that a name can't confirm a guess of the content.
func (s *sealer) hashForName(scope string, content []byte) string {
	return hex.EncodeToString(s.computeMAC(content, "name", s.owner.Cluster, s.owner.Origin, scope)[:16])
}

// sealObject encrypts only if there are recipients.
func (s *sealer) sealObject(name string, content []byte, recipients []age.Recipient) ([]byte, error) {
	header := slices.Concat([]byte(magic), []byte{Version, 0}, s.keyID(), s.ownerID())
	if len(recipients) > 0 {
		header[encryptionAt] = encryptionAge
	}
	out := bytes.NewBuffer(header)
	out.Grow(len(content)/2 + 512)
	if err := writePayload(out, content, recipients); err != nil {
		return nil, err
	}
	object := append(out.Bytes(), s.signObject(name, out.Bytes())...)
	return binary.LittleEndian.AppendUint32(object, computeChecksum(object)), nil
}

func writePayload(out io.Writer, content []byte, recipients []age.Recipient) error {
	if len(recipients) == 0 {
		return compress(out, content)
	}
	encrypted, err := age.Encrypt(out, recipients...)
	if err != nil {
		return err
	}
	return errors.Join(compress(encrypted, content), encrypted.Close())
}

// extractPayload checks what can be checked without a key.
func extractPayload(object []byte) ([]byte, error) {
	sumAt := len(object) - crc32.Size
	switch {
	case len(object) < payloadAt+trailerBytes || !bytes.HasPrefix(object, []byte(magic)):
		return nil, fmt.Errorf("%w: the object is truncated, or is not an archive object", ErrDamaged)
	case binary.LittleEndian.Uint32(object[sumAt:]) != computeChecksum(object[:sumAt]):
		return nil, fmt.Errorf("%w: the object's checksum does not match", ErrDamaged)
	case object[versionAt] > Version:
		return nil, fmt.Errorf("%w: its format has version %d, and this build reads up to %d", ErrNewerVersion, object[versionAt], Version)
	}
	return object[payloadAt : len(object)-trailerBytes], nil
}

// openObject authenticates an object, and returns its content.
func (s *sealer) openObject(name string, object []byte) ([]byte, error) {
	payload, err := extractPayload(object)
	macAt := len(object) - trailerBytes
	switch {
	case err != nil:
		return nil, err
	case !bytes.HasPrefix(object[keyIDAt:], s.keyID()):
		return nil, ErrWrongKey
	case !bytes.HasPrefix(object[ownerIDAt:], s.ownerID()):
		return nil, ErrOtherCluster
	case !hmac.Equal(object[macAt:macAt+sha256.Size], s.signObject(name, object[:macAt])):
		return nil, fmt.Errorf("%w: the object's MAC does not match, so it was changed or renamed", ErrDamaged)
	}
	if object[encryptionAt] == encryptionAge {
		payload, err = s.decryptPayload(payload)
		if err != nil {
			return nil, err
		}
	}
	return decompress(payload)
}

func (s *sealer) decryptPayload(payload []byte) ([]byte, error) {
	if len(s.identities) == 0 {
		return nil, ErrNoIdentity
	}
	decrypted, err := age.Decrypt(bytes.NewReader(payload), s.identities...)
	if _, isForOthers := errors.AsType[*age.NoIdentityMatchError](err); isForOthers {
		return nil, ErrWrongIdentity
	}
	if err != nil {
		return nil, fmt.Errorf("%w: %w", ErrDamaged, err)
	}
	return io.ReadAll(decrypted)
}
