package textfile

import (
	"strings"

	"golang.org/x/text/currency"
)

const (
	dollars = "USD CAD AUD NZD SGD HKD TWD MXN ARS CLP COP UYU DOP CUP BRL BSD BBD BZD BMD BND FJD GYD JMD KYD LRD NAD SBD SRD TTD XCD MOP NIO CVE TOP WST"
	pounds  = "GBP EGP FKP GIP LBP SHP SSP SYP"
	rupees  = "INR PKR LKR NPR MUR SCR"
)

// currencySigns has the ISO codes that a sign can mean. Its keys are in lower case and end in no point.
var currencySigns = map[string]string{
	"$": dollars, "＄": dollars, "£": pounds, "￡": pounds, "rs": rupees, "₨": rupees, "€": "EUR", "euro": "EUR", "euros": "EUR",
	"us$": "USD", "$us": "USD", "ca$": "CAD", "$ca": "CAD", "can$": "CAD", "c$": "CAD NIO", "a$": "AUD", "au$": "AUD", "nz$": "NZD",
	"hk$": "HKD", "s$": "SGD", "sg$": "SGD", "nt$": "TWD", "mx$": "MXN", "r$": "BRL", "rd$": "DOP",
	"¥": "JPY CNY", "￥": "JPY CNY", "jp¥": "JPY", "cn¥": "CNY", "円": "JPY", "元": "CNY TWD HKD MOP", "rmb": "CNY",
	"₹": "INR", "₩": "KRW", "￦": "KRW", "원": "KRW", "₽": "RUB", "руб": "RUB BYN", "₴": "UAH", "грн": "UAH", "₺": "TRY", "tl": "TRY",
	"₪": "ILS", "₫": "VND", "฿": "THB", "₱": "PHP", "₦": "NGN", "₸": "KZT", "kr": "SEK NOK DKK ISK", "zł": "PLN", "kč": "CZK",
	"ft": "HUF", "lei": "RON MDL", "лв": "BGN", "fr": "CHF XOF XAF XPF", "sfr": "CHF", "rm": "MYR", "rp": "IDR", "r": "ZAR", "s/": "PEN",
	// Not every code counts in lower case, since "all", "cup" and "top" are words.
	"eur": "EUR", "usd": "USD", "gbp": "GBP", "chf": "CHF", "cad": "CAD", "aud": "AUD", "cny": "CNY", "jpy": "JPY",
	// These codes are newer than the table of x/text.
	"ves": "VES", "mru": "MRU", "sle": "SLE", "zwg": "ZWG", "xcg": "XCG",
}

// measures has no packs or dozens, whose number is not that of the units.
var measures = func() map[string]Measure {
	all := map[string]Measure{}
	for measure, words := range map[Measure]string{
		Pieces:      "pc pcs pce piece pieces ea each unit units item items st stk stck stück stuks pz ud uds szt ks шт 件 个 個",
		WholeUnits:  "kg kgs kgm kilo kilos kilogram kilograms kilogramm кг 公斤 千克 lb lbs pound pounds l ltr litre litres liter liters m mtr metre metres meter meters m² m2 m³ m3 yd",
		Thousandths: "g gr grm gram grams gramm 克 ml mm",
		OtherUnits:  "mg oz cl cm",
	} {
		for word := range strings.FieldsSeq(words) {
			all[word] = measure
		}
	}
	return all
}()

// Measure is what a unit counts.
type Measure int

// The measures.
const (
	NoMeasure Measure = iota
	Pieces
	WholeUnits  // those in which weighed goods are priced
	Thousandths // of those
	OtherUnits
)

// FindMeasure knows units in any case, and with a point.
func FindMeasure(unit string) Measure {
	measure, _ := lookUpFolded(measures, strings.TrimSuffix(unit, "."))
	return measure
}

func isMeasure(unit string) bool {
	// A capital M may be a million.
	return FindMeasure(unit) != NoMeasure && unit != "M" && unit != "MM" && !strings.ContainsAny(unit, "-_")
}

// listCurrencies returns the codes that a unit can mean, or "" if it is no currency.
func listCurrencies(unit string) string {
	if isCurrencyCode(unit) {
		return unit
	}
	if strings.ContainsAny(unit, "-_") || unit == "ft" || strings.HasSuffix(unit, ".") && !endsInDottedSign(unit) {
		return ""
	}
	codes, _ := lookUpFolded(currencySigns, strings.TrimSuffix(unit, "."))
	return codes
}

// endsInDottedSign reports whether text ends in a currency's abbreviation with its point.
func endsInDottedSign(text string) bool {
	switch strings.TrimLeft(text, "-−+( ") {
	case "Rs.", "rs.", "RS.", "Fr.", "fr.", "SFr.", "sFr.", "kr.", "Kr.", "Rp.", "S/.", "руб.", "грн.", "лв.":
		return true
	}
	return false
}

func isCurrency(unit string) bool { return listCurrencies(unit) != "" }

func isCurrencyCode(unit string) bool {
	if len(unit) != 3 || strings.ContainsFunc(unit, func(c rune) bool { return c < 'A' || c > 'Z' }) {
		return false
	}
	_, err := currency.ParseISO(unit)
	return err == nil
}

// FitsCurrency returns false only if unit is a currency's sign or code that cannot mean this ISO code.
func FitsCurrency(unit, code string) bool {
	codes := listCurrencies(unit)
	return codes == "" || strings.Contains(codes, strings.ToUpper(code)) || isMeasure(unit)
}
