package policy

import (
	"fmt"
	"slices"
	"strings"

	"anabranch.dev/internal/lib/feature"
	"anabranch.dev/internal/lib/planted"
	"anabranch.dev/operators"
	"anabranch.dev/operators/event"
	"anabranch.dev/operators/reference"
)

// Operator checks, numbers and broadcasts policies. Its key is a policy's name.
type Operator struct {
	Published operators.In[event.PolicyPublished] `call:"publishPolicy" key:"e.Name"`
	Compared  operators.In[event.ShadowCompared]  `name:"shadow.compared" call:"recordComparison" shared:"true"`
	Policies  operators.Publication[event.Policy] `name:"policies"` // rows: name, name/shadow, name/version

	InForce operators.Broadcast[event.Policy] `name:"policies"`

	BeginWalk operators.Out[event.SegmentWalk] `name:"segments.walk" since:"feature.Segments" shared:"true"`

	PlanRetention operators.Out[event.RetentionWalk] `name:"retention.planned" since:"feature.Retention" shared:"true"`

	Unserved operators.In[Unserved]    `name:"event.unserved" call:"answerUnserved" since:"feature.OffAnswers" shared:"true"`
	Off      operators.Out[FeatureOff] `name:"feature.off" topic:"alerts" since:"feature.OffAnswers"`

	history     operators.Table[event.Policy] `name:"history" rows:"KeptVersions+1"` // row: version, 12 digits
	newest      operators.Table[Newest]       `name:"newest" rows:"1"`
	shadows     operators.Table[Shadow]       `name:"shadows" rows:"1"`
	differences operators.Table[Difference]   `name:"differences" rows:"KeptDifferences"` // row: number, modulo what is kept
	offQuotas   operators.Table[OffQuota]     `name:"off_quotas" lifetime:"state.Day"`    // row: the type of event

	policyQuery operators.Query[Question, Answer]                `name:"policy" call:"queryPolicy" route:"/v1/policies/{name}" help:"The active policy"`
	offQuery    operators.Query[operators.NoQuestion, OffAnswer] `name:"off" call:"queryOff"`
}

// CodeInvalid is the code of a refused policy.
//
// Dead letter: A policy failed validation.
// Remedy: Run `anabranch policy check` to list the errors.
const CodeInvalid = "policy_invalid"

// CodeChanged is the code of a policy that would overwrite a version which its author has not seen.
//
// Dead letter: A policy's `expected_version` is not the next version number, because another version was published
// first.
// Remedy: Reapply your change to the latest version.
const CodeChanged = "policy_changed"

// KeptVersions is how many published versions the history keeps, besides the one
// in force if it is older.
//
// Limit (policies): Versions in a policy's history. The active version is always kept.
// Beyond (forgets policy_versions): The oldest version is dropped.
const KeptVersions = 100

// Newest holds the latest version number and the version in force.
type Newest struct {
	Version  int64      `v:"version"`
	InForce  int64      `v:"in_force"`
	Replaced []Replaced `v:"replaced"` // those still broadcast, oldest first
}

const rowNewest = "newest"

