package textfile

import (
	"strings"
	"testing"
)

func checkCells(t *testing.T, read func(*Table) any, cases map[string]string) {
	t.Helper()
	for cells, want := range cases {
		checkTable(t, "x;y\n"+strings.ReplaceAll(cells, "|", ";-\n")+";-\n", []string{"x"}, read, want)
	}
}

func TestNumbers(t *testing.T) {
	checkCells(t, func(t *Table) any { return float64(t.Millionths(0)) / 1e6 }, map[string]string{
		"2,55|1,234|1.234|1.234,5|1\u00a0234,5|-1,5E+01": "[2.55 1.234 1234 1234.5 1234.5 -15]",
		"0.001|1,234|1.234|1E+05":                        "[0.001 1234 1.234 100000]",
		"1.234":                                          `:2: x "1.234" is ambiguous: it may have a decimal mark or`,
		"1.5|1,5":                                        `:3: x "1,5" has a different decimal mark`,
		"1.234.5":                                        `:2: x "1.234.5" is not a number`,
		"NaN":                                            `:2: x "NaN" is not a number`,
		"":                                               `:2: x "" is not a number`,
	})
	checkCells(t, func(t *Table) any { return t.Int(0) }, map[string]string{"12,0|1E+05": "[12 100000]", "1,5": `:2: x "1,5" is not a whole`})
}

func TestIDs(t *testing.T) {
	checkCells(t, func(t *Table) any { return t.RequiredID(0) }, map[string]string{
		"17850.0|17850,0|007|84029E|1E5|#12|9e+05|4.0128e+10": "[17850 17850 007 84029E 1E5 #12 900000 40128000000]",
		"2,05301E+18": `:2: x "2,05301E+18" has an exponent`,
		"536.000":     `:2: x "536.000" has thousands`,
		"#REF!":       `:2: x "#REF!" is a spreadsheet's`,
		"":            `:2: x "" is empty`,
	})
}

func TestTimes(t *testing.T) {
	checkCells(t, func(t *Table) any { return t.Time(0).Format("Jan2/15") }, map[string]string{
		"2010-12-01 08:26:00 UTC|01.12.2010 08:26|2010-12-01T09:26:00+01:00": "[Dec1/08 Dec1/08 Dec1/08]",
		"12/1/2010 8:26":          `:2: x "12/1/2010 8:26" is ambiguous: it may have either`,
		"2010-12-01 08:26:00 CST": `:2: x "2010-12-01 08:26:00 CST" has an abbreviation`,
	})
}
