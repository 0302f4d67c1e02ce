package main

import (
	"encoding/json"
	"fmt"
	"reflect"
	"strings"
	"testing"

	"anabranch.dev/connectors"
	"anabranch.dev/connectors/client"
	"anabranch.dev/connectors/wire"
	"anabranch.dev/internal/lib/tagjson"
	"anabranch.dev/operators"
	"anabranch.dev/operators/event"
	"anabranch.dev/state"
	"anabranch.dev/topology/retail"
)

// A record with every field set reaches the Go client as it left its operator.
func TestClientDecodesEveryOutput(t *testing.T) {
	plan, err := retail.Plan()
	if err != nil {
		t.Fatal(err)
	}
	for _, sink := range plan.Sinks {
		sent := sink.Port.New()
		fillFields(reflect.ValueOf(sent).Elem())
		got := passToClient(t, sink.Port.Name, sent)
		sentType := reflect.TypeOf(sent).Elem()
		isCopy := !strings.HasSuffix(sentType.PkgPath(), "operators/event") && sentType != reflect.TypeFor[client.Tombstone]()
		switch {
		case got.Data == nil && isCopy:
			t.Errorf("the Go client does not know %s: move %s to operators/event, and add it to "+
				"connectors/client/recordtypes.go", sink.Port.Name, sentType)
		case got.Data == nil:
			t.Errorf("the Go client does not know an output; add this line to connectors/client/recordtypes.go:\n"+
				"\t%q: newData[%s],", sink.Port.Name, sentType)
		case !isCopy && reflect.TypeOf(got.Data).Elem() != sentType:
			t.Errorf("connectors/client/recordtypes.go has %T for %s; change it to %s", got.Data, sink.Port.Name, sentType)
		case describeFields(t, got.Data) != describeFields(t, sent):
			t.Errorf("%s: the Go client's %T differs; a copy is in connectors/client/recorddata.go:\n got %s\nwant %s",
				sink.Port.Name, got.Data, describeFields(t, got.Data), describeFields(t, sent))
		}
	}
}

func TestClientDecodesDeadLetters(t *testing.T) {
	var sent operators.DeadLetter
	fillFields(reflect.ValueOf(&sent).Elem())
	got, ok := passToClient(t, "message.dead_lettered", &sent).Data.(*client.DeadLetter)
	want := &client.DeadLetter{Reason: "x", Stage: "x", Failed: "x", FailedKey: "x", Hash: []byte{1},
		Fields: map[string]string{"x": "x"}, Origin: client.DeadLetterOrigin{TopicID: "x", Index: 1, Time: state.Time(1).Wall(),
			Cause: client.Cause{Topic: "x", Partition: 1, Offset: 1, Source: "x", ID: "x"}}}
	if !ok || !reflect.DeepEqual(got, want) {
		t.Errorf("dead letter = %+v; want %+v", got, want)
	}
}

// passToClient encodes a record as a node does, and decodes it with the Go client.
func passToClient(t *testing.T, recordType string, data state.Visitable) client.Record {
	t.Helper()
	privacy := newPseudonymiser(t)
	encoder, err := wire.NewEncoder(wire.EncoderConfig{Cluster: "shop", Topics: map[string]string{"out": "out"},
		Privacy: privacy, RecipientTypes: []string{"account"}})
	if err != nil {
		t.Fatal(err)
	}
	if granted, ok := data.(*event.CouponGranted); ok {
		granted.Code = privacy.CouponCode(granted.Coupon) // as the encoder does
	}
	if field := reflect.ValueOf(data).Elem().FieldByName("Recipients"); field.IsValid() {
		field = reflect.Indirect(field)
		field.Set(reflect.ValueOf([]event.Recipient{sealAccount(t, privacy, "4711")}))
		defer field.Set(reflect.ValueOf([]event.Recipient{{Type: "account", Value: "4711"}})) // what the client must get
	}
	out, err := encoder.Encode(&operators.Record{Topic: "out", ID: "d-1", Type: recordType, Key: "k", Number: 7,
		Time: state.Second, Payload: state.Nested{Value: data}})
	if err != nil {
		t.Fatal(err)
	}
	got, err := client.DecodeRecord(out.Key, out.Value)
	if err != nil {
		t.Fatal(err)
	}
	envelope := fmt.Sprintln(got.ID, got.Source, got.Type, got.Key, got.Number, got.Time.Unix())
	if want := "d-1 anabranch/shop " + recordType + " k 7 1\n"; out.Value != nil && envelope != want {
		t.Errorf("envelope = %q; want %q", envelope, want)
	}
	return got
}

