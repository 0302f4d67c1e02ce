package intake

import "testing"

func TestMeansNotFound(t *testing.T) {
	for reason, want := range map[string]bool{
		"not_found": true, "ItemNotFound": true, "INVENTORY_OUT_OF_STOCK": true, "cannot-find": true,
		"": false, "too_busy": false, "address_not_found": false, "missing_label": false,
	} {
		if got := MeansNotFound(reason); got != want {
			t.Errorf("MeansNotFound(%q) = %t; want %t", reason, got, want)
		}
	}
}
