package customer

import (
	"anabranch.dev/internal/lib/feature"
	"anabranch.dev/operators/credit"
	"anabranch.dev/operators/customer/holdout"
	"anabranch.dev/operators/customer/profile"
	"anabranch.dev/operators/event"
)

// memberData knows all rows that belong to one identifier. A new kind of such row must be added to each of
// takeMember, storeMember and deleteRows. Otherwise a move would lose it, or it would outlive an erasure.
// Only the records of brands travel apart, since they may be many: see [mover.handRecords].
type memberData struct {
	*call
	legacy     *legacyRows
	blocks     *blockStore
	histories  *historyStore
	consents   *consentStore
	traits     *traitStore
	recipients *recipientStore
	converter  *currencyConverter
	journeys   *journeyStore
	ledgers    *ledgerStore
	brands     *brandKeeper
}

// HandedMember is a member with all its rows.
type HandedMember struct {
	Identifier string                 `v:"identifier"`
	Member     Member                 `v:"member"`
	Partial    profile.PartialProfile `v:"partial"`
	Timeline   []event.Fact           `v:"timeline"`
	Consents   []event.Consent        `v:"consents"`
	History    *HandedHistory         `v:"history" since:"feature.CustomerHistory"` // if it has one; then Partial and Timeline are empty

	Traits  []event.Trait   `v:"traits" since:"feature.Traits" rare:"true"`
	Journey *credit.Journey `v:"journey" since:"feature.Credits" rare:"true"`
	Ledger  *holdout.Ledger `v:"ledger" since:"feature.HoldOuts" rare:"true"`

	Recipient *event.Recipient `v:"recipient" since:"feature.Recipients" rare:"true"`
}

// takeMember deletes and returns a member's rows.
func (md *memberData) takeMember(key string) HandedMember {
	m, _ := md.roster.members.Get(md.c, key)
	p := HandedMember{Identifier: key, Member: m, History: md.takeHandedHistory(key)}
	if p.History == nil {
		md.legacy.takeLegacyRows(&p)
	}
	p.Consents = md.consents.takeConsents(key)
	p.Traits, p.Journey = md.traits.takeTraits(key), md.journeys.takeJourney(key)
	p.Ledger = md.ledgers.takeLedger(key)
	p.Recipient = md.recipients.takeRecipient(key)
	md.roster.members.Delete(md.c, key)
	return p
}

// storeMember stores what takeMember has returned.
func (md *memberData) storeMember(p *HandedMember) {
	key := p.Identifier
	md.roster.members.Set(md.c, key, p.Member)
	if p.History != nil {
		md.storeHandedHistory(key, p.History)
	} else if md.c.Level() < feature.CustomerHistory || p.Partial.Newest != 0 {
		md.legacy.storeLegacyRows(p)
	}
	md.traits.storeHandedTraits(key, p.Traits)
	md.journeys.storeJourney(key, p.Journey)
	md.ledgers.storeLedger(key, p.Ledger)
	md.recipients.storeRecipient(key, p.Recipient)
	md.consents.storeHandedConsents(key, p.Consents)
}

// deleteRows deletes all rows of an identifier but its [Member].
func (md *memberData) deleteRows(key string) {
	md.takeHandedHistory(key)
	md.legacy.deleteLegacyPartial(key)
	md.legacy.deleteLegacyTimeline(key)
	md.consents.deleteConsents(key)
	md.traits.takeTraits(key)
	md.journeys.takeJourney(key)
	md.ledgers.takeLedger(key)
	md.recipients.takeRecipient(key)
	for more := true; more; {
		more = md.brands.DeleteRecords(key)
	}
}

// takeHandedHistory deletes and returns an identifier's history with the rows that belong to it, or nil.
func (md *memberData) takeHandedHistory(key string) *HandedHistory {
	h := md.histories.findHistory(key)
	if h == nil {
		return nil
	}
	handed := &HandedHistory{History: *h, Conversions: md.converter.takeConversions(key)}
	md.histories.takeHistory(key, handed)
	return handed
}

func (md *memberData) storeHandedHistory(key string, handed *HandedHistory) {
	md.histories.storeHistory(key, handed)
	if handed.Conversions != nil {
		md.converter.storeConversions(key, handed.Conversions)
	}
	md.blocks.storeBlocks(md.c, key, handed.Blocks)
	md.blocks.log.StorePages(md.c, key, handed.Purchases)
}
