// Package proposal suggests transfers, replenishment, prices and changes of assortment.
//
// It never books anything, and orders never wait for it. Each SKU is reviewed on a timer, which
// backs off while no place is about to run short. A review reads the SKU's stock, derives each
// place's pace from the change since the last review, and reports the conditions that have begun. A
// condition ends only well clear of its threshold. Times are log time.
//
// Start at [Operator], then txn.go. The forecast is in posterior.go, and what it must show for a
// proposal in evidence.go and uptake.go. [Categories] learns its prior, and [Shop] the trend that it follows (trend.go).
// [Catchment] assigns demand to stores, and [Campaigns] broadcasts the campaigns that have not ended.
// An SKU with many places is reviewed in steps (steps.go).
// The choices that depend on the feature level are in method.go.
package proposal

//go:generate go run anabranch.dev/internal/visitgen .
