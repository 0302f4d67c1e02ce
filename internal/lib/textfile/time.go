package textfile

import (
	"cmp"
	"errors"
	"strconv"
	"strings"
	"time"
)

const (
	dayFirst   = "dmy"
	monthFirst = "mdy"
)

var (
	// ErrOrderOpen is the error of a date such as 03/04/2026 while the order of day and month is unknown.
	ErrOrderOpen = errors.New("is ambiguous: it may have either the day or the month first")
	// ErrOtherOrder is the error of a date that contradicts the given order.
	ErrOtherOrder = errors.New("is a valid date only if day and month are swapped")

	errNotDate   = errors.New("is not a date")
	errSerialDay = errors.New("is not a date, but may be a spreadsheet's serial day; format the column as dates")
)

// ParseTime reads a date, with or without a time of day, and returns it in UTC. order is "dmy", "mdy" or empty.
// hasOffset says that the text has its own offset or zone, or is a Unix time. Otherwise it is in zone; nil is UTC.
func ParseTime(text, order string, zone *time.Location) (at time.Time, hasOffset bool, err error) {
	text, zone = RemoveGuard(text), cmp.Or(zone, time.UTC)
	d, rest, ok := cutDate(text)
	if !ok {
		at, err = parseUnixTime(text)
		return at, err == nil, err
	}
	c, rest := cutTimeOfDay(rest)
	if err := d.applyOrder(order); err != nil {
		return time.Time{}, false, err
	}
	in := func(zone *time.Location) time.Time {
		return time.Date(d.year, time.Month(d.month), d.day, c.hour, c.minute, c.second, c.nanosecond, zone).UTC()
	}
	if rest == "" {
		return in(zone), false, nil
	}
	if !c.isGiven && rest[0] == '-' {
		// The end of 2026-11-02-10 may be an hour or a counter as well as an offset.
		return time.Time{}, false, errNotDate
	}
	named, offset, err := findZone(strings.TrimSpace(rest), zone, in(time.UTC))
	if err != nil {
		return time.Time{}, false, err
	}
	return in(named).Add(-offset), true, nil
}

// parseUnixTime reads seconds, milliseconds or microseconds from the year 2001 on.
func parseUnixTime(text string) (time.Time, error) {
	number, rest := cutDigits(text)
	nanosecond, rest := cutFraction(rest)
	n, err := strconv.ParseInt(number, 10, 64)
	switch {
	case err != nil:
	case len(number) == 5 && (rest == "" || IsClock(strings.TrimSpace(rest))):
		return time.Time{}, errSerialDay
	case rest != "", number[0] == '0', number[0] > '3':
	case len(number) == 10:
		// 2026110210 may be a day with its hour.
		if d, _, _ := cutDate(number[:8]); d.year/100 != 20 || !d.exists() {
			return time.Unix(n, int64(nanosecond)).UTC(), nil
		}
	case len(number) == 13:
		return time.UnixMilli(n).UTC(), nil
	case len(number) == 16:
		return time.UnixMicro(n).UTC(), nil
	}
	return time.Time{}, errNotDate
}

// ShowDateOrder returns "dmy" or "mdy" if a cell is a date in only that order, and otherwise "".
func ShowDateOrder(text string) string {
	text = RemoveGuard(text)
	if len(text) < len("1/13/26") {
		return ""
	}
	if number, _ := cutDigits(text); len(number) > 2 || number == "" && !strings.Contains(text, " ") {
		return ""
	}
	d, rest, ok := cutDate(text)
	if !ok || d.openMark == 0 || d.year < 1900 || d.year > 2100 {
		return ""
	}
	// Without a time, 10-20-30 and 14.04.26 are as likely the numbers of articles.
	if c, _ := cutTimeOfDay(rest); !c.isGiven && (rest != "" || d.hasShortYear && d.openMark != '/') {
		return ""
	}
	switch {
	case d.exists() == d.swapOrder().exists():
		return ""
	case d.exists():
		return dayFirst
	}
	return monthFirst
}
