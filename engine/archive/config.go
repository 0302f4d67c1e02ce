package archive

import (
	"errors"
	"fmt"
	"strings"

	"filippo.io/age"

	"anabranch.dev/connectors/objectstore"
)

// Config is what writers and readers share. Store, Cluster and Key are required.
type Config struct {
	Store   objectstore.Store
	Cluster string // its name
	Key     []byte // authenticates all objects; see wire.Key.ArchiveKey

	// Recipients are post-quantum public keys of age. With any, a writer encrypts all that may hold personal data.
	Recipients []string
	// Identities is the text of an identity file of age. A reader needs it for all but the catalog.
	Identities string
	// Parallel is how many objects a call of a reader fetches at once. Default 8. With 1 it starts no goroutine.
	Parallel int
}

// The reasons to refuse an archive. Any other error is the store's, and a retry may succeed.
var (
	ErrNoArchive     = errors.New("there is no archive")
	ErrVanished      = errors.New("the archive has vanished")
	ErrDamaged       = errors.New("the archive is corrupt")
	ErrMissing       = errors.New("a part of the archive is missing")
	ErrWrongKey      = errors.New("the archive was written with another pseudonym key")
	ErrNoIdentity    = errors.New("the archive is encrypted, and no age identity was given")
	ErrWrongIdentity = errors.New("the archive is encrypted for another age identity")
	ErrNewerVersion  = errors.New("the archive was written by a newer release")
	ErrOtherCluster  = errors.New("the archive belongs to another cluster")
	ErrForked        = errors.New("the archived log has diverged from the cluster's log")
	ErrNoRange       = errors.New("the archive has no restorable data")
)

// IsUnusable reports whether an object was fetched, and is not what this cluster wrote.
func IsUnusable(err error) bool {
	return errors.Is(err, ErrDamaged) || errors.Is(err, ErrWrongKey) || errors.Is(err, ErrOtherCluster)
}

// Validate reports every fault.
func (c Config) Validate() error {
	var required error
	if c.Store == nil || c.Cluster == "" || len(c.Key) == 0 {
		required = errors.New("an archive needs an object store, the cluster's name and a key")
	}
	_, err := parseIdentities(c.Identities)
	return errors.Join(required, CheckRecipients(c.Recipients), err)
}

// CheckRecipients checks public keys for [Config.Recipients].
func CheckRecipients(keys []string) error {
	_, err := parseRecipients(keys)
	return err
}

// GenerateIdentity returns a new secret key of age and its public key.
func GenerateIdentity() (identity, recipient string, err error) {
	key, err := age.GenerateHybridIdentity()
	if err != nil {
		return "", "", err
	}
	return key.String(), key.Recipient().String(), nil
}

func parseRecipients(keys []string) ([]age.Recipient, error) {
	var recipients []age.Recipient
	for i, key := range keys {
		parsed, err := age.ParsePostQuantumRecipients(strings.NewReader(key))
		if err != nil { // not passed on: it may quote a secret key that was given by mistake
			return nil, fmt.Errorf("recipient %d is not a post-quantum age public key (age1pq1…): "+
				"create a key with 'anabranch key create-identity' or 'age-keygen -pq'", i+1)
		}
		recipients = append(recipients, parsed...)
	}
	return recipients, nil
}

func parseIdentities(text string) ([]age.Identity, error) {
	if text == "" {
		return nil, nil
	}
	identities, err := age.ParseIdentities(strings.NewReader(text))
	if err != nil { // not passed on: it may quote the secret
		return nil, errors.New("the identity file must contain age secret keys, one AGE-SECRET-KEY-… per line")
	}
	return identities, nil
}
