package event

import (
	"anabranch.dev/internal/lib/feature"
	"anabranch.dev/internal/lib/vocabulary"
	"anabranch.dev/operators"
)

// ContactMedia are the media by which a customer can be reached.
var ContactMedia = []string{"push", "email", "phone", "wechat", "weibo"}

// IdentifierTypes are the types of identifiers that have a meaning, the most reliable first.
var IdentifierTypes = []string{"loyalty", "wechat_openid", "account", "phone", "email", "weibo", "card", "payment_token", "device", "cookie"}

// LocationKinds are the kinds of locations that have a meaning.
var LocationKinds = []string{"store", "warehouse", "web"}

// StaffRoles are the roles of employees that have a meaning.
var StaffRoles = []string{ToGuide, ToAgent, "cashier", "store", "area", "supervisor", "operations", "merchandise"}

// Vocabularies holds what a field can name with the rule words=NAME. Where other words are refused, the decoder gives a
// value the spelling that it has here. Elsewhere it stays as it was sent, and operators compare with [IsSameWord].
var Vocabularies = map[string]*vocabulary.Vocabulary{
	// Senders store words of their own in these fields and read them back, so those can't be refused.
	"consent_purpose": reportOthers(ConsentPurposes...),
	"contact_medium":  reportOthers(ContactMedia...),
	"location_kind":   reportOthers(LocationKinds...),
	"service_medium":  reportOthers("text", "phone", "video"),
	"staff_role":      reportOthers(StaffRoles...),

	"assistance_kind": keepOthers("advice", "fitting", "contact_captured"),
	"feedback_kind":   keepOthers("praise", "complaint", "wish", "question"),
	"service_outcome": keepOthers("solved", "refunded", "given_up"),

	"alert_outcome":    refuseOthers("bought", "declined", "not_met", "ignored"),
	"intervention":     refuseOthers(InterventionMove, InterventionHold, InterventionRelease, InterventionSource),
	"proposal_kind":    refuseOthers(ProposalKinds...),
	"proposal_outcome": refuseOthers(ProposalAccepted, ProposalDeclined),
	"reader_role":      refuseOthers(RoleShelf, RoleFitting, RoleTill, RoleExit, RoleDock),

	// These are of policies.
	"action_about":     refuseOthers(AboutTrigger, AboutInterests, AboutExchange, AboutNew),
	"action_once":      refuseOthers(OncePerVisit, OncePerItem, OncePerCase, OncePerOrder, OncePerTrigger, OncePerCustomer),
	"action_purpose":   refuseOthers(PurposeMarketing, PurposeService),
	"action_to":        refuseOthers(ToGuide, ToAgent, ToCustomer),
	"coupons_offline":  refuseOthers(OfflineDecline, OfflineAccept),
	"depletion_alerts": refuseOthers("online", "all", "none"),
	"media_by":         refuseOthers("medium", "campaign"),
	"media_model":      refuseOthers(MediaLast, MediaLinear, MediaPosition, MediaWeights),
	"returns_to":       refuseOthers("on_hand", "inspection"),
	"rule_effect":      refuseOthers(EffectForbid, EffectCost),
	"segment_purpose":  refuseOthers(ConsentPurposes...),
	"shelves_book":     refuseOthers(ListBookModes()...),
	"shelves_tagged":   refuseOthers(TaggedSeen, TaggedCategory, TaggedGTIN),
	"source_again":     refuseOthers(SourceNever, SourceForPromise, SourceAlways),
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

// RespellWord returns the one of some words that a value means at a feature level, or else the value.
func RespellWord(level uint8, words []string, value string) string {
	if level >= feature.Spellings {
		value, _ = vocabulary.Find(words, value)
	}
	return value
}

// ReadKind returns the location's kind in its usual spelling.
func (l *Location) ReadKind(r operators.Reader) string {
	switch l.Kind {
	case "", "store", "warehouse", "web": // these cost neither the level nor a search
		return l.Kind
	}
	return RespellWord(operators.LevelOf(r), LocationKinds, l.Kind)
}

// IsRemote reports whether the location is of a kind that customers are never in.
func (l *Location) IsRemote(r operators.Reader) bool {
	kind := l.ReadKind(r)
	return kind == "web" || kind == "warehouse"
}
