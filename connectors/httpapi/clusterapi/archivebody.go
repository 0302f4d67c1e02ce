package clusterapi

import (
	"time"

	"anabranch.dev/connectors"
)

// ArchiveBody says how far the cluster's archive is.
type ArchiveBody struct {
	// The queried node's `archive.url`.
	URL string `json:"url"`
	// Whether the queried node encrypts its uploads.
	Encrypted bool `json:"encrypted"`
	// The queried node's `archive.retention_days`.
	RetentionDays int `json:"retention_days"`
	// When the newest snapshot was taken. Absent if no snapshot was found. Healthy: within `archive.snapshot_every`.
	Snapshot *time.Time `json:"snapshot,omitempty"`
	// Whether the archive has a snapshot with no gap in the logs after it. Healthy: true.
	Restorable bool `json:"restorable"`
	// The longest archive lag of any group. Healthy: below 5.
	LagSeconds float64 `json:"lag_seconds"`
	// How far each group's log is archived.
	Logs []ArchivedGroupBody `json:"logs"`
}

// ArchivedGroupBody says how far one group's log is archived.
type ArchivedGroupBody struct {
	// The group's number.
	Group int `json:"group"`
	// The index of the last archived entry, or 0 if unknown.
	Archived uint64 `json:"archived"`
	// The age of the oldest unarchived entry. Healthy: below 5.
	LagSeconds float64 `json:"lag_seconds"`
	// The size of the unarchived entries.
	SpoolBytes int64 `json:"spool_bytes"`
}

// describeArchive returns nil if the node has no archive.
func describeArchive(cluster connectors.Cluster) *ArchiveBody {
	reader, ok := cluster.(connectors.ArchiveReader)
	if !ok {
		return nil
	}
	s := reader.ReadArchive()
	if s == nil {
		return nil
	}
	body := &ArchiveBody{URL: s.URL, Encrypted: s.Encrypted, RetentionDays: int(s.Retention / (24 * time.Hour)),
		Restorable: s.Restorable, Logs: []ArchivedGroupBody{}}
	if !s.Snapshot.IsZero() {
		body.Snapshot = &s.Snapshot
	}
	for _, g := range s.Groups {
		lag := float64(g.Lag.Milliseconds()) / 1000
		body.LagSeconds = max(body.LagSeconds, lag)
		body.Logs = append(body.Logs, ArchivedGroupBody{Group: g.Group, Archived: g.Index, LagSeconds: lag, SpoolBytes: g.SpoolBytes})
	}
	return body
}
