package runcmd

import (
	"context"
	"io"
	"log/slog"
	"slices"
	"strings"
	"sync"
	"time"

	"anabranch.dev/internal/app/cli/ui"
)

// lineLog is the slog.Handler of dev. It prints each warning or error as one short line,
// and suppresses repeats while a condition lasts.
type lineLog struct {
	attrs []slog.Attr
	*lineLogState
}

// lineLogState is shared by a handler and those derived from it.
type lineLogState struct {
	out io.Writer
	now func() time.Time

	mu          sync.Mutex           // guards what follows
	lastPrinted map[string]time.Time // by message
	muted       bool
}

// repeatAfter is how long a repeated message is suppressed.
const repeatAfter = 30 * time.Second

func newLineLog(out io.Writer) *lineLog {
	return &lineLog{lineLogState: &lineLogState{out: out, now: time.Now, lastPrinted: map[string]time.Time{}}}
}

// mute stops warnings. During shutdown, nodes warn of each other.
func (l *lineLog) mute() {
	l.mu.Lock()
	defer l.mu.Unlock()
	l.muted = true
}

// Enabled implements slog.Handler.
func (l *lineLog) Enabled(_ context.Context, level slog.Level) bool { return level >= slog.LevelWarn }

// Handle implements slog.Handler.
func (l *lineLog) Handle(_ context.Context, r slog.Record) error {
	if r.Level < slog.LevelError && strings.HasPrefix(r.Message, "raft: ") {
		return nil // Raft recovers from these by itself
	}
	l.mu.Lock()
	defer l.mu.Unlock()
	now := l.now()
	if last, ok := l.lastPrinted[r.Message]; l.muted && r.Level < slog.LevelError || ok && now.Sub(last) < repeatAfter {
		return nil
	}
	l.lastPrinted[r.Message] = now
	var b strings.Builder
	b.WriteString(r.Time.Local().Format("15:04:05.000") + "  " + strings.ToLower(r.Level.String()) + ": " + r.Message)
	add := func(a slog.Attr) bool {
		b.WriteString("; ")
		if a.Key != "err" && a.Key != "cause" {
			b.WriteString(a.Key + " ")
		}
		b.WriteString(strings.ReplaceAll(a.Value.Resolve().String(), "\n", "; "))
		return true
	}
	for _, a := range l.attrs {
		add(a)
	}
	r.Attrs(add)
	ui.Printf(l.out, "%s\n", b.String())
	return nil
}

// WithAttrs implements slog.Handler.
func (l *lineLog) WithAttrs(attrs []slog.Attr) slog.Handler {
	return &lineLog{attrs: slices.Concat(l.attrs, attrs), lineLogState: l.lineLogState}
}

// WithGroup implements slog.Handler. Lines are too short for groups.
func (l *lineLog) WithGroup(string) slog.Handler { return l }
