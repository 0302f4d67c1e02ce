package tokenfile

import (
	"errors"
	"fmt"
	"log/slog"
	"path/filepath"
	"slices"
	"strings"

	"anabranch.dev/connectors/httpapi/access"
	"anabranch.dev/internal/lib/reload"
	"anabranch.dev/internal/lib/secretfile"
)

// Follow reads the tokens of the API. The set stays the same one: each Refresh replaces its tokens.
func Follow(path string, log *slog.Logger) (*reload.Value[*access.TokenSet], error) {
	f := &follower{path: path, set: new(access.TokenSet)}
	return reload.Open("http.auth.tokens_file", []string{path}, f.applyText, log)
}

// FollowForMetrics is [Follow] for the tokens of /metrics. It refuses roles and locations, which would limit nothing there.
func FollowForMetrics(path string, log *slog.Logger) (*reload.Value[*access.TokenSet], error) {
	f := &follower{path: path, set: new(access.TokenSet), isForMetrics: true}
	return reload.Open("http.metrics.tokens_file", []string{path}, f.applyText, log)
}

// follower puts each good version of a file into force.
type follower struct {
	path         string
	isForMetrics bool
	set          *access.TokenSet

	// These describe the version in force, and are empty before the first.
	lines  []string
	target string // where path led, behind all symbolic links
}

func (f *follower) applyText(texts [][]byte) (*access.TokenSet, error) {
	if err := secretfile.Check(f.path); err != nil {
		return nil, err
	}
	text := string(texts[0])
	tokens, err := Parse(f.path, text)
	// A running node lets its last token be withdrawn. An empty file is how every write in place begins, though.
	withdrawsAll := errors.Is(err, errNoToken) && f.lines != nil && text != ""
	if err != nil && !withdrawsAll {
		return nil, err
	}
	if f.isForMetrics && slices.ContainsFunc(tokens, isRestricted) {
		return nil, fmt.Errorf("%s: metrics tokens can't be restricted to roles, locations or brands; "+
			"remove these settings", f.path)
	}
	target, err := filepath.EvalSymlinks(f.path)
	if err != nil {
		target = f.path // a pipe has no name, and a file that has gone is reported at the next look
	}
	lines := strings.Split(text, "\n")
	if f.mayBeCutOff(lines[len(lines)-1], target) {
		return nil, fmt.Errorf("%s may be half written: end its last line with a line break", f.path)
	}
	f.lines, f.target = lines, target
	f.set.Replace(tokens)
	return f.set, nil
}

// mayBeCutOff judges what follows the last line break. A line that is cut off before its settings would
// give its token all rights, however long the writer has been stuck. But a line that is in force is whole,
// and so is a file to which a link was turned, as Kubernetes does.
func (f *follower) mayBeCutOff(rest, target string) bool {
	return strings.TrimSpace(rest) != "" && !slices.Contains(f.lines, rest) && target == f.target
}

func isRestricted(t access.Token) bool {
	return t.Locations != nil || t.Brands != nil || !slices.Equal(t.Roles, access.ListRoles())
}
