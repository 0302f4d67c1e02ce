package gate_test

import (
	"fmt"
	"maps"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"

	"anabranch.dev/internal/lib/feature"
	"anabranch.dev/internal/testing/storytest"
	"anabranch.dev/operators"
	"anabranch.dev/operators/action"
	"anabranch.dev/operators/event"
	"anabranch.dev/operators/operatortest"
	"anabranch.dev/state"
	"anabranch.dev/topology/retail/stores"
	"anabranch.dev/topology/retail/tracing"
)

const (
	second, minute, hour, day = state.Second, state.Minute, state.Hour, state.Day
	start                     = 20_605 * day
)

// Antennas of the reader that stores S1 and S2 each have under their own name.
const till, exit, dock = 1, 2, 3

// gtins are by SKU. X is another retailer's.
var gtins = map[string]string{"A": "80614141123458", "B": "00614141000012", "X": "00614141000029"}

// input is an event at a time since the start.
type input struct {
	at    state.Time
	name  string
	value state.Visitable
}

// encodeTag gives the EPC of a tag such as A7: SKU and serial number.
func encodeTag(tag string) string {
	gtin := gtins[tag[:1]]
	return fmt.Sprintf("urn:epc:id:sgtin:%s.%s%s.%s", gtin[1:8], gtin[:1], gtin[8:13], tag[1:])
}

func encodeTags(tags []string) (codes []string) {
	for _, tag := range tags {
		codes = append(codes, encodeTag(tag))
	}
	return codes
}

func readTags(at state.Time, store string, antenna int64, tags ...string) input {
	e := &event.TagsRead{Reader: store}
	for _, code := range encodeTags(tags) {
		e.Reads = append(e.Reads, event.EpochRead{EPC: code, Antenna: antenna, Count: 1})
	}
	return input{at, "tags.read", e}
}

func makeLines(units int64) []event.Line {
	return []event.Line{{Line: 1, SKU: "A", Quantity: units, UnitPrice: state.One}}
}

func sellUnits(at state.Time, store string, units int64, tags ...string) input {
	return input{at, "sale.completed", &event.SaleCompleted{Receipt: at.String(), Channel: "own_store", Location: store,
		Currency: "EUR", Lines: makeLines(units), EPCs: event.LineEPCs{encodeTags(tags)}}}
}

func returnUnit(at state.Time, order string, tags ...string) input {
	return input{at, "return.received", &event.ReturnReceived{Order: order, Document: at.String(), Location: "S1",
		Lines: makeLines(1), EPCs: event.LineEPCs{encodeTags(tags)}}}
}

func placeOrder(at state.Time) input {
	return input{at, "order.placed", &event.OrderPlaced{Order: "O", Channel: "own_online", Location: "S1", Currency: "EUR", Lines: makeLines(1)}}
}

func shipOrder(at state.Time) input {
	return input{at, "order.shipped", &event.OrderShipped{Order: "O"}}
}

func transferUnits(at state.Time, to string, units int64) input {
	return input{at, "stock.transferred", &event.StockTransferred{SKU: "A", Location: "S1", To: to, Quantity: units, Document: "T"}}
}

// shop follows the output as a consumer would.
type shop struct {
	*operatortest.Rig
	t        *testing.T
	level    uint64
	alerts   int
	standing map[string][]string // by alert, or by place and document of a confirmation
	onHand   map[string]int64    // by location and SKU

	evidence *event.ExitEvidence // of the latest alert
	reason   string              // of the latest withdrawal
	outages  int                 // alerts of offline tills

	outageAlert string // the id of the one that stands
	outageEnd   string // why the latest was withdrawn
}

var glns = map[string]string{"S1": "4012345000115", "S2": "4012345000122"}

