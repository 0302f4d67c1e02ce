package signin

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"net/http"
	"net/url"
	"strings"
)

// appKeys are the signing keys of one application. Microsoft Entra ID lists an application's custom key only behind
// the discovery document with ?appid=. Entra has many host names, including custom domains, so every provider is
// asked. The others ignore or reject the parameter.
type appKeys struct {
	keys      map[keyName]signingKey // nil if the application has no key set of its own
	hasFailed bool                   // the last fetch has, so the keys are from an earlier one
}

// addAppKeys adds the keys of the client and of the other audiences. A failure leaves the common keys usable.
func (p *Provider) addAppKeys(ctx context.Context, m *metadata, commonKeysURL string) {
	var earlier map[string]appKeys
	if old, _, _ := p.readState(); old != nil {
		earlier = old.apps
	}
	m.apps = map[string]appKeys{}
	for _, app := range append([]string{p.cfg.ClientID}, p.cfg.Audiences...) {
		keys, err := p.fetchAppKeys(ctx, app, commonKeysURL)
		if err != nil {
			keys = earlier[app].keys // withdrawing them would sign everybody out
		}
		if err != nil && !earlier[app].hasFailed {
			p.log.Warn("an application's own signing keys can't be fetched: the known keys stay in use",
				"issuer", p.cfg.Issuer, "appid", app, "err", err)
		}
		m.apps[app] = appKeys{keys: keys, hasFailed: err != nil}
		maps.Copy(m.keys, keys)
	}
}

func (p *Provider) fetchAppKeys(ctx context.Context, app, commonKeysURL string) (map[keyName]signingKey, error) {
	var document struct {
		Issuer  string `json:"issuer"`
		KeysURL string `json:"jwks_uri"`
	}
	address := strings.TrimSuffix(p.cfg.Issuer, "/") + "/.well-known/openid-configuration?appid=" + url.QueryEscape(app)
	err := p.fetchJSON(ctx, address, &document)
	status, _ := errors.AsType[statusError](err)
	switch {
	case status == http.StatusBadRequest, status == http.StatusNotFound: // an unknown parameter or application
		return nil, nil
	case err != nil:
		return nil, err
	case document.KeysURL == commonKeysURL:
		return nil, nil
	case document.Issuer != p.cfg.Issuer:
		return nil, fmt.Errorf("the discovery document specifies a different issuer, %q", document.Issuer)
	case !isProtectedURL(document.KeysURL):
		return nil, fmt.Errorf("the identity provider's discovery document specifies the URL %q, "+
			"which is not https", document.KeysURL)
	}
	return p.fetchKeys(ctx, document.KeysURL)
}
