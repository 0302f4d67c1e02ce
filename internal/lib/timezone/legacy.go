package timezone

import (
	"archive/zip"
	"bytes"
	_ "embed" // the zones
	"errors"
	"fmt"
	"io/fs"
	"time"

	"anabranch.dev/internal/lib/feature"
)

// legacyZoneinfo has the zones of IANA's release 2025c that differ from the current ones.
//
//go:embed legacy.zip
var legacyZoneinfo []byte

var legacyArchive, errLegacyArchive = zip.NewReader(bytes.NewReader(legacyZoneinfo), int64(len(legacyZoneinfo)))

// UseLevel selects the rules of a feature level. A handler must call it before it converts a time, because released
// logs were applied with earlier rules. The default is the current rules.
func (z *Zones) UseLevel(level uint8) {
	if isLegacy := level < feature.ZoneRules; isLegacy != z.isLegacy {
		*z = Zones{isLegacy: isLegacy}
	}
}

func readLegacyZone(name string) (*time.Location, error) {
	if errLegacyArchive != nil {
		return nil, fmt.Errorf("embedded time zones: %w", errLegacyArchive)
	}
	l, err := readArchivedZone(legacyArchive, name)
	if errors.Is(err, fs.ErrNotExist) {
		return ReadZone(name)
	}
	return l, err
}
