package replay

import (
	"strconv"

	"anabranch.dev/engine/core"
	"anabranch.dev/operators"
	"anabranch.dev/operators/event"
	"anabranch.dev/operators/policy"
	"anabranch.dev/state"
	"anabranch.dev/topology/retail"
)

// listDeadlineLoads returns twins: orders with all deadlines in force, and without any.
func listDeadlineLoads() (loads []eventLoad) {
	strict, off := event.DefaultDeadlinesPolicy(), event.DefaultDeadlinesPolicy()
	strict.AcceptWithin, strict.SourceAgain, off.Enabled = 2*state.Hour, event.SourceAlways, false
	for _, load := range []eventLoad{buildPromisedLoad("promised", false), buildPromisedLoad("promised,services", true), buildServedLoad()} {
		loads = append(loads, withDeadlines(load, ",deadlines", strict), withDeadlines(load, ",nodeadlines", off))
	}
	for _, load := range orderLoads {
		if load.name == "plain" || load.name == "days=28" { // which have the built-in deadlines
			loads = append(loads, withDeadlines(load, ",nodeadlines", off))
		}
	}
	return loads
}

func withDeadlines(load eventLoad, suffix string, p *event.DeadlinesPolicy) eventLoad {
	prepare := load.prepare
	load.name += suffix
	load.prepare = func(m *machine) {
		if prepare != nil {
			prepare(m)
		}
		e := operators.Event{Source: "bench", ID: "deadlines", Type: "policy.published", Time: loadStart,
			Payload: state.Nested{Value: &event.PolicyPublished{Name: policy.NameDeadlines, Deadlines: p}}}
		m.applyAt(loadStart+state.Minute, []core.Item{{Command: &core.Command{Event: e}}})
	}
	return load
}

// buildPromisedLoad promises orders in five days, from stores that have a time zone, hours of their own and a closed day.
func buildPromisedLoad(name string, hasServices bool) eventLoad {
	load := orderLoad{skus: 2000, places: 8, lines: 1}.buildLoad(name)
	load.prepare = func(m *machine) {
		for place := range load.places {
			l := describePlace(place)
			l.Timezone, l.Opens, l.Closes, l.Closed = "Europe/Berlin", "09:00", strconv.Itoa(15+place)+":00", []string{"sun"}
			m.applyBytes(m.encodeEvents(retail.TopicReference, "location", loadStart+state.Minute, l))
		}
		if hasServices {
			offerServices(m)
		}
	}
	newOrders := load.newEvents
	load.newEvents = func() eventMaker {
		newOrder := newOrders()
		return func(n int) (string, state.Visitable) {
			eventType, o := newOrder(n)
			o.(*event.OrderPlaced).PromisedBy = loadStart + 5*state.Day + state.Time(n)*state.Second
			return eventType, o
		}
	}
	return load
}

// buildServedLoad has each promised order picked, made ready and shipped.
func buildServedLoad() eventLoad {
	load := buildPromisedLoad("served", false)
	newOrders := load.newEvents
	load.followers = 3
	load.newEvents = func() eventMaker {
		newOrder, number := newOrders(), ""
		return func(n int) (string, state.Visitable) {
			switch n % 4 {
			case 1:
				return "order.picking", &event.OrderProgress{Order: number}
			case 2:
				return "order.ready", &event.OrderProgress{Order: number}
			case 3:
				return "order.shipped", &event.OrderShipped{Order: number}
			}
			eventType, o := newOrder(n)
			number = o.(*event.OrderPlaced).Order
			return eventType, o
		}
	}
	return load
}
