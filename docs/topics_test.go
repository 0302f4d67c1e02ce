// Package docs_test checks the documents' examples, tables and links against the code.
package docs_test

import (
	"encoding/json"
	"maps"
	"reflect"
	"slices"
	"testing"

	"anabranch.dev/connectors"
	"anabranch.dev/connectors/policyfile"
	"anabranch.dev/connectors/wire"
	"anabranch.dev/engine/core"
	"anabranch.dev/operators"
	"anabranch.dev/operators/event"
	"anabranch.dev/operators/policy"
	"anabranch.dev/operators/worklist"
	"anabranch.dev/topology/retail"
)

// Every input example decodes, and every type that the topology takes from
// outside has one.
func TestInputExamples(t *testing.T) {
	plan, err := retail.Plan()
	if err != nil {
		t.Fatal(err)
	}
	missing := map[string]bool{}
	for _, in := range plan.Inputs {
		missing[in.Type] = slices.Contains(wire.Types(), in.Type)
	}
	maps.DeleteFunc(missing, func(_ string, outside bool) bool { return !outside }) // the API's own
	for _, b := range topicBlocks(t, "json", "input") {
		e, _ := decode(t, b)
		delete(missing, e.Type)
		if p, ok := e.Payload.Value.(*event.PolicyPublished); ok {
			if faults := policy.Check(p); len(faults) > 0 {
				t.Errorf("%s: %v", b.at, faults)
			}
		}
	}
	for _, eventType := range slices.Sorted(maps.Keys(missing)) {
		t.Errorf("docs/reference/topics has no example of %s", eventType)
	}
}

func TestCloudEventsExamples(t *testing.T) {
	for _, b := range topicBlocks(t, "json", "structured") {
		decode(t, b, connectors.Header{Key: "content-type", Value: []byte("application/cloudevents+json")})
	}
	for _, b := range topicBlocks(t, "json", "binary") {
		decode(t, b, connectors.Header{Key: "ce_id", Value: []byte("1")}, connectors.Header{Key: "ce_source", Value: []byte("test")},
			connectors.Header{Key: "ce_type", Value: []byte(b.info[2])}, connectors.Header{Key: "ce_time", Value: []byte("2026-11-20T15:00:00Z")})
	}
	for _, b := range blocks(t, topicsPage, "json", "mark") {
		decode(t, b)
	}
}

