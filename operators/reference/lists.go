package reference

import (
	"cmp"
	"strings"

	"anabranch.dev/internal/lib/vocabulary"
	"anabranch.dev/operators"
	"anabranch.dev/operators/event"
	"anabranch.dev/operators/tenant"
	"anabranch.dev/state"
)

// Lists implements [operators.Lister]. An item is the record that is in force.
func (o *Operator) Lists() []operators.List {
	const location = operators.FilterLocation
	locations := listRecords(o, "locations", "Stores, warehouses and web shops", "location/", o.Locations,
		[]string{"kind", "city", "format", "owner"},
		func(e *event.Location) []string { return []string{e.Kind, e.City, e.Format, e.Owner} })
	staff := listRecords(o, "staff", "Employees, omitting their personal devices and cards", "staff/", o.StaffList,
		[]string{location, "role", "manager"},
		func(e *event.Staff) []string {
			e.Own = nil
			return []string{e.Location, e.Role, e.Manager}
		})
	return []operators.List{
		addNameSearch(locations, "the location's name"),
		o.listProducts(),
		listRecords(o, "readers", "The antennas of RFID readers", "reader/", o.Readers, []string{location, "role"},
			func(e *event.Reader) []string { return []string{e.Location, cmp.Or(e.Role, "shelf")} }),
		addNameSearch(staff, "the employee's name"),
	}
}

// filterOfNames searches the names of products, locations and employees.
const filterOfNames = "words"

func (o *Operator) listProducts() operators.List {
	l := listRecords(o, "products", "Products", "product/", o.Products, []string{"brand", "category", "gtin", "style"},
		func(e *event.Product) []string { return []string{e.Brand, e.Category, e.GTIN, e.Style} })
	return addNameSearch(l, "the product name or variant")
}

func addNameSearch(l operators.List, searched string) operators.List {
	l.Filters = append(l.Filters, operators.Filter{Name: filterOfNames, SplitTerms: splitSearch,
		Help: "words or word prefixes that must all occur in " + searched + ", in any case and order"})
	return l
}

// filterWords holds the words by which a filter also finds the records that spell them otherwise.
var filterWords = map[string][]string{"kind": event.LocationKinds, "role": event.StaffRoles}

// listRecords lists a broadcast table whose rows are published by the keys with a prefix. prepare gets the copy
// that will be shown, and returns its value for each filter.
func listRecords[E any](o *Operator, name, help, prefix string, p operators.Publication[E], filters []string, prepare func(*E) []string) operators.List {
	l := operators.List{Name: name, Help: help, ByID: true, NewItem: p.Table.New}
	for _, filter := range filters {
		l.Filters = append(l.Filters, operators.Filter{Name: filter, Help: "only records with this " + filter})
	}
	l.Read = func(r operators.Reader, to operators.Listing) {
		row, isOfKind := strings.CutPrefix(r.Key(), prefix)
		if !isOfKind || p.Get(r, row) == nil {
			return
		}
		latest, _ := o.latest.Get(r, rowLatest)
		record := new(*p.Get(r, row))
		to.Add(row, latest.Time)
		for i, value := range prepare(record) {
			to.Tag(filters[i], value)
			if word, _ := vocabulary.Find(filterWords[filters[i]], value); word != value {
				to.Tag(filters[i], word)
			}
		}
		if product, isProduct := any(record).(*event.Product); isProduct {
			tenant.TagProduct(to, product.SKU, product.Brand)
		}
		for _, term := range listTerms(record) {
			operators.TagTerm(to, filterOfNames, term)
		}
		to.Show(any(record).(state.Visitable))
	}
	return l
}
