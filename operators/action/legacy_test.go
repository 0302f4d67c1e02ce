package action

import (
	"testing"

	"anabranch.dev/internal/lib/feature"
)

func TestRejectionWordingByLevel(t *testing.T) {
	for text, released := range map[string]string{
		textAlertUnknown: "nobody told such an alert",
		textTooManyEarly: "%d answers and no alert",
	} {
		for level, want := range map[uint8]string{feature.PlainTexts - 1: released, feature.PlainTexts: text} {
			if got := wordAt(level, text); got != want {
				t.Errorf("level %d: %q; want %q", level, got, want)
			}
		}
	}
}
