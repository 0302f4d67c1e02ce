package notation

import (
	"strings"
	"testing"
)

func TestParseDisplayedSignal(t *testing.T) {
	const unreadable = ""
	for text, want := range map[string]string{
		"-56,30": "-56.3", "-56,300": "-56.3", "-56 dBm": "-56", "-56.5DBM": "-56.5", "-56 dB": "-56",
		"\u221256": "-56", "\u201356,5\u00a0dBm": "-56.5", "\u200e\u221256": "-56", " - 56 ": "-56", "+4 dBm": "4",

		"": unreadable, "-": unreadable, "dBm": unreadable, "n/a": unreadable, "NaN": unreadable, "56 %": unreadable,
		"--56": unreadable, "-+56": unreadable, "+-56": unreadable, "-56,": unreadable, "-56,-57": unreadable,
		"-5,630": unreadable, "-5.630,0": unreadable, "-5 6": unreadable,
		"-56," + strings.Repeat("0", maxNumberBytes): unreadable,
	} {
		got := unreadable
		if d, ok := ParseDisplayedSignal([]byte(text)); ok {
			got = string(AppendNumber(nil, d))
		}
		if got != want {
			t.Errorf("ParseDisplayedSignal(%q) = %q; want %q", text, got, want)
		}
	}
}
