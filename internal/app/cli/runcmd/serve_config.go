package runcmd

import (
	"io"
	"log/slog"

	"anabranch.dev/connectors/httpapi"
	"anabranch.dev/internal/lib/config"
)

// newServeLog returns the log that the configuration asks for.
func newServeLog(w io.Writer, cfg config.Log) *slog.Logger {
	levels := map[string]slog.Level{"debug": slog.LevelDebug, "info": slog.LevelInfo, "warn": slog.LevelWarn, "error": slog.LevelError}
	options := &slog.HandlerOptions{Level: levels[cfg.Level]}
	if cfg.Format == "text" {
		return slog.New(withUniqueKeys(slog.NewTextHandler(w, options)))
	}
	return slog.New(withUniqueKeys(slog.NewJSONHandler(w, options)))
}

// apiLimits scales the configured limits down so that connections use at most half of the
// process's file descriptors. Log and state need the rest.
func apiLimits(l config.Limits, openFiles uint64) (connections, feeds httpapi.Limit) {
	total := min(uint64(l.Connections), openFiles/2)
	scale := func(n int) int { return max(1, int(uint64(n)*total/uint64(l.Connections))) }
	return httpapi.Limit{Total: scale(l.Connections), PerHost: scale(l.ConnectionsPerHost)},
		httpapi.Limit{Total: scale(l.LiveFeeds), PerHost: scale(l.LiveFeedsPerHost)}
}
