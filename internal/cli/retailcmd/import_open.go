package retailcmd

import (
	"cmp"
	"context"
	"fmt"
	"net/http"
	"slices"
	"strings"

	"anabranch.dev/connectors"
	"anabranch.dev/connectors/httpapi/retailapi/importbody"
	"anabranch.dev/connectors/wire"
	"anabranch.dev/connectors/wire/retailwire"
	"anabranch.dev/internal/cli/api"
	"anabranch.dev/internal/importfile"
	"anabranch.dev/operators"
	"anabranch.dev/operators/event"
	"anabranch.dev/operators/inventory"
	"anabranch.dev/operators/order/orderrow"
	"anabranch.dev/state"
)

// stockForecast is the stock as a dry run expects it: the cluster's, with the counts of the files.
type stockForecast struct {
	run     *importRun
	decoder *wire.Decoder
	counts  map[string][]*importfile.Row // by SKU, oldest first
	places  map[string][]inventory.StockPlace
}

// reviewOpenOrders notes the units that hold nothing. For a dry run it also works out what would exceed the stock.
func (r *importRun) reviewOpenOrders(ctx context.Context) error {
	if !r.hasOpenOrders {
		return nil
	}
	f := stockForecast{r, wire.NewKeylessDecoder(retailwire.Formats()...), map[string][]*importfile.Row{}, map[string][]inventory.StockPlace{}}
	if r.result.DryRun {
		if err := f.collectCounts(); err != nil {
			return err
		}
	}
	var unserved int
	var first importfile.Position
	err := f.visitOpenOrders(func(row *importfile.Row, e *event.OrderPlaced) error {
		for i, l := range row.Open {
			left := e.Lines[i].Quantity - l.Cancelled
			for _, p := range slices.Concat(l.Reserved, l.Shipped) {
				left -= p.Quantity
			}
			if left > 0 && e.Lines[i].UnitPrice >= 0 {
				unserved, first = unserved+1, cmp.Or(first, row.Position)
			}
		}
		if r.result.DryRun {
			return f.reserveOrder(ctx, e, row.Open)
		}
		return nil
	})
	if unserved > 0 {
		r.addNote("in %d of the open lines, first at %s, units are neither reserved, shipped nor cancelled; nothing is allocated for them", unserved, first)
	}
	return err
}

// visitOpenOrders reads those again that the nodes have accepted, the oldest first.
func (f *stockForecast) visitOpenOrders(visit func(*importfile.Row, *event.OrderPlaced) error) error {
	last := ""
	return f.run.files.VisitRows(func(row *importfile.Row) error {
		if len(row.Open) == 0 || f.run.isRefused(row) || row.Key == last {
			return nil
		}
		last = row.Key // a repeat reserves nothing
		e, _, err := decodeImported[*event.OrderPlaced](f.decoder, row)
		if err != nil {
			return err
		}
		return visit(row, e)
	})
}

// collectCounts keeps the files' counts of the places at which open orders reserve.
func (f *stockForecast) collectCounts() error {
	isWanted := map[[2]string]bool{}
	err := f.visitOpenOrders(func(row *importfile.Row, e *event.OrderPlaced) error {
		for i, l := range e.Lines {
			for _, p := range row.Open[i].Reserved {
				isWanted[[2]string{l.SKU, strings.Clone(p.Location)}] = true
			}
		}
		return nil
	})
	if err != nil {
		return err
	}
	return f.run.files.VisitRows(func(row *importfile.Row) error {
		if row.Type != importfile.TypeCount || f.run.isRefused(row) {
			return nil
		}
		count, _, err := decodeImported[*event.StockCounted](f.decoder, row)
		if err == nil && isWanted[[2]string{count.SKU, count.Location}] {
			f.counts[count.SKU] = append(f.counts[count.SKU], row)
		}
		return err
	})
}

// decodeImported reads a row that a node has accepted.
func decodeImported[E state.Visitable](d *wire.Decoder, row *importfile.Row) (payload E, at state.Time, err error) {
	err = fmt.Errorf("%s: the node reads this row, but this program does not; use the node's version", row.Position)
	record := connectors.RawRecord{Value: row.Event, Headers: []connectors.Header{{Key: "ce_source", Value: []byte("file")}, {Key: "ce_id", Value: []byte("row")}}}
	d.Decode("", &record, func(e operators.Event) {
		if value, ok := e.Payload.Value.(E); ok {
			payload, at, err = value, e.Time, nil
		}
	})
	return payload, at, err
}

func (f *stockForecast) reserveOrder(ctx context.Context, e *event.OrderPlaced, open []importbody.ImportLine) error {
	known, err := callPatiently[struct{ Imported string }](ctx, f.run, api.Get(nil, "orders", e.Order))
	if !api.HasStatus(err, http.StatusNotFound) && known.Imported != orderrow.ImportedPast { // it would reserve nothing more
		return err
	}
	for i, l := range e.Lines {
		for _, p := range open[i].Reserved {
			if err := f.loadPlaces(ctx, l.SKU); err != nil {
				return err
			}
			at := f.findPlace(l.SKU, p.Location, p.Pool)
			held := max(0, min(p.Quantity, at.Position().Free()))
			at.Reserved += held
			if held < p.Quantity {
				f.run.result.Shortages = append(f.run.result.Shortages, importShortage{e.Order,
					importbody.ImportShortage{Line: l.Line, SKU: l.SKU, Location: p.Location, Pool: at.Pool, Wanted: p.Quantity, Held: held}})
			}
		}
	}
	return nil
}

func (f *stockForecast) loadPlaces(ctx context.Context, sku string) error {
	if _, loaded := f.places[sku]; loaded {
		return nil
	}
	stock, err := callPatiently[answer[inventory.StockAnswer]](ctx, f.run, api.Get(nil, "stock", sku))
	if err != nil && !api.HasStatus(err, http.StatusNotFound) {
		return err
	}
	f.places[sku] = stock.value.Places
	for _, row := range f.counts[sku] {
		count, counted, err := decodeImported[*event.StockCounted](f.decoder, row)
		if err != nil {
			return err
		}
		if at := f.findPlace(sku, count.Location, count.Pool); counted > at.Counted {
			if at.NotFound > 0 { // only a count after the search clears them, and the API does not give the search's time
				f.run.addNote("units of %s were not found at %s; the dry run assumes that the file's count was made afterwards",
					sku, at.Location)
			}
			at.OnHand, at.NotFound, at.Counted = count.Quantity, 0, counted
		}
	}
	return nil
}

// findPlace takes a pool without a name for any of its location.
func (f *stockForecast) findPlace(sku, location, pool string) *inventory.StockPlace {
	places := f.places[sku]
	i := slices.IndexFunc(places, func(p inventory.StockPlace) bool {
		return p.Location == location && (p.Pool == pool || p.Pool == "" || pool == "")
	})
	if i < 0 {
		i, f.places[sku] = len(places), append(places, inventory.StockPlace{Location: location, Pool: pool})
	}
	return &f.places[sku][i]
}