func openShop(t *testing.T, level uint64, groups int) *shop {
	t.Helper()
	plan := storytest.BuildPlan(t, &tracing.Feature{}) // gates also compare what they read with EPCIS movements
	rig, err := operatortest.NewRigAt(level, groups, plan, start)
	if err != nil {
		t.Fatal(err)
	}
	s := &shop{Rig: rig, t: t, level: level, standing: map[string][]string{}, onHand: map[string]int64{}}
	for _, store := range []string{"S1", "S2"} {
		l := &event.Location{Location: store, Kind: "store", Channel: "own_store", TakesReturns: true}
		if level >= 5 {
			l.GLN = glns[store]
		}
		s.sendInputs(input{0, "location", l})
		for i, role := range []string{event.RoleTill, event.RoleExit, event.RoleDock} {
			s.sendInputs(input{0, "reader", &event.Reader{Reader: store, Antenna: int64(i + 1), Location: store, Zone: role, Role: role}})
		}
	}
	s.sendInputs(input{0, "product", &event.Product{SKU: "A", GTIN: gtins["A"]}},
		input{0, "product", &event.Product{SKU: "B", GTIN: gtins["B"]}},
		input{-hour, "stock.counted", &event.StockCounted{SKU: "A", Location: "S1", Quantity: 100}})
	if level >= 5 {
		rules := event.DefaultStockPolicy()
		rules.EPCIS.Sources = []string{"wms"}
		s.sendInputs(input{0, "policy.published", &event.PolicyPublished{Name: "stock", Stock: rules}})
	}
	return s
}

// sendInputs sends each at its time, or late if that has passed.
func (s *shop) sendInputs(inputs ...input) {
	s.t.Helper()
	for _, in := range inputs {
		s.waitUntil(in.at)
		s.sendInput(in)
	}
}

func (s *shop) waitUntil(at state.Time) {
	s.t.Helper()
	s.followOutput(s.Step(max(0, start+at-s.Now())))
}

func (s *shop) sendInput(in input) {
	s.t.Helper()
	s.followOutput(s.Tell(in.name, in.value, operatortest.Envelope{Time: start + in.at}))
}

func (s *shop) followOutput(effects *operatortest.Effects, err error) {
	s.t.Helper()
	if err != nil {
		s.t.Fatal(err)
	}
	for _, r := range effects.Records {
		switch e := r.Payload.Value.(type) {
		case *operators.DeadLetter:
			s.t.Fatalf("dead letter %+v", e)
		case *event.StockLevel:
			s.onHand[e.Location+e.SKU] = e.OnHand
		case *event.DeliveryConfirmed:
			s.standing[e.Location+e.Document] = []string{fmt.Sprintf("%s/%s=%d", e.Location, e.Document, e.Units)}
		case *event.StockAlert:
			if e.Kind == event.AlertTillsOffline {
				if s.outageAlert != "" {
					s.t.Errorf("a second alert of offline tills while %s stands", s.outageAlert)
				}
				s.outages, s.outageAlert = s.outages+1, r.ID
			}
			if e.Gate != nil {
				s.alerts, s.evidence = s.alerts+1, e.Gate.Evidence
				delete(s.standing, e.Location+e.Document)
				s.standing[r.ID] = nameTags(e.Gate.Tags)
				for _, n := range e.Gate.Differences {
					s.standing[r.ID] = append(s.standing[r.ID], fmt.Sprintf("%s/%s:%s%+d", e.Location, e.Document, n.SKU, n.Surplus-n.Missing))
				}
			}
		case *event.AlertRevised:
			s.reviseAlert(r.Type, e)
		}
	}
}

func (s *shop) reviseAlert(name string, e *event.AlertRevised) {
	if e.Kind == event.AlertTillsOffline {
		s.withdrawOutage(name, e)
		return
	}
	list, tags := s.standing[e.Alert], nameTags(e.Tags)
	if len(list) == 0 {
		s.t.Fatalf("%s %+v of an alert that does not stand", name, e)
	}
	if name == "alert.extended" {
		list = append(list, tags...)
	} else {
		s.reason = e.Reason
		list = slices.DeleteFunc(list, func(tag string) bool { return tags == nil || slices.Contains(tags, tag) })
	}
	if s.standing[e.Alert] = list; int64(len(list)) != e.Remaining {
		s.t.Errorf("%s %+v leaves %v", name, e, list)
	}
}

func (s *shop) withdrawOutage(name string, e *event.AlertRevised) {
	if name != "alert.withdrawn" || e.Alert != s.outageAlert {
		s.t.Fatalf("%s %+v; want a withdrawal of %q", name, e, s.outageAlert)
	}
	s.outageAlert, s.outageEnd = "", e.Reason
}

func nameTags(tags []event.Tag) (names []string) {
	for _, tag := range tags {
		names = append(names, tag.SKU+tag.EPC[strings.LastIndex(tag.EPC, ")")+1:])
	}
	return names
}

// listStanding returns what holds after a wait: unsold tags, differences and confirmations.
func (s *shop) listStanding(wait state.Time) string {
	s.t.Helper()
	s.followOutput(s.Step(wait))
	s.checkLookups()
	return s.joinStanding()
}