func (o *Operator) publishPolicy(c operators.Context, e *event.PolicyPublished) error {
	k := &checker{compiler: operators.Scratch[Compiler](c), level: c.Level()}
	if faults := checkPolicy(k, e); len(faults) > 0 {
		field, _, _ := strings.Cut(faults[0], ":") // the rest may be a library's wording, which must not be stored
		return &operators.Rejection{Code: CodeInvalid, Text: fmt.Sprintf("%d faults: %s", len(faults), strings.Join(faults, "; ")),
			Detail: "the first fault is in " + field}
	}
	n, _ := o.newest.Get(c, rowNewest)
	n.Version++
	if e.ExpectedVersion != 0 && e.ExpectedVersion != n.Version {
		return operators.Rejectf(CodeChanged,
			"the policy's next version is %d, but expected_version is %d; "+
				"reapply your change to the latest version, %d", n.Version, e.ExpectedVersion, n.Version-1)
	}
	p := event.Policy{
		Name: e.Name, Version: n.Version, Published: c.LogTime(),
		Author: e.Author, Comment: e.Comment, Allocation: e.Allocation, Shadow: e.Shadow, Actions: e.Actions, Value: e.Value,
		Identity: e.Identity, Stock: e.Stock, Credit: e.Credit, Service: e.Service, Coupons: e.Coupons, Scores: e.Scores, Traits: e.Traits,
		Segments: e.Segments, Reports: e.Reports, Worklists: e.Worklists, Outputs: e.Outputs,
		VerifiedAuthor: e.VerifiedAuthor,
	}
	if e.Deadlines != nil {
		p.Deadlines = completeDeadlines(c, *e.Deadlines)
	}
	if e.Credit != nil && c.Level() >= feature.CampaignReports {
		before, _ := o.history.Get(c, versionRow(n.InForce))
		p.Credit = completeCredit(*e.Credit, before.Credit)
	}
	if p.Actions != nil && c.Level() >= feature.ZoneNames {
		p.Actions = new(*p.Actions)
		p.Actions.Timezone = reference.TranslateZone(p.Actions.Timezone)
	}
	if p.Actions != nil && c.Level() >= feature.ResponseModels {
		before, _ := o.history.Get(c, versionRow(n.InForce))
		p.Actions.Exploration = keepExploration(p.Actions, before.Actions)
	}
	if p.Actions != nil && c.Level() >= feature.HoldOuts {
		before, _ := o.history.Get(c, versionRow(n.InForce))
		p.HoldOutPeriods = advancePeriods(c, before.HoldOutPeriods, &p)
	}
	if p.Segments != nil {
		if before := o.history.Stored(c, versionRow(n.InForce)); p.Segments.HasLive() || before != nil && before.Segments.HasLive() {
			o.BeginWalk.Emit(c, NameSegments, &event.SegmentWalk{Policy: p.Version})
		}
	}
	if p.Outputs != nil && p.Outputs.CustomerStates && !e.Shadow {
		o.BeginWalk.Emit(c, NameSegments, &event.SegmentWalk{Outputs: p.Version})
	}
	if p.Identity != nil && !e.Shadow {
		o.planRetention(c, &p, n.InForce)
	}
	if !e.Shadow {
		o.keepReplaced(c, e.Name, &n)
	}
	oldest := n.Version - KeptVersions
	if oldest > 0 && oldest != n.InForce {
		o.history.Delete(c, versionRow(oldest))
		operators.CountForgotten(c, "policy_versions", 1)
	}
	o.endShadow(c, e.Name)
	if e.Shadow {
		o.shadows.Set(c, rowShadow, Shadow{Version: n.Version})
		o.Policies.Publish(c, shadowRow(e.Name), p)
		if planted.Is("policy: shadow in force") {
			o.Policies.Publish(c, e.Name, p)
		}
	} else {
		if n.InForce > 0 && n.InForce <= oldest {
			o.history.Delete(c, versionRow(n.InForce))
			operators.CountForgotten(c, "policy_versions", 1)
		}
		n.InForce = n.Version
		o.Policies.Publish(c, e.Name, p)
	}
	o.history.Set(c, versionRow(n.Version), p)
	o.newest.Set(c, rowNewest, n)
	return nil
}

func versionRow(version int64) string { return fmt.Sprintf("%012d", version) }

// Question asks for a policy.
type Question struct {
	History bool `v:"history" doc:"include all retained versions, newest first"`
}

// Answer is the policy in force, its shadow and, if asked for, the kept versions,
// newest first.
type Answer struct {
	Current event.Policy   `v:"current"` // the active version
	History []event.Policy `v:"history"` // if requested: the kept versions, newest first, including the active one and the built-in default
	Shadow  *ShadowState   `v:"shadow"`  // none: nothing is compared

	HoldOutPeriods []event.HoldOutPeriod `v:"hold_out_periods" since:"feature.HoldOuts" rare:"true"` // the actions policy's hold-out periods: those that have ended, then those that run
}

