package tracecontext

import (
	"slices"
	"strings"
)

// maxStateBytes is the least that the standard asks a system to pass on. Every timer and outbox row stores its cause.
const maxStateBytes = 512

// Bounds that the standard sets.
const (
	maxEntries     = 32
	maxPartBytes   = 256 // of a key, and of a value
	longEntryBytes = 128 // longer entries are the first to be removed
)

// parseState returns a tracestate without blanks between its entries and within [maxStateBytes], or "" if it is invalid.
func parseState(s string) string {
	entries := make([]string, 0, maxEntries)
	for entry := range strings.SplitSeq(s, ",") {
		if entry = strings.Trim(entry, blanks); entry == "" {
			continue
		}
		key, value, _ := strings.Cut(entry, "=")
		hasKey := func(other string) bool { return strings.HasPrefix(other, entry[:len(key)+1]) }
		if !isKey(key) || !isValue(value) || len(entries) == maxEntries || slices.ContainsFunc(entries, hasKey) {
			return ""
		}
		entries = append(entries, entry)
	}
	return strings.Join(truncateEntries(entries), ",")
}

// truncateEntries removes whole entries, from the end, until the rest fits.
func truncateEntries(entries []string) []string {
	size := len(entries) - 1 // the commas
	for _, entry := range entries {
		size += len(entry)
	}
	for _, longerThan := range [...]int{longEntryBytes, 0} {
		for i := len(entries) - 1; i >= 0 && size > maxStateBytes; i-- {
			if len(entries[i]) > longerThan {
				size -= len(entries[i]) + 1
				entries = slices.Delete(entries, i, i+1)
			}
		}
	}
	return entries
}

func isKey(s string) bool {
	for i, c := range s {
		isAlphanumeric := 'a' <= c && c <= 'z' || '0' <= c && c <= '9'
		if !isAlphanumeric && (i == 0 || !strings.ContainsRune("_-*/@", c)) {
			return false
		}
	}
	return s != "" && len(s) <= maxPartBytes
}

func isValue(s string) bool {
	isForbidden := func(c rune) bool { return c < ' ' || c > '~' || c == '=' }
	return s != "" && len(s) <= maxPartBytes && !strings.ContainsFunc(s, isForbidden)
}
