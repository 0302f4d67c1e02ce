package intake

import (
	"strings"
	"testing"
)

func TestMeansDamaged(t *testing.T) {
	for want, reasons := range map[bool]string{
		true: `damaged ItemDamaged itemdamaged defective damaged_in_transit arrived-damaged DAMAGED_BY_CARRIER faulty broken
			waterDamage not_working DOA no_tag_damaged not_damaged_but_defective damaged_no_box`,
		false: `too_small not_damaged NotDamaged no_defect undamaged un-damaged non-defective no_visible_damage damage_free
			not_damaged_or_defective defect_not_found unbroken default stainless not_found box_damaged damaged_packaging`,
	} {
		for reason := range strings.FieldsSeq(reasons) {
			if got := MeansDamaged(reason); got != want {
				t.Errorf("MeansDamaged(%q) = %t; want %t", reason, got, want)
			}
		}
	}
}
