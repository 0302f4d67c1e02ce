package httpapi

import (
	"context"
	"net/http"
	"time"

	"anabranch.dev/connectors"
)

// registerSnapshots adds the routes with which a backup takes, downloads and drops a snapshot.
func (a *api) registerSnapshots() {
	addTypedRoute(a, http.MethodPost, snapshotsPath, "take-snapshot", "Take one consistent cut of all groups, beside their work; its files are fetched afterwards", a.takeSnapshot)
	addTypedRoute(a, http.MethodGet, snapshotsPath+"/{id}", "get-snapshot", "Wait until a snapshot's files are written, and list them", a.getSnapshot)
	addTypedRoute(a, http.MethodGet, snapshotsPath+"/{id}/file", "read-snapshot", "Bytes of a snapshot's file, from an offset on; none at its end", a.readSnapshot)
	addTypedRoute(a, http.MethodPost, snapshotsPath+"/{id}/drop", "drop-snapshot", "Delete a snapshot's files on the nodes; what nobody reads for five minutes is deleted anyway", a.dropSnapshot)
}

const snapshotsPath = "/v1/cluster/snapshots"

// SnapshotBody is the JSON form of [connectors.Snapshot].
type SnapshotBody struct {
	ID           string             `json:"id"`
	Cluster      string             `json:"cluster"`
	Incarnation  uint64             `json:"incarnation"`
	Topology     string             `json:"topology"`
	FeatureLevel int                `json:"feature_level"`
	Version      string             `json:"version"`
	Shards       int                `json:"shards"`
	Clock        string             `json:"clock" enum:"wall,replay"`
	LatenessUS   int64              `json:"lateness_us" doc:"of watermarks, in microseconds"`
	Fingerprint  string             `json:"fingerprint" doc:"of the pseudonym key"`
	Origin       string             `json:"origin,omitempty" doc:"tells the cluster from others of its name"`
	ManifestKey  []byte             `json:"manifest_key,omitempty" doc:"secret that authenticates a backup of this snapshot; told once, when it is taken"`
	Groups       []snapshotPartBody `json:"groups"`
}

type snapshotPartBody struct {
	Group   int                `json:"group"`
	Node    string             `json:"node" doc:"that has the files"`
	Index   uint64             `json:"index" doc:"last entry that is in it"`
	Term    uint64             `json:"term"`
	LogTime time.Time          `json:"log_time,omitzero"`
	Files   []snapshotFileBody `json:"files" doc:"none while they are being written"`
}

type snapshotFileBody struct {
	Name string `json:"name"`
	Size int64  `json:"size" doc:"in bytes"`
}

type snapshotInput struct {
	ID string `path:"id" maxLength:"64"`
}

type snapshotFileInput struct {
	ID     string `path:"id" maxLength:"64"`
	Group  int    `query:"group" minimum:"0"`
	Name   string `query:"name" required:"true" maxLength:"255"`
	Offset int64  `query:"offset" minimum:"0" doc:"byte to read from"`
}

type droppedAnswerBody struct {
	Dropped bool `json:"dropped"`
}

func (a *api) takeSnapshot(ctx context.Context, _ *struct{}) (*response[SnapshotBody], error) {
	s, err := a.cfg.Cluster.TakeSnapshot(ctx)
	return a.answerSnapshot(ctx, &s, err)
}

func (a *api) getSnapshot(ctx context.Context, in *snapshotInput) (*response[SnapshotBody], error) {
	s, err := a.cfg.Cluster.DescribeSnapshot(ctx, in.ID)
	return a.answerSnapshot(ctx, &s, err)
}

func (a *api) answerSnapshot(ctx context.Context, s *connectors.Snapshot, err error) (*response[SnapshotBody], error) {
	if err != nil {
		return nil, problemOf("snapshot", err)
	}
	parts := bodiesOf(s.Parts, func(p connectors.SnapshotPart) snapshotPartBody {
		return snapshotPartBody{Group: p.Group, Node: p.Node, Index: p.Index, Term: p.Term, LogTime: wallTime(p.LogTime),
			Files: bodiesOf(p.Files, func(f connectors.SnapshotFile) snapshotFileBody { return snapshotFileBody(f) })}
	})
	return respondWithIndex(ctx, a, "status", SnapshotBody{ID: s.ID, Cluster: s.Cluster, Incarnation: s.Incarnation, Topology: s.Topology,
		FeatureLevel: s.FeatureLevel, Version: s.Version, Shards: s.Shards, Clock: s.Clock, LatenessUS: s.Lateness.Microseconds(),
		Fingerprint: s.Fingerprint, Origin: s.Origin, ManifestKey: s.ManifestKey, Groups: parts})
}

func (a *api) readSnapshot(ctx context.Context, in *snapshotFileInput) (*rawResponse, error) {
	b, err := a.cfg.Cluster.ReadSnapshot(ctx, in.ID, in.Group, in.Name, in.Offset)
	if err != nil {
		return nil, problemOf("snapshot", err)
	}
	index, err := a.appliedIndex(ctx)
	if err != nil {
		return nil, problemOf("status", err)
	}
	if err := a.auditCustomers(ctx, allCustomers); err != nil {
		return nil, err
	}
	return &rawResponse{Index: index, ContentType: "application/octet-stream", Body: b}, nil
}

func (a *api) dropSnapshot(ctx context.Context, in *snapshotInput) (*response[droppedAnswerBody], error) {
	if err := a.cfg.Cluster.DropSnapshot(ctx, in.ID); err != nil {
		return nil, problemOfCommand("drop snapshot", err)
	}
	return respondWithIndex(ctx, a, "the snapshot is dropped; status", droppedAnswerBody{Dropped: true})
}
