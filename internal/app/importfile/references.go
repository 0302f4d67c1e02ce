package importfile

import (
	"anabranch.dev/connectors/httpapi/retailapi/importbody"
	"anabranch.dev/connectors/wire"
)

// References holds the files' locations, and those of their products that change what other events do. A dry run
// stores nothing, so each of its requests has to bring those that it concerns.
type References struct {
	rows   map[reference]*Row
	parser wire.Parser
}

type reference struct{ eventType, name string }

// addRow takes rows in the order of their times.
func (r *References) addRow(row *Row, e wire.Value) {
	if r.rows == nil {
		r.rows = map[reference]*Row{}
	}
	switch row.Type {
	case typeLocation:
		r.rows[reference{typeLocation, readMember(e, "location")}] = row
	case typeProduct:
		delete(r.rows, reference{typeProduct, row.Key})
		if isWeighed(e) || e.Member("parts").Len() > 0 || readDecimal(e, "return_days") != 0 || readMember(e, "without_stock") == "true" {
			r.rows[reference{typeProduct, row.Key}] = row
		}
	}
}

// ListFor returns the locations and products that some rows name.
func (r *References) ListFor(rows []*Row) (named []importbody.ImportRow) {
	if len(r.rows) == 0 || len(rows) == 0 || rows[0].Phase == PhaseReference {
		return nil
	}
	seen := map[*Row]bool{}
	add := func(eventType, name string) {
		if row := r.rows[reference{eventType, name}]; row != nil && !seen[row] {
			seen[row], named = true, append(named, row.ImportRow)
		}
	}
	visit := func(event []byte) {
		r.parser.Reset()
		e, _ := r.parser.ParseJSON(event) // it was parsed before
		add(typeLocation, readMember(e, "location"))
		add(typeLocation, readMember(e, "receipt_location"))
		add(typeLocation, readMember(e.Member("pickup"), "location"))
		add(typeProduct, readMember(e, "sku"))
		for _, list := range [...]string{"lines", "parts"} {
			for _, item := range e.Member(list).All {
				add(typeProduct, readMember(item, "sku"))
			}
		}
	}
	for _, row := range rows {
		visit(row.Event)
	}
	for i := 0; i < len(named); i++ { // a bundle names its parts
		visit(named[i].Event)
	}
	return named
}
