package runcmd

import (
	"context"
	"errors"
	"fmt"
	"io/fs"
	"log/slog"
	"net"
	"os"
	"strings"

	"anabranch.dev/internal/lib/config"
	"anabranch.dev/internal/lib/secretfile"
)

// exposureWarnings lists the ports that other machines can use without authentication or
// encryption, and how to secure them. The node starts regardless.
func exposureWarnings(c *config.Config) (warnings []string) {
	switch {
	case isLoopback(c.Node.HTTP):
	case c.HTTP.TokensFile == "" && c.HTTP.OIDC == nil:
		warnings = append(warnings, noTokenWarning(c.Node.HTTP)+"; run 'anabranch token create' and set http.auth.tokens_file")
	case c.HTTP.TLS == nil:
		warnings = append(warnings, "the API at "+c.Node.HTTP+" has no TLS: anybody who sees its traffic can read tokens and "+
			"personal data; run 'anabranch cluster certificates' and set http.tls")
	}
	peer := c.Node.Peer
	if isLoopback(peer) { // a proxy may still forward to it
		peer = c.Node.AdvertisedPeer()
	}
	if c.Peer.TLS == nil && !isLoopback(peer) {
		warnings = append(warnings, "the peer port "+peer+" has no TLS: anybody who reaches it can pose as a node, and read and change "+
			"all data without a token; run 'anabranch cluster certificates' and set peer.tls")
	}
	return warnings
}

func noTokenWarning(address string) string {
	return "the API at " + address + " requires no token: anybody who reaches it can send any event, " +
		"read and change all data and remove nodes"
}

// logExposure logs warnings at a level that log.level cannot hide.
func logExposure(log *slog.Logger, warnings []string) {
	ctx, level := context.Background(), slog.LevelWarn
	if !log.Enabled(ctx, level) {
		level = slog.LevelError
	}
	for _, w := range warnings {
		log.Log(ctx, level, "OPEN TO THE NETWORK: "+w)
	}
}

// isLoopback reports whether an address is certainly local. Names are not resolved,
// because the result may change.
func isLoopback(address string) bool {
	host, _, err := net.SplitHostPort(address)
	return err == nil && (strings.EqualFold(host, "localhost") || net.ParseIP(host).IsLoopback())
}

// ownHosts returns this machine's host name and the hosts of addresses.
func ownHosts(addresses ...string) (hosts []string) {
	if name, err := os.Hostname(); err == nil {
		hosts = append(hosts, name)
	}
	for _, address := range addresses {
		if host, _, err := net.SplitHostPort(address); err == nil && host != "" {
			hosts = append(hosts, host)
		}
	}
	return hosts
}

// checkSecrets refuses private keys and passwords that other users can read. These files
// are read again for each connection but checked only at startup: a later change must not
// stop a working node.
func checkSecrets(c *config.Config) error {
	type secret struct{ key, file string }
	var files []secret
	if t := c.Peer.TLS; t != nil {
		files = append(files, secret{"peer.tls.key_file", t.Key})
	}
	if t := c.Kafka.TLS; t != nil && t.Key != "" {
		files = append(files, secret{"kafka.tls.key_file", t.Key})
	}
	if a := c.Kafka.SASL; a != nil {
		files = append(files, secret{"kafka.sasl.password_file", a.PasswordFile}, secret{"kafka.sasl.token_file", a.TokenFile},
			secret{"kafka.sasl.credentials_file", a.CredentialsFile})
	}
	if o := c.HTTP.OIDC; o != nil {
		files = append(files, secret{"http.oidc.client_secret_file", o.ClientSecretFile})
	}
	if r := c.SchemaRegistry; len(r.URLs) > 0 {
		files = append(files, secret{"schema_registry.password_file", r.PasswordFile}, secret{"schema_registry.token_file", r.TokenFile},
			secret{"schema_registry.tls.key_file", r.TLS.Key})
	}
	if t := c.Tracing; t.TokenFile != "" {
		files = append(files, secret{"tracing.token_file", t.TokenFile})
	}
	for _, s := range files {
		// A missing file is reported by the code that reads it.
		if err := secretfile.Check(s.file); err != nil && !errors.Is(err, fs.ErrNotExist) {
			return fmt.Errorf("%s: %w", s.key, err)
		}
	}
	return nil
}