func newPseudonymiser(t *testing.T) *wire.Pseudonymiser {
	t.Helper()
	key, err := wire.ParseKey(strings.Repeat("5a", wire.MinKeyBytes))
	if err != nil {
		t.Fatal(err)
	}
	privacy, err := wire.NewPseudonymiser(wire.Privacy{Key: key})
	if err != nil {
		t.Fatal(err)
	}
	return privacy
}

// sealAccount returns an account number as a record has it inside the cluster.
func sealAccount(t *testing.T, privacy *wire.Pseudonymiser, account string) event.Recipient {
	t.Helper()
	decoder := wire.NewDecoder(privacy)
	decoder.SealRecipients([]string{"account"}, func() bool { return true })
	e := decoder.Unmarshal("", fmt.Appendf(nil, `{"id":"1","source":"s","type":"consent.changed","purpose":"marketing",`+
		`"granted":true,"time":"2026-11-20T09:00:00Z","identifiers":[{"type":"account","value":%q}]}`, account))
	if e.Reject != nil {
		t.Fatalf("the consent is rejected: %+v", e.Reject)
	}
	return event.Recipient{Type: "account", Sealed: e.Payload.Value.(*event.ConsentChanged).Identifiers[0].Sealed}
}

// describeFields gives equal texts for a struct and its copy.
func describeFields(t *testing.T, data any) string {
	t.Helper()
	text, err := json.Marshal(data)
	if err != nil {
		t.Fatal(err)
	}
	return string(text)
}

// fillFields gives every field that a record shows a value that is not zero, and every list one item.
func fillFields(v reflect.Value) {
	switch {
	case v.CanInt():
		v.SetInt(1)
	case v.CanUint():
		v.SetUint(1)
	case v.Kind() == reflect.Bool:
		v.SetBool(true)
	case v.Kind() == reflect.String:
		v.SetString("x")
	case v.Kind() == reflect.Pointer:
		v.Set(reflect.New(v.Type().Elem()))
		fillFields(v.Elem())
	case v.Kind() == reflect.Slice:
		v.Set(reflect.MakeSlice(v.Type(), 1, 1))
		fillFields(v.Index(0))
	case v.Kind() == reflect.Struct:
		for f, field := range v.Fields() {
			if f.Tag.Get("v") != "" && f.Tag.Get("until") == "" {
				fillFields(field)
			}
		}
	}
}

// A node reads each example of the documentation in the same way after the Go client has written it.
func TestClientWritesEveryExample(t *testing.T) {
	privacy := newPseudonymiser(t)
	decode := func(text []byte) (first operators.Event) {
		wire.NewDecoder(privacy).Decode("", &connectors.RawRecord{Value: text}, func(e operators.Event) {
			if !connectors.IsVariant(&e) {
				first = e
			}
		})
		return first
	}
	for _, example := range readExamples(t, "input") {
		if example["type"] == "tags.read" { // a reader's report, which has no input struct
			continue
		}
		text, err := json.Marshal(example)
		if err != nil {
			t.Fatal(err)
		}
		want := decode(text)
		if want.Reject != nil {
			t.Fatalf("%s is rejected: %+v", text, want.Reject)
		}
		data := reflect.New(reflect.TypeOf(want.Payload.Value).Elem()).Interface().(state.Visitable)
		if err := tagjson.Unmarshal(text, data); err != nil {
			t.Errorf("%s: %v", text, err)
		}
		switch decoded := want.Payload.Value.(type) { // tagjson knows neither defaults nor the tags inside lines
		case *event.PolicyPublished:
			data = decoded
		case *event.SaleCompleted:
			data.(*event.SaleCompleted).EPCs = decoded.EPCs
		case *event.ReturnReceived:
			data.(*event.ReturnReceived).EPCs = decoded.EPCs
		}
		written, err := client.Event{ID: want.ID, Source: want.Source, Type: fmt.Sprint(example["type"]),
			Time: want.Time.Wall(), Data: data}.MarshalJSON()
		if got := decode(written); err != nil || !reflect.DeepEqual(got, want) {
			t.Errorf("the client writes %s\nas %s, %v\nwhich is read as %s, %+v",
				text, written, err, wire.MarshalEvent(&got), got.Reject)
		}
	}
}
