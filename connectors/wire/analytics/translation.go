package analytics

import (
	"cmp"
	"slices"
	"strconv"
	"strings"

	"anabranch.dev/connectors/wire"
	"anabranch.dev/connectors/wire/document"
	"anabranch.dev/connectors/wire/internal/notation"
	"anabranch.dev/internal/lib/eventtag"
	"anabranch.dev/operators/event"
	"anabranch.dev/state"
)

// translation writes one of our events as JSON.
type translation struct{ document.Builder }

// copyNumber adds a floating-point number, quoted or not, rounded to a multiple of step:
// 59.970000000000006 becomes 59.97. What does not parse is copied, to be rejected by name.
func (t *translation) copyNumber(name string, v document.Loose, step state.Decimal) {
	switch d, ok := notation.ParseDecimal([]byte(strings.TrimSpace(v.AsText())), true); {
	case ok:
		t.AddNumber(name, string(notation.AppendNumber(nil, (d+step/2)/step*step)))
	case v.HasKind(document.KindNumber):
		t.AddNumber(name, v.AsText())
	default:
		t.CopyText(name, v)
	}
}

// writeIdentifier adds one identifier of a person to the current list.
func (t *translation) writeIdentifier(typ, value string) {
	if value == "" {
		return
	}
	t.BeginObject("")
	t.AddString("type", typ)
	t.AddString("value", value)
	t.EndContainer('}')
}

func (t *translation) writeUTM(utm *event.UTM) {
	t.BeginObject("utm")
	t.AddString("campaign", utm.Campaign)
	t.AddString("source", utm.Source)
	t.AddString("medium", utm.Medium)
	t.AddNumber("page_view", strconv.FormatBool(utm.PageView)) // unquoted
	t.EndContainer('}')
}

// translateSubject writes the event of one of the call's subjects as our JSON.
func (c *analyticsCall) translateSubject(i int) []byte {
	t, id := translation{document.Builder{Text: make([]byte, 0, 512)}}, c.id
	if i > 0 && id != "" {
		id += "#" + strconv.Itoa(i+1)
	}
	t.BeginObject("")
	t.AddString("type", c.eventType)
	t.AddString("id", id)
	t.AddString("source", c.source)
	t.AddString("time", c.time)
	if c.eventType == linkType {
		// Not authenticated: trackers repeat a remembered user on every page, which must not undo an erasure.
		t.AddString("rule", c.name)
		t.AddString("timezone", c.timezone)
		t.BeginList("identifiers")
	} else {
		c.writeClick(&t, c.subjects[i])
		if i == 0 && c.utm != nil { // several products are still one landing
			t.writeUTM(c.utm)
		}
		t.BeginList("customer")
	}
	for i, who := range c.identifiers {
		if !slices.Contains(c.identifiers[:i], who) {
			t.writeIdentifier(who.typ, who.value)
		}
	}
	if c.linksItself {
		for _, who := range c.identifiers {
			t.writeIdentifier(who.typ, who.value)
		}
	}
	t.EndContainer(']')
	t.EndContainer('}')
	return t.Text
}

// writeClick writes the fields of a click. The vendors' names for them don't collide.
func (c *analyticsCall) writeClick(t *translation, subject document.Loose) {
	product, campaign := subject.FindMember("sku", "product_id"), subject.FindMember("promotion_id")
	switch subjectField(c.eventType) {
	case "sku":
		product = cmp.Or(product, subject.FindMember("id"))
	case "campaign":
		campaign = cmp.Or(campaign, subject.FindMember("id", "name"))
	}
	t.CopyText("sku", product)
	t.CopyText("campaign", campaign)
	t.AddString("channel", cmp.Or(c.channel, "own_online"))
	t.AddString("session", c.session)
	page, _, _ := strings.Cut(c.url, "#")
	page, _, _ = strings.Cut(page, "?")
	t.AddString("url", page)
	t.AddString("query", c.query)
	t.AddString("timezone", c.timezone)
	t.AddString("category", cmp.Or(subject.FindMember("category").ListItems()...).AsText())
	t.AddString("brand", subject.FindText("brand"))
	t.AddString("currency", strings.ToUpper(cmp.Or(subject.FindText("currency"), c.properties.FindText("currency"))))
	t.copyNumber("price", subject.FindMember("price", "unitPrice"), 1)
	t.copyNumber("score", subject.FindMember("rating"), state.One)
	c.writeFound(t, subject)
	// Outside the cart, trackers write 0 for "none chosen".
	if quantity := subject.FindMember("quantity"); quantity.AsText() != "0" || strings.HasPrefix(c.eventType, "cart.") {
		t.copyNumber("quantity", quantity, 1)
	}
}

// writeFound says so if a search has no count of results. A missing count would mean that it has found nothing.
func (c *analyticsCall) writeFound(t *translation, subject document.Loose) {
	count := subject.FindMember("totalResults")
	if c.eventType == "product.searched" && strings.TrimSpace(count.AsText()) == "" {
		t.AddNumber("found", "-1")
		return
	}
	t.copyNumber("found", count, 1)
}

// subjectField returns the field that a type of click is about: sku, campaign or "".
func subjectField(eventType string) string {
	for _, f := range wire.FindShippedFields(eventType) {
		if f.Has(eventtag.Required) {
			return f.Name
		}
	}
	return ""
}
