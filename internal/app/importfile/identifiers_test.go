package importfile

import "testing"

func TestRowsThatDependOnAStandIn(t *testing.T) {
	const masked, ann = `{"type":"phone","value":"138****8000"}`, `{"type":"loyalty","value":"17"}`
	for _, tt := range []struct {
		typ, event string
		want       bool
	}{
		{typeLink, `{"identifiers":[` + masked + `,` + ann + `]}`, true},
		{typeLink, `{"identifiers":[` + ann + `]}`, false},
		{typeConsent, `{"granted":true,"identifiers":[` + masked + `]}`, true},
		{typeConsent, `{"granted":true,"identifiers":[` + masked + `,` + ann + `]}`, false},
		{typeConsent, `{"granted":false,"identifiers":[` + masked + `]}`, false},
	} {
		if got := dependsOnStandIn(&Row{Type: tt.typ}, new(reader).parseEvent([]byte(tt.event))); got != tt.want {
			t.Errorf("dependsOnStandIn(%s) = %t; want %t", tt.event, got, tt.want)
		}
	}
}
