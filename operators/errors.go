package operators

import (
	"errors"
	"fmt"
	"regexp"
	"slices"

	"anabranch.dev/internal/lib/feature"
	"anabranch.dev/state"
)

// Rejection is an error with a stable code: the reason a message is
// dead-lettered with. Codes are part of the contract with users: lower case,
// words joined by underscores. The text is for the log file only.
type Rejection struct {
	Code string
	Text string
	// Detail is stored in the dead letter, and shown to the sender. Like
	// a row, it must be the same on all replicas. It must not identify a person.
	// Code that stores or sends it must use [Rejection.DetailAt].
	Detail string

	releasedDetail string // set if the format is in rewordings
}

// DetailAt returns the detail in the wording of a feature level.
func (r *Rejection) DetailAt(level uint8) string {
	if level < feature.PlainTexts && r.releasedDetail != "" {
		return r.releasedDetail
	}
	return r.Detail
}

// Error implements error.
func (r *Rejection) Error() string { return r.Code + ": " + r.Text }

// Rejectf returns a [Rejection]. Its detail is the text with only those arguments that are
// numbers, times, [Public] or look like codes; the others read "(hidden)".
func Rejectf(code, format string, args ...any) error {
	shown := make([]any, len(args))
	for i, arg := range args {
		if shown[i] = arg; !mayShow(arg) {
			shown[i] = hiddenArgument{}
		}
	}
	r := &Rejection{Code: code, Text: fmt.Sprintf(format, args...), Detail: fmt.Sprintf(format, shown...)}
	if released, ok := findReleasedFormat(format); ok {
		r.releasedDetail = fmt.Sprintf(released, shown...)
	}
	return r
}

// Public marks an argument of [Rejectf] that is never about a person, such as a reader's name.
type Public string

var (
	codePattern      = regexp.MustCompile(`^[\w.:/#-]{0,64}$`)
	pseudonymPattern = regexp.MustCompile(`[0-9a-f]{32}`)
)

func mayShow(arg any) bool {
	switch arg := arg.(type) {
	case Public, int, int64, uint8, uint64, state.Decimal, state.WideDecimal, state.Time:
		return true
	case string:
		return codePattern.MatchString(arg) && !pseudonymPattern.MatchString(arg)
	case []string:
		return !slices.ContainsFunc(arg, func(s string) bool { return !mayShow(s) })
	}
	return false
}

type hiddenArgument struct{}

// Format prints the same for every verb.
func (hiddenArgument) Format(f fmt.State, _ rune) { fmt.Fprint(f, "(hidden)") }

// FieldDetail names the field of a dead letter that says in words what it is about.
const FieldDetail = "detail"

// CodeIgnored is the code of a [Reject] for a sound event that is of no use here, such as a
// page view. It is only counted. Its type labels a metric, so a decoder
// must take that from a closed list.
//
// Dead letter: Anabranch does not use this type of analytics event. Such events become dead letters only until the
// cluster is upgraded. See docs/reference/topics/formats.md#analytics-tools and
// docs/operate/upgrading.md#until-a-level-is-active.
// Remedy: Run `cluster upgrade`.
const CodeIgnored = "ignored"

// ErrDuplicate is returned by a handler that recognises a business key (an
// order, receipt or document number) it has already applied. The call is undone
// and the event counted as a duplicate, not as a dead letter.
var ErrDuplicate = errors.New("duplicate")

// ErrDuplicateNoted is [ErrDuplicate], except that the call for an outside event is kept: the
// handler has noted something of the repeat, such as its time.
var ErrDuplicateNoted = fmt.Errorf("%w, noted", ErrDuplicate)

// Codes the core itself gives.
const (
	// Bug: A handler returned an error without a code.
	CodeOperatorError = "operator_error"
	// Bug: A handler panicked.
	CodeOperatorPanic = "operator_panic"
	// Bug: One handler call produced more than 8,192 effects, such as messages and timers. Orders, receipts and stock
	// have higher limits. Voiding a huge shipment can exceed the limit without a bug. See docs/reference/limits.md.
	CodeTooManyEmits = "too_many_emits"
	CodeTooDeep      = "too_deep" // a chain of more than 32 causes
	// Bug: A stored row would exceed 64 KiB, or its key 4 KiB. Some order and reservation rows may reach 1 MiB.
	CodeRowTooLarge = "row_too_large"
	// Bug: An output record would exceed 1 MiB.
	CodeRecordTooLarge = "record_too_large"
	// Dead letter: The event was skipped with `cluster skip`.
	// Remedy: Redrive after an upgrade to a release that can apply it.
	CodeSkipped = "skipped"
	// Bug: A table would have more rows than its declared limit.
	CodeTooManyRows = "too_many_rows"
	CodeUnknownType = "unknown_type" // no stage of the topology takes this event type
	// Dead letter: The event arrived too late. A stock count may be at most 2 days late, because older movements are
	// deleted. A beacon ping cannot change a finalised visit. No event can change a closed window or join. Under the
	// replay clock, an event may be at most 31 days behind log time (the cluster's clock). See
	// docs/extend/windows-and-joins.md#time-and-late-events.
	// Remedy: Repeat a late stock count. A late ping cannot be recovered.
	CodeLate = "late"
	// Dead letter: `time` is more than 5 minutes after the leader's clock.
	// Remedy: Fix the sender's clock. Redrive once that time is reached.
	CodeClockAhead = "clock_ahead"
	// Dead letter: `time` is more than 30 days before log time (the cluster's clock). Master data and EPCIS events are
	// exempt.
	// Remedy: If the event is still valid, resend it with a current time. Load historical data under the replay clock.
	CodeClockBehind = "clock_behind"
	// Dead letter: The event's routing key, such as its order number, is empty, exceeds 4 KiB or contains a NUL.
	// Remedy: Fix the key in the source system.
	CodeKeyInvalid = "key_invalid"
)

// CodeLevelNeeded rejects an event that sets a field of a feature level not yet in force.
//
// Dead letter: The event type, or the dead letter's `field`, requires a feature level that is not active. See
// docs/operate/upgrading.md#feature-levels.
// Remedy: Run `cluster upgrade`. Then redrive Kafka events, and resend API events.
const CodeLevelNeeded = "feature_level_needed"

// CodeOf returns the stable code of a handler's error.
func CodeOf(err error) string {
	if r, ok := errors.AsType[*Rejection](err); ok {
		return r.Code
	}
	return CodeOperatorError
}
