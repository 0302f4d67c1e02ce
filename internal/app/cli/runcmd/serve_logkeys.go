package runcmd

import (
	"context"
	"log/slog"
	"slices"
)

// uniqueKeys appends an underscore to a key that a log line has already. Log collectors reject such a line, or take
// the second value for its time or level. Libraries choose their own keys: Raft calls a duration "time".
type uniqueKeys struct {
	slog.Handler
	taken []string // by every line
}

func withUniqueKeys(h slog.Handler) slog.Handler {
	return uniqueKeys{h, []string{slog.TimeKey, slog.LevelKey, slog.MessageKey}}
}

// Handle implements slog.Handler.
func (h uniqueKeys) Handle(ctx context.Context, r slog.Record) error {
	attrs, _ := h.renameRepeats(slices.Collect(r.Attrs))
	line := slog.NewRecord(r.Time, r.Level, r.Message, r.PC)
	line.AddAttrs(attrs...)
	return h.Handler.Handle(ctx, line)
}

// WithAttrs implements slog.Handler.
func (h uniqueKeys) WithAttrs(attrs []slog.Attr) slog.Handler {
	attrs, taken := h.renameRepeats(attrs)
	return uniqueKeys{h.Handler.WithAttrs(attrs), taken}
}

// WithGroup implements slog.Handler. A group has keys of its own.
func (h uniqueKeys) WithGroup(name string) slog.Handler {
	return uniqueKeys{Handler: h.Handler.WithGroup(name)}
}

func (h uniqueKeys) renameRepeats(attrs []slog.Attr) (renamed []slog.Attr, taken []string) {
	taken = slices.Clone(h.taken)
	for _, a := range attrs {
		for a.Key != "" && slices.Contains(taken, a.Key) {
			a.Key += "_"
		}
		renamed = append(renamed, a)
		taken = append(taken, a.Key)
	}
	return renamed, taken
}
