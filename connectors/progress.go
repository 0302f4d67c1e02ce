package connectors

import (
	"fmt"
	"strconv"
	"strings"

	"anabranch.dev/internal/testing/planted"
)

// Life names one life of one cluster in what it writes to Kafka: several clusters may
// have one name there, at once or one after the other.
type Life struct {
	// Origin is what all lives of the cluster share and no other cluster has. It is empty
	// for one that was formed before feature level 2, whose keys say no origin.
	Origin string
	// Incarnation counts the lives.
	Incarnation uint64
}

// ProgressKey is the key of a shard's progress: "incarnation/shard", behind the origin if
// there is one. Outboxes count from 1 again in a new incarnation.
func (l Life) ProgressKey(shard uint16) []byte {
	key := make([]byte, 0, len(l.Origin)+8)
	if l.Origin != "" {
		key = append(append(key, l.Origin...), '/')
	}
	key = append(strconv.AppendUint(key, l.Incarnation, 10), '/')
	return strconv.AppendUint(key, uint64(shard), 10)
}

// ProgressValue is an outbox number as progress says it.
func ProgressValue(number uint64) []byte { return strconv.AppendUint(nil, number, 10) }

// ReadProgress takes a record of progress into what is known of this life. It reports
// whether the record is of another cluster, which is none of our business. An error means
// that this life is over, or that the record is no progress.
func (l Life) ReadProgress(through map[uint16]uint64, key, value []byte) (foreign bool, err error) {
	rest := string(key)
	if l.Origin != "" {
		origin, own, ok := strings.Cut(rest, "/")
		if !ok || !strings.Contains(own, "/") {
			return false, fmt.Errorf("progress key %q", key)
		}
		if origin != l.Origin && !planted.Is("connectors: progress of another cluster taken for our own") {
			return true, nil
		}
		rest = own
	}
	before, after, ok := strings.Cut(rest, "/")
	if !ok {
		return false, fmt.Errorf("progress key %q", key)
	}
	incarnation, err := strconv.ParseUint(before, 10, 64)
	if err != nil {
		return false, fmt.Errorf("progress key %q: %w", key, err)
	}
	shard, err := strconv.ParseUint(after, 10, 16)
	if err != nil {
		return false, fmt.Errorf("progress key %q: %w", key, err)
	}
	number, err := strconv.ParseUint(string(value), 10, 64)
	if err != nil {
		return false, fmt.Errorf("progress value %q: %w", value, err)
	}
	switch {
	case incarnation > l.Incarnation:
		return false, fmt.Errorf("incarnation %d writes already, this one is %d and is over", incarnation, l.Incarnation)
	case incarnation == l.Incarnation:
		through[uint16(shard)] = max(through[uint16(shard)], number)
	}
	return false, nil
}

// OriginOf is the origin that a key of progress names, "" for none.
func OriginOf(key []byte) string {
	if strings.Count(string(key), "/") != 2 {
		return ""
	}
	origin, _, _ := strings.Cut(string(key), "/")
	return origin
}
