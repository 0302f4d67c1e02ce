package mapping

import (
	"errors"
	"slices"
	"strings"

	"anabranch.dev/connectors/wire"
	"anabranch.dev/operators"
)

// FileMapper applies a mapping to the records of a file that is imported: JSON documents, or rows of a [Table].
// Its events stay JSON, because a node checks them. They have no id or source, and no time unless the mapping gives one.
// It is not safe for concurrent use.
type FileMapper struct {
	tx     *txn
	groups []group
	uses   []*Use
}

// NewFileMapper compiles a mapping, which it may change, and reports all its faults. table is nil for JSON documents.
func NewFileMapper(spec map[string]any, shapes []wire.Shape, table Table) (*FileMapper, error) {
	c := compiler{types: map[string]*target{}, isFile: true, table: table, loopsOverRows: map[int]bool{}}
	for _, shape := range shapes {
		c.types[shape.Type] = addImportFields(describeType(shape))
	}
	for _, key := range topicKeys {
		if key != "rules" && spec[key] != nil && spec[key] != "json" {
			c.addFault("mapping."+key, "this key applies only to topics; remove it from a file's mapping")
		}
	}
	m := new(FileMapper)
	if table != nil {
		m.groups = c.compileGroups("mapping.group", spec["group"])
		delete(spec, "group")
	}
	m.tx = &txn{decoder: &Decoder{types: c.types, isFile: true, rules: c.compileRules(spec)}, table: table}
	for _, p := range c.paths {
		if p.use != nil {
			m.uses = append(m.uses, p.use)
		}
	}
	return m, errors.Join(c.faults...)
}

// The fields that the line of an open order has in a file, beside those of its event.
var (
	OpenQuantities = []string{"reserved", "shipped", "cancelled"}
	OpenPlaces     = []string{"reserved_at", "shipped_from", "pool"}
)

// FieldUnit is the field of a file's count or line that has the unit of its quantity, such as kg.
const FieldUnit = "unit"

func addImportFields(t *target) *target {
	goods := t
	if lines := t.findMember("lines"); lines != nil && lines.kind == wire.List {
		goods = lines.members[0]
	}
	if goods.findMember("quantity") != nil {
		goods.members = append(goods.members, newTarget(FieldUnit, wire.Text))
	}
	if t.name == "order.placed" {
		for _, name := range OpenQuantities {
			goods.members = append(goods.members, newTarget(name, wire.Number))
		}
		for _, name := range OpenPlaces {
			goods.members = append(goods.members, newTarget(name, wire.Text))
		}
	}
	return t
}

// ListUses returns the places at which the mapping reads the table's columns.
func (m *FileMapper) ListUses() []*Use { return m.uses }

// FileEvents is what one record has given. It is valid until the next one is mapped.
type FileEvents struct {
	Events [][]byte
	Type   string // of the first event, even if it has failed
	// Ignored says why there are no events, if that is no fault.
	Ignored string
}

// MapRecord maps a JSON document, or else the table's present record. After a fault its events must not be used:
// an order that is imported without its refund could not be corrected.
func (m *FileMapper) MapRecord(document []byte) (FileEvents, error) {
	tx := m.tx
	tx.endRecord()
	tx.out, tx.file = tx.out[:0], FileEvents{Events: tx.file.Events[:0]}
	tx.parseOnce(&tx.root, document)
	tx.applyRules()
	switch {
	case tx.fault == nil:
	case tx.fault.Code == operators.CodeIgnored:
		tx.file.Ignored = tx.fault.Fields[0].Value
	default:
		return tx.file, errors.New(tx.fault.Fields[0].Value)
	}
	return tx.file, nil
}

func (tx *txn) writeFileEvent(r *rule) {
	var copied wire.Value
	if r.copied != nil {
		copied = tx.parseEmbedded(r.copied(tx))
	}
	name, t := tx.findType(r, copied)
	if tx.file.Type == "" {
		tx.file.Type = t.name
	}
	start := len(tx.out)
	tx.out = append(tx.out, '{')
	tx.writeMember(`"type":`, name)
	tx.writeMember(`"time":`, tx.findTime(r, copied, false))
	tx.writeFields(r.fields)
	tx.copyMembers(copied, t, func(name string) bool {
		_, mapped := r.origins[name]
		return !mapped
	})
	if tx.lacksLines {
		tx.out, tx.lacksLines = tx.out[:start], false
		return
	}
	tx.out = append(tx.out[:max(start+1, len(tx.out)-1)], '}')
	tx.file.Events = append(tx.file.Events, slices.Clip(tx.out[start:]))
}

// listTestedColumns tells those who have not seen a shipped mapping why its rule has taken a record.
func (r *rule) listTestedColumns() string {
	var names []string
	for _, p := range r.tested {
		if p.use != nil && p.use.Column >= 0 && !slices.Contains(names, p.use.Name) {
			names = append(names, p.use.Name)
		}
	}
	if names == nil {
		return ""
	}
	return " because of its " + strings.Join(names, " or ")
}

// dropWithoutLines makes no event of rows that are all left out, as are those of a receipt with nothing but a tip.
func dropWithoutLines(write writer) writer {
	return func(tx *txn) {
		start := len(tx.out)
		write(tx)
		tx.lacksLines = len(tx.out) == start
	}
}
