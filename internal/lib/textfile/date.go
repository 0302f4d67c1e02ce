package textfile

import (
	"strings"
	"time"
)

// The names are English, German, French, Spanish, Italian, Dutch, Portuguese and Scandinavian.
var (
	months = indexWords(
		"jan january januar jän jänner janv janvier ene enero gen gennaio januari janeiro",
		"feb february februar fév févr février fevr fevrier febrero febbraio februari fev fevereiro",
		"mar march mär märz mrz maerz mars marzo mrt maart março marts",
		"apr april avr avril abr abril aprile",
		"may mai mayo mag maggio mei maio maj",
		"jun june juni juin junio giu giugno junho",
		"jul july juli juil juillet julio lug luglio julho",
		"aug august août aout ago agosto augustus augusti",
		"sep sept september septembre septiembre set settembre setembro",
		"oct october okt oktober octobre octubre ott ottobre out outubro",
		"nov november novembre noviembre novembro",
		"dec december dez dezember déc décembre decembre dic diciembre dicembre dezembro des desember")
	weekdays = indexWords(
		"mon monday mo montag lun lundi lunes lunedì ma maandag",
		"tue tues tuesday di dienstag mar mardi martes martedì dinsdag",
		"wed wednesday mi mittwoch mer mercredi mié miércoles mercoledì wo woensdag",
		"thu thur thurs thursday do donnerstag jeu jeudi jue jueves gio giovedì donderdag",
		"fri friday fr freitag ven vendredi vie viernes venerdì vr vrijdag",
		"sat saturday sa samstag sam samedi sáb sábado sab sabato za zaterdag",
		"sun sunday so sonntag dim dimanche dom domingo domenica zo zondag")
)

// date is a day as it is written, which need not exist.
type date struct {
	year, month, day int
	hasShortYear     bool
	// openMark stands between day and month if their order is open. They are then held as if the day came first.
	openMark byte
}

func newDate(year string, month int, day string) (d date, ok bool) {
	d = date{year: readInt(year), month: month, day: readInt(day), hasShortYear: len(year) == 2}
	if d.hasShortYear {
		d.year += 1900
		if d.year < 1969 { // as in POSIX
			d.year += 100
		}
	}
	return d, (len(year) == 2 || len(year) == 4) && (len(day) == 1 || len(day) == 2) && month > 0
}

func (d date) exists() bool {
	if d.month < 1 || d.month > 12 || d.day < 1 {
		return false
	}
	return d.day <= 28 || time.Date(d.year, time.Month(d.month), d.day, 0, 0, 0, 0, time.UTC).Day() == d.day
}

func (d date) swapOrder() date {
	d.day, d.month = d.month, d.day
	return d
}

// applyOrder settles which number is the day, and checks that there is such a day.
func (d *date) applyOrder(order string) error {
	switch {
	case !d.exists() && (d.openMark == 0 || !d.swapOrder().exists()):
		return errNotDate
	case d.openMark == 0, d.day == d.month && !d.hasShortYear:
		return nil
	case order == monthFirst:
		*d = d.swapOrder()
	case order != dayFirst && (d.openMark != '.' || !d.exists()):
		return ErrOrderOpen
	}
	if !d.exists() {
		return ErrOtherOrder
	}
	return nil
}

// cutDate splits after the date with which text begins.
func cutDate(text string) (d date, rest string, ok bool) {
	if d, rest, ok = cutBareDate(text); ok {
		return d, rest, true
	}
	word, rest := cutWord(text)
	if _, isWeekday := lookUpFolded(weekdays, word); !isWeekday {
		return d, "", false
	}
	return cutBareDate(strings.TrimLeft(rest, "., "))
}

func cutBareDate(text string) (d date, rest string, ok bool) {
	first, rest := cutDigits(text)
	switch len(first) {
	case 0:
		return cutMonthNameFirst(text)
	case len("20060102"), len("200601021504"), len("20060102150405"):
		d, ok = newDate(text[:4], readInt(text[4:6]), text[6:8])
		// 01021012 and 261102101500 do not begin with a year of four digits.
		return d, text[8:], ok && (d.year >= 1700 && d.year < 2200 || len(first) == 8 && (d.year >= 2999 || d.year == 1))
	}
	mark, afterMark := cutAnyPrefix(rest, "-", "/", ".", "年", "년")
	second, afterSecond := cutDigits(strings.TrimPrefix(afterMark, " "))
	if second == "" {
		return cutMonthNameSecond(first, rest)
	}
	secondMark, rest := cutAnyPrefix(afterSecond, "-", "/", ".", "月", "월")
	third, rest := cutDigits(strings.TrimPrefix(rest, " "))
	isEastAsian := len(mark) > 1 && len(secondMark) > 1
	if mark == "" || len(second) > 2 || mark != secondMark && !isEastAsian {
		return d, "", false
	}
	if isEastAsian || mark == "." {
		_, rest = cutAnyPrefix(rest, "日", "일", ".")
	}
	if len(first) == 4 || isEastAsian {
		d, ok = newDate(first, readInt(second), third)
		return d, rest, ok
	}
	d, ok = newDate(third, readInt(second), first)
	d.openMark = mark[0]
	return d, rest, ok
}

// skipDateFiller skips what may stand around a month's name.
func skipDateFiller(text string) string {
	_, text = cutAnyPrefix(text, "st", "nd", "rd", "th", "er ")
	_, text = cutAnyPrefix(strings.TrimLeft(text, " .,-/"), "de ", "of ")
	return text
}

func cutMonthName(text string) (month int, rest string) {
	word, rest := cutWord(text)
	month, _ = lookUpFolded(months, word)
	return month, skipDateFiller(rest)
}

// cutMonthNameSecond reads 02-Nov-26 or 2026-Nov-02 from after the first number.
func cutMonthNameSecond(first, text string) (d date, rest string, ok bool) {
	month, rest := cutMonthName(skipDateFiller(text))
	last, rest := cutDigits(rest)
	if len(first) == 4 {
		first, last = last, first
	}
	d, ok = newDate(last, month, first)
	// In "2 Nov 10:15" the last number is no year.
	return d, rest, ok && !(d.hasShortYear && strings.HasPrefix(rest, ":"))
}

// cutMonthNameFirst reads Nov 2, 2026, or Nov 2 10:15:00 UTC 2026 as Unix and Java write it.
func cutMonthNameFirst(text string) (d date, rest string, ok bool) {
	month, rest := cutMonthName(text)
	day, afterDay := cutDigits(rest)
	year, rest := cutDigits(skipDateFiller(afterDay))
	if blank := strings.LastIndexByte(afterDay, ' '); strings.HasPrefix(rest, ":") {
		year, rest = cutDigits(afterDay[blank+1:])
		if blank < 0 || len(year) != 4 || rest != "" {
			return d, "", false
		}
		rest = afterDay[:blank]
	}
	d, ok = newDate(year, month, day)
	return d, rest, ok
}
