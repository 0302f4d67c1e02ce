// Package retailwire lists the formats in which a retailer's other systems send their records: RFID
// readers' reports, EPCIS, Snowplow, Segment and REES46.
//
// It registers nothing. A program passes [Formats] to [wire.NewDecoder], and one that does not, links
// none of them.
//
// Start at [Formats]. Packages tagreport and analytics read the records, and epcis.go hands those of EPCIS
// to package epcis.
package retailwire

import (
	"anabranch.dev/connectors/wire"
	"anabranch.dev/connectors/wire/analytics"
	"anabranch.dev/connectors/wire/tagreport"
)

// Formats returns all formats of retail.
//
// Their order decides a record that could be in two of them, so it must not change. A row of Snowplow
// may have the content type that REES46 claims, and an event of Snowplow the members of a call of Segment.
func Formats() []wire.Format {
	return []wire.Format{tagreport.Format(), epcisFormat(), analytics.Snowplow(), analytics.Segment(), analytics.REES46()}
}