// Every output example has exactly the fields that the encoder writes, at all
// depths, and every output type has one.
func TestOutputExamples(t *testing.T) {
	plan, err := retail.Plan()
	if err != nil {
		t.Fatal(err)
	}
	encoder, err := wire.NewEncoder(wire.EncoderConfig{Cluster: "dev", Topics: retail.DefaultTopics(), Program: "dev"})
	if err != nil {
		t.Fatal(err)
	}
	cause := operators.Cause{Topic: retail.TopicSales, Time: 1}
	samples := map[string]operators.Record{core.DeadLetterType: {Type: core.DeadLetterType}}
	letter := samples[core.DeadLetterType]
	letter.Payload.Value = &operators.DeadLetter{Cause: cause}
	samples[core.DeadLetterType] = letter
	for _, s := range plan.Sinks {
		r := operators.Record{Type: s.Port.Name, Cause: cause}
		r.Payload.Value = s.Port.New()
		switch v := r.Payload.Value.(type) {
		case *event.AllocationDecided:
			v.Lines = []event.DecidedLine{{Parts: make([]event.Part, 1)}}
		case *event.AllocationReleased:
			v.Lines = []event.ReleasedLine{{Parts: make([]event.Part, 1)}}
		case *event.ReservationDecided:
			v.Lines = []event.DecidedLine{{Parts: make([]event.Part, 1)}}
		case *event.ReservationReleased:
			v.Lines = []event.ReleasedLine{{Parts: make([]event.Part, 1)}}
		case *event.StockAlert:
			v.Places = make([]event.StockThere, 1)
		case *event.ExecutionAlert:
			v.Terms = make([]event.ScoreTerm, 1)
		case *worklist.Worklist:
			v.Items, v.LeftOut = []worklist.Item{{Lines: make([]worklist.Line, 1)}}, make([]worklist.Omission, 1)
		case *event.AlertRevised:
			v.Tags = make([]event.Tag, 1)
		case *event.CreditBooked:
			v.Entries, v.Shares = make([]event.CreditEntry, 1), make([]event.CreditShare, 1)
		case *event.CouponGranted:
			v.Claim = &event.EventRef{}
		case *event.CouponsBundled:
			v.Coupons = make([]event.BundledCoupon, 1)
		case *event.CustomerMerged:
			v.Link = &event.LinkEvidence{}
		case *event.FulfilmentOrder:
			v.Lines, v.Deadlines = make([]event.FulfilmentLine, 1), make([]event.FulfilmentDeadline, 1)
			v.Destination = &event.Destination{}
		case *event.CustomerState:
			v.Consents = make([]event.ConsentChoice, 1)
		case *event.CustomerSplit:
			v.Link = &event.LinkEvidence{}
		}
		samples[s.Port.Name] = r
	}
	missing := maps.Clone(samples)
	delete(missing, "allocation.failed") // as allocation.decided
	delete(missing, "coupon.retaken")    // as coupon.returned
	delete(missing, "coupon.declined")   // as coupon.accepted
	delete(missing, "alert.extended")    // as alert.withdrawn
	// As with inputs, only shared events need an example. An operator's own has its generated schema.
	for _, sink := range plan.Sinks {
		if reflect.TypeOf(sink.Port.New()).Elem().PkgPath() != reflect.TypeFor[event.Line]().PkgPath() {
			delete(missing, sink.Port.Name)
		}
	}
	for _, b := range topicBlocks(t, "json", "output") {
		var got map[string]any
		if err := json.Unmarshal([]byte(b.text), &got); err != nil {
			t.Fatalf("%s: %v", b.at, err)
		}
		eventType, _ := got["type"].(string)
		sample, known := samples[eventType]
		if !known {
			t.Errorf("%s: type %q goes out nowhere", b.at, eventType)
			continue
		}
		delete(missing, eventType)
		value, err := encoder.Value(&sample)
		if err != nil {
			t.Fatal(err)
		}
		var want map[string]any
		if err := json.Unmarshal(value, &want); err != nil {
			t.Fatal(err)
		}
		delete(got, "fields") // what is in it depends on the record
		delete(want, "fields")
		if g, w := shape("", got), shape("", want); !slices.Equal(g, w) {
			t.Errorf("%s: %s has the fields\n%v, want\n%v", b.at, eventType, g, w)
		}
		if id, _ := got["id"].(string); eventType != core.DeadLetterType {
			if _, _, ok := core.ParseDecisionID(id); !ok {
				t.Errorf("%s: %q is no decision id", b.at, id)
			}
		}
	}
	for _, eventType := range slices.Sorted(maps.Keys(missing)) {
		t.Errorf("docs/reference/topics has no example of %s", eventType)
	}
}

// shape lists the paths of all fields of a JSON value; items of lists share one.
func shape(at string, v any) (paths []string) {
	switch v := v.(type) {
	case map[string]any:
		for name, one := range v {
			paths = append(paths, at+"."+name)
			paths = append(paths, shape(at+"."+name, one)...)
		}
	case []any:
		for _, one := range v {
			paths = append(paths, shape(at+"[]", one)...)
		}
	}
	slices.Sort(paths)
	return slices.Compact(paths)
}

// The policies that the pages show can be published.
func TestPolicyExample(t *testing.T) {
	for _, b := range readManualBlocks(t, "yaml", "policy") {
		file, err := policyfile.Read([]byte(b.text))
		if err != nil || len(file.Invalid)+len(file.Unknown) > 0 {
			t.Fatalf("%s: %+v, %v", b.at, file, err)
		}
		doc := file.Fields
		maps.Copy(doc, map[string]any{"id": "1", "source": "test", "type": "policy.published", "time": "2026-11-20T15:00:00Z"})
		body, err := json.Marshal(doc)
		if err != nil {
			t.Fatal(err)
		}
		e, _ := decode(t, block{at: b.at, text: string(body)})
		p, ok := e.Payload.Value.(*event.PolicyPublished)
		if !ok {
			t.Fatalf("%s: no policy", b.at)
		}
		if faults := policy.Check(p); len(faults) > 0 {
			t.Errorf("%s: %v", b.at, faults)
		}
	}
}
