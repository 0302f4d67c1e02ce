package connectors

import (
	"fmt"
	"strconv"
	"strings"

	"anabranch.dev/internal/lib/planted"
)

// Life identifies one incarnation of one cluster in its progress records. Several clusters may
// share a name in Kafka, at the same time or in succession.
type Life struct {
	// Origin is the cluster's unique id, shared by all its incarnations. It is empty for a cluster
	// formed before feature.ClusterOrigin, whose keys have no origin.
	Origin string
	// Incarnation grows with every restore or recovery.
	Incarnation uint64
}

// ProgressKey returns the key of a shard's progress: "[origin/]incarnation/shard". Outbox
// numbers restart at 1 in a new incarnation.
func (l Life) ProgressKey(shard uint16) []byte {
	key := make([]byte, 0, len(l.Origin)+8)
	if l.Origin != "" {
		key = append(append(key, l.Origin...), '/')
	}
	key = append(strconv.AppendUint(key, l.Incarnation, 10), '/')
	return strconv.AppendUint(key, uint64(shard), 10)
}

// ProgressValue encodes an outbox number as the value of a progress record.
func ProgressValue(number uint64) []byte { return strconv.AppendUint(nil, number, 10) }

// ReadProgress merges a progress record into through, or reports that it belongs to another
// cluster. An error means that the record is malformed or a later incarnation has taken over.
func (l Life) ReadProgress(through map[uint16]uint64, key, value []byte) (foreign bool, err error) {
	rest := string(key)
	if l.Origin != "" {
		origin, own, ok := strings.Cut(rest, "/")
		if !ok || !strings.Contains(own, "/") {
			return false, fmt.Errorf("malformed progress key %q", key)
		}
		if origin != l.Origin && !planted.Is("connectors: progress of another cluster taken for our own") {
			return true, nil
		}
		rest = own
	}
	before, after, ok := strings.Cut(rest, "/")
	if !ok {
		return false, fmt.Errorf("malformed progress key %q", key)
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
		return false, fmt.Errorf("incarnation %d of the cluster, started by a later restore or recovery, has written "+
			"to Kafka, so this node's incarnation (%d) is obsolete and must not write", incarnation, l.Incarnation)
	case incarnation == l.Incarnation:
		through[uint16(shard)] = max(through[uint16(shard)], number)
	}
	return false, nil
}

// OriginOf returns the origin in a progress key, or "".
func OriginOf(key []byte) string {
	if strings.Count(string(key), "/") != 2 {
		return ""
	}
	origin, _, _ := strings.Cut(string(key), "/")
	return origin
}
