package wire

import (
	"strconv"
	"strings"

	"anabranch.dev/connectors/wire/document"
	"anabranch.dev/connectors/wire/internal/notation"
	"anabranch.dev/internal/lib/eventtag"
	"anabranch.dev/operators/event"
	"anabranch.dev/state"
)

// reader is the visitor that fills an event from a document. It looks fields up by name, validates
// them and records the first fault; after that all fields read as absent.
//
// Strings are collected in one buffer and sliced from a single copy of it, so that an event never
// points into the record, which holds raw identifiers.
type reader struct {
	doc     *document.Document
	decoder *Decoder
	privacy *Pseudonymiser
	kind    *kind
	frame   frame
	outer   []frame
	people  []identifierSpan // the identifiers of the current list
	texts   []pendingString
	buffer  []byte
	lines   lineChecker
	code    string // the first fault
	field   string // and where it is
	hint    string // and its likely cause

	accountPrefix string // see [connectors.RawRecord]
	keepsFormer   bool   // its KeepsFormerPseudonyms

	respelled    []respelling       // of all lists of the event
	sealed       []event.Identifier // see noteRecipient
	unknownWords []string           // see noteUnknownWord
	taggedURL    []byte             // the event's URL if it has a query or a fragment; it points into the record

	byName   Field  // see findRulesByName
	currency string // the last one that was found valid
	minute   knownMinute
}

// frame is the object or array whose fields are visited.
type frame struct {
	node   uint32 // none if absent, and then so are its fields
	child  uint32 // array: the next item
	item   int    // array: number of the items begun
	name   string // as a member of the frame around it; "" for an item
	rules  *Field // of the struct or list; nil if the type has no tags
	person *identifierSpan
	people bool // array of identifiers
	lines  bool // array of lines, or a line
}

// identifierSpan is one identifier that was not blocked, with its parts in the buffer.
type identifierSpan struct {
	node     uint32
	typeFrom int
	typeTo   int // where the pseudonym begins
	valueTo  int
}

// pendingString is a string to be set when the buffer is complete.
type pendingString struct {
	to         *string
	from, upTo int
}

// beginVisit starts a visit of the object at a node.
func (r *reader) beginVisit(k *kind, root uint32) {
	r.kind = k
	r.frame = frame{node: root}
	if k != nil {
		r.frame.rules = k.root
	}
	r.outer = r.outer[:0]
	r.lines.reset()
	r.code, r.field, r.hint = "", "", ""
	r.taggedURL = nil
}

// flushStrings sets the collected strings.
func (r *reader) flushStrings() {
	all := string(r.buffer)
	for _, t := range r.texts {
		*t.to = all[t.from:t.upTo]
	}
}

// reset clears the reader for the next record.
func (r *reader) reset() {
	clear(r.texts)
	clear(r.buffer)
	clear(r.outer[:cap(r.outer)])
	r.texts, r.buffer, r.people, r.frame = r.texts[:0], r.buffer[:0], r.people[:0], frame{}
	r.kind, r.respelled, r.taggedURL = nil, nil, nil
	r.sealed = nil
}

// failField records the first fault.
func (r *reader) failField(code, field string) {
	if r.code == "" {
		r.code, r.field = code, r.fieldPath(field)
	}
}

// fieldPath names a field of the current frame from the document's root on.
func (r *reader) fieldPath(field string) string {
	var b strings.Builder
	for _, f := range append(r.outer, r.frame) {
		if f.name != "" {
			if b.Len() > 0 {
				b.WriteByte('.')
			}
			b.WriteString(f.name)
		}
		if f.item > 0 {
			b.WriteString("[" + strconv.Itoa(f.item-1) + "]")
		}
	}
	if field != "" && b.Len() > 0 {
		b.WriteByte('.')
	}
	return b.String() + field
}

// findField returns the node of a field, or none if it is not there.
func (r *reader) findField(name string) uint32 {
	i := document.None
	switch {
	case r.code != "":
		return document.None
	case name == "":
		return r.nextItem()
	case r.frame.node != document.None:
		var twice bool
		if i, twice = r.doc.FindMember(r.frame.node, name); twice {
			r.failField(CodeDuplicateField, name)
			return document.None
		}
	}
	if i != document.None {
		r.doc.Nodes[i].Read = true
	} else if r.isRequired(name) && !(r.findRules(name).Has(eventtag.Till) && r.isDiscount()) && !r.takesFromLanding(name) {
		r.failField(CodeMissingField, name)
	}
	return i
}

// isDiscount reports whether the line at hand has a negative price.
func (r *reader) isDiscount() bool {
	i, _ := r.doc.FindMember(r.frame.node, "unit_price")
	if i == document.None {
		return false
	}
	price, _ := notation.ParseDecimal(r.doc.ValueText(&r.doc.Nodes[i]), true)
	return price < 0
}

// nextItem steps to the next item of an array.
func (r *reader) nextItem() uint32 {
	i := r.frame.child
	n := &r.doc.Nodes[i]
	r.frame.child, n.Read = n.Next, true
	r.frame.item++
	return i
}

func (r *reader) pushFrame(f frame) {
	r.outer = append(r.outer, r.frame)
	r.frame = f
}

func (r *reader) popFrame() {
	r.frame = r.outer[len(r.outer)-1]
	r.outer = r.outer[:len(r.outer)-1]
}

// lineChecker checks a document's lines as a whole: unique numbers and total amount.
type lineChecker struct {
	numbers  []int64 // line numbers in their order
	sorted   bool    // increasing so far, so that none is there twice
	hasZero  bool    // some quantity is 0
	quantity int64   // of the current line; like the price, without its sign
	decimals int64
	price    state.Decimal
	amount   int64 // Σ quantity × price in millionths

	lastRefunded int64 // the last quantity other than 0, with its sign; see [reader.dropSign]
}

func (l *lineChecker) reset() {
	*l = lineChecker{numbers: l.numbers[:0], sorted: true}
}

func (l *lineChecker) beginLine() { l.quantity, l.decimals, l.price = 0, 0, 0 }

func (l *lineChecker) addNumber(n int64) {
	if k := len(l.numbers); k > 0 && l.numbers[k-1] >= n {
		l.sorted = false
	}
	l.numbers = append(l.numbers, n)
}

// endLine adds the line's amount and reports whether the total is within MaxAmount.
func (l *lineChecker) endLine() bool {
	const limit = MaxAmount * int64(state.One)
	if l.quantity > 0 && int64(l.price) > limit/event.WholeUnits(l.quantity, l.decimals) {
		return false
	}
	l.amount += int64(event.Amount(l.price, l.quantity, l.decimals))
	return l.amount <= limit
}

// firstDuplicate returns the place of the first line whose number an earlier one
// has, or -1.
func (l *lineChecker) firstDuplicate() int {
	if l.sorted {
		return -1
	}
	seen := make(map[int64]bool, len(l.numbers))
	for i, n := range l.numbers {
		if seen[n] {
			return i
		}
		seen[n] = true
	}
	return -1
}
