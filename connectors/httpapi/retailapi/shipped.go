package retailapi

import (
	"fmt"
	"reflect"
	"sync"

	"anabranch.dev/connectors/httpapi/access"
	"anabranch.dev/operators"
	"anabranch.dev/state"
	"anabranch.dev/topology"
	"anabranch.dev/topology/retail"
)

// isShipped tells the types of the shipped operators from a user's, whose ports may have the same names.
func isShipped(v state.Visitable) bool {
	return access.IsShippedEvent(v) || shipped().types[reflect.TypeOf(v)]
}

type shippedTypes struct {
	types  map[reflect.Type]bool
	events map[string]state.Visitable // an empty payload for each event name
}

// shipped returns the types that the retail plan takes in or shows. They are read from that plan,
// so it does not matter which package declares a type, and a new query or list needs no entry here.
var shipped = sync.OnceValue(func() shippedTypes {
	plan, err := retail.Plan()
	if err != nil { // it depends on no input, so the program itself is broken
		panic(fmt.Errorf("retailapi: build the retail plan: %w", err))
	}
	types, events := map[reflect.Type]bool{}, map[string]state.Visitable{}
	for _, in := range plan.Inputs {
		types[reflect.TypeOf(in.Port.New())] = true
		events[in.Type] = in.Port.New()
	}
	for _, sink := range plan.Sinks {
		types[reflect.TypeOf(sink.Port.New())] = true
	}
	for _, stage := range plan.Stages {
		for _, q := range stage.Decl.Queries {
			types[reflect.TypeOf(q.NewAnswer())] = true
		}
		if lister, ok := stage.Operator.(operators.Lister); ok {
			for _, l := range lister.Lists() {
				types[reflect.TypeOf(l.NewItem())] = true
			}
		}
	}
	return shippedTypes{types, events}
})

// findShipped returns a query of a shipped operator, or nil. A plan without it gets none of the routes that ask it.
func findShipped(plan *topology.Plan, stage, query string) *operators.QueryPort {
	if q := plan.Query(stage, query); q != nil && isShipped(q.NewAnswer()) {
		return q
	}
	return nil
}

// hasStockAndOrders reports whether a plan has what the console's retail pages show.
// Any other plan gets only the pages about the cluster and dead letters.
func hasStockAndOrders(plan *topology.Plan) bool {
	return findShipped(plan, "inventory", "stock") != nil && findShipped(plan, "allocation", "order") != nil
}

// hasActions reports whether a plan keeps customers and chooses actions for them.
func hasActions(plan *topology.Plan) bool {
	return findShipped(plan, "customer", "customer") != nil && findShipped(plan, "action", "alert") != nil
}
