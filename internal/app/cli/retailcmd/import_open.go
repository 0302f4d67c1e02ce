package retailcmd

import (
	"cmp"
	"context"
	"fmt"
	"net/http"
	"net/url"
	"slices"
	"strings"

	"anabranch.dev/connectors"
	"anabranch.dev/connectors/httpapi/retailapi/importbody"
	"anabranch.dev/connectors/wire"
	"anabranch.dev/connectors/wire/retailwire"
	"anabranch.dev/internal/app/cli/api"
	"anabranch.dev/internal/app/importfile"
	"anabranch.dev/operators"
	"anabranch.dev/operators/event"
	"anabranch.dev/operators/inventory"
	"anabranch.dev/operators/inventory/journal"
	"anabranch.dev/operators/order/orderrow"
	"anabranch.dev/state"
)

// stockForecast is the stock as a dry run expects it: the cluster's, with the counts of the files.
type stockForecast struct {
	run     *importRun
	decoder *wire.Decoder
	counts  map[string][]*importfile.Row // by SKU, oldest first
	places  map[string][]inventory.StockPlace
	catalog *importCatalog
}

// reviewOpenOrders notes the units that hold nothing. For a dry run it also works out what would exceed the stock.
func (r *importRun) reviewOpenOrders(ctx context.Context) error {
	if !r.hasOpenOrders {
		return nil
	}
	f := stockForecast{run: r, decoder: wire.NewKeylessDecoder(retailwire.Formats()...), catalog: newImportCatalog(ctx, r),
		counts: map[string][]*importfile.Row{}, places: map[string][]inventory.StockPlace{}}
	if r.result.DryRun {
		if err := f.collectRows(); err != nil {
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

// collectRows keeps only those rows of the files that the reservations depend on. A product in the files may be a
// bundle of further products, so it repeats until nothing new is needed.
func (f *stockForecast) collectRows() error {
	isWanted := map[[2]string]bool{} // by SKU and location
	for {
		before := len(isWanted) + len(f.catalog.products)
		err := f.visitOpenOrders(func(row *importfile.Row, e *event.OrderPlaced) error {
			holds, _ := f.catalog.listHolds(e, row.Open) // the files may yet correct a product; reserveOrder checks again
			for _, h := range holds {
				isWanted[[2]string{h.SKU, strings.Clone(h.Location)}] = true
			}
			return f.catalog.err
		})
		if err != nil || len(isWanted)+len(f.catalog.products) == before {
			return err
		}
		clear(f.counts)
		if err := f.run.files.VisitRows(func(row *importfile.Row) error { return f.keepRow(row, isWanted) }); err != nil {
			return err
		}
	}
}

func (f *stockForecast) keepRow(row *importfile.Row, isWanted map[[2]string]bool) error {
	if row.Type != "location" && row.Type != "product" && row.Type != importfile.TypeCount || f.run.isRefused(row) {
		return nil
	}
	payload, at, err := decodeImported[state.Visitable](f.decoder, row)
	switch e := payload.(type) {
	case *event.Location:
		f.catalog.locations[e.Location] = &catalogRecord[event.Location]{value: e, fileTime: at}
	case *event.Product:
		if f.catalog.products[e.SKU] != nil {
			f.catalog.products[e.SKU] = &catalogRecord[event.Product]{value: e, fileTime: at}
		}
	case *event.StockCounted:
		if isWanted[[2]string{e.SKU, e.Location}] {
			f.counts[e.SKU] = append(f.counts[e.SKU], row)
		}
	}
	return err
}

// decodeImported reads a row that a node has accepted.
func decodeImported[E state.Visitable](d *wire.Decoder, row *importfile.Row) (payload E, at state.Time, err error) {
	err = fmt.Errorf("%s: the node accepts this row, but this CLI cannot decode it; use the same version as the node",
		row.Position)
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
	holds, err := f.catalog.listHolds(e, open)
	if err != nil {
		f.run.addNote("the dry run cannot forecast the shortages of order %s: %v", e.Order, err)
	}
	for _, h := range holds {
		if err := f.loadPlaces(ctx, h.SKU); err != nil {
			return err
		}
		at := f.findPlace(h.SKU, h.Location, h.Pool)
		h.Pool, h.Held = at.Pool, max(0, min(h.Wanted, at.Position().Free()))
		at.Reserved += h.Held
		if h.Held < h.Wanted {
			f.run.result.Shortages = append(f.run.result.Shortages, importShortage{e.Order, h})
		}
	}
	return f.catalog.err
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
		if err := f.applyCount(ctx, count, counted); err != nil {
			return err
		}
	}
	return nil
}

// applyCount sets a shelf to a count plus the movements after it, as the inventory does.
func (f *stockForecast) applyCount(ctx context.Context, count *event.StockCounted, counted state.Time) error {
	at := f.findPlace(count.SKU, count.Location, count.Pool)
	if counted <= at.Counted {
		return nil
	}
	moved, err := f.sumMovements(ctx, count.SKU, at, counted)
	if err != nil {
		return err
	}
	onHand := max(0, count.Quantity+moved)
	// A count from before a search clears only the units that it removes. The API does not give the search's time.
	if at.NotFound > max(0, at.OnHand-onHand) {
		f.run.addNote("units of %s were reported as not found at %s; "+
			"the dry run assumes that the file's count was made afterwards",
			count.SKU, at.Location)
	}
	at.OnHand, at.NotFound, at.Counted = onHand, 0, counted
	if at.Reserved > 0 && at.Position().Unclaimed() < 0 {
		f.run.addNote("the count of %s at %s removes reserved units; "+
			"the dry run cannot predict where their orders will be reassigned",
			count.SKU, at.Location)
	}
	return nil
}

// sumMovements returns the net units that a shelf has gained after an event time, which must follow its last count.
func (f *stockForecast) sumMovements(ctx context.Context, sku string, at *inventory.StockPlace,
	after state.Time) (units int64, err error) {
	const unknown = "the stock history is incomplete, so the dry run may miss movements after the files' counts"
	query := url.Values{"location": {at.Location}, "pool": {at.Pool}, "limit": {fmt.Sprint(journal.MaxMovements)}}
	for isSummed := false; ; {
		page, err := callPatiently[answer[journal.Statements]](ctx, f.run, api.Get(query, "stock", sku, "history"))
		switch {
		case api.ProblemCode(err) == operators.CodeLevelNeeded:
			f.run.addNote(unknown)
			return 0, nil
		case api.HasStatus(err, http.StatusNotFound):
			return 0, nil
		case err != nil || len(page.value.Shelves) == 0:
			return 0, err
		}
		history := page.value.Shelves[0].History
		for _, m := range history.Movements { // newest first
			if isSummed { // the newer movement began with this deficit
				units += m.Deficit
			}
			if m.Booked < after-inventory.MovementsKept { // the margin covers senders whose clocks are ahead
				return units, nil
			}
			isSummed = m.Time > after
			if isSummed {
				units += m.Change - m.Deficit
			}
		}
		if history.Older == journal.OlderUnrecorded {
			f.run.addNote(unknown)
		}
		if history.Next == "" {
			return units, nil
		}
		query.Set("after", history.Next)
	}
}

// findPlace adds the shelf if it is new.
func (f *stockForecast) findPlace(sku, location, pool string) *inventory.StockPlace {
	if pool == "" {
		pool = f.catalog.findFirstPool(location)
	}
	places := f.places[sku]
	i := slices.IndexFunc(places, func(p inventory.StockPlace) bool { return p.Location == location && p.Pool == pool })
	if i < 0 {
		i, f.places[sku] = len(places), append(places, inventory.StockPlace{Location: location, Pool: pool})
	}
	return &f.places[sku][i]
}
