package signin

import (
	"context"
	"crypto"
	"crypto/sha256"
	"fmt"
	"net/http"
	"slices"
	"strings"
	"sync"

	"github.com/coreos/go-oidc/v3/oidc"
	"github.com/go-jose/go-jose/v4"

	"anabranch.dev/connectors/httpapi/access"
	"anabranch.dev/connectors/httpapi/problem"
)

// algorithms leaves out "none", and those with a shared secret, for which a public key could be passed off.
var algorithms = []jose.SignatureAlgorithm{
	jose.RS256, jose.RS384, jose.RS512, jose.PS256, jose.PS384, jose.PS512, jose.ES256, jose.ES384, jose.ES512, jose.EdDSA,
}

// VerifyToken implements access.Provider. It takes ID tokens, and access tokens that are JWTs.
func (p *Provider) VerifyToken(ctx context.Context, raw string) (*access.Caller, error) {
	sum := sha256.Sum256([]byte(raw))
	if caller := p.verified.find(sum); caller != nil && !caller.HasLapsed() {
		return caller, nil
	}
	token, withdrawn, err := p.verifyJWT(ctx, raw)
	if err != nil {
		return nil, err
	}
	var all claims
	if err := token.Claims(&all); err != nil {
		return nil, refuseToken(err.Error())
	}
	if all.find("events") != nil { // a logout token has the same issuer, audience and key
		return nil, refuseToken("it has an events claim, as a logout token does, and grants no access")
	}
	caller, err := p.mapping.mapClaims(all)
	if err != nil {
		return nil, err
	}
	caller.Subject, caller.Expires, caller.Withdrawn = token.Subject, token.Expiry, withdrawn
	p.verified.add(sum, caller)
	return caller, nil
}

// verifyJWT returns a genuine token, and a channel that is closed when its key is withdrawn.
func (p *Provider) verifyJWT(ctx context.Context, raw string) (*oidc.IDToken, <-chan struct{}, error) {
	signed, err := jose.ParseSignedCompact(raw, algorithms)
	if err != nil {
		return nil, nil, refuseToken("it is not a JWT signed with RSA, ECDSA or EdDSA")
	}
	if err := p.screenClaims(ctx, raw); err != nil {
		return nil, nil, err
	}
	header := signed.Signatures[0].Header
	m, err := p.awaitMetadata(ctx, func(m *metadata) bool { return len(m.findKeys(header.KeyID)) > 0 })
	if err != nil {
		return nil, nil, err
	}
	checks := &oidc.Config{SkipClientIDCheck: true, SupportedSigningAlgs: []string{header.Algorithm}}
	for _, key := range m.findKeys(header.KeyID) {
		keys := &oidc.StaticKeySet{PublicKeys: []crypto.PublicKey{key.public}}
		if token, err := oidc.NewVerifier(p.cfg.Issuer, keys, checks).Verify(ctx, raw); err == nil {
			return token, key.withdrawn, nil
		}
	}
	return nil, nil, refuseToken("its signature does not match any of the identity provider's keys")
}

// screenClaims refuses a token that no signature could make good. It runs first, so that a foreign or expired
// token never waits for the provider. The audience is checked here because the library takes only one.
func (p *Provider) screenClaims(ctx context.Context, raw string) error {
	checks := &oidc.Config{SkipClientIDCheck: true, InsecureSkipSignatureCheck: true}
	for _, algorithm := range algorithms {
		checks.SupportedSigningAlgs = append(checks.SupportedSigningAlgs, string(algorithm))
	}
	token, err := oidc.NewVerifier(p.cfg.Issuer, nil, checks).Verify(ctx, raw)
	switch {
	case err != nil:
		return refuseToken(strings.TrimPrefix(err.Error(), "oidc: "))
	case !slices.ContainsFunc(token.Audience, p.isOwnAudience):
		return refuseToken(fmt.Sprintf("its audience %q is neither http.oidc.client_id nor in http.oidc.audiences", token.Audience))
	case token.Subject == "":
		return refuseToken("it has no subject (sub) claim")
	}
	return nil
}

func (p *Provider) isOwnAudience(audience string) bool {
	return audience == p.cfg.ClientID || slices.Contains(p.cfg.Audiences, audience)
}

func refuseToken(why string) error {
	return problem.New(http.StatusUnauthorized, problem.CodeTokenMissing, "the token is rejected: "+why)
}

// maxCachedCallers bounds a [callerCache]. A full one starts anew, which also drops what has expired.
const maxCachedCallers = 16_384

// callerCache spares a token's later requests the check of its signature. It is keyed by the token's hash.
type callerCache struct {
	mu      sync.RWMutex // guards callers
	callers map[[sha256.Size]byte]*access.Caller
}

func (c *callerCache) find(sum [sha256.Size]byte) *access.Caller {
	c.mu.RLock()
	defer c.mu.RUnlock()
	return c.callers[sum]
}

func (c *callerCache) add(sum [sha256.Size]byte, caller *access.Caller) {
	c.mu.Lock()
	defer c.mu.Unlock()
	if c.callers == nil || len(c.callers) >= maxCachedCallers {
		c.callers = map[[sha256.Size]byte]*access.Caller{}
	}
	c.callers[sum] = caller
}
