package main

import (
	"context"
	"log/slog"
	"net"
	"os"
	"strings"

	"anabranch.dev/connectors/httpapi"
	"anabranch.dev/internal/config"
)

// exposureWarnings say what anybody can do who reaches the node's ports from another
// machine, and how to end that.
func exposureWarnings(c *config.Config) (warnings []string) {
	switch {
	case isLoopback(c.Node.HTTP):
	case c.HTTP.TokensFile == "":
		warnings = append(warnings, openAPIWarning(c.Node.HTTP)+"; run 'anabranch token create' and set http.auth.tokens_file")
	case c.HTTP.TLS == nil:
		warnings = append(warnings, "the API at "+c.Node.HTTP+" has no TLS: anybody who sees its traffic can read tokens and "+
			"customers' identifiers; run 'anabranch cluster certificates' and set http.tls")
	}
	peer := c.Node.Peer
	if isLoopback(peer) { // a proxy may still lead there
		peer = c.Node.Reached()
	}
	if c.Peer.TLS == nil && !isLoopback(peer) {
		warnings = append(warnings, "the peer port "+peer+" has no TLS: anybody who reaches it can pose as a node, and read and change "+
			"all data without a token; run 'anabranch cluster certificates' and set peer.tls")
	}
	return warnings
}

func openAPIWarning(address string) string {
	return "the API at " + address + " asks for no token: anybody who reaches it can read and erase customers, place orders, " +
		"change stock and policies, download all data and remove nodes"
}

// logExposure logs warnings so that no log.level hides them.
func logExposure(log *slog.Logger, warnings []string) {
	ctx, level := context.Background(), slog.LevelWarn
	if !log.Enabled(ctx, level) {
		level = slog.LevelError
	}
	for _, w := range warnings {
		log.Log(ctx, level, "OPEN TO THE NETWORK: "+w)
	}
}

// isLoopback says whether an address is surely for this machine alone. Names are not
// looked up: what they stand for may change.
func isLoopback(address string) bool {
	host, _, err := net.SplitHostPort(address)
	return err == nil && (strings.EqualFold(host, "localhost") || net.ParseIP(host).IsLoopback())
}

// ownHosts are the name of this machine, if it has one, and the hosts of addresses.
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

// apiLimits lowers the configured limits in proportion, where connections would take more
// than half of the files that the process may open: log and state need the others.
func apiLimits(l config.Limits, openFiles uint64) (connections, feeds httpapi.Limit) {
	total := min(uint64(l.Connections), openFiles/2)
	scale := func(n int) int { return max(1, int(uint64(n)*total/uint64(l.Connections))) }
	return httpapi.Limit{Total: scale(l.Connections), PerHost: scale(l.ConnectionsPerHost)},
		httpapi.Limit{Total: scale(l.LiveFeeds), PerHost: scale(l.LiveFeedsPerHost)}
}
