package access

import (
	"context"
	"net/http"
	"strings"

	"anabranch.dev/connectors/httpapi/problem"
)

// Authenticator finds out who has sent a request. With neither tokens nor a provider, everybody is [Anonymous].
type Authenticator struct {
	Tokens   *TokenSet
	Provider Provider
}

// IsOpen reports whether no token is asked for.
func (a Authenticator) IsOpen() bool { return a.Tokens == nil && a.Provider == nil }

// FindCaller returns a request's caller, or its refusal. Static tokens come first, so that they never depend on the provider.
func (a Authenticator) FindCaller(r *http.Request) (*Caller, error) {
	if a.IsOpen() {
		return Anonymous, nil
	}
	token := ReadBearer(r)
	if c := a.Tokens.FindCaller(token); c != nil {
		return c, nil
	}
	if a.Provider != nil && IsJWT(token) {
		return a.Provider.VerifyToken(r.Context(), token)
	}
	refusal := RefuseMissingToken()
	if a.Provider != nil {
		refusal.Detail += ", or with a JWT from its identity provider; opaque access tokens are not supported"
	}
	return nil, refusal
}

// IsJWT reports whether a token has the three parts of a JWT.
func IsJWT(token string) bool { return strings.Count(token, ".") == 2 }

// ReadBearer returns a request's bearer token, or "".
func ReadBearer(r *http.Request) string {
	scheme, token, _ := strings.Cut(r.Header.Get("Authorization"), " ")
	if !strings.EqualFold(scheme, "Bearer") {
		return ""
	}
	return strings.TrimSpace(token)
}

// RefuseMissingToken returns the refusal of a request without a known token.
func RefuseMissingToken() *problem.Problem {
	return problem.New(http.StatusUnauthorized, problem.CodeTokenMissing,
		"the token is missing or unknown: send the header Authorization: Bearer with one of this node's tokens")
}

// Provider is a company's identity provider. Its errors are problems. It needs no state between the
// steps of a sign-in, so each may be taken at another node.
type Provider interface {
	// Issuer returns the provider's URL.
	Issuer() string
	// VerifyToken returns the caller for whom the provider has issued a token.
	VerifyToken(ctx context.Context, token string) (*Caller, error)
	// StartSignIn says where to send a browser. With askAgain, the provider does not rely on its own session.
	StartSignIn(ctx context.Context, redirectURI string, askAgain bool) (SignInAttempt, error)
	// FinishSignIn redeems the code with which the browser has come back.
	FinishSignIn(ctx context.Context, from Origin, redirectURI, code, verifier string) (SignInTokens, error)
	// RenewSignIn redeems a refresh token.
	RenewSignIn(ctx context.Context, from Origin, refreshToken string) (SignInTokens, error)
}

// Origin says where a request without a token comes from, so that its failures can be rate-limited.
type Origin struct {
	Peer         string // the remote address of the connection
	ForwardedFor string // the last X-Forwarded-For header, which a client can forge
}

// SignInAttempt is what a browser keeps while it visits the provider.
type SignInAttempt struct {
	URL      string `json:"url" doc:"URL of the identity provider's sign-in page"`
	State    string `json:"state" doc:"OAuth state; the browser must ignore a code that is returned without this value"`
	Verifier string `json:"verifier" doc:"PKCE code verifier, needed to redeem the code"`
}

// SignInTokens are what a browser keeps while a person is signed in.
type SignInTokens struct {
	Token        string `json:"token" doc:"a bearer token for any node"`
	ExpiresIn    int    `json:"expires_in" doc:"seconds until the token expires"`
	RefreshToken string `json:"refresh_token,omitempty" doc:"absent if the provider issues no refresh token"`
}
