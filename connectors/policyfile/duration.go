package policyfile

import (
	"errors"
	"math/big"
	"regexp"
	"strconv"
	"strings"

	"anabranch.dev/state"
)

// durationSuffix ends the name of each field that holds a duration, in microseconds.
const durationSuffix = "_us"

// longestDuration is the decoder's limit.
const longestDuration = 36_525 * state.Day

// units are sorted from the longest. A day always has 24 hours.
var units = []struct {
	name   string
	length state.Time
}{{"d", state.Day}, {"h", state.Hour}, {"m", state.Minute}, {"s", state.Second}, {"ms", 1_000}, {"us", 1}}

var durationPart = regexp.MustCompile(`^([0-9]{1,20}(?:\.[0-9]{1,20})?)([a-z]+) ?`)

var errNoDuration = errors.New("is not a duration; write a number with the unit d, h, m, s, ms or us, " +
	"such as 14d or 1h30m")

// parseDuration reads numbers with units, from the longest unit to the shortest. Its errors follow the quoted text.
func parseDuration(text string) (state.Time, error) {
	if text == "" {
		return 0, errNoDuration
	}
	total, unused := new(big.Rat), units
	for text != "" {
		part := durationPart.FindStringSubmatch(text)
		for part != nil && len(unused) > 0 && unused[0].name != part[2] {
			unused = unused[1:]
		}
		if part == nil || len(unused) == 0 {
			return 0, errNoDuration
		}
		number, _ := new(big.Rat).SetString(part[1]) // the pattern admits only numbers
		total.Add(total, number.Mul(number, big.NewRat(int64(unused[0].length), 1)))
		text, unused = text[len(part[0]):], unused[1:]
	}
	switch {
	case total.Cmp(big.NewRat(int64(longestDuration), 1)) > 0:
		return 0, errors.New("is longer than 100 years")
	case !total.IsInt():
		return 0, errors.New("is not a whole number of microseconds")
	}
	return state.Time(total.Num().Int64()), nil
}

// FormatDuration writes a duration exactly, as in 1d12h.
func FormatDuration(t state.Time) string {
	if t <= 0 {
		return strconv.FormatInt(int64(t), 10)
	}
	var text strings.Builder
	for _, unit := range units {
		if t >= unit.length {
			text.WriteString(strconv.FormatInt(int64(t/unit.length), 10) + unit.name)
			t %= unit.length
		}
	}
	return text.String()
}
