package reference

import "anabranch.dev/internal/lib/timezone"

// TimeZones converts times to local days and hours, and tells when a location is open. Its zero value is
// ready for use. It caches zones and is not safe for concurrent use.
type TimeZones struct{ timezone.Zones }

// TranslateZone returns the IANA name of a zone that Windows names, and any other name as it is.
func TranslateZone(name string) string { return timezone.Translate(name) }

// FindReportedZone returns the IANA name of the time zone that a device reports, or "" if there is no such zone.
func FindReportedZone(text string) string { return timezone.FindReported(text) }

const minutesPerDay = timezone.MinutesPerDay

// ParseMinute reads a time of day as "21:30", in minutes since midnight; "24:00" is
// the end of the day.
func ParseMinute(clock string) (minute int64, ok bool) {
	if len(clock) != 5 || clock[2] != ':' {
		return 0, false
	}
	for _, i := range [...]int{0, 1, 3, 4} {
		if clock[i] < '0' || clock[i] > '9' {
			return 0, false
		}
	}
	hours := int64(clock[0]-'0')*10 + int64(clock[1]-'0')
	minutes := int64(clock[3]-'0')*10 + int64(clock[4]-'0')
	return hours*60 + minutes, clock[:2] < "24" && minutes < 60 || clock == "24:00"
}

// MinuteBetween reports whether a time of day is in [from, until), which may span midnight. Equal
// bounds are an empty range.
func MinuteBetween(minute, from, until int64) bool {
	if from <= until {
		return from <= minute && minute < until
	}
	return minute >= from || minute < until
}
