package action

import "anabranch.dev/internal/lib/feature"

// legacyWordings maps a current text to the text that is stored below [feature.PlainTexts].
var legacyWordings = map[string]string{
	textAlertUnknown: "nobody told such an alert",
	textTooManyEarly: "%d answers and no alert",
}

// wordAt returns the wording of a text at a level.
func wordAt(level uint8, text string) string {
	if old, ok := legacyWordings[text]; ok && level < feature.PlainTexts {
		return old
	}
	return text
}
