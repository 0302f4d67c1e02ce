package signin

import (
	"context"
	"crypto"
	"encoding/json"
	"fmt"
	"net/http"
	"slices"

	"github.com/coreos/go-oidc/v3/oidc"
	"github.com/go-jose/go-jose/v4"
	"golang.org/x/oauth2"
)

// metadata is what a provider publishes. It does not change once it is in use.
type metadata struct {
	endpoint oauth2.Endpoint
	keys     map[keyName]signingKey // including those of apps
	apps     map[string]appKeys     // by application id
}

type keyName struct{ id, thumbprint string }

type signingKey struct {
	public    crypto.PublicKey
	withdrawn chan struct{} // closed when the provider no longer lists the key
}

// fetchMetadata reads the discovery document and the keys. The library's own set of keys would trust a
// withdrawn key until it meets an unknown one, and would ask the provider for every forged token.
func (p *Provider) fetchMetadata(ctx context.Context) (*metadata, error) {
	ctx, cancel := context.WithTimeout(oidc.ClientContext(ctx, p.client), providerTimeout)
	defer cancel()
	discovered, err := oidc.NewProvider(ctx, p.cfg.Issuer)
	if err != nil {
		return nil, err
	}
	var document struct {
		KeysURL string `json:"jwks_uri"`
	}
	if err := discovered.Claims(&document); err != nil {
		return nil, err
	}
	m := &metadata{endpoint: discovered.Endpoint()}
	for _, address := range []string{document.KeysURL, m.endpoint.AuthURL, m.endpoint.TokenURL} {
		if address != "" && !isProtectedURL(address) {
			return nil, fmt.Errorf("the identity provider's discovery document specifies the URL %q, "+
				"which is not https", address)
		}
	}
	m.keys, err = p.fetchKeys(ctx, document.KeysURL)
	if err != nil {
		return nil, fmt.Errorf("keys at %q: %w", document.KeysURL, err)
	}
	p.addAppKeys(ctx, m, document.KeysURL)
	return m, nil
}

func (p *Provider) fetchJSON(ctx context.Context, address string, into any) error {
	request, err := http.NewRequestWithContext(ctx, http.MethodGet, address, nil)
	if err != nil {
		return err
	}
	answer, err := p.client.Do(request)
	if err != nil {
		return err
	}
	defer answer.Body.Close()
	return json.NewDecoder(answer.Body).Decode(into)
}

func (p *Provider) fetchKeys(ctx context.Context, address string) (map[keyName]signingKey, error) {
	var set struct{ Keys []json.RawMessage }
	if err := p.fetchJSON(ctx, address, &set); err != nil {
		return nil, err
	}
	keys := map[keyName]signingKey{}
	for _, raw := range set.Keys {
		key, isKnownKind := decodeAs[jose.JSONWebKey](raw)
		if !isKnownKind || !key.IsPublic() || !slices.Contains([]string{"", "sig"}, key.Use) {
			continue // RFC 7517, 5; Keycloak also lists a key for encryption
		}
		thumbprint, err := key.Thumbprint(crypto.SHA256)
		if err != nil {
			return nil, err
		}
		keys[keyName{key.KeyID, string(thumbprint)}] = signingKey{key.Key, make(chan struct{})}
	}
	if len(keys) == 0 {
		return nil, fmt.Errorf("none of the %d keys is a public signing key", len(set.Keys))
	}
	return keys, nil
}

// takeOverKeys keeps the callers of the keys that are still listed, and withdraws the others.
func (m *metadata) takeOverKeys(old *metadata) {
	if old == nil {
		return
	}
	for name, key := range old.keys {
		if _, isListed := m.keys[name]; isListed {
			m.keys[name] = key
		} else {
			close(key.withdrawn)
		}
	}
}

// findKeys returns the keys that may have signed a token with this key id, which is optional.
func (m *metadata) findKeys(id string) (keys []signingKey) {
	for name, key := range m.keys {
		if id == "" || name.id == id {
			keys = append(keys, key)
		}
	}
	return keys
}
