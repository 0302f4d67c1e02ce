// Package masterdata is the feature of the retail topology that all others read: reference data and policies.
//
// It only attaches and connects stages, and holds no business logic. Start at [Feature.Attach].
package masterdata

import (
	"anabranch.dev/operators/policy"
	"anabranch.dev/operators/reference"
	"anabranch.dev/topology"
)

// Stored names of the stages.
const (
	StageReference = "reference"
	StagePolicy    = "policy"
)

// Feature is the stages that publish reference data and policies.
// Other features connect to these ports; see [topology.Feature].
type Feature struct {
	Reference reference.OperatorShared
	Policy    policy.OperatorShared
}

// Attach implements [topology.Feature].
func (f *Feature) Attach(b *topology.Builder) {
	records := topology.Attach(b, StageReference, &reference.Operator{})
	topology.Connect(b, records.Claim, records.Claimed, topology.Aside())
	f.Reference = reference.OperatorSharedOf(records)
	f.Policy = policy.OperatorSharedOf(topology.Attach(b, StagePolicy, &policy.Operator{}))
}

// ConnectOff lets a stage have the events answered that it gets for a feature which is off.
func ConnectOff(b *topology.Builder, from policy.OffReporter) {
	master := topology.Include(b, &Feature{})
	topology.Connect(b, from.Unserved, master.Policy.Unserved, topology.Aside())
}
