package wire

import (
	"strings"

	"anabranch.dev/connectors/wire/document"
	"anabranch.dev/connectors/wire/internal/notation"
	"anabranch.dev/operators/event"
)

// productReader reads a product. Releases ignored its name, style and variant, so senders have them in any form, and
// none may refuse the product. One that is not understood stays unread, and so is told as an unknown field.
type productReader struct{ *reader }

func (r productReader) readProduct(p *event.Product) {
	p.Visit(r)
	if r.code != "" {
		return
	}
	if name, node := r.findLabel("name"); name != "" {
		p.Name, r.doc.Nodes[node].Read = name, true
	}
	if style, node := r.findLabel("style"); style != "" && event.CheckName("style", style) == nil {
		p.Style, r.doc.Nodes[node].Read = style, true
	}
	p.Variant = r.readVariant()
}

// String passes over the name and the style.
func (r productReader) String(name string, p *string) {
	if len(r.outer) > 0 || name != "name" && name != "style" {
		r.reader.String(name, p)
	}
}

// Bool passes over a keep_name, keep_style or keep_variant that is neither true nor false.
func (r productReader) Bool(name string, p *bool) {
	if strings.HasPrefix(name, "keep_") {
		node, twice := r.doc.FindMember(r.frame.node, name)
		if node == document.None || twice {
			return
		}
		if kind := r.doc.Nodes[node].Kind; kind != document.KindTrue && kind != document.KindFalse {
			return
		}
	}
	r.reader.Bool(name, p)
}

// BeginList passes over the variant.
func (r productReader) BeginList(name string, n int) int {
	if name != "variant" {
		return r.reader.BeginList(name, n)
	}
	r.pushFrame(frame{node: document.None})
	return 0
}

// findLabel returns the text of a member of the product, or "" if it has none that can be used.
func (r productReader) findLabel(name string) (text string, node uint32) {
	node, twice := r.doc.FindMember(r.frame.node, name)
	if !twice {
		text, _ = formatLabel(r.doc, node)
	}
	return text, node
}

// formatLabel returns a string or a number as text, and "" for a value that is not there.
func formatLabel(d *document.Document, node uint32) (text string, ok bool) {
	if node == document.None || d.IsEmpty(&d.Nodes[node]) {
		return "", true
	}
	n := &d.Nodes[node]
	if n.Kind != document.KindString && n.Kind != document.KindNumber {
		return "", false
	}
	b := notation.NormalizeName(d.ValueText(n))
	if len(b) > event.MaxProductNameBytes || notation.HasControl(b) {
		return "", false
	}
	return string(b), true
}

// readVariant takes all options or none, since a part of them may not tell the product from its style's others.
func (r productReader) readVariant() []event.Attribute {
	node, twice := r.doc.FindMember(r.frame.node, "variant")
	if node == document.None || twice {
		return nil
	}
	v := variantReader{doc: r.doc}
	if isUnderstood := v.addVariant(node); !isUnderstood || event.CheckVariant(v.options) != nil {
		return nil
	}
	for _, i := range v.used {
		r.doc.Nodes[i].Read = true
	}
	return v.options
}

// variantReader collects the options of a variant. Its methods report whether they have understood their node.
type variantReader struct {
	doc     *document.Document
	options []event.Attribute
	used    []uint32 // the nodes that they were read from
}

// addVariant adds the options of an object, or of a list of objects.
func (v *variantReader) addVariant(node uint32) bool {
	n := &v.doc.Nodes[node]
	if n.Kind != document.KindArray {
		return v.addObject(node) && len(v.options) > 0
	}
	v.used = append(v.used, node)
	isUnderstood := n.Size <= MaxItems
	for i := node + 1; isUnderstood && i < n.Next; i = v.doc.Nodes[i].Next {
		isUnderstood = v.addObject(i)
	}
	return isUnderstood
}

// addObject adds one option from {"name":"size","value":"M"}, or each of {"size":"M","colour":"white"}.
func (v *variantReader) addObject(node uint32) bool {
	n := &v.doc.Nodes[node]
	if n.Kind != document.KindObject || n.Size > MaxItems {
		return false
	}
	v.used = append(v.used, node)
	nameAt, hasTwoNames := v.doc.FindMember(node, "name")
	valueAt, hasTwoValues := v.doc.FindMember(node, "value")
	if nameAt != document.None || valueAt != document.None {
		name, ok := v.readLabel(nameAt)
		return ok && !hasTwoNames && !hasTwoValues && v.addOption(name, valueAt)
	}
	isUnderstood := true
	for i := node + 1; isUnderstood && i < n.Next; i = v.doc.Nodes[i].Next {
		name := notation.NormalizeName(v.doc.AppendName(nil, &v.doc.Nodes[i]))
		isUnderstood = !notation.HasControl(name) && v.addOption(string(name), i)
	}
	return isUnderstood
}

// addOption leaves out an option without a value. A mapping names every option that any product has.
func (v *variantReader) addOption(name string, valueAt uint32) bool {
	value, ok := v.readLabel(valueAt)
	if value != "" {
		v.options = append(v.options, event.Attribute{Name: name, Value: value})
	}
	return ok
}

func (v *variantReader) readLabel(node uint32) (text string, ok bool) {
	if node != document.None {
		v.used = append(v.used, node)
	}
	return formatLabel(v.doc, node)
}
