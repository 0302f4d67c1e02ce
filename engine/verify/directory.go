package verify

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"

	"anabranch.dev/engine/core"
	"anabranch.dev/engine/node"
	"anabranch.dev/state"
	"anabranch.dev/topology"
)

// CheckDirectories checks the data directories of stopped nodes, then compares their replicas of each
// group. If any directory can't be inspected it returns an error and no report.
func CheckDirectories(ctx context.Context, cfg Config, directory string, nodes []string) (*Report, error) {
	if cfg.Progress == nil {
		cfg.Progress = func(string) {}
	}
	r := &Report{Directory: directory, Replicas: []Replica{}, Findings: []Finding{}}
	for _, path := range nodes {
		if err := checkNode(ctx, cfg, path, r); err != nil {
			return nil, err
		}
	}
	r.compareReplicas()
	return r, nil
}

// Config says how to read what is in a directory. Plan, Codec and
// Invariants are required.
type Config struct {
	Plan  *topology.Plan
	Codec state.Codec
	// Invariants checks the topology's own invariants and calls broken for each violation. It
	// returns only errors of reading.
	Invariants func(r state.Reader, shards []state.Shard, broken func(place, what string)) error
	// Fingerprint is that of the pseudonym key stored with the nodes, or "" if it is kept
	// elsewhere.
	Fingerprint string
	// Progress is told what is being read. May be nil.
	Progress func(what string)
}

func checkNode(ctx context.Context, cfg Config, path string, r *Report) (err error) {
	type fault struct{ place, text string }
	var faults []fault // until the node's name is known
	o, err := node.OpenOffline(path, func(place string, err error) { faults = append(faults, fault{place, err.Error()}) })
	if err != nil {
		return err
	}
	defer func() { err = errors.Join(err, o.Close()) }()
	name := cmp.Or(o.Node, path)
	for _, f := range faults {
		r.addFinding(name, -1, Identity, f.place, f.text)
	}
	if cfg.Fingerprint != "" && o.Known && o.Fingerprint != cfg.Fingerprint {
		r.addFinding(name, -1, Identity, "node.json",
			fmt.Sprintf("the directory was created with pseudonym key %s, but the current key is %s",
				o.Fingerprint, cfg.Fingerprint))
	}
	for i := range o.Replicas {
		c := &replicaCheck{cfg: cfg, report: r, offline: o, replica: &o.Replicas[i], name: name}
		if err := c.checkAll(ctx); err != nil {
			return fmt.Errorf("node %s: group %d: %w", name, o.Replicas[i].Group, err)
		}
	}
	return nil
}

// AddFinding records a finding of the caller's that concerns all nodes.
func (r *Report) AddFinding(part Part, place, text string) { r.addFinding("", -1, part, place, text) }

// compareReplicas compares the digests of replicas that are at one index.
func (r *Report) compareReplicas() {
	for i := range r.Replicas {
		a := &r.Replicas[i]
		for _, b := range r.Replicas[i+1:] {
			if a.Group != b.Group || a.Applied != b.Applied || a.digests == nil || b.digests == nil || slices.Equal(a.digests, b.digests) {
				continue
			}
			r.addFinding(b.Node, b.Group, Replicas, "state", fmt.Sprintf("differs at entry %d from that of node %s%s", a.Applied, a.Node, describeDifference(a.digests, b.digests)))
		}
	}
}

func describeDifference(a, b []state.ShardDigest) string {
	for _, d := range a {
		if !slices.Contains(b, d) {
			return fmt.Sprintf(", first in shard %d", d.Shard)
		}
	}
	return ""
}

func (c *replicaCheck) coreConfig() core.Config {
	return core.Config{Plan: c.cfg.Plan, Codec: c.cfg.Codec, Shards: c.offline.Shards, Reserved: c.offline.Reserved, Group: c.replica.Group, Groups: c.offline.Groups,
		GroupOf: c.offline.GroupOf, Incarnation: c.offline.Incarnation, Clock: c.offline.Clock}
}
