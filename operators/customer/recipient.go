package customer

import (
	"slices"

	"anabranch.dev/operators"
	"anabranch.dev/operators/event"
	"anabranch.dev/operators/identity"
	"anabranch.dev/operators/policy"
)

// maxRecipients applies to each customer. It is the size of a small home, so it concerns only large ones.
//
// Limit (customers): Connected identifiers with an encrypted value that are considered as a customer's recipients.
// Beyond (forgets recipients): The others are not named.
const maxRecipients = 32

// recipientStore keeps the encrypted value of an identifier with its member, so that the value follows merges, splits
// and erasures as facts do. It reads no row in a home without such values, since a large home counts its reads.
type recipientStore struct {
	*call

	recipients operators.Table[event.Recipient]

	holds     int // see holdList
	heldLabel string
	heldList  []event.Recipient
}

// holdList makes listRecipients reuse its result until releaseList, because several records need it, and the usage of
// an identifier is costly. No link, label or value may change meanwhile.
func (rs *recipientStore) holdList() { rs.holds++ }

func (rs *recipientStore) releaseList() {
	rs.holds--
	if rs.holds == 0 {
		rs.heldLabel, rs.heldList = "", nil
	}
}

func (rs *recipientStore) hasRecipients() bool { return rs.recipients.Count(rs.r) > 0 }

// findRecipient returns nil for a member without a value.
func (rs *recipientStore) findRecipient(key string) *event.Recipient {
	if !rs.hasRecipients() {
		return nil
	}
	return rs.recipients.Stored(rs.r, key)
}

// storeRecipient does nothing for nil.
func (rs *recipientStore) storeRecipient(key string, r *event.Recipient) {
	if r != nil {
		rs.recipients.Set(rs.c, key, *r)
	}
}

// takeRecipient deletes and returns a member's value.
func (rs *recipientStore) takeRecipient(key string) *event.Recipient {
	stored := rs.findRecipient(key)
	if stored == nil {
		return nil
	}
	taken := *stored
	rs.recipients.Delete(rs.c, key)
	return &taken
}

// listRecipients returns the values of the customer with a label, without those that somebody else may receive.
// The caller must not change the list.
func (rs *recipientStore) listRecipients(label string) []event.Recipient {
	if rs.holds == 0 {
		return rs.readRecipients(label)
	}
	if rs.heldLabel != label {
		rs.heldLabel, rs.heldList = label, rs.readRecipients(label)
	}
	return rs.heldList
}

func (rs *recipientStore) readRecipients(label string) (list []event.Recipient) {
	if !rs.hasRecipients() {
		return nil
	}
	keys := slices.DeleteFunc(rs.recipients.Keys(rs.r, ""), func(key string) bool {
		m := rs.roster.members.Stored(rs.r, key)
		return m.Customer != label || m.ContestedSince != 0
	})
	operators.CountForgotten(rs.r, "recipients", len(keys)-maxRecipients)
	keys = keys[:min(len(keys), maxRecipients)]
	if len(keys) > 0 && !rs.isOnlyCustomer(label) {
		guards := identity.NewGuards(policy.Identity(rs.r, rs.policies.table).Identity)
		keys = slices.DeleteFunc(keys, func(key string) bool { return rs.hasOtherUser(guards, key) })
	}
	for _, key := range keys {
		list = append(list, *rs.recipients.Stored(rs.r, key))
	}
	return list
}

// isOnlyCustomer is a shortcut for the usual home, in which no link was refused and nothing has changed hands.
func (rs *recipientStore) isOnlyCustomer(label string) bool {
	if rs.large != nil {
		return false
	}
	isOnly := true
	rs.roster.members.Each(rs.r, "", func(_ string, m *Member) { isOnly = isOnly && m.Customer == label })
	rs.roster.links.Each(rs.r, "", func(_ string, l *Link) { isOnly = isOnly && !identity.IsReassignment(&l.Evidence) })
	return isOnly
}

// hasOtherUser reports whether a member is contested, or has other users and no owner; see standing.go.
func (rs *recipientStore) hasOtherUser(guards *identity.Guards, key string) bool {
	if guards.ClassOf(key) == identity.ClassAccount {
		return false
	}
	u := rs.roster.readUsage(guards, key)
	return u.contestedSince("") != 0 || len(u.companions) == 0 && len(u.others) > 0
}

// hashRecipients returns 0 for none.
func hashRecipients(list []event.Recipient) uint64 {
	if len(list) == 0 {
		return 0
	}
	texts := make([]string, len(list))
	for i := range list {
		texts[i] = list[i].Sealed
	}
	return event.HashContent(nil, texts...)
}

// recordRecipient stores a member's value. Nearly every message repeats the stored one.
func (pb *publisher) recordRecipient(key string, m *Member, sealed string) {
	if stored := pb.recipients.findRecipient(key); stored == nil || stored.Sealed != sealed {
		pb.recipients.storeRecipient(key, &event.Recipient{Type: identity.TypeOf(key), Sealed: sealed})
		m.changeOutputs(func(o *Outputs) { o.HasRecipient = true })
		pb.roster.members.Set(pb.c, key, *m)
		id := pb.roster.customerID(m.Customer)
		pb.refreshCustomer(id, pb.roster.relevantMembers(id))
	}
}

// addRecipients completes a profile for the action stage, which keeps a copy for its reminders. The founder remembers
// the recipients of that copy, so that a review can replace it.
func (pb *publisher) addRecipients(p *event.CustomerProfile, list []resident) {
	if pb.large == nil && !hasOutputs(list) { // saves most events a look at the table
		return
	}
	i := founderIndex(list, p.Customer)
	if i < 0 {
		return
	}
	founder := &list[i]
	p.Recipients = pb.recipients.listRecipients(founder.Customer)
	if hash := hashRecipients(p.Recipients); hash != founder.readOutputs().RecipientsHash {
		founder.changeOutputs(func(o *Outputs) { o.RecipientsHash = hash })
		pb.roster.members.Set(pb.c, founder.key, founder.Member)
	}
}

func hasOutputs(list []resident) bool {
	for i := range list { // by index, because a resident is too large to copy
		if list[i].Outputs != nil {
			return true
		}
	}
	return false
}

// hasNewRecipients reports whether a customer's recipients differ from those that the action stage has.
func (pb *publisher) hasNewRecipients(founder *Member) bool {
	return hashRecipients(pb.recipients.listRecipients(founder.Customer)) != founder.readOutputs().RecipientsHash
}
