package textfile

import "strings"

// clock is a time of day.
type clock struct {
	hour, minute, second, nanosecond int
	isGiven                          bool
}

// IsClock reports whether text is a time of day without a date. An offset or a zone may follow it.
func IsClock(text string) bool {
	c, rest := cutClock(RemoveGuard(text), false)
	// 12A is a shelf.
	return c.isGiven && strings.ContainsAny(text, ":mMh时時") && (rest == "" || isZone(rest))
}

// cutTimeOfDay reads the time that may follow a date.
func cutTimeOfDay(text string) (c clock, rest string) {
	if text == "" {
		return c, ""
	}
	rest = strings.TrimLeft(strings.TrimPrefix(text, ","), " ")
	if !beginsWithDigit(rest) {
		_, rest = cutAnyPrefix(rest, "T", "t", "_", ":", "- ", "at ", "um ", "à ")
	}
	if c, rest = cutClock(rest, true); !c.isGiven {
		return c, text
	}
	// A column of dates may have midnight in each cell, and be joined with a column of times.
	if c == (clock{isGiven: true}) && strings.HasPrefix(rest, " ") {
		if later, afterLater := cutClock(rest[1:], true); later.isGiven {
			return later, afterLater
		}
	}
	return c, rest
}

// cutClock splits after a time of day. 1015 and 10.15 are times only after a date.
func cutClock(text string, followsDate bool) (c clock, rest string) {
	half, rest := cutHalfOfDay(text)
	hour, rest := cutDigits(strings.TrimLeft(rest, " "))
	var minute, second string
	if followsDate && (len(hour) == 4 || len(hour) == 6) {
		hour, minute, second = hour[:2], hour[2:4], hour[4:]
	} else if mark, after := cutAnyPrefix(rest, ":", ".", "h", "时", "時"); mark != "" && (followsDate || mark != ".") {
		minute, rest = cutDigits(after)
		if len(minute) != 2 && mark != ":" {
			return clock{}, text
		}
		if next, after := cutAnyPrefix(rest, mark, "分"); next == "分" || next != "" && beginsWithDigit(after) {
			second, rest = cutDigits(after)
			rest = strings.TrimPrefix(rest, "秒")
		}
	}
	c = clock{hour: readInt(hour), minute: readInt(minute), second: readInt(second), isGiven: true}
	if second != "" {
		c.nanosecond, rest = cutFraction(rest)
	}
	if half == 0 {
		half, rest = cutHalfOfDay(rest)
	}
	isWellFormed := hour != "" && len(hour) <= 2 && len(second) <= 2 &&
		(len(minute) == 2 || len(minute) == 1 && second != "" || minute == "" && half != 0)
	if !isWellFormed || c.hour > 23 || c.minute > 59 || c.second > 59 || half == 'a' && c.hour > 12 {
		return clock{}, text
	}
	switch half {
	case 'a':
		c.hour %= 12
	case 'p':
		c.hour = c.hour%12 + 12
	}
	return c, strings.TrimPrefix(rest, " Uhr")
}

// cutHalfOfDay returns 'a' or 'p' if text begins with a spelling of a.m. or p.m.
func cutHalfOfDay(text string) (half byte, rest string) {
	rest = strings.TrimSpace(text)
	if rest == "" || rest[0] < 'A' {
		return 0, text
	}
	if word, after := cutAnyPrefix(rest, "上午", "午前", "오전", "vorm."); word != "" {
		return 'a', after
	}
	if word, after := cutAnyPrefix(rest, "下午", "午後", "오후", "nachm."); word != "" {
		return 'p', after
	}
	letter, rest := cutAnyPrefix(rest, "a", "A", "p", "P")
	_, rest = cutAnyPrefix(rest, "m", "M", ".m", ".M", ". m", ". M")
	// Amsterdam and PST are zones.
	if more, _ := cutWord(rest); letter == "" || more != "" {
		return 0, text
	}
	if strings.EqualFold(letter, "a") {
		return 'a', strings.TrimPrefix(rest, ".")
	}
	return 'p', strings.TrimPrefix(rest, ".")
}

// cutFraction splits after the fraction of a second, if text begins with one.
func cutFraction(text string) (nanoseconds int, rest string) {
	mark, rest := cutAnyPrefix(text, ".", ",")
	number, rest := cutDigits(rest)
	if mark == "" || number == "" {
		return 0, text
	}
	nanoseconds = readInt(number[:min(len(number), 9)])
	for range 9 - len(number) {
		nanoseconds *= 10
	}
	return nanoseconds, rest
}
