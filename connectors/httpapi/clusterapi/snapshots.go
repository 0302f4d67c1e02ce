package clusterapi

import (
	"context"
	"time"

	"anabranch.dev/connectors"
	"anabranch.dev/connectors/httpapi/access"
	"anabranch.dev/connectors/httpapi/backend"
	"anabranch.dev/connectors/httpapi/problem"
	"anabranch.dev/connectors/httpapi/route"
)

// addSnapshotRoutes adds the routes that let a backup take, download and drop a snapshot.
func (a *adminAPI) addSnapshotRoutes(r *route.Router) {
	route.Add(r, route.Route{Pattern: "POST /v1/cluster/snapshots", Rule: access.AllRightsOnly,
		ID: "take-snapshot", Summary: "Take a consistent online snapshot of all groups; download its files afterwards"},
		a.takeSnapshot)
	route.Add(r, route.Route{Pattern: "GET /v1/cluster/snapshots/{id}", Rule: access.AllRightsOnly,
		ID: "get-snapshot", Summary: "Wait until a snapshot's files are written, and list them"}, a.getSnapshot)
	route.Add(r, route.Route{Pattern: "GET /v1/cluster/snapshots/{id}/file", Rule: access.AllRightsOnly, Verbatim: true,
		ID: "read-snapshot", Summary: "Read a snapshot file from an offset; " +
			"the response is empty at the end of the file"}, a.readSnapshot)
	route.Add(r, route.Route{Pattern: "POST /v1/cluster/snapshots/{id}/drop", Rule: access.AllRightsOnly,
		ID: "drop-snapshot", Summary: "Delete a snapshot's files from the nodes; " +
			"a snapshot also expires after five minutes without a read"}, a.dropSnapshot)
}

// SnapshotBody is the JSON form of [connectors.Snapshot].
type SnapshotBody struct {
	ID           string             `json:"id"`                       // the snapshot's id
	Cluster      string             `json:"cluster"`                  // the cluster's name
	Incarnation  uint64             `json:"incarnation"`              // the cluster's incarnation, which changes with each restore
	Topology     string             `json:"topology"`                 // the topology's name
	FeatureLevel int                `json:"feature_level"`            // the feature level of the snapshot
	Version      string             `json:"version"`                  // the program's version
	Shards       int                `json:"shards"`                   // the number of shards
	Clock        string             `json:"clock" enum:"wall,replay"` // the cluster's clock
	LatenessUS   int64              `json:"lateness_us" doc:"allowed lateness of watermarks, in microseconds"`
	Fingerprint  string             `json:"fingerprint" doc:"fingerprint of the pseudonym key"`
	Origin       string             `json:"origin,omitempty" doc:"distinguishes the cluster from other clusters with the same name"`
	ManifestKey  []byte             `json:"manifest_key,omitempty" doc:"secret that authenticates a backup of this snapshot; returned only when the snapshot is taken"`
	Groups       []snapshotPartBody `json:"groups"` // each Raft group's part of the snapshot
}

type snapshotPartBody struct {
	Group   int                `json:"group"`
	Node    string             `json:"node" doc:"the node that has the files"`
	Index   uint64             `json:"index" doc:"index of the last entry in the snapshot"`
	Term    uint64             `json:"term"` // the Raft term of the snapshot
	LogTime time.Time          `json:"log_time,omitzero"`
	Files   []snapshotFileBody `json:"files" doc:"empty while the files are being written"`
}

type snapshotFileBody struct {
	Name string `json:"name"` // the file's name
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
	Dropped bool `json:"dropped"` // whether the snapshot was dropped
}

func (a *adminAPI) takeSnapshot(ctx context.Context, _ *struct{}) (*route.Response[SnapshotBody], error) {
	s, err := a.cluster.TakeSnapshot(ctx)
	return a.answerSnapshot(ctx, &s, err)
}

func (a *adminAPI) getSnapshot(ctx context.Context, in *snapshotInput) (*route.Response[SnapshotBody], error) {
	s, err := a.cluster.DescribeSnapshot(ctx, in.ID)
	return a.answerSnapshot(ctx, &s, err)
}

func (a *adminAPI) answerSnapshot(ctx context.Context, s *connectors.Snapshot, err error) (*route.Response[SnapshotBody], error) {
	if err != nil {
		return nil, problem.Of("snapshot", err)
	}
	parts := route.MapBodies(s.Parts, func(p connectors.SnapshotPart) snapshotPartBody {
		return snapshotPartBody{Group: p.Group, Node: p.Node, Index: p.Index, Term: p.Term, LogTime: route.WallTime(p.LogTime),
			Files: route.MapBodies(p.Files, func(f connectors.SnapshotFile) snapshotFileBody { return snapshotFileBody(f) })}
	})
	return backend.RespondWithIndex(ctx, a.cluster, "status", SnapshotBody{ID: s.ID, Cluster: s.Cluster, Incarnation: s.Incarnation, Topology: s.Topology,
		FeatureLevel: s.FeatureLevel, Version: s.Version, Shards: s.Shards, Clock: s.Clock, LatenessUS: s.Lateness.Microseconds(),
		Fingerprint: s.Fingerprint, Origin: s.Origin, ManifestKey: s.ManifestKey, Groups: parts})
}

func (a *adminAPI) readSnapshot(ctx context.Context, in *snapshotFileInput) (*route.RawResponse, error) {
	b, err := a.cluster.ReadSnapshot(ctx, in.ID, in.Group, in.Name, in.Offset)
	if err != nil {
		return nil, problem.Of("snapshot", err)
	}
	index, err := backend.ReadAppliedIndex(ctx, a.cluster)
	if err != nil {
		return nil, problem.Of("status", err)
	}
	if err := a.audit.RecordCustomers(ctx, access.AllCustomers); err != nil {
		return nil, err
	}
	return &route.RawResponse{Index: index, ContentType: "application/octet-stream", Body: b}, nil
}

func (a *adminAPI) dropSnapshot(ctx context.Context, in *snapshotInput) (*route.Response[droppedAnswerBody], error) {
	if err := a.cluster.DropSnapshot(ctx, in.ID); err != nil {
		return nil, problem.OfCommand("drop snapshot", err)
	}
	return backend.RespondWithIndex(ctx, a.cluster,
		"the snapshot was deleted, but the cluster status can't be read", droppedAnswerBody{Dropped: true})
}
