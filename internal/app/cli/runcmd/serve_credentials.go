package runcmd

import (
	"context"
	"crypto/tls"
	"fmt"
	"log/slog"
	"sync"
	"time"

	"anabranch.dev/connectors/httpapi"
	"anabranch.dev/connectors/httpapi/access"
	"anabranch.dev/connectors/httpapi/signin"
	"anabranch.dev/internal/app/cli/tokenfile"
	"anabranch.dev/internal/lib/config"
	"anabranch.dev/internal/lib/reload"
	"anabranch.dev/internal/lib/secretfile"
	"anabranch.dev/internal/lib/wait"
)

// apiCredentials are how the API and its callers prove who they are. What is not configured is nil.
type apiCredentials struct {
	certificate           *reload.Value[*tls.Certificate]
	tokens, metricsTokens *reload.Value[*access.TokenSet]
	provider              *signin.Provider
}

// openCredentials reads files only, so a node starts whether or not the identity provider answers.
func openCredentials(cfg config.HTTP, log *slog.Logger) (c apiCredentials, err error) {
	if t := cfg.TLS; t != nil {
		c.certificate, err = reload.OpenCertificate("http.tls", t.Cert, t.Key, log)
		if err != nil {
			return c, err
		}
		if err := secretfile.Check(t.Key); err != nil {
			return c, fmt.Errorf("http.tls: %w", err)
		}
	}
	if cfg.TokensFile != "" {
		c.tokens, err = tokenfile.Follow(cfg.TokensFile, log)
	}
	if err == nil && cfg.MetricsTokensFile != "" {
		c.metricsTokens, err = tokenfile.FollowForMetrics(cfg.MetricsTokensFile, log)
	}
	if err == nil && cfg.OIDC != nil {
		c.provider, err = signin.Open(convertOIDC(cfg.OIDC), log)
	}
	return c, err
}

// checkOIDC reports the faults that only package signin can see.
func checkOIDC(o *config.OIDC) error {
	if o == nil {
		return nil
	}
	return convertOIDC(o).Validate()
}

func convertOIDC(o *config.OIDC) signin.Config {
	return signin.Config{
		Issuer: o.Issuer, CAFile: o.CAFile, ClientID: o.ClientID, ClientSecretFile: o.ClientSecretFile,
		Audiences: o.Audiences, Scopes: o.Scopes, NameClaim: o.NameClaim, StaffClaim: o.StaffClaim,
		Locations: o.Locations, AllLocations: o.AllLocations, Brands: o.Brands, AllBrands: o.AllBrands,
		Roles: map[access.Role][]string{
			access.RoleStock: o.Roles.Stock, access.RoleOrders: o.Roles.Orders, access.RoleCustomers: o.Roles.Customers,
			access.RoleAct: o.Roles.Act, access.RoleOperate: o.Roles.Operate, access.RoleGuide: o.Roles.Guide,
			access.RoleMarketer: o.Roles.Marketer, access.RoleAgent: o.Roles.Agent, access.RoleSupervisor: o.Roles.Supervisor,
		},
	}
}

// newTLSConfig returns nil for plain text.
func (c *apiCredentials) newTLSConfig() *tls.Config {
	if c.certificate == nil {
		return nil
	}
	return &tls.Config{MinVersion: tls.VersionTLS12, NextProtos: []string{"h2", "http/1.1"},
		GetCertificate: func(*tls.ClientHelloInfo) (*tls.Certificate, error) { return c.certificate.Current(), nil }}
}

// describe returns what the API's handler needs of the credentials.
func (c *apiCredentials) describe() (d httpapi.Credentials) {
	if c.certificate != nil {
		d.ListCertifiedHosts = func() []string { return c.certificate.Current().Leaf.DNSNames }
	}
	if c.tokens != nil {
		d.Tokens = c.tokens.Current()
	}
	if c.metricsTokens != nil {
		d.MetricsTokens = c.metricsTokens.Current()
	}
	if c.provider != nil {
		d.Provider = c.provider
	}
	return d
}

// listFileChecks returns what tells the node's alarms of a refused file.
func (c *apiCredentials) listFileChecks() []func() error {
	checks := []func() error{c.tokens.Check, c.metricsTokens.Check, c.certificate.Check}
	if c.provider != nil {
		checks = append(checks, c.provider.CheckFiles)
	}
	return checks
}

// keepCurrent follows the files and the provider's keys until ctx ends.
func (c *apiCredentials) keepCurrent(ctx context.Context) error {
	var followers sync.WaitGroup
	defer followers.Wait()
	followers.Go(func() { followFiles(ctx, c.certificate) })
	followers.Go(func() { followFiles(ctx, c.tokens) })
	followers.Go(func() { followFiles(ctx, c.metricsTokens) })
	if c.provider != nil {
		followers.Go(func() { c.provider.Run(ctx) })
	}
	<-ctx.Done()
	return nil
}

func followFiles[T any](ctx context.Context, files *reload.Value[T]) {
	if files == nil {
		return
	}
	for {
		files.Refresh()
		if !wait.Sleep(ctx, time.Second) {
			return
		}
	}
}
