package event

// MasterDataAlert ("master_data.alert") reports master data that was applied, but makes RFID reads, beacon pings or
// customer values give wrong results.
type MasterDataAlert struct {
	// `shared_gtin`, `shared_gln`, `survey_beacon_unknown`, `survey_signal_invalid` or `mixed_currencies`.
	Kind    string `v:"kind"`
	Subject string `v:"subject"` // the GTIN as 14 digits, the GLN, the survey's location, or the policy's name
	// Up to 8 SKUs that share the GTIN, locations that share the GLN, beacons of the survey, or currencies, sorted.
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

	AlertMixedCurrencies = "mixed_currencies"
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
