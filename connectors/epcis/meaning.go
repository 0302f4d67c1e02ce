package epcis

import (
	"cmp"
	"encoding/json"
	"fmt"
	"maps"
	"math"
	"slices"
	"strconv"
	"strings"

	"anabranch.dev/operators"
	"anabranch.dev/operators/event"
	"anabranch.dev/state"
)

const (
	defaultSource = "epcis"
	// maxPayloadBytes leaves room for the envelope in a message between groups.
	//
	// Limit (events): Size of an EPCIS event plus the ids of the objects that it lists.
	// Beyond (refusal): The event is rejected, with the advice to split it.
	maxPayloadBytes = state.MaxOutboxBytes - 16<<10
	objectOverhead  = 16 // bytes, encoded
	maxQuantity     = 1e9
	maxUnitBytes    = 16
)

// Time returns the event's time, or 0.
func (e *Event) Time() state.Time { return e.findTime("eventTime") }

func (e *Event) findTime(path string) state.Time {
	if t, ok := parseTime(e.findWord(path)); ok && t.Unix() > 0 {
		return state.TimeOf(t)
	}
	return 0
}

// Translate validates the event and returns it as the cluster takes it. Its id is its hash, with a
// digest of any other eventID, and for an error declaration with that one's time.
func (e *Event) Translate() (operators.Event, *Fault) {
	if fault := e.findFault(); fault != nil {
		return operators.Event{}, fault
	}
	p := &event.EPCISEvent{Hash: e.Hash(), Sender: e.sender, Action: e.findWord("action"), Step: e.findStep(),
		Declared: e.findTime("errorDeclaration.declarationTime")}
	kept := Event{fields: e.redactFields(p.Hash), prefixes: e.prefixes, ownPrefixes: e.ownPrefixes}
	p.Place, p.GLN = kept.findPlace(p.Step)
	p.Doubt = e.findDoubt()
	if fault := kept.assignObjects(p); fault != nil {
		return operators.Event{}, fault
	}
	body, err := json.Marshal(kept.fields)
	if err != nil {
		return operators.Event{}, &Fault{Reason: "the event cannot be encoded as JSON"}
	}
	p.Body, p.EventID = body, kept.findWord("eventID")
	size := len(body)
	for _, o := range slices.Concat(p.Objects, p.Consumed, p.Children) {
		size += len(o.Key) + len(o.GTIN) + len(o.Unit) + objectOverhead
	}
	if size > maxPayloadBytes {
		return operators.Event{}, &Fault{Reason: "the event is too large: split it into events of 5,000 objects"}
	}
	id := p.Hash
	if p.EventID != p.Hash {
		id += fmt.Sprintf("#%016x", event.HashContent(nil, p.EventID))
	}
	if p.Declared != 0 {
		id += "@" + p.Declared.String()
	}
	return operators.Event{Type: event.TypeEPCIS, Source: cmp.Or(e.sender, defaultSource), ID: id, Time: e.Time(), Payload: state.Nested{Value: p}}, nil
}

var stepsByBizStep = map[string]string{
	"receiving": event.StepReceived, "void_shipping": event.StepUnshipped, "shipping": event.StepShipped,
	"retail_selling": event.StepSold, "destroying": event.StepDestroyed, "departing": event.StepGone,
}

var goneDispositions = []string{"in_transit", "destroyed", "disposed", "stolen", "unknown"}

func (e *Event) findStep() string {
	kind, deletes := e.findWord("type"), e.findWord("action") == event.EPCISDelete
	switch step := stepsByBizStep[e.findWord("bizStep")]; {
	case kind == "TransformationEvent":
		return event.StepProduced
	case kind == "AssociationEvent", kind == "TransactionEvent" && deletes:
		return ""
	case event.StepSign(step) == 0 && e.findWord("disposition") == "retail_sold": // later events repeat it, so it books nothing
		return event.StepSeenSold
	case step != "":
		return step
	case kind == "ObjectEvent" && deletes, slices.Contains(goneDispositions, e.findWord("disposition")):
		return event.StepGone
	}
	return ""
}

