package kafka

import (
	"context"
	"encoding/base64"
	"encoding/json"
	"errors"
	"fmt"
	"log/slog"
	"net/url"
	"time"

	"github.com/twmb/franz-go/pkg/sasl"
	"github.com/twmb/franz-go/pkg/sasl/oauth"
)

// OAuth says where the tokens of OAUTHBEARER come from. It must not be copied after use.
type OAuth struct {
	// TokenFile holds a token that something else renews. It is read for each login.
	TokenFile string
	// TokenURL, instead, issues tokens for client credentials (RFC 6749, 4.4): the user and
	// password of [SASL].
	TokenURL string
	Scope    string
	// Extensions are sent to the broker with the token.
	Extensions map[string]string

	cache credentialCache[string]
}

// assumedLifetime is that of a token whose issuer states none.
const assumedLifetime = time.Minute

func (s *SASL) loadOAuth(log *slog.Logger) (sasl.Mechanism, error) {
	o := s.OAuth
	getToken := func(ctx context.Context) (string, error) { return o.cache.getOrRenew(ctx, log, s.fetchToken) }
	if o.TokenFile != "" {
		getToken = func(context.Context) (string, error) { return readToken("kafka.sasl.token_file", o.TokenFile) }
		if _, err := getToken(context.Background()); err != nil {
			return nil, err
		}
	}
	return oauth.Oauth(func(ctx context.Context) (oauth.Auth, error) {
		token, err := getToken(ctx)
		return oauth.Auth{Token: token, Extensions: o.Extensions}, err
	}), nil
}

func (s *SASL) fetchToken(ctx context.Context) (token string, expires time.Time, err error) {
	secret, err := s.readPassword()
	if err != nil {
		return "", expires, err
	}
	client := url.QueryEscape(s.User) + ":" + url.QueryEscape(secret) // RFC 6749, 2.3.1
	q := issuerRequest{url: s.OAuth.TokenURL, authorization: "Basic " + base64.StdEncoding.EncodeToString([]byte(client)),
		form: url.Values{"grant_type": {"client_credentials"}}, unmarshal: json.Unmarshal}
	if s.OAuth.Scope != "" {
		q.form.Set("scope", s.OAuth.Scope)
	}
	var answer struct {
		Token   string      `json:"access_token"`
		Seconds json.Number `json:"expires_in"` // some issuers quote it
	}
	if err := q.fetchAnswer(ctx, &answer); err != nil {
		return "", expires, fmt.Errorf("kafka.sasl.token_url: %w", err)
	}
	if answer.Token == "" {
		return "", expires, errors.New("kafka.sasl.token_url: the response has no access_token")
	}
	lifetime, err := time.ParseDuration(answer.Seconds.String() + "s")
	if err != nil {
		lifetime = assumedLifetime
	}
	return answer.Token, time.Now().Add(lifetime), nil
}