func (s *shop) joinStanding() string {
	all := slices.Concat(slices.Collect(maps.Values(s.standing))...)
	slices.Sort(all)
	return strings.Join(all, " ")
}

// checkLookups expects each alert that is looked up to say what its consumer has worked out.
func (s *shop) checkLookups() {
	s.t.Helper()
	for id, want := range s.standing {
		if s.level < feature.StockAlertLookup || !strings.HasPrefix(id, "d-") {
			continue
		}
		answer, err := s.Query("alert", "stock", id, &action.AlertQuestion{})
		if err != nil {
			s.t.Fatalf("look up alert %s: %v", id, err)
		}
		a := answer.(*action.Alert)
		if (a.State == action.StateWithdrawn) != (len(want) == 0) ||
			len(want) > 0 && a.Stock.Kind == event.AlertUnsoldExit && len(want) <= 500 && !slices.Equal(nameTags(a.Stock.Gate.Tags), want) {
			s.t.Errorf("alert %s is %s with %+v; want %v", id, a.State, a.Stock.Gate, want)
		}
	}
}

type scenario struct {
	name     string
	want     string
	alerts   int // if inputs arrive in order
	anyOrder bool
	inputs   []input
}

func runScenarios(t *testing.T, pause state.Time, scenarios []scenario) {
	runScenariosAt(t, 5, pause, scenarios)
	runScenariosAt(t, 6, pause, scenarios)
	runScenariosAt(t, feature.Newest, pause, scenarios)
}

// runScenariosAt sends the inputs in order, then shuffled with a pause after each.
func runScenariosAt(t *testing.T, level uint64, pause state.Time, scenarios []scenario) {
	for _, c := range scenarios {
		t.Run(fmt.Sprint(c.name, " at level ", level), func(t *testing.T) {
			s := openShop(t, level, 1)
			s.sendInputs(c.inputs...)
			if got := s.listStanding(2 * hour); got != c.want || s.alerts != c.alerts {
				t.Fatalf("%q after %d alerts; want %q after %d", got, s.alerts, c.want, c.alerts)
			}
			random := rand.New(rand.NewPCG(1, 2))
			for n := 0; c.anyOrder && n < 3*len(c.inputs); n++ {
				s, order := openShop(t, level, 1+n%3), random.Perm(len(c.inputs))
				for _, i := range order {
					s.sendInputs(c.inputs[i])
					s.followOutput(s.Step(pause))
				}
				if got := s.listStanding(2 * hour); got != c.want {
					t.Fatalf("in order %v: %q; want %q", order, got, c.want)
				}
			}
		})
	}
}

func TestGatesDescribedBeforeLevel5(t *testing.T) {
	s := openShop(t, 4, 2)
	if err := s.Raise(5); err != nil {
		t.Fatal(err)
	}
	s.sendInputs(readTags(minute, "S1", exit, "A1"), sellUnits(hour, "S1", 1), readTags(hour+minute, "S1", exit, "A2"))
	if got := s.listStanding(second); got != "A1" {
		t.Errorf("unsold: %q; want A1", got)
	}
}

func TestAlertShowsWhoAnswered(t *testing.T) {
	s := openShop(t, 6, 1)
	s.sendInputs(readTags(hour, "S1", 2, "A1"))
	s.listStanding(hour)
	id := slices.Collect(maps.Keys(s.standing))[0]
	s.sendInputs(input{2 * hour, "alert.acknowledged", &event.AlertAcknowledged{Alert: id, Staff: "g-1"}},
		input{2 * hour, "alert.outcome", &event.AlertOutcome{Alert: id, Outcome: action.OutcomeNotMet}})
	answer, err := s.Query("alert", "stock", id, &action.AlertQuestion{})
	if a, _ := answer.(*action.Alert); err != nil || a.State != action.StateAnswered || a.Staff != "g-1" || a.Outcome != action.OutcomeNotMet {
		t.Errorf("alert = %+v, %v; want it answered by g-1", answer, err)
	}
}

func TestLocationWithoutGatesKeepsNothing(t *testing.T) {
	s := openShop(t, 5, 1)
	s.sendInputs(sellUnits(0, "S3", 1), transferUnits(0, "S3", 1))
	if err := s.Rows(stores.StageGate, "S3", func(table *state.Table, row string, _ state.Visitable) {
		t.Errorf("row %q in %s", row, table)
	}); err != nil {
		t.Fatal(err)
	}
}
