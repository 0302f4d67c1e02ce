package retailapi

import (
	"context"

	"golang.org/x/sync/errgroup"

	"anabranch.dev/connectors/httpapi/backend"
	"anabranch.dev/connectors/httpapi/problem"
	"anabranch.dev/operators"
	"anabranch.dev/operators/event"
)

// Phases of a capture. The outcome does not depend on order, but in this one stock is never
// wrong in between, which would raise alerts.
const (
	phaseDeclarations = iota
	phasePacking
	phaseArrivals
	phaseTransformations
	phaseDepartures
	phases
)

func findPhase(e *event.EPCISEvent) int {
	switch sign := event.StepSign(e.Step); {
	case e.Declared != 0:
		return phaseDeclarations
	case sign == 0:
		return phasePacking
	case sign < 0:
		return phaseDepartures
	case len(e.Consumed) > 0:
		return phaseTransformations
	}
	return phaseArrivals
}

// submitCapture submits the events without a fault, and adds the faults that the cluster finds.
func (a *captureAPI) submitCapture(ctx context.Context, events []operators.Event, faults []*problem.Problem) error {
	sent := map[string]bool{} // replies are found by id
	for phase := range phases {
		g, ctx := errgroup.WithContext(ctx)
		g.SetLimit(concurrentCaptures)
		for i, e := range events {
			if faults[i] != nil || sent[e.Source+e.ID] || findPhase(e.Payload.Value.(*event.EPCISEvent)) != phase {
				continue
			}
			sent[e.Source+e.ID] = true
			g.Go(func() error {
				reply, err := a.Cluster.Submit(ctx, e, false)
				if err == nil && !backend.IsAccepted(reply) {
					faults[i] = problem.OfReply(reply)
				}
				return err
			})
		}
		if err := g.Wait(); err != nil {
			return problemOfCapture(err)
		}
	}
	return nil
}