func (o *Operator) queryPolicy(r operators.Reader, q *Question) (*Answer, error) {
	standard := BuiltIn(r, r.Key())
	if standard == nil {
		return nil, nil
	}
	a := &Answer{Current: *standard, Shadow: o.shadowState(r)}
	if n, ok := o.newest.Get(r, rowNewest); ok && n.InForce > 0 {
		a.Current, _ = o.history.Get(r, versionRow(n.InForce))
	}
	// Clients edit a version and publish it again, so it must have no field that they can't publish.
	a.HoldOutPeriods = a.Current.HoldOutPeriods
	a.Current.HoldOutPeriods = nil
	if !q.History {
		return a, nil
	}
	a.History = append(a.History, *standard)
	o.history.Scan(r, "", func(_ string, p *event.Policy) bool {
		version := *p
		version.HoldOutPeriods = nil
		a.History = append(a.History, version)
		return true
	})
	slices.Reverse(a.History)
	return a, nil
}

// Default is the built-in version 0 of a policy in an upgraded cluster, or nil for an unknown name. See [BuiltIn].
func Default(name string) *event.Policy {
	switch name {
	case NameAllocation:
		return &event.Policy{Name: name, Allocation: defaultAllocation()}
	case NameValue:
		return &event.Policy{Name: name, Value: defaultValue()}
	case NameActions:
		return &event.Policy{Name: name, Actions: defaultActions()}
	case NameIdentity:
		return &event.Policy{Name: name, Identity: defaultIdentity()}
	case NameStock:
		return &event.Policy{Name: name, Stock: event.DefaultStockPolicy()}
	case NameCredit:
		return &event.Policy{Name: name, Credit: event.DefaultCreditPolicy()}
	case NameService:
		return &event.Policy{Name: name, Service: event.DefaultServicePolicy()}
	case NameCoupons:
		return &event.Policy{Name: name, Coupons: event.DefaultCouponsPolicy()}
	case NameScores:
		return &event.Policy{Name: name, Scores: event.DefaultScoresPolicy()}
	case NameTraits:
		return &event.Policy{Name: name, Traits: event.DefaultTraitsPolicy()}
	case NameSegments:
		return &event.Policy{Name: name, Segments: event.DefaultSegmentsPolicy()}
	case NameWorklists:
		return &event.Policy{Name: name, Worklists: event.DefaultWorklistsPolicy()}
	case NameDeadlines:
		p := event.DefaultDeadlinesPolicy()
		p.SourceAgain = event.SourceNever
		return &event.Policy{Name: name, Deadlines: p}
	case NameOutputs:
		return &event.Policy{Name: name, Outputs: event.DefaultOutputsPolicy()}
	case NameReports:
		return &event.Policy{Name: name, Reports: &event.ReportsPolicy{}}
	}
	return nil
}

// KeptReplaced is how many replaced versions stay broadcast.
//
// No limit: an order whose version has been withdrawn is decided again under the one in force.
const KeptReplaced = 8

// Replaced is a version that was in force and is still broadcast.
type Replaced struct {
	Version int64 `v:"version"`
}

func replacedRow(name string, version int64) string { return name + "/" + versionRow(version) }

// keepReplaced broadcasts the outgoing version under its number and withdraws the oldest. It
// runs before the new version is published, so a group that has the new one has both.
func (o *Operator) keepReplaced(c operators.Context, name string, n *Newest) {
	if n.InForce == 0 {
		return // the default is built in
	}
	before, _ := o.history.Get(c, versionRow(n.InForce))
	o.Policies.Publish(c, replacedRow(name, n.InForce), before)
	n.Replaced = append(slices.Clip(n.Replaced), Replaced{Version: n.InForce})
	if len(n.Replaced) > KeptReplaced {
		o.Policies.Withdraw(c, replacedRow(name, n.Replaced[0].Version))
		n.Replaced = n.Replaced[1:]
	}
}
