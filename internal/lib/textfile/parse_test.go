package textfile

import (
	"encoding/json"
	"fmt"
	"strings"
	"testing"
	"time"

	"anabranch.dev/internal/lib/timezone"
)

// checkParser takes pairs of a result or an error, and the texts that give it, separated by bars.
func checkParser(t *testing.T, parse func(text string) (any, error), cases ...[2]any) {
	t.Helper()
	for _, c := range cases {
		for text := range strings.SplitSeq(fmt.Sprint(c[1]), "|") {
			got, err := parse(text)
			if err != nil {
				got = err
			}
			if got != c[0] {
				t.Errorf("parse(%q) = %v; want %v", text, got, c[0])
			}
		}
	}
}

func gives(want any, texts string) [2]any { return [2]any{want, texts} }

func TestParseNumber(t *testing.T) {
	with := func(mark byte) func(string) (any, error) {
		return func(text string) (any, error) { return ParseNumber(text, mark) }
	}
	checkParser(t, with(0),
		gives(Number{"-5", 2, "$"}, "-$5.00|$-5.00|($5.00)|$ (5.00)|5,00- $"),
		gives(Number{"-5", 0, ""}, "-5|5-|−5|'-5|(5)"),
		gives(Number{"18", 0, "EUR"}, "EUR 18|18EUR|€18 EUR|18,- EUR"),
		gives(Number{"1234.5", 2, ""}, "1'234.50|1 234,50|1.234,50|1,234.50|+01234.50"),
		gives(Number{"1234567", 0, ""}, "12,34,567|1.234.567|1.234567E+06"),
		gives(Number{"0.025", 3, ""}, "0.025|,025|2.5e-2"),
		gives(Number{"0", 2, ""}, "0.00|-0.00"),
		gives(Number{"100", 1, ""}, "100.0"),
		gives(Number{"2.5", 1, "kg"}, "2.5 kg|2,5kg"),
		gives(Number{"50", 0, "Rs."}, "Rs.50|Rs. 50"),
		gives(Number{"0.5", 2, "CA$"}, "CA$.50"),
		gives(ErrMarkOpen, "2.000|1,234|$1,234|25.000 kg"),
		gives(errNotNumber, "|-|5%|5 boxes|5k|5M|--5|(5|-5-|(-5)|1.2.3|12 34|302.145.67|1e9999|0x10|€5 USD|2026-11-02"))
	checkParser(t, with(','), gives(Number{"2000", 0, ""}, "2.000"), gives(ErrOtherMark, "2.5|1,234.5|0.125"))
	checkParser(t, with('.'), gives(Number{"2", 3, ""}, "2.000"), gives(ErrOtherMark, "2,5|1.234.567"))
	checkParser(t, func(text string) (any, error) { return rune(ShowMark(text)), nil },
		gives('.', "1.5|$1,234,567|0.125"), gives(',', "1,20 €|1.234.567"), gives(rune(0), "12|2.000|v1.2|2.11.2026|a, b|1.|1,"))
	checkParser(t, func(unit string) (any, error) { return FitsCurrency(unit, "CAD"), nil },
		gives(true, "|$|CA$|CAD|kg|KGS"), gives(false, "€|US$|USD|kr."))
}

