package acceptance

import (
	"bytes"
	"cmp"
	"compress/gzip"
	"encoding/csv"
	"encoding/json"
	"fmt"
	"io"
	"math"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"testing"
	"time"

	"anabranch.dev/connectors"
	"anabranch.dev/connectors/comparison"
	"anabranch.dev/internal/testing/dataset"
	"anabranch.dev/internal/testing/process"
	"anabranch.dev/internal/testing/tier"
	"anabranch.dev/operators/reference"
	"anabranch.dev/topology/retail"
)

// The instances of bench/allocation: a unit costs 1 and 10 for each side of a square, which is laid over the equator.
const (
	squareDegrees = 4
	squareKM      = squareDegrees * math.Pi / 180 * reference.EarthRadius / 1000
	lostUnitCost  = 40
)

var (
	september = time.Date(2011, 9, 1, 0, 0, 0, 0, time.UTC)
	october   = september.AddDate(0, 1, 0)
	november  = september.AddDate(0, 2, 0)
)

// October is run live with the nearest place, and backtested with bid prices that learn from September in shadow. That
// must cost what bid prices cost live. ANABRANCH_INSTANCE chooses another of the five instances.
func TestBacktestOfMonth(t *testing.T) {
	tier.Require(t, tier.Full) // replays two months four times
	instance := cmp.Or(os.Getenv("ANABRANCH_INSTANCE"), "1")
	nearest := serveMonths(t, instance, false)

	document, err := json.Marshal(jsonObject{"name": "allocation", "allocation": describeSourcing(true)})
	if err != nil {
		t.Fatal(err)
	}
	interrupt(t, nearest.Dev)
	config := writeSecret(t, fmt.Sprintf("node: {id: n1, data: %q}\ncluster: {name: dev}\nkafka: {brokers: [%q]}\narchive: {url: %q}\nprivacy: {pseudonym_key_file: %q}\n",
		t.TempDir(), nearest.Kafka, filepath.Join(nearest.data, "archive"), filepath.Join(nearest.data, "pseudonym.key")))
	p := process.Start(t, "backtest", "--config", config, "-f", writeSecret(t, string(document)), "--from", "2011-10-01", "--warm-up", "30d", "-o", "json")
	if code := p.AwaitExitWithin(long); code != 0 {
		t.Fatalf("backtest = %d: %s", code, p.Output())
	}
	var result comparison.Result
	if err := json.Unmarshal([]byte(p.Stdout()), &result); err != nil {
		t.Fatal(err)
	}

	// Reservations alone would lead to the same cost.
	isFollowed := func(u comparison.RuleUse) bool { return u.Rule == "shipment_followed" }
	if used := result.Runs[1].ListUsedRules(); !slices.ContainsFunc(used, isFollowed) {
		t.Errorf("rules used = %+v; want shipments that follow a new reservation", used)
	}

	withBids := serveMonths(t, instance, true)
	for i, live := range []*monthShop{nearest, withBids} {
		run := result.Runs[i]
		cost := live.parseNumber(string(run.Money[0].Cost)) + lostUnitCost*run.Orders.FailedUnits
		t.Logf("instance %s, %s: %.0f in the backtest, %.0f live (%+.3f %%)", instance, run.Name, cost, live.cost, 100*(cost/live.cost-1))
		if math.Abs(cost/live.cost-1) > 0.01 {
			t.Errorf("%s costs %.0f; want within 1 %% of %.0f", run.Name, cost, live.cost)
		}
	}
	if withBids.cost > 0.975*nearest.cost {
		t.Errorf("bid prices cost %.0f and the nearest place %.0f, which is too close to tell them apart", withBids.cost, nearest.cost)
	}
}

func describeSourcing(hasBidPrices bool) jsonObject {
	return jsonObject{"shipping_per_parcel": "1", "shipping_per_km": fmt.Sprintf("%.6f", 10/squareKM), "partial_orders": true,
		"split_per_parcel": "0", "handling_per_unit": "0", "capacity_price": "0", "rejection_cost": "0",
		"order_timeout_us": time.Minute.Microseconds(), "reservation_ttl_us": (30 * 24 * time.Hour).Microseconds(), "returns_to": "on_hand",
		"bid_prices": jsonObject{"enabled": hasBidPrices, "sell_through": "0.95"}}
}

// monthShop sends an instance day by day, and ships each order a day later from where it was decided.
// It prices October's decisions itself, by the instance's distances.
type monthShop struct {
	*archivedReplay
	points  map[string][2]float64 // such as place3 and region7
	orders  []monthOrder          // by number
	pending bytes.Buffer
	events  int
	cost    float64
}

type monthOrder struct {
	at     time.Time
	region string
}

