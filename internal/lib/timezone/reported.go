package timezone

import (
	"strconv"
	"strings"
)

// maxReportedBytes is more than the longest name of a zone has.
const maxReportedBytes = 64

// namesBySpelling maps the name of each zone, as IANA spells it and in lower case, to IANA's spelling.
var namesBySpelling = func() map[string]string {
	if errArchive != nil {
		return nil // ReadZone returns the error
	}
	names := make(map[string]string, 2*len(archive.File))
	for _, file := range archive.File {
		names[file.Name] = file.Name
		names[strings.ToLower(file.Name)] = file.Name
	}
	return names
}()

// FindReported returns the IANA name of the zone that a device reports, or "" if there is no such zone. It accepts an
// IANA name in any case, a Windows name, and an offset such as GMT+0530 or -08:00.
func FindReported(text string) string {
	if name, isKnown := namesBySpelling[text]; isKnown {
		return name
	}
	text = strings.TrimSpace(text)
	if len(text) > maxReportedBytes {
		return ""
	}
	if minutes, isOffset := parseOffset(text); isOffset {
		return findZoneAtOffset(minutes)
	}
	return namesBySpelling[strings.ToLower(Translate(text))]
}

// parseOffset returns the minutes east of UTC. It accepts +H, +HH, +HHMM and +HH:MM, also after GMT or UTC.
func parseOffset(text string) (minutes int, isOffset bool) {
	text = strings.TrimPrefix(strings.TrimPrefix(text, "GMT"), "UTC")
	if len(text) < 2 || text[0] != '+' && text[0] != '-' {
		return 0, false
	}
	digits := strings.Replace(text[1:], ":", "", 1)
	if len(digits) <= 2 {
		digits += "00"
	}
	n, err := strconv.ParseUint(digits, 10, 16)
	if err != nil || n%100 >= 60 {
		return 0, false
	}
	minutes = int(n/100*60 + n%100)
	if text[0] == '-' {
		return -minutes, true
	}
	return minutes, true
}

// zonesAtOddOffsets has a zone for each offset in use that is not a whole number of hours.
var zonesAtOddOffsets = map[int]string{
	-570: "Pacific/Marquesas", -210: "America/St_Johns", -150: "America/St_Johns",
	210: "Asia/Tehran", 270: "Asia/Kabul", 330: "Asia/Kolkata", 345: "Asia/Kathmandu", 390: "Asia/Yangon",
	525: "Australia/Eucla", 570: "Australia/Darwin", 630: "Australia/Adelaide",
	765: "Pacific/Chatham", 825: "Pacific/Chatham",
}

func findZoneAtOffset(minutes int) string {
	if minutes%60 != 0 {
		return zonesAtOddOffsets[minutes]
	}
	// IANA's fixed zones follow POSIX, in which the hours west of UTC are positive.
	if minutes > 0 {
		return namesBySpelling["Etc/GMT-"+strconv.Itoa(minutes/60)]
	}
	return namesBySpelling["Etc/GMT+"+strconv.Itoa(-minutes/60)]
}
