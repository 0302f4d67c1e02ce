// Package masterdata is the feature of the retail topology that all others read: reference data and policies.
//
// It only attaches and connects stages, and holds no business logic. Start at [Feature.Attach].
package masterdata

import (
	"anabranch.dev/operators"
	"anabranch.dev/operators/event"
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
	Reference referencePorts
	Policy    policyPorts
}

type referencePorts struct {
	DeletionChanged operators.Out[reference.DeletionChanged]
	Described       operators.Out[event.ProductDescribed]
	Gates           operators.Publication[reference.Gate]
	RateMissing     operators.In[event.ExchangeRateMissing]
}

type policyPorts struct {
	BeginWalk operators.Out[event.SegmentWalk]
	Compared  operators.In[event.ShadowCompared]
	Unserved  operators.In[policy.Unserved]
}

// Attach implements [topology.Feature].
func (f *Feature) Attach(b *topology.Builder) {
	data := topology.Attach(b, StageReference, &reference.Operator{})
	policies := topology.Attach(b, StagePolicy, &policy.Operator{})
	f.Reference = referencePorts{DeletionChanged: data.DeletionChanged, Described: data.Described, Gates: data.Gates,
		RateMissing: data.RateMissing}
	f.Policy = policyPorts{BeginWalk: policies.BeginWalk, Compared: policies.Compared, Unserved: policies.Unserved}
}

// ConnectOff lets a stage have the events answered that it gets for a feature which is off.
func ConnectOff(b *topology.Builder, from policy.OffReporter) {
	master := topology.Include(b, &Feature{})
	topology.Connect(b, from.Unserved, master.Policy.Unserved, topology.Aside())
}