// findPlace prefers the business location, which is where objects are afterwards, unless they leave.
// A URI that comes before a GLN is returned apart, because earlier feature levels take only the GLN.
func (e *Event) findPlace(step string) (before, place string) {
	names := []string{"bizLocation", "readPoint"}
	if event.StepSign(step) < 0 {
		slices.Reverse(names)
	}
	var others []string
	for _, name := range names {
		if gln := event.GLNKey(e.findWord(name + ".id")); gln != "" {
			return strings.Join(others, ""), gln
		}
		if id := e.expandPrefix(textOf(memberOf(e.fields[name], "id"))); id != "" && id != redactedURI {
			others = append(others, event.PlaceKey(id))
		}
	}
	return "", strings.Join(slices.Compact(others), " ")
}

// assignObjects says which objects take the event's step, and which are packed or unpacked.
func (e *Event) assignObjects(p *event.EPCISEvent) (fault *Fault) {
	list := func(epcs, quantities string) []event.Object {
		classes, f := e.listClasses(quantities)
		fault = cmp.Or(fault, f)
		instances := slices.DeleteFunc(e.listInstances(epcs), func(o event.Object) bool { // a class in both lists
			_, found := slices.BinarySearchFunc(classes, o.Key+" ", func(class event.Object, key string) int { return cmp.Compare(class.Key, key) })
			return found && o.LacksSerial()
		})
		return append(instances, classes...)
	}
	switch kind, parent := e.findWord("type"), e.listInstances("parentID"); {
	case kind == "TransformationEvent":
		p.Consumed, p.Objects = list("inputEPCList", "inputQuantityList"), list("outputEPCList", "outputQuantityList")
	case kind == "AggregationEvent" && parent != nil:
		p.Parent, p.Objects, p.Children = parent[0].Key, parent, list("childEPCs", "childQuantityList")
		if p.Action == event.EPCISDelete && len(p.Children) > 0 { // the rest of the content stays behind
			p.Objects = p.Children
		}
	case kind == "AggregationEvent", kind == "AssociationEvent":
		p.Objects = append(parent, list("childEPCs", "childQuantityList")...)
	default:
		if p.Objects = list("epcList", "quantityList"); len(p.Objects) == 0 {
			p.Objects = parent
		}
	}
	return fault
}

// listInstances counts an object once, and a GTIN without a serial number as often as it is listed.
func (e *Event) listInstances(name string) (objects []event.Object) {
	uris := e.findValues(name)
	slices.Sort(uris)
	for i, uri := range uris {
		switch o := identifyObject(uri); {
		case uri == redactedURI:
		case i == 0 || uri != uris[i-1]:
			o.Quantity = state.One
			objects = append(objects, o)
		case o.LacksSerial():
			objects[len(objects)-1].Quantity += state.One
		}
	}
	return objects
}

// listClasses adds up the quantities of each class and unit.
func (e *Event) listClasses(name string) ([]event.Object, *Fault) {
	classes := map[string]event.Object{}
	for _, item := range listOf(e.fields[name]) {
		o := identifyObject(e.readValue(codeField, textOf(memberOf(item, "epcClass"))))
		o.Class, o.Unit = true, textOf(memberOf(item, "uom"))
		if len(o.Unit) > maxUnitBytes || strings.ContainsRune(o.Unit, 0) {
			return nil, &Fault{name + ".uom", "is not a code such as KGM"}
		}
		if slices.Contains([]string{"EA", "H87", "C62", "NAR", "PCE", "PCS", "PC"}, strings.ToUpper(o.Unit)) {
			o.Unit = ""
		}
		o.Key += " " + o.Unit
		before := classes[o.Key].Quantity
		quantity, err := strconv.ParseFloat(cmp.Or(textOf(memberOf(item, "quantity")), "0"), 64)
		if err != nil || quantity < 0 || quantity+float64(before/state.One) > maxQuantity {
			return nil, &Fault{name + ".quantity", "is not between 0 and 1,000,000,000"}
		}
		if quantity == 0 && textOf(memberOf(item, "quantity")) != "" && e.findWord("action") != event.EPCISDelete {
			continue // none, rather than not stated
		}
		o.Quantity = before + state.Decimal(math.Round(quantity*float64(state.One)))
		classes[o.Key] = o
	}
	return slices.SortedFunc(maps.Values(classes), func(a, b event.Object) int { return cmp.Compare(a.Key, b.Key) }), nil
}
