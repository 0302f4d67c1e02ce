// Package calibration corrects the chance of a purchase by what the cluster's customers have really done.
//
// A profile knows every day on which its customer has bought. So a home can work out what the model would have said
// some time ago, and whether a purchase followed. That is one case. A survey collects the cases of a sample of homes,
// and publishes a [Curve] from the model's chance to the share who bought.
//
// No forecast is stored, and only sums leave a home. Merges, splits, erasures and imports therefore need no
// correction: the next survey sees their result. A survey runs only when a home asks for it, never for a live event.
//
// Start at [Surveyor], then curve.go.
package calibration

//go:generate go run anabranch.dev/internal/visitgen .
