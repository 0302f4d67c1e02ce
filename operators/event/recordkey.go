package event

import "strings"

var (
	keyEscaper   = strings.NewReplacer("%", "%25", "/", "%2F")
	keyUnescaper = strings.NewReplacer("%25", "%", "%2F", "/")
)

// JoinRecordKey returns the Kafka key that consists of several names, such as an order number and a location.
// It escapes the slashes in the names, so that different names never give the same key.
func JoinRecordKey(names ...string) string {
	escaped := make([]string, len(names))
	for i, name := range names {
		escaped[i] = keyEscaper.Replace(name)
	}
	return strings.Join(escaped, "/")
}

// SplitRecordKey reverses [JoinRecordKey]. It returns at least one name for any text.
func SplitRecordKey(key string) []string {
	names := strings.Split(key, "/")
	for i, name := range names {
		names[i] = keyUnescaper.Replace(name)
	}
	return names
}
