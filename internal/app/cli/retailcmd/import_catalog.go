package retailcmd

import (
	"cmp"
	"context"
	"net/http"
	"net/url"
	"slices"
	"time"

	"anabranch.dev/connectors/httpapi/retailapi/importbody"
	"anabranch.dev/internal/app/cli/api"
	"anabranch.dev/operators"
	"anabranch.dev/operators/event"
	"anabranch.dev/operators/inventory"
	"anabranch.dev/operators/order/orderrow"
	"anabranch.dev/operators/order/trade"
	"anabranch.dev/state"
)

// importCatalog is the reference data as a dry run expects it: the cluster's, unless the files replace it.
type importCatalog struct {
	ctx       context.Context
	run       *importRun
	products  map[string]*catalogRecord[event.Product]
	locations map[string]*catalogRecord[event.Location]
	err       error // of the first request that failed
}

func newImportCatalog(ctx context.Context, r *importRun) *importCatalog {
	return &importCatalog{ctx: ctx, run: r, products: map[string]*catalogRecord[event.Product]{},
		locations: map[string]*catalogRecord[event.Location]{}}
}

// catalogRecord is a product or a location.
type catalogRecord[T any] struct {
	value     *T         // nil if it is unknown
	fileTime  state.Time // 0 unless the files have the record
	isChecked bool       // the cluster has been asked for a newer one
}

// findRecord returns the newer of the files' record and the cluster's, or nil.
func findRecord[T any](c *importCatalog, list, name string, cache map[string]*catalogRecord[T], nameOf func(*T) string) *T {
	record := cmp.Or(cache[name], new(catalogRecord[T]))
	cache[name] = record
	query := url.Values{"prefix": {name}} // it also matches longer names, and ignores case
	if record.fileTime != 0 {
		query.Set("from", time.UnixMicro(int64(record.fileTime)+1).UTC().Format(time.RFC3339Nano))
	}
	for !record.isChecked && c.err == nil {
		page, err := callPatiently[struct {
			Items       []answer[T]
			Next, Since string
		}](c.ctx, c.run, api.Get(query, list))
		if page.Since != "" || api.HasStatus(err, http.StatusNotFound) || api.ProblemCode(err) == operators.CodeLevelNeeded {
			c.run.addNote("the cluster cannot list all its %s, "+
				"so the real import's shortages may differ from this dry run's", list)
			err = nil
		}
		record.isChecked, c.err = page.Next == "", err
		for _, item := range page.Items {
			if nameOf(&item.value) == name {
				record.value, record.isChecked = &item.value, true
			}
		}
		query.Set("after", page.Next)
	}
	return record.value
}

func (c *importCatalog) findProduct(sku string) *event.Product {
	p := findRecord(c, "products", sku, c.products, func(p *event.Product) string { return p.SKU })
	if p != nil && !p.Deleted {
		return p
	}
	return nil
}

func (c *importCatalog) findFirstPool(location string) string {
	l := findRecord(c, "locations", location, c.locations, func(l *event.Location) string { return l.Location })
	if l != nil && !l.Deleted && len(l.Pools) > 0 {
		return l.Pools[0]
	}
	return inventory.DefaultPool
}

// listHolds returns what an open order wants of each shelf, by line. A bundle is replaced by its parts.
func (c *importCatalog) listHolds(e *event.OrderPlaced, open []importbody.ImportLine) ([]importbody.ImportShortage, error) {
	resolved, err := event.ResolveLinesWith(c.findProduct, e.Lines, e.Currency)
	if err != nil {
		return nil, err
	}
	reserved := map[int64][]event.Part{} // by line, with one part for each place, as in the import
	for i, l := range e.Lines {
		for _, p := range open[i].Reserved {
			part := event.Part{Location: p.Location, Pool: p.Pool, Quantity: p.Quantity}
			reserved[l.Line] = orderrow.AddPart(reserved[l.Line], part)
		}
	}
	var holds []importbody.ImportShortage
	for _, l := range trade.ListResolved(resolved, e.Lines) {
		if l.WithoutStock {
			continue
		}
		sent := cmp.Or(l.Bundle, &event.Bundle{Line: l.Line.Line, Each: 1})
		for _, p := range reserved[sent.Line] {
			holds = append(holds, importbody.ImportShortage{Line: l.Line.Line, SKU: l.SKU, Location: p.Location,
				Pool: p.Pool, Wanted: p.Quantity * sent.Each})
		}
	}
	slices.SortStableFunc(holds, func(a, b importbody.ImportShortage) int { return cmp.Compare(a.Line, b.Line) })
	return holds, nil
}
