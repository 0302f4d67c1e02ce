package archive

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"regexp"

	"filippo.io/age"

	"anabranch.dev/connectors/objectstore"
	"anabranch.dev/state"
	"anabranch.dev/state/codec"
)

// sealedStore reads and writes the objects of one archive. Its errors name the object.
type sealedStore struct {
	sealer
	store   objectstore.Store
	codec   state.Codec
	retries int // of a failed read
}

func newSealedStore(c Config, origin string) (*sealedStore, error) {
	if err := c.Validate(); err != nil {
		return nil, err
	}
	recipients, recipientsErr := parseRecipients(c.Recipients)
	identities, identitiesErr := parseIdentities(c.Identities)
	s := sealer{key: c.Key, owner: owner{c.Cluster, origin}, recipients: recipients, identities: identities}
	return &sealedStore{sealer: s, store: c.Store, codec: codec.New()}, errors.Join(recipientsErr, identitiesErr)
}

// readRoot checks the cluster's name and key, and returns a copy of s with the origin that the root has.
func (s *sealedStore) readRoot(ctx context.Context) (*sealedStore, error) {
	object, err := s.fetchObject(ctx, rootName)
	if err != nil {
		return nil, err
	}
	found := *s
	found.owner, err = peekOwner(object)
	if err == nil && found.owner.Cluster != s.owner.Cluster {
		return nil, fmt.Errorf("%w: its cluster name is %q, not %q", ErrOtherCluster, found.owner.Cluster, s.owner.Cluster)
	}
	if err == nil {
		_, err = found.openObject(rootName, object)
	}
	if err != nil {
		return nil, fmt.Errorf("%s: %w", rootName, err)
	}
	return &found, nil
}

// maxRootBytes bounds what is decompressed before it is authenticated.
const maxRootBytes = 1 << 10

// peekOwner reads the root before it is authenticated, because its MAC depends on what it says.
func peekOwner(object []byte) (owner, error) {
	payload, err := extractPayload(object)
	if err != nil {
		return owner{}, err
	}
	if len(payload) > maxRootBytes {
		return owner{}, fmt.Errorf("%w: the object is too large", ErrDamaged)
	}
	content, err := decompress(payload)
	if err != nil {
		return owner{}, err
	}
	var o owner
	if err := json.Unmarshal(content, &o); err != nil || o.Cluster == "" {
		return owner{}, fmt.Errorf("%w: the object has no cluster name", ErrDamaged)
	}
	return o, nil
}

func (s *sealedStore) fetchObject(ctx context.Context, name string) ([]byte, error) {
	object, err := s.store.Get(ctx, name)
	for range s.retries {
		if err == nil || errors.Is(err, objectstore.ErrNotFound) {
			break
		}
		object, err = s.store.Get(ctx, name)
	}
	if errors.Is(err, objectstore.ErrNotFound) {
		return nil, fmt.Errorf("%s: %w", name, ErrMissing)
	}
	if err != nil {
		return nil, fmt.Errorf("read %s: %w", name, err)
	}
	return object, nil
}

func (s *sealedStore) readContent(ctx context.Context, name string) ([]byte, error) {
	object, err := s.fetchObject(ctx, name)
	if err != nil {
		return nil, err
	}
	content, err := s.openObject(name, object)
	if err != nil {
		return nil, fmt.Errorf("%s: %w", name, err)
	}
	return content, nil
}

func (s *sealedStore) readJSON(ctx context.Context, name string, value any) error {
	content, err := s.readContent(ctx, name)
	if err != nil {
		return err
	}
	if err := json.Unmarshal(content, value); err != nil {
		return fmt.Errorf("%s: %w: %w", name, ErrDamaged, err)
	}
	return nil
}

// writeData writes content that may hold personal data.
func (s *sealedStore) writeData(ctx context.Context, name string, content []byte) (size int64, err error) {
	return s.writeObject(ctx, name, content, s.recipients)
}

// writeJSON never encrypts, because nodes must read these objects and have no identity.
func (s *sealedStore) writeJSON(ctx context.Context, name string, value any) error {
	content, err := json.Marshal(value)
	if err != nil {
		return err
	}
	_, err = s.writeObject(ctx, name, content, nil)
	return err
}

func (s *sealedStore) writeObject(ctx context.Context, name string, content []byte, recipients []age.Recipient) (int64, error) {
	object, err := s.sealObject(name, content, recipients)
	if err == nil {
		err = s.putObject(ctx, name, object)
	}
	if err != nil {
		return 0, fmt.Errorf("write %s: %w", name, err)
	}
	return int64(len(object)), nil
}

// putObject accepts a rejected write if the store has an object of that name. Replicas and retries write the same
// names, which a bucket that forbids overwrites rejects.
//
// The existing object is as good as the new one, because a name determines the content. The head object is the
// exception, and its marks say what it lacks.
func (s *sealedStore) putObject(ctx context.Context, name string, object []byte) error {
	err := s.store.Put(ctx, name, object)
	if !errors.Is(err, objectstore.ErrRejected) {
		return err
	}
	page, listErr := s.store.List(ctx, name, "", 1)
	if listErr == nil && len(page) == 1 && page[0].Name == name {
		return nil
	}
	return err
}

// listNames returns the names that fit a pattern. It is not for pieces, of which there are too many.
func (s *sealedStore) listNames(ctx context.Context, prefix, after string, pattern *regexp.Regexp) ([]string, error) {
	var names []string
	for object, err := range objectstore.Walk(ctx, s.store, prefix, after) {
		if err != nil {
			return nil, err
		}
		if pattern.MatchString(object.Name) {
			names = append(names, object.Name)
		}
	}
	return names, nil
}
