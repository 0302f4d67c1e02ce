package retailbacktest

import (
	"strings"

	"anabranch.dev/engine/archive/backtest"
	"anabranch.dev/engine/core"
	"anabranch.dev/operators"
	"anabranch.dev/operators/event"
	"anabranch.dev/operators/policy"
	"anabranch.dev/state"
	"anabranch.dev/topology"
	"anabranch.dev/topology/retail/masterdata"
)

// testedPolicy puts a policy in force in a trial, and keeps it there. It implements [backtest.Override].
type testedPolicy struct {
	document event.PolicyPublished
	stage    *topology.Stage
	operator *policy.Operator
	publish  func(operators.Context, state.Visitable) error // the operator's own handler

	isInForce   bool
	ignored     int   // recorded publications
	lastIgnored int64 // the highest version among those that came as broadcasts
}

// shadowAuthor tells the shadow of a warm-up from a recorded one.
const shadowAuthor = "warm-up of a backtest"

func attachPolicy(plan *topology.Plan, document event.PolicyPublished) (*testedPolicy, error) {
	if document.Name != policy.NameAllocation && document.Name != policy.NameActions {
		return nil, backtest.Refusef("the policy is named %q, and only %s and %s can be backtested", document.Name, policy.NameAllocation, policy.NameActions)
	}
	document.Shadow = false
	if faults := policy.Check(&document); len(faults) > 0 {
		return nil, backtest.Refusef("the policy is invalid: %s", strings.Join(faults, "; "))
	}
	stage := plan.Stage(masterdata.StagePolicy)
	operator := stage.Operator.(*policy.Operator)
	p := &testedPolicy{document: document, stage: stage, operator: operator, publish: operator.Published.Handle}
	operator.Published.Handle = p.screenPublication
	return p, nil
}

// screenPublication ignores a recorded publication where the policy's own group is replayed. One with faults fails as it did.
func (p *testedPolicy) screenPublication(c operators.Context, e state.Visitable) error {
	if !p.isInForce || c.Key() != p.document.Name {
		return p.publish(c, e)
	}
	_, err := p.rehearsePublication(c, c.Level(), e.(*event.PolicyPublished))
	if err == nil {
		p.ignored++
	}
	return err
}

// DropBroadcast ignores a recorded publication that comes from another group.
func (p *testedPolicy) DropBroadcast(table state.TableID, key string, value state.Nested) bool {
	name, suffix, _ := strings.Cut(key, "/")
	if table != p.operator.Policies.Table.ID || name != p.document.Name {
		return false
	}
	// A publication also sends the version that it replaces. History has decoded the rows.
	row, hasValue := value.Value.(*event.Policy)
	if hasValue && (suffix == "" || row.Shadow) && row.Version > p.lastIgnored {
		p.lastIgnored = row.Version
		p.ignored++
	}
	return true
}

// ListWarmUpRows publishes the policy as a shadow, and again whenever a recorded publication has ended that.
func (p *testedPolicy) ListWarmUpRows(group *core.Core) (rows []backtest.Row, err error) {
	if p.document.Name != policy.NameAllocation {
		return nil, nil
	}
	var running *event.Policy
	group.ReadKey(p.stage, p.document.Name, func(r operators.Reader) { running = policy.AllocationShadow(r, p.operator.InForce) })
	if running != nil && running.Author == shadowAuthor {
		return nil, nil
	}
	shadow := p.document
	shadow.Shadow, shadow.Author = true, shadowAuthor
	return p.listPublishedRows(group, &shadow)
}

// ListRows puts the policy in force.
func (p *testedPolicy) ListRows(group *core.Core) ([]backtest.Row, error) {
	p.isInForce = true
	return p.listPublishedRows(group, &p.document)
}

func (p *testedPolicy) listPublishedRows(group *core.Core, document *event.PolicyPublished) (rows []backtest.Row, err error) {
	group.ReadKey(p.stage, document.Name, func(r operators.Reader) {
		rows, err = p.rehearsePublication(r, uint8(group.Level()), document)
	})
	if err != nil {
		return nil, backtest.Refusef("the cluster was at feature level %d at that time, "+
			"and would have rejected the policy: %v", group.Level(), err)
	}
	return rows, nil
}

// rehearsePublication returns the rows that the operator would broadcast for a document.
func (p *testedPolicy) rehearsePublication(r operators.Reader, level uint8, document *event.PolicyPublished) ([]backtest.Row, error) {
	c := &publication{DryRun: operators.NewDryRun(r, 0), level: level, inForce: p.operator.InForce.Get(r, document.Name)}
	if document.Name == policy.NameAllocation {
		c.shadow = policy.AllocationShadow(r, p.operator.InForce)
	}
	unguarded := *document
	unguarded.ExpectedVersion = 0 // the tested policy has taken a number, so a trial's versions are not the recorded ones
	err := p.publish(c, &unguarded)
	return c.rows, err
}

// publication is a context in which the policy's operator can run in any group. The rows of its key are only in one,
// so they are derived from what it has broadcast.
type publication struct {
	*operators.DryRun
	level           uint8
	inForce, shadow *event.Policy // or nil
	rows            []backtest.Row
}

func (c *publication) Level() uint8 { return c.level }

func (c *publication) Publish(port *operators.PublicationPort, key string, value state.Visitable) {
	c.rows = append(c.rows, backtest.Row{Table: port.Table, Key: key, Value: value})
}

func (c *publication) Row(t *state.Table, _ string) state.Visitable {
	switch t.New().(type) {
	case *policy.Newest:
		return &policy.Newest{Version: max(versionOf(c.inForce), versionOf(c.shadow)), InForce: versionOf(c.inForce)}
	case *event.Policy:
		if c.inForce != nil {
			return c.inForce
		}
	case *policy.Shadow:
		// Only the warm-up's shadow is ended. A recorded one stays, so that an unchanged policy changes nothing.
		if c.shadow != nil && c.shadow.Author == shadowAuthor {
			return &policy.Shadow{Version: c.shadow.Version}
		}
	}
	return nil
}

func versionOf(p *event.Policy) int64 {
	if p == nil {
		return 0
	}
	return p.Version
}
