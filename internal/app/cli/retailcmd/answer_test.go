package retailcmd

import (
	"encoding/json"
	"testing"

	"anabranch.dev/operators/credit"
	"anabranch.dev/state"
)

func TestAmountBeyondADecimalIsReadExactlyOrRefused(t *testing.T) {
	const amount = "19010000000000.25"
	var line answer[credit.CreditLine]
	if err := json.Unmarshal([]byte(`{"amount":"`+amount+`"}`), &line); err != nil || line.value.Amount.String() != amount {
		t.Errorf("credit = %s, %v; want %s", line.value.Amount, err, amount)
	}
	var narrow answer[state.Decimal]
	if err := json.Unmarshal([]byte(`"`+amount+`"`), &narrow); err == nil {
		t.Errorf("decimal = %s; want an error", narrow.value)
	}
}
