package signin

import (
	"context"
	"crypto/rand"
	"errors"
	"fmt"
	"net/http"
	"slices"
	"strings"
	"time"

	"github.com/coreos/go-oidc/v3/oidc"
	"golang.org/x/oauth2"

	"anabranch.dev/connectors/httpapi/access"
	"anabranch.dev/connectors/httpapi/problem"
)

// StartSignIn implements access.Provider. The node does not know under which names it is reached, so it is the
// provider that checks redirectURI, against those that are registered.
func (p *Provider) StartSignIn(ctx context.Context, redirectURI string, askAgain bool) (access.SignInAttempt, error) {
	if _, _, outage := p.readState(); outage != nil { // the browser would be sent to a page that does not load
		return access.SignInAttempt{}, reportOutage(outage)
	}
	client, err := p.describeClient(ctx)
	if err != nil {
		return access.SignInAttempt{}, err
	}
	client.RedirectURL = redirectURI
	state, verifier := rand.Text(), oauth2.GenerateVerifier()
	options := []oauth2.AuthCodeOption{oauth2.S256ChallengeOption(verifier), oidc.Nonce(deriveNonce(verifier))}
	if strings.HasPrefix(client.Endpoint.AuthURL, googleAccounts) {
		options = append(options, adaptToGoogle(client, askAgain)...)
	} else if askAgain {
		options = append(options, oauth2.SetAuthURLParam("prompt", "login"))
	}
	return access.SignInAttempt{URL: client.AuthCodeURL(state, options...), State: state, Verifier: verifier}, nil
}

const googleAccounts = "https://accounts.google.com/"

// adaptToGoogle asks for a refresh token in Google's way. Google rejects the scope offline_access, and issues a
// refresh token only when it shows its consent page. It documents prompt=select_account, but not prompt=login.
func adaptToGoogle(client *oauth2.Config, askAgain bool) []oauth2.AuthCodeOption {
	isOffline := func(scope string) bool { return scope == oidc.ScopeOfflineAccess }
	client.Scopes = slices.DeleteFunc(slices.Clone(client.Scopes), isOffline)
	prompt := "consent"
	if askAgain {
		prompt += " select_account"
	}
	return []oauth2.AuthCodeOption{oauth2.AccessTypeOffline, oauth2.SetAuthURLParam("prompt", prompt)}
}

// deriveNonce ties the ID token to the browser's secret, so a stolen code is useless even if the provider ignores PKCE.
func deriveNonce(verifier string) string {
	return oauth2.S256ChallengeFromVerifier("nonce " + verifier)
}

// FinishSignIn implements access.Provider.
func (p *Provider) FinishSignIn(
	ctx context.Context, from access.Origin, redirectURI, code, verifier string,
) (access.SignInTokens, error) {
	return p.limitGrant(&p.failedCodes, listOriginBudgets(from), func() (access.SignInTokens, error) {
		return p.redeemCode(ctx, redirectURI, code, verifier)
	})
}

func (p *Provider) redeemCode(ctx context.Context, redirectURI, code, verifier string) (access.SignInTokens, error) {
	issued, err := p.redeemGrant(ctx, func(ctx context.Context, client *oauth2.Config) (*oauth2.Token, error) {
		client.RedirectURL = redirectURI
		return client.Exchange(ctx, code, oauth2.VerifierOption(verifier))
	})
	if err != nil {
		return access.SignInTokens{}, err
	}
	identity, _, err := p.verifyJWT(ctx, findIDToken(issued))
	if err != nil {
		return access.SignInTokens{}, err
	}
	if identity.Nonce != deriveNonce(verifier) || !slices.Contains(identity.Audience, p.cfg.ClientID) {
		return access.SignInTokens{}, refuseToken("it belongs to another sign-in")
	}
	return p.chooseBearer(ctx, issued)
}

// RenewSignIn implements access.Provider.
func (p *Provider) RenewSignIn(ctx context.Context, from access.Origin, refreshToken string) (access.SignInTokens, error) {
	budgets := listOriginBudgets(from)
	if subject := p.issued.findSubject(refreshToken); subject != "" {
		budgets = listAccountBudgets(subject)
	}
	tokens, err := p.limitGrant(&p.failedRenewals, budgets, func() (access.SignInTokens, error) {
		return p.redeemRefreshToken(ctx, refreshToken)
	})
	isReplaced := err == nil && tokens.RefreshToken != refreshToken
	isRejected := err != nil && problem.Of("renew", err).Status == http.StatusUnauthorized
	if isReplaced || isRejected {
		p.issued.remove(refreshToken)
	}
	return tokens, err
}

// limitGrant calls redeem unless too many requests have failed or are under way. Every failure counts, including
// a request that the client cancels, because that may have reached the provider too.
func (p *Provider) limitGrant(
	failures *failureLimiter, budgets []budget, redeem func() (access.SignInTokens, error),
) (access.SignInTokens, error) {
	isAllowed := failures.charge(budgets)
	if !isAllowed {
		return access.SignInTokens{}, reportOverload("too many sign-ins or renewals have failed; retry later")
	}
	select {
	case p.redemptions <- struct{}{}:
		defer func() { <-p.redemptions }()
	default:
		failures.refund(budgets)
		return access.SignInTokens{}, reportOverload("too many sign-ins are waiting for the identity provider; retry later")
	}
	tokens, err := redeem()
	if err == nil {
		failures.refund(budgets)
	}
	return tokens, err
}