func serveMonths(t *testing.T, instance string, hasBidPrices bool) *monthShop {
	s := &monthShop{archivedReplay: startArchivedReplay(t), points: map[string][2]float64{}}
	publishPolicy(t, s.Dev, "allocation", describeSourcing(hasBidPrices))
	for _, row := range s.readRows("positions-" + instance + ".csv") {
		s.points[row[0]+row[1]] = [2]float64{s.parseNumber(row[2]), s.parseNumber(row[3])}
		if row[0] == "place" {
			place := s.locatePoint("place" + row[1])
			place["location"], place["kind"] = "place"+row[1], "warehouse"
			s.addEvent("location", september, place)
		}
	}
	demand := s.readRows("demand.csv.gz")
	for i, row := range demand { // September's stock is exactly its demand
		if row[0] < october.Format(time.DateTime) {
			s.receiveStock(september, row[1], strconv.Itoa(i%8), row[3])
		}
	}
	decisions := newTail(t, s.Kafka, s.takeDecision, retail.DefaultTopics()[retail.TopicAllocations])
	for day := september; !day.After(november); day = day.AddDate(0, 0, 1) {
		if day.Equal(october) {
			for _, row := range s.readRows("stock-" + instance + ".csv") {
				s.receiveStock(october, row[0], row[1], row[2])
			}
		}
		for ; len(demand) > 0 && strings.HasPrefix(demand[0][0], day.Format(time.DateOnly)); demand = demand[1:] {
			s.placeOrders(demand[0])
		}
		s.replayPending()
		decisions.toEnd()
	}
	return s
}

func (s *monthShop) receiveStock(at time.Time, sku, place, units string) {
	if units != "0" {
		s.addEvent("stock.received", at, jsonObject{"sku": sku, "location": "place" + place, "quantity": s.parseNumber(units)})
	}
}

// placeOrders makes an order of each unit of a row.
func (s *monthShop) placeOrders(row []string) {
	at, err := time.Parse(time.DateTime, row[0])
	if err != nil {
		s.t.Fatal(err)
	}
	for range int(s.parseNumber(row[3])) {
		s.addEvent("order.placed", at, jsonObject{"order": strconv.Itoa(len(s.orders)), "channel": "own_online", "currency": "GBP",
			"destination": s.locatePoint("region" + row[2]), "lines": []jsonObject{{"line": 1, "sku": row[1], "quantity": 1, "unit_price": "1"}}})
		s.orders = append(s.orders, monthOrder{at, "region" + row[2]})
		if !at.Before(october) {
			s.cost += lostUnitCost // until a decision serves it
		}
	}
}

func (s *monthShop) takeDecision(_ string, r *connectors.RawRecord) {
	var e decided
	if err := json.Unmarshal(r.Value, &e); err != nil || e.Type == "allocation.released" {
		s.t.Fatalf("record %s, %v; want a decision", r.Value, err)
	}
	order := s.orders[int(s.parseNumber(e.Order))]
	for _, part := range e.Lines[0].Parts {
		s.addEvent("order.shipped", order.at.AddDate(0, 0, 1), jsonObject{"order": e.Order, "location": part.Location})
		if from, to := s.points[part.Location], s.points[order.region]; !order.at.Before(october) {
			s.cost += 1 + 10*math.Hypot(from[0]-to[0], from[1]-to[1]) - lostUnitCost
		}
	}
}

func (s *monthShop) locatePoint(name string) jsonObject {
	p := s.points[name]
	return jsonObject{"lat": fmt.Sprintf("%.6f", (p[1]-0.5)*squareDegrees), "lon": fmt.Sprintf("%.6f", (p[0]+5)*squareDegrees)}
}

func (s *monthShop) addEvent(eventType string, at time.Time, e jsonObject) {
	s.events++
	e["type"], e["time"], e["source"], e["id"] = eventType, at, "shop", strconv.Itoa(s.events)
	if err := json.NewEncoder(&s.pending).Encode(e); err != nil {
		s.t.Fatal(err)
	}
}

func (s *monthShop) replayPending() {
	if s.pending.Len() == 0 {
		return
	}
	p := process.Start(s.t, "replay", "events", writeSecret(s.t, s.pending.String()), "--open-end", "--resend", "--kafka", s.Kafka, "--addr", s.HTTP)
	if code := p.AwaitExitWithin(long); code != 0 {
		s.t.Fatalf("replay = %d: %s", code, p.Output())
	}
	s.pending.Reset()
}

func (s *monthShop) readRows(name string) [][]string {
	content, err := os.ReadFile(filepath.Join(dataset.Path(s.t, "allocation"), name))
	var text io.Reader = bytes.NewReader(content)
	if err == nil && strings.HasSuffix(name, ".gz") {
		text, err = gzip.NewReader(text)
	}
	if err != nil {
		s.t.Fatal(err)
	}
	rows, err := csv.NewReader(text).ReadAll()
	if err != nil {
		s.t.Fatal(err)
	}
	return rows[1:]
}

func (s *monthShop) parseNumber(text string) float64 {
	n, err := strconv.ParseFloat(text, 64)
	if err != nil {
		s.t.Fatal(err)
	}
	return n
}