func TestParseTime(t *testing.T) {
	chicago, err := timezone.ReadZone("America/Chicago")
	if err != nil {
		t.Fatal(err)
	}
	with := func(order string) func(string) (any, error) {
		return func(text string) (any, error) {
			at, hasOffset, err := ParseTime(text, order, chicago)
			if hasOffset {
				return at.Format(time.RFC3339Nano), err
			}
			return at.In(chicago).Format(time.DateTime), err
		}
	}
	checkParser(t, with(""),
		gives("2026-11-02 00:00:00", "2026-11-02|20261102|2026/11/2|2.11.2026|02.11.26|Nov 2, 2026|02-Nov-26|02NOV2026|2026年11月2日|'2026-11-02"),
		gives("2026-11-02 00:00:00", "Monday, November 2nd, 2026|Mo., 2. Nov. 2026|2 de noviembre de 2026|2026. 11. 02.|2026-11-02 12:00 AM"),
		gives("2026-11-02 15:04:00", "2026-11-02 3:04pm|Nov 2, 2026 at 3:04\u202fp. m.|20261102150400|20261102T1504|2.11.2026, 15.04 Uhr"),
		gives("2026-11-02 15:04:00", "2026-11-02 00:00:00 15:04|2026/11/2 下午3:04|2026年11月2日 15时04分|Mon Nov  2 15:04:00 2026"),
		gives("2026-11-02T15:04:00.25Z", "2026-11-02T15:04:00.250Z|1793631840250|1793631840.25"),
		gives("2026-11-02T15:04:00Z", "1793631840|Mon Nov 02 16:04:00 CET 2026|2026-11-02 16:04:00 +0100 CET"),
		gives(ErrOrderOpen, "03/04/2026|14/04/2026|4-14-26|04.14.2026"),
		gives(errSerialDay, "46328|46328.5"),
		gives(errNotDate, "|12|2026-02-30|13/13/2026|2026110210|2 Nov 10:15|0000-00-00|2026-11-02-10"),
		gives(errUnknownZone, "2026-11-02 25:00|2026-11-02 13:00 am|2026-11-02 10:00 Mars|2026-11-02 10:00 Europe"),
		gives(errAmbiguousZone, "2026-11-02 10:00 IST"))
	checkParser(t, func(clock string) (any, error) { return with("")("2026-11-02 " + clock) },
		gives("2026-11-02T15:04:00Z", "15:04 UTC|16:04 GMT+1|10:04:00 -0500|20:34+05:30|7:04 AM PST|16:04 MEZ|9:04 CST|15:04 London"),
		gives("2026-11-02T15:04:00Z", "10:04 Eastern Time (US & Canada)|16:04 Amsterdam|16:04 Europe/Paris|23:04 Hong Kong"))
	checkParser(t, with("mdy"), gives("2026-03-04 00:00:00", "3/4/26|03.04.2026|2026-03-04"), gives(ErrOtherOrder, "14/04/2026"))
	checkParser(t, with("dmy"), gives("2026-04-03 00:00:00", "3/4/26"), gives(ErrOtherOrder, "04/14/2026"))
	checkParser(t, func(text string) (any, error) { return ShowDateOrder(text), nil },
		gives("dmy", "14/04/26|14.04.2026|14-04-26 10:00"), gives("mdy", "Tue 4/14/2026 3:04 PM"),
		gives("", "03/04/2026|2026-04-14|10-20-30|14-04-7000|14-04-2026-A|14.5"))
	checkParser(t, func(text string) (any, error) { return IsClock(text), nil },
		gives(true, "09:10:11|9:10|3 pm|9:10 PST"), gives(false, "|9|9.10|0910|25:00|12A|3p|09:00-12:00|2026-11-02 09:10"))
	for name := range railsZones {
		if _, err := loadZone(name); err != nil {
			t.Errorf("loadZone(%s) = %v", name, err)
		}
	}
}

func TestParseNames(t *testing.T) {
	name := func(text string) (any, error) { return ParseName(text) }
	for text := range strings.SplitSeq("4711.00|4711.0|302.145.67|100.200|100 200|'s-Hertogenbosch|'90s|#1001|1E5", "|") {
		checkParser(t, name, gives(text, text))
	}
	checkParser(t, name, gives("00701", "'00701|=\"00701\"|`00701"), gives("=x", "'=x"), gives("A-1", "'A-1"), gives("900000", "9e+05"),
		gives(errExponent, "2.05E+18"), gives(errErrorValue, "#REF!|#N/A"), gives(errGrouped, "536,365"))
	checkParser(t, func(text string) (any, error) { return ParseIdentifier(text, false) },
		gives("17850", "17850.0|'17850"), gives("302.145.67", "302.145.67"), gives(errGrouped, "17.850|17,850.00"))
	checkParser(t, func(text string) (any, error) { return ParseIdentifier(text, true) }, gives("+49 171 234", "'+49 171 234|+49 171 234"))
}

func FuzzCell(f *testing.F) {
	for _, text := range []string{"($1,234.50)", "1,5e-3 kg", "Mon Nov 2 3:04 pm GMT+1 2026", "14/04/26 10:00", `="007"`, "2026年11月2日"} {
		f.Add(text)
	}
	f.Fuzz(func(t *testing.T, text string) {
		mark := ShowMark(text)
		if n, err := ParseNumber(text, mark); err == nil && !json.Valid([]byte(n.Plain)) || err != nil && mark != 0 {
			t.Errorf("ParseNumber(%q, %q) = %v, %v", text, mark, n, err)
		}
		if _, _, err := ParseTime(text, ShowDateOrder(text), nil); IsClock(text) && err == nil {
			t.Errorf("%q is both a date and a clock", text)
		}
		if name, err := ParseName(text); err != nil && name != "" {
			t.Errorf("ParseName(%q) = %q, %v", text, name, err)
		}
	})
}
