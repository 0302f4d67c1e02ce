package policy

import (
	"fmt"
	"strings"

	"anabranch.dev/internal/lib/feature"
	"anabranch.dev/operators"
	"anabranch.dev/operators/event"
	"anabranch.dev/state"
)

// ScreenInput implements topology.Screener. It refuses a policy with a condition that could take too long to
// compile or to run. The operator may do that only from [feature.MeteredConditions] on, because earlier builds accept it.
func (o *Operator) ScreenInput(e state.Visitable) *operators.Rejection {
	p, ok := e.(*event.PolicyPublished)
	if !ok {
		return nil
	}
	faults := strings.Join(findCostly(p), "; ")
	if faults == "" {
		return nil
	}
	return &operators.Rejection{Code: CodeInvalid, Text: faults, Detail: faults}
}

// FindCostly lists the conditions of a stored policy that are now refused for their cost, as faults.
func FindCostly(p *event.Policy) []string {
	return findCostly(&event.PolicyPublished{Name: p.Name, Allocation: p.Allocation, Actions: p.Actions, Segments: p.Segments})
}

func findCostly(e *event.PolicyPublished) []string {
	k := &checker{compiler: new(Compiler), level: feature.Newest}
	checkPolicy(k, e) // the other faults are left to the operator
	return k.costly
}

// checkCondition collects the fault of a condition, which compile compiles in v. It returns nil if there is one.
func (k *checker) checkCondition(field, text string, v *Vocabulary, compile func(string) (*Expression, *ExpressionFault)) *Expression {
	isStrict := k.level >= feature.MeteredConditions
	if isStrict && v.nestsTooManyLists(text) {
		k.addCostFault(field, fmt.Sprintf("nests more than %d lists", maxNestingLists))
		return nil
	}
	e, fault := compile(text)
	switch {
	case fault != nil && k.detail:
		k.addExpressionFault(field, v.adviseOnFault(text, fault))
	case fault != nil:
		k.addExpressionFault(field, fault)
	case isStrict && e.meter != nil:
		k.addCostFault(field, fmt.Sprintf("may take more than %d steps", MaxExpressionSteps))
	default:
		return e
	}
	return nil
}

func (k *checker) addCostFault(field, why string) {
	fault := fmt.Sprintf("%s: %s at 1:1: %s", field, CodeCost, why)
	k.faultf("%s", fault)
	k.costly = append(k.costly, fault)
}
