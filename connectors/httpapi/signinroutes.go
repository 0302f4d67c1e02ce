package httpapi

import (
	"context"
	"strings"

	"github.com/danielgtaylor/huma/v2"

	"anabranch.dev/connectors/httpapi/access"
	"anabranch.dev/connectors/httpapi/route"
)

type signInOffer struct {
	Issuer string `json:"issuer" doc:"the URL of the identity provider"`
}

type signInStart struct {
	RedirectURI string `json:"redirect_uri" minLength:"1" maxLength:"2048" doc:"the console's address, as registered at the provider"`
	AskAgain    bool   `json:"ask_again,omitempty" doc:"make the provider prompt the user even if the user already has a session"`
}

type signInFinish struct {
	RedirectURI string `json:"redirect_uri" minLength:"1" maxLength:"2048" doc:"the redirect_uri that was sent to /sign-in/start"`
	Code        string `json:"code" minLength:"1" maxLength:"16384" doc:"the authorisation code from the provider"`
	Verifier    string `json:"verifier" minLength:"43" maxLength:"128" doc:"the verifier that /sign-in/start returned"`
}

type signInRenewal struct {
	RefreshToken string `json:"refresh_token" minLength:"1" maxLength:"16384" doc:"the most recent refresh token"`
}

// grantInput is a request that the node passes on to the provider.
type grantInput[B any] struct {
	Body   B
	origin access.Origin
}

// Resolve implements huma.Resolver.
func (in *grantInput[B]) Resolve(ctx huma.Context) []error {
	in.origin.Peer = ctx.RemoteAddr()
	ctx.EachHeader(func(name, value string) {
		if strings.EqualFold(name, "X-Forwarded-For") {
			in.origin.ForwardedFor = value
		}
	})
	return nil
}

// uncached is an answer that no proxy or browser may keep.
type uncached[T any] struct {
	CacheControl string `header:"Cache-Control"`
	Body         T
}

func answerUncached[T any](body T, err error) (*uncached[T], error) {
	if err != nil {
		return nil, err
	}
	return &uncached[T]{CacheControl: "no-store", Body: body}, nil
}

// addSignInRoutes lets the console take a person through a sign-in. The routes lie outside /v1, where everything needs a token.
func addSignInRoutes(r *route.Router, provider access.Provider) {
	route.Add(r, route.Route{Pattern: "GET /sign-in", Rule: access.Public, ID: "describe-sign-in",
		Summary: "Get the identity provider for SSO"},
		func(context.Context, *struct{}) (*uncached[signInOffer], error) {
			return answerUncached(signInOffer{provider.Issuer()}, nil)
		})
	route.Add(r, route.Route{Pattern: "POST /sign-in/start", Rule: access.Public, ID: "start-sign-in", Summary: "Start a sign-in"},
		func(ctx context.Context, in *struct{ Body signInStart }) (*uncached[access.SignInAttempt], error) {
			return answerUncached(provider.StartSignIn(ctx, in.Body.RedirectURI, in.Body.AskAgain))
		})
	route.Add(r, route.Route{Pattern: "POST /sign-in/finish", Rule: access.Public, ID: "finish-sign-in", Summary: "Redeem the provider's code"},
		func(ctx context.Context, in *grantInput[signInFinish]) (*uncached[access.SignInTokens], error) {
			return answerUncached(provider.FinishSignIn(ctx, in.origin, in.Body.RedirectURI, in.Body.Code, in.Body.Verifier))
		})
	route.Add(r, route.Route{Pattern: "POST /sign-in/renew", Rule: access.Public, ID: "renew-sign-in", Summary: "Redeem a refresh token"},
		func(ctx context.Context, in *grantInput[signInRenewal]) (*uncached[access.SignInTokens], error) {
			return answerUncached(provider.RenewSignIn(ctx, in.origin, in.Body.RefreshToken))
		})
}