func reportOverload(why string) error {
	return problem.New(http.StatusTooManyRequests, problem.CodeOverloaded, why)
}

// redeemRefreshToken returns the same refresh token if the provider sends no new one, as Google does.
func (p *Provider) redeemRefreshToken(ctx context.Context, refreshToken string) (access.SignInTokens, error) {
	issued, err := p.redeemGrant(ctx, func(ctx context.Context, client *oauth2.Config) (*oauth2.Token, error) {
		return client.TokenSource(ctx, &oauth2.Token{RefreshToken: refreshToken}).Token()
	})
	if err != nil {
		return access.SignInTokens{}, err
	}
	return p.chooseBearer(ctx, issued)
}

// chooseBearer prefers the access token, which is where Keycloak puts roles. That of other providers may be
// opaque, or meant for their own API as Entra's is, and then the ID token serves.
func (p *Provider) chooseBearer(ctx context.Context, issued *oauth2.Token) (access.SignInTokens, error) {
	caller, accessErr := p.VerifyToken(ctx, issued.AccessToken)
	if accessErr == nil {
		p.issued.add(issued.RefreshToken, caller.Subject)
		return describeTokens(issued.AccessToken, caller, issued), nil
	}
	caller, err := p.VerifyToken(ctx, findIDToken(issued))
	if err == nil {
		p.issued.add(issued.RefreshToken, caller.Subject)
		return describeTokens(findIDToken(issued), caller, issued), nil
	}
	refusal := problem.Of("check the ID token", err)
	if refusal.Status == http.StatusForbidden { // a provider may keep claims to UserInfo: OpenID Connect Core, 5.4
		refusal.Detail += "; if a claim is missing, configure the provider to include it in the token, " +
			"because the UserInfo endpoint is not queried"
	}
	if access.IsJWT(issued.AccessToken) { // the rights may be in there, behind a wrong audience
		refusal.Detail += "; the access token also failed: " + problem.Of("check the access token", accessErr).Detail
	}
	return access.SignInTokens{}, refusal
}

func describeTokens(bearer string, caller *access.Caller, issued *oauth2.Token) access.SignInTokens {
	return access.SignInTokens{Token: bearer, ExpiresIn: int(time.Until(caller.Expires).Seconds()), RefreshToken: issued.RefreshToken}
}

func findIDToken(issued *oauth2.Token) string {
	raw, _ := issued.Extra("id_token").(string)
	return raw
}

// redeemGrant runs a request to the provider's token endpoint, and tells a refusal from an outage.
func (p *Provider) redeemGrant(ctx context.Context, ask func(context.Context, *oauth2.Config) (*oauth2.Token, error)) (*oauth2.Token, error) {
	client, err := p.describeClient(ctx)
	if err != nil {
		return nil, err
	}
	ctx, cancel := context.WithTimeout(oidc.ClientContext(ctx, p.client), providerTimeout)
	defer cancel()
	issued, err := ask(ctx, client)
	answer, hasAnswered := errors.AsType[*oauth2.RetrieveError](err)
	switch {
	case err == nil:
		return issued, nil
	case !hasAnswered:
		return nil, reportOutage(err)
	case answer.ErrorCode == "" || answer.Response.StatusCode >= http.StatusTooManyRequests:
		return nil, reportOutage(fmt.Errorf("the response is %s", answer.Response.Status))
	}
	// Only the code is repeated, because the rest may echo a secret.
	return nil, problem.New(http.StatusUnauthorized, problem.CodeTokenMissing,
		fmt.Sprintf("the identity provider rejected the sign-in: %.100q", answer.ErrorCode))
}

// describeClient returns the console as the provider knows it.
func (p *Provider) describeClient(ctx context.Context) (*oauth2.Config, error) {
	m, err := p.awaitMetadata(ctx, func(*metadata) bool { return true })
	if err != nil {
		return nil, err
	}
	client := &oauth2.Config{ClientID: p.cfg.ClientID, Endpoint: m.endpoint, Scopes: p.cfg.Scopes}
	if len(client.Scopes) == 0 {
		client.Scopes = []string{"profile", "email"}
	}
	if !slices.Contains(client.Scopes, oidc.ScopeOpenID) {
		client.Scopes = append([]string{oidc.ScopeOpenID}, client.Scopes...)
	}
	// Left to itself, the library would try both styles, and so send a refused code twice.
	client.Endpoint.AuthStyle = oauth2.AuthStyleInParams
	if p.secret != nil {
		p.secret.Refresh()
		client.ClientSecret = p.secret.Current()
		client.Endpoint.AuthStyle = oauth2.AuthStyleInHeader // which every provider must take: RFC 6749, 2.3.1
	}
	return client, nil
}
