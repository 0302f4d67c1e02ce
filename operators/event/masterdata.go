package event

// MasterDataAlert ("master_data.alert") reports master data that was applied, but makes RFID reads or beacon pings
// give wrong results.
type MasterDataAlert struct {
	Kind    string `v:"kind"`    // `shared_gtin`, `shared_gln`, `survey_beacon_unknown` or `survey_signal_invalid`
	Subject string `v:"subject"` // the GTIN as 14 digits, the GLN, or the survey's location
	// Up to 8 SKUs that share the GTIN, locations that share the GLN, or beacons of the survey, in sorted order.
	Names  []string `v:"names"`
	More   bool     `v:"more"`   // true if `names` is incomplete
	Used   string   `v:"used"`   // the SKU that the GTIN's tags count for, or the location that the GLN refers to
	Detail string   `v:"detail"` // what is wrong, and its effect
	Remedy string   `v:"remedy"` // what to send to correct the master data
}

// Kinds of a [MasterDataAlert].
const (
	AlertSharedGTIN   = "shared_gtin"
	AlertSharedGLN    = "shared_gln"
	AlertSurveyBeacon = "survey_beacon_unknown"
	AlertSurveySignal = "survey_signal_invalid"
)

// Location returns the location of a faulty survey. A shared code belongs to no single location.
func (a *MasterDataAlert) Location() string {
	if a.Kind == AlertSurveyBeacon || a.Kind == AlertSurveySignal {
		return a.Subject
	}
	return ""
}

// WithdrawnCorrected is why a [MasterDataAlert] is withdrawn from the list of alerts once its fault is gone.
const WithdrawnCorrected = "corrected"
