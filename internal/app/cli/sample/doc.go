// Package sample is the small retailer that 'anabranch dev' runs: a few locations,
// thirty products, orders on every channel, deliveries, shipments, cancellations,
// returns, shoppers in stores, a periodic rush on one product, and an occasional invalid
// event. Some orders are collected, have a bundle, or are changed. A shirt comes in sizes and colours.
// A boutique with RFID readers has deliveries, thefts and misplaced goods.
// The members of a club use coupons and the customer service, and earn its staff credit.
//
// It is an ordinary client that produces to the input topics and reacts to the output
// topics. Each event is a function of a counter, so resending after a crash changes
// nothing.
//
// It starts no goroutine. Start at [Shop.Run].
package sample
