package document

import (
	"strings"
	"unicode"
)

// Loose is a value of a third party's document, read as forgivingly as its own tools do. The
// zero value is absent, and so are its members.
type Loose struct {
	doc  *Document
	node uint32
}

// LooseAt returns the value of a node.
func (d *Document) LooseAt(node uint32) Loose { return Loose{d, node} }

// Node returns the index of a value that is present.
func (v Loose) Node() uint32 { return v.node }

// IsPresent reports whether there is a value.
func (v Loose) IsPresent() bool { return v.doc != nil }

// HasKind reports whether there is a value of a kind.
func (v Loose) HasKind(k Kind) bool { return v.doc != nil && v.doc.Nodes[v.node].Kind == k }

// AsText returns a string or a number as text, and "" for anything else.
func (v Loose) AsText() string {
	if v.HasKind(KindString) || v.HasKind(KindNumber) {
		return string(v.doc.ValueText(&v.doc.Nodes[v.node]))
	}
	return ""
}

// AllChildren yields the items of a list, or the members of an object with their names, but for
// null and "".
func (v Loose) AllChildren(yield func(name []byte, child Loose) bool) {
	if v.doc == nil {
		return
	}
	for i := v.node + 1; i < v.doc.Nodes[v.node].Next; i = v.doc.Nodes[i].Next {
		if n := &v.doc.Nodes[i]; !v.doc.IsEmpty(n) && !yield(v.doc.Source[n.nameFrom:n.nameTo], Loose{v.doc, i}) {
			return
		}
	}
}

// ListItems returns the items of a list. Any other value is a list of itself.
func (v Loose) ListItems() (items []Loose) {
	if v.IsPresent() && !v.HasKind(KindArray) {
		return []Loose{v}
	}
	for _, item := range v.AllChildren {
		items = append(items, item)
	}
	return items
}

// FindMember returns the first of several members that is there, as it is spelled or else by
// [FoldName]. A repeated member counts once.
func (v Loose) FindMember(names ...string) Loose {
	if !v.HasKind(KindObject) {
		return Loose{}
	}
	for _, name := range names {
		if i, _ := v.doc.FindMember(v.node, name); i != None {
			return Loose{v.doc, i}
		}
		for spelled, member := range v.AllChildren {
			// Comparing the first and last letters spares nearly all folding.
			if n := len(spelled); n > 0 && spelled[0]|' ' == name[0]|' ' && spelled[n-1]|' ' == name[len(name)-1]|' ' &&
				FoldName(string(spelled)) == FoldName(name) {
				return member
			}
		}
	}
	return Loose{}
}

// FindText returns the text of the member that [Loose.FindMember] finds.
func (v Loose) FindText(names ...string) string { return v.FindMember(names...).AsText() }

// FoldName keeps a name's letters, in lower case, and digits: "Product Added", product_added and
// productAdded are one name.
func FoldName(name string) string {
	return strings.Map(func(r rune) rune {
		if unicode.IsLetter(r) || unicode.IsDigit(r) {
			return unicode.ToLower(r)
		}
		return -1
	}, name)
}

// MeansNo reports whether the text of a flag is a clear no.
func MeansNo(value string) bool {
	switch strings.ToLower(strings.Trim(value, "\" \t")) {
	case "false", "f", "0", "no", "n", "off", "none", "null":
		return true
	}
	return false
}

// IsSet reports whether a value is there and no clear no.
func (d *Document) IsSet(n *Node) bool {
	return n.Kind == KindTrue || n.Kind != KindFalse && !d.IsEmpty(n) && !MeansNo(string(d.ValueText(n)))
}
