package main

import (
	"cmp"
	"fmt"
	"slices"
	"time"
)

const (
	handheldReadRate = 0.95
	hardTagReadRate  = 0.30

	// Shares of the tags that a count of a noisy store reads.
	wallReadRate     = 0.10  // also from a neighbouring zone
	onlyWallReadRate = 0.005 // only from there

	uploadsPerZone = 2
	uploadInterval = 150 * time.Second
)

var (
	handheldSignal = signal{-50, 5, 2, []int{1, 2, 4, 6, 8, 9, 10, 12, 14, 20}}
	wallSignal     = signal{-75, 3, 2, []int{1, 1, 1, 1, 2}}
)

// uploadOf returns which upload of a count covers an SKU's shelf.
func (g *storeGenerator) uploadOf(sku int) int {
	return zoneOf(sku)*uploadsPerZone + sku*uploadsPerZone/g.skus
}

// drawSentUploads says which of a day's uploads reach the cluster, and how many the walk includes.
func (g *storeGenerator) drawSentUploads(d int) (isSent []bool, walked int) {
	isSent = slices.Repeat([]bool{true}, len(storeZones)*uploadsPerZone)
	switch {
	case g.isNoisy && d == incompleteDay:
		clear(isSent[uploadsPerZone:])
		return isSent, uploadsPerZone
	case g.isNoisy && d == lostUploadDay:
		isSent[g.IntN(len(isSent))] = false
	}
	return isSent, len(isSent)
}

// countStore counts the closed store with a handheld. Every garment is in its SKU's zone.
func (g *storeGenerator) countStore(at time.Duration) {
	isSent, walked := g.drawSentUploads(int(at / day))
	truth := countTruth{units: make([]int, g.skus), isSkipped: make([]bool, g.skus)}
	for sku := range g.skus {
		truth.isSkipped[sku] = !isSent[g.uploadOf(sku)]
	}
	uploads := make([][]object, len(isSent))
	bySKU := func(a, b *garment) int { return cmp.Compare(a.sku, b.sku) }
	for _, tag := range slices.SortedStableFunc(slices.Values(g.floor), bySKU) {
		truth.units[tag.sku]++
		isRead := g.readByHandheld(at, tag, uploads)
		if !truth.isSkipped[tag.sku] {
			truth.read.addCase(isRead)
		}
	}
	g.counts = append(g.counts, truth)

	session := fmt.Sprint("count-", len(g.counts))
	g.addPromptMessage(at, "count.started", object{"session": session, "location": storeName})
	for i, reads := range uploads[:walked] {
		at += uploadInterval
		if isSent[i] && len(reads) > 0 {
			g.addPromptMessage(at, "tags.read",
				object{"reader": "handheld", "session": session, "zone": storeZones[i/uploadsPerZone], "reads": reads})
		}
	}
	g.addPromptMessage(at+10*time.Second, "count.ended", object{"session": session})
}

// readByHandheld adds a tag's reads to the uploads, and reports whether it has any.
func (g *storeGenerator) readByHandheld(at time.Duration, tag *garment, uploads [][]object) bool {
	rate := handheldReadRate
	if tag.isHard {
		rate = hardTagReadRate
	}
	if !g.happens(rate) {
		g.noteFact(at, missedByCount, tag, "")
		return false
	}
	addRead := func(upload int, s signal) {
		uploads[upload] = append(uploads[upload], s.drawSighting(g.random, s.drawLevel(g.random)).buildJSON(tag))
	}
	own, chance := g.uploadOf(tag.sku), g.Float64()
	if g.isNoisy && chance < onlyWallReadRate {
		g.noteFact(at, readFaintly, tag, "")
	} else {
		addRead(own, handheldSignal)
	}
	if g.isNoisy && chance < onlyWallReadRate+wallReadRate { // the zones form a ring
		step := drawFrom(g.random, []int{uploadsPerZone, len(uploads) - uploadsPerZone})
		addRead((own+step)%len(uploads), wallSignal)
	}
	return true
}
