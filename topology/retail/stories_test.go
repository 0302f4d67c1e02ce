package retail_test

import (
	"fmt"
	"maps"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/cockroachdb/datadriven"

	"anabranch.dev/internal/testing/storytest"
	"anabranch.dev/operators"
	"anabranch.dev/operators/customer"
	"anabranch.dev/operators/event"
	"anabranch.dev/operators/identity"
	"anabranch.dev/operators/operatortest"
	"anabranch.dev/state"
	"anabranch.dev/topology/retail"
	"anabranch.dev/topology/retail/customers"
)

// Stories of the whole topology come out the same in one group and in more, with reserved shards or without.
func TestStories(t *testing.T) {
	for name, c := range map[string]struct {
		groups   int
		reserved bool
	}{"1 groups": {1, false}, "2 groups": {2, false}, "4 groups": {4, false}, "2 groups, reserved": {2, true}} {
		t.Run(name, func(t *testing.T) {
			datadriven.Walk(t, "testdata/stories", func(t *testing.T, path string) {
				story, err := newStory(c.groups, c.reserved)
				if err != nil {
					t.Fatal(err)
				}
				placed := 0
				datadriven.RunTest(t, path, func(t *testing.T, d *datadriven.TestData) string {
					switch d.Cmd {
					case "rush":
						return rush(t, story, d, &placed)
					case "who":
						return who(t, story, d)
					}
					text, err := story.Tell(d)
					if err != nil {
						d.Fatalf(t, "%s: %v", d.Cmd, err)
					}
					if c.reserved && ignorePlacement(text) == ignorePlacement(d.Expected) {
						return d.Expected
					}
					return text
				})
			})
		})
	}
}

var (
	shardInID  = regexp.MustCompile(`=d-[0-9a-f]{4}`)
	mergedPair = regexp.MustCompile(`customer\.merged (customer=\S+) loser=(\S+)`)
)

// ignorePlacement removes what may depend on where keys live: the shard in a decision's id, and which
// of a customer's two ids is named by the event that merges them.
func ignorePlacement(text string) string {
	for _, m := range mergedPair.FindAllStringSubmatch(text, -1) {
		text = strings.ReplaceAll(text, "customer="+m[2], m[1])
	}
	return shardInID.ReplaceAllString(text, "")
}

func newStory(groups int, reserved bool) (*operatortest.Story, error) {
	plan, err := retail.Plan()
	if err != nil {
		return nil, err
	}
	suite := storytest.NewSuite(plan, groups)
	suite.Reserved = reserved
	return operatortest.NewStory(suite)
}

// rush places orders of one unit in turn from all classes of channels, each
// twice, and says what became of them all.
func rush(t *testing.T, story *operatortest.Story, d *datadriven.TestData, placed *int) string {
	var sku string
	var orders int
	d.ScanArgs(t, "sku", &sku)
	d.ScanArgs(t, "orders", &orders)
	var to *event.Destination
	if lat, lon := 0, 0; d.MaybeScanArgs(t, "lat", &lat) && d.MaybeScanArgs(t, "lon", &lon) {
		to = &event.Destination{Lat: state.Decimal(lat) * state.One, Lon: state.Decimal(lon) * state.One}
	}
	counts, alerts := map[string]int{}, []string(nil)
	for range orders {
		*placed++
		o := &event.OrderPlaced{Order: fmt.Sprintf("H%d", *placed), Location: "WEB", Currency: "CNY", Destination: to,
			Channel: event.ChannelClasses[*placed%len(event.ChannelClasses)],
			Lines:   []event.Line{{Line: 1, SKU: sku, Quantity: 1, UnitPrice: 899_000_000}}}
		for range 2 {
			effects, err := story.Rig.Tell("order.placed", o, operatortest.Envelope{})
			if err != nil {
				t.Fatal(err)
			}
			for _, r := range effects.Records {
				switch e := r.Payload.Value.(type) {
				case *event.AllocationDecided:
					counts[r.Type]++
					for _, p := range e.Lines[0].Parts {
						counts[r.Type+" from "+p.Location] += int(p.Quantity)
					}
				case *event.StockAlert:
					alerts = append(alerts, fmt.Sprintf("%s %s %s/%s: here %d, elsewhere %d at %d places\n",
						r.Type, e.Kind, e.Location, e.Pool, e.Here, e.Elsewhere, len(e.Places)))
				}
			}
		}
	}
	var out strings.Builder
	for _, name := range slices.Sorted(maps.Keys(counts)) {
		fmt.Fprintf(&out, "%s: %d\n", name, counts[name])
	}
	slices.Sort(alerts)
	return out.String() + strings.Join(alerts, "")
}

// who describes an identifier's customer at whichever home, optionally with the timeline.
func who(t *testing.T, story *operatortest.Story, d *datadriven.TestData) string {
	var identifier string
	d.ScanArgs(t, "is", &identifier)
	home := identifier
	place, err := story.Query(customers.StageIdentifier, "place", identifier, &operators.NoQuestion{})
	if err != nil {
		t.Fatal(err)
	}
	if p, known := place.(*identity.Status); known && p.Home != "" {
		home = p.Home
	}
	answer, err := story.Query(customers.StageCustomer, "customer", home, &customer.Question{Identifier: identifier})
	if err != nil {
		t.Fatal(err)
	}
	if answer == nil {
		return "nobody\n"
	}
	view := answer.(*customer.View)
	var out strings.Builder
	fmt.Fprintln(&out, operatortest.Print(view, "identifiers", "portrait.customer", "portrait.visits", "portrait.purchases",
		"portrait.interests.sku", "portrait.interests.viewed", "portrait.interests.tried", "portrait.cases", "portrait.traits.trait", "portrait.traits.value", "segments"))
	fmt.Fprintln(&out, operatortest.Print(&view.Profile.Value, "index", "terms", "tier", "stage", "strategy"))
	if d.HasArg("timeline") {
		for i := range view.Timeline {
			fmt.Fprintln(&out, operatortest.Print(&view.Timeline[i], "time", "kind", "location", "sku", "items", "order", "case", "quantity"))
		}
	}
	return out.String()
}

// The final profile does not depend on when links arrive, nor do the two after a split.
func TestRunsAgree(t *testing.T) {
	var first string
	for _, run := range []string{"at_once", "late", "replayed"} {
		text, err := os.ReadFile(filepath.Join("testdata", "stories", "wang_xiaoming_"+run))
		if err != nil {
			t.Fatal(err)
		}
		_, end, found := strings.Cut(string(text), "\nwho ")
		if first == "" {
			first = end
		}
		if !found || end != first {
			t.Errorf("run %s ends with\n%s\nwant\n%s", run, end, first)
		}
	}
}
