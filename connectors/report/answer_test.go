package report

import (
	"bytes"
	"encoding/csv"
	"testing"
)

func TestFormulaStaysText(t *testing.T) {
	for cell, want := range map[string]string{
		"=1+1": "'=1+1", "+1": "'+1", "-1": "'-1", "@SUM(A1)": "'@SUM(A1)", "＝1": "'＝1", " \t=1": " \t'=1",
		"a;=1": "a;'=1", "a\n\"=1": "a\n\"'=1", `a",=1`: `a",=1`, "mug-4": "mug-4",
	} {
		a := Answer{Columns: []Column{Dimensions[bySKU], {Type: TypeMoney}}, Rows: [][]any{{cell, "-2.00"}}}
		text, err := a.MarshalCSV()
		check(t, err)
		rows, err := csv.NewReader(bytes.NewReader(text)).ReadAll()
		if err != nil || rows[1][0] != want || rows[1][1] != "-2.00" {
			t.Errorf("CSV of %q = %q, %v; want %q and a number", cell, text, err, want)
		}
	}
}
