package event

import (
	"regexp"
	"slices"
	"strings"

	"anabranch.dev/internal/lib/feature"
	"anabranch.dev/state"
)

// Types of the inputs that connectors make of EPCIS. Senders can't write them directly.
const (
	TypeEPCIS      = "epcis.event"
	TypeCaptureJob = "epcis.job"
)

// EPCISEvent ("epcis.event") is what an EPCIS event means for tags and stock, and its text.
type EPCISEvent struct {
	Hash     string     `v:"hash"`     // the CBV's, which a declaration shares with its event
	EventID  string     `v:"event_id"` // the sender's, or the hash
	Sender   string     `v:"sender"`   // of the document
	Declared state.Time `v:"declared"` // when it was declared to be in error
	GLN      string     `v:"gln"`      // where it happened, as a [PlaceKey]; a second one to try may follow a space
	Step     string     `v:"step"`     // what happens to Objects; empty: they are seen
	Objects  []Object   `v:"objects"`
	Consumed []Object   `v:"consumed"` // by a transformation
	Parent   string     `v:"parent"`   // key of an aggregation's container
	Action   string     `v:"action"`
	Children []Object   `v:"children"`
	Body     []byte     `v:"body"` // JSON-LD, without what may be personal

	Place string `v:"place" since:"feature.LocationURIs"` // a [PlaceKey] to try before GLN
	Doubt string `v:"doubt" since:"feature.EPCISDoubts"`  // what was not understood, and may be meant to move stock
}

// TrimToLevel keeps a cluster that is not upgraded yet taking the events that it took before.
func (e *EPCISEvent) TrimToLevel(level uint64) state.Visitable {
	trimmed := *e
	if level < feature.LocationURIs {
		trimmed.Place = ""
	}
	if level < feature.EPCISDoubts {
		trimmed.Doubt = ""
	}
	return &trimmed
}

// IsFrom reports whether an event with this source, or its sender, is among sources.
func (e *EPCISEvent) IsFrom(source string, sources []string) bool {
	return slices.Contains(sources, source) || slices.Contains(sources, e.Sender)
}

// Object is one identified thing, or a quantity of a class of things.
type Object struct {
	Key      string        `v:"key"` // the same for every notation
	GTIN     string        `v:"gtin"`
	Class    bool          `v:"class"`
	Quantity state.Decimal `v:"quantity"` // 0: not stated
	Unit     string        `v:"unit"`     // UN/CEFACT code; empty: pieces
}

// LacksSerial reports whether the key is a GTIN, with or without a lot, and so names no single item.
func (o *Object) LacksSerial() bool {
	rest, ok := strings.CutPrefix(o.Key, "(01)"+o.GTIN)
	return ok && o.GTIN != "" && (rest == "" || strings.HasPrefix(rest, "(10)"))
}

// Actions of EPCIS events.
const (
	EPCISAdd     = "ADD"
	EPCISObserve = "OBSERVE"
	EPCISDelete  = "DELETE"
)

// Steps that objects take. Those with a [StepSign] are also kinds of [GoodsMoved].
const (
	StepReceived  = "received"
	StepShipped   = "shipped"
	StepSold      = "sold"
	StepDestroyed = "destroyed"
	StepConsumed  = "consumed"
	StepProduced  = "produced"
	StepUnshipped = "unshipped" // a shipment is void: the goods never left
	StepSeenSold  = "seen_sold" // gone, and sold at some time, which says nothing of stock
	StepGone      = "gone"      // no longer to be seen, which says nothing of stock
)

// StepSign is 1 for a step that adds to stock, -1 for one that takes from it, and otherwise 0.
func StepSign(step string) int64 {
	switch step {
	case StepReceived, StepProduced, StepUnshipped:
		return 1
	case StepShipped, StepSold, StepDestroyed, StepConsumed:
		return -1
	}
	return 0
}

// CaptureJob ("epcis.job") is the outcome of a document sent to the API.
type CaptureJob struct {
	ID   string `v:"id"`
	Body []byte `v:"body"` // JSON
}

// Sublocation is a part of a location that has a GLN, a GLN extension or another id of its own.
type Sublocation struct {
	GLN  string `v:"gln" privacy:"kept"`  // the GLN of a part of the location
	Zone string `v:"zone" privacy:"kept"` // the zone that the GLN maps to
}

var (
	glnPattern  = regexp.MustCompile(`^(?:https?://.+/414/)?(\d{13})(?:/254/([^/]{1,60}))?$`)
	uriPattern  = regexp.MustCompile(`^[A-Za-z][\w+.-]*:\PC+$`)
	sglnPattern = regexp.MustCompile(`^urn:epc:id:sgln:(\d{6,12})\.(\d{0,6})\.([^/]{1,60})$`)
)

// GLNKey spells a GLN, SGLN or Digital Link as 13 digits, then any extension after a slash.
// It returns "" for anything else.
func GLNKey(text string) string {
	var gln, extension string
	if m := glnPattern.FindStringSubmatch(text); m != nil && AppendCheckDigit(m[1][:12]) == m[1] {
		gln, extension = m[1], m[2]
	} else if m := sglnPattern.FindStringSubmatch(text); m != nil && len(m[1]+m[2]) == 12 {
		gln, extension = AppendCheckDigit(m[1]+m[2]), m[3]
	}
	if extension == "" || extension == "0" {
		return gln
	}
	return gln + "/" + extension
}

// PlaceKey is the [GLNKey] of a GLN, and any other URI with its spaces escaped. It returns "" for
// anything else.
func PlaceKey(text string) string {
	if key := GLNKey(text); key != "" || !IsURI(text) {
		return key
	}
	return strings.ReplaceAll(text, " ", "%20")
}

// IsURI reports whether text can be an identifier in an EPCIS event.
func IsURI(text string) bool { return len(text) <= state.MaxKeyBytes && uriPattern.MatchString(text) }

// AppendCheckDigit appends GS1's modulo-10 check digit.
func AppendCheckDigit(digits string) string { return digits + string(rune('0'+CheckDigit(digits))) }

// CheckDigit returns GS1's modulo-10 check digit as a number from 0 to 9 (General Specifications §7.9).
func CheckDigit[T string | []byte](digits T) byte {
	sum := 0
	for i, weight := len(digits)-1, 3; i >= 0; i, weight = i-1, 4-weight { // 3, 1, 3, 1 … from the last digit
		sum += int(digits[i]-'0') * weight
	}
	return byte((10 - sum%10) % 10)
}
