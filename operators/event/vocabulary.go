package event

import (
	"anabranch.dev/internal/feature"
	"anabranch.dev/internal/vocabulary"
)

// ContactMedia are the media by which a customer can be reached.
var ContactMedia = []string{"push", "email", "phone", "wechat", "weibo"}

// IdentifierTypes are the types of identifiers that have a meaning, the most reliable first.
var IdentifierTypes = []string{"loyalty", "wechat_openid", "account", "phone", "email", "weibo", "card", "payment_token", "device", "cookie"}

// Vocabularies holds what a field can name with the rule words=NAME. The decoder gives a value the spelling that it
// has here, so operators compare with ==.
var Vocabularies = map[string]*vocabulary.Vocabulary{
	// Senders store words of their own in these fields and read them back, so those can't be refused.
	"consent_purpose": reportOthers(ConsentPurposes...),
	"contact_medium":  reportOthers(ContactMedia...),
	"location_kind":   reportOthers("store", "warehouse", "web"),
	"service_medium":  reportOthers("text", "phone", "video"),
	"staff_role":      reportOthers(ToGuide, ToAgent, "cashier", "store", "area", "supervisor", "operations", "merchandise"),

	"assistance_kind": keepOthers("advice", "fitting", "contact_captured"),
	"feedback_kind":   keepOthers("praise", "complaint", "wish", "question"),
	"service_outcome": keepOthers("solved", "refunded", "given_up"),

	"alert_outcome":    refuseOthers("bought", "declined", "not_met", "ignored"),
	"proposal_kind":    refuseOthers(ProposalKinds...),
	"proposal_outcome": refuseOthers(ProposalAccepted, ProposalDeclined),
	"reader_role":      refuseOthers(RoleShelf, RoleFitting, RoleTill, RoleExit, RoleDock),

	// These are of policies.
	"action_about":     refuseOthers(AboutTrigger, AboutInterests, AboutExchange, AboutNew),
	"action_once":      refuseOthers(OncePerVisit, OncePerItem, OncePerCase, OncePerOrder, OncePerTrigger),
	"action_purpose":   refuseOthers(PurposeMarketing, PurposeService),
	"action_to":        refuseOthers(ToGuide, ToAgent, ToCustomer),
	"coupons_offline":  refuseOthers(OfflineDecline, OfflineAccept),
	"depletion_alerts": refuseOthers("online", "all", "none"),
	"media_by":         refuseOthers("medium", "campaign"),
	"media_model":      refuseOthers(MediaLast, MediaLinear, MediaPosition, MediaWeights),
	"returns_to":       refuseOthers("on_hand", "inspection"),
	"rule_effect":      refuseOthers(EffectForbid, EffectCost),
	"segment_purpose":  refuseOthers(ConsentPurposes...),
	"shelves_book":     refuseOthers(BookNever, BookFullCounts, BookCounts, BookAlways),
	"shelves_tagged":   refuseOthers(TaggedSeen, TaggedCategory, TaggedGTIN),
	"stage":            refuseOthers(Stages...),
	"trend":            refuseOthers(Trends...),
	"trigger":          refuseOthers(Triggers...),
}

func refuseOthers(words ...string) *vocabulary.Vocabulary {
	return &vocabulary.Vocabulary{Words: words, Others: vocabulary.Refused}
}

func reportOthers(words ...string) *vocabulary.Vocabulary {
	return &vocabulary.Vocabulary{Words: words, Others: vocabulary.Reported}
}

func keepOthers(words ...string) *vocabulary.Vocabulary {
	return &vocabulary.Vocabulary{Words: words, Others: vocabulary.Kept}
}

// IsSameWord compares values that the decoder can't respell, because they must go on matching what a policy or an
// earlier event has stored in the sender's spelling.
func IsSameWord(level uint8, a, b string) bool {
	return a == b || level >= feature.Spellings && vocabulary.Equal(a, b)
}
