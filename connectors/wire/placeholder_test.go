package wire

import (
	"slices"
	"testing"

	"anabranch.dev/connectors/wire/internal/wiretest"
	"anabranch.dev/operators/event"
)

func TestPlaceholdersIdentifyNobody(t *testing.T) {
	p := newDecoder(t).privacy
	for value, want := range map[string]bool{
		"False": true, " FALSE ": true, `\N`: true, "#N/A": true, "(blank)": true, "<NULL>": true, "#DIV/0!": true, "not_set": true, "0": true, "guest": true,
		"false1": false, "false@example.org": false, "nat": false, "17850": false, "#ABC": false,
	} {
		if _, identifies := p.Pseudonym("loyalty", value); IsPlaceholder(value) != want || identifies == want {
			t.Errorf("IsPlaceholder(%q) = %t, and it identifies: %t; want %t", value, IsPlaceholder(value), identifies, want)
		}
	}
	if p.hashDescription("surname", "Blank") == nil || p.hashDescription("surname", "(blank)") != nil {
		t.Error("want Blank taken as a surname, and (blank) dropped")
	}
}

func TestStoredFillerCanBeErasedAndSplit(t *testing.T) {
	const filler, ann = `{"type":"loyalty","value":"False"}`, `{"type":"email","value":"ann@example.org"}`
	d := newDecoder(t)
	stored := event.Identifier{Type: "loyalty", Value: string(d.privacy.appendHash(nil, "loyalty", "False"))}
	decode := func(eventType, identifiers string) any {
		return wiretest.Decode(t, d, newRecordOf(eventType, `"identifiers":[`+identifiers+`]`)).Payload.Value
	}
	if got := decode("identity.split", filler+","+ann).(*event.IdentitySplit).Identifiers; !slices.Contains(got, stored) {
		t.Errorf("a split names %v; want %v among them", got, stored)
	}
	if got := decode("subject.erased", filler).(*event.SubjectErased).Identifiers; !slices.Contains(got, stored) {
		t.Errorf("its erasure names %v; want %v", got, stored)
	}
	if got := decode("subject.erased", filler+","+ann).(*event.SubjectErased).Identifiers; slices.Contains(got, stored) {
		t.Errorf("Ann's erasure names %v; want only her", got)
	}
}

func TestStoredFillerCanOptOut(t *testing.T) {
	d := newDecoder(t)
	const names = `"identifiers":[{"type":"account","value":"no"}],"purpose":"marketing"`
	stored := event.Identifier{Type: "account", Value: string(d.privacy.appendHash(nil, "account", "no"))}
	got := wiretest.Decode(t, d, newRecordOf("consent.changed", names+`,"granted":false`))
	if got.Reject != nil || !slices.Contains(got.Payload.Value.(*event.ConsentChanged).Identifiers, stored) {
		t.Errorf("its withdrawal = %+v; want it to name %v", got, stored)
	}
	if got := wiretest.Decode(t, d, newRecordOf("consent.changed", names+`,"granted":true`)); got.Reject == nil {
		t.Errorf("its grant = %+v; want a refusal", got)
	}
}
