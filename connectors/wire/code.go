package wire

import (
	"cmp"
	"strconv"
	"strings"

	"anabranch.dev/connectors/wire/document"
	"anabranch.dev/connectors/wire/internal/notation"
	"anabranch.dev/operators"
	"anabranch.dev/operators/event"
)

// Reasons for which a record is refused, as they appear in dead letters and in
// answers of the API. They are a contract: a code keeps its meaning for ever.
// Where one field is at fault, the reject's first field, [FieldAtFault], names
// it, such as "lines[2].quantity".
const (
	// CodeTooLarge: the value is longer than [MaxRecordBytes].
	//
	// Advice: A Kafka batch above 128 MiB when decompressed also becomes one dead letter with this code.
	CodeTooLarge = document.CodeTooLarge
	// CodeNoValue: the record has no value and is not a deletion of reference
	// data: its key is not type/id of a type that can be deleted.
	CodeNoValue = "no_value"
	// CodeEmptyValue: the value is empty or white space, but not null.
	//
	// Advice: To delete, send a null value.
	CodeEmptyValue = "empty_value"
	// CodeEncoding: the value is packed or encoded in a way that is not read, or damaged.
	//
	// Advice: The field `hint` names the encoding.
	CodeEncoding = "encoding_unsupported"
	// CodeBatchSize: a batch is empty or has more than [MaxBatchEvents] members.
	CodeBatchSize = "batch_size_invalid"
	// CodeContentType: the content-type header names something other than JSON,
	// MessagePack and CSV.
	CodeContentType = "content_type_unsupported"
	// CodeInvalidUTF8: the value is not UTF-8, or escapes half a character.
	CodeInvalidUTF8 = document.CodeInvalidUTF8
	// CodeMalformedJSON: the value is not exactly one JSON value. NaN and
	// Infinity are not JSON.
	//
	// Advice: The field `at` gives the byte offset.
	CodeMalformedJSON = document.CodeMalformedJSON
	// CodeMalformedMessagePack: the value is not exactly one MessagePack value,
	// or one that JSON can't say: a member whose name is no string, NaN or
	// Infinity.
	//
	// Advice: The field `at` gives the byte offset.
	CodeMalformedMessagePack = document.CodeMalformedMessagePack
	// CodeMalformedRow: the value is text/csv, or looks so, and is not exactly one
	// row of REES46's nine columns with a time in UTC.
	CodeMalformedRow = "malformed_row"
	// CodeEPCISInvalid: an EPCIS document or event breaks the standard, as the hint says.
	CodeEPCISInvalid = "epcis_invalid"
	// CodeTooDeep: values are nested deeper than [MaxDepth].
	//
	// Advice: If a stage reports this code, a chain of internal messages exceeded 32 steps. Report that as a bug.
	CodeTooDeep = document.CodeTooDeep
	// CodeTooManyValues: more than [MaxValues] values in one record.
	CodeTooManyValues = document.CodeTooManyValues
	// CodeNotAnObject: the value is well-formed, but not an object.
	CodeNotAnObject = "not_an_object"
	// CodeIDMissing: no id, neither in the value nor in the headers.
	CodeIDMissing = "id_missing"
	// CodeUnknownType: nobody knows this event type.
	//
	// Advice: Check the spelling. If a later release supports the type, upgrade and then redrive.
	CodeUnknownType = operators.CodeUnknownType
	// CodeMissingField: a required field is absent, null or empty.
	CodeMissingField = "missing_field"
	// CodeDuplicateField: a field that is read occurs twice in one object.
	CodeDuplicateField = "duplicate_field"
	// CodeWrongType: a value has another type than the field.
	CodeWrongType = "wrong_type"
	// CodeStringTooLong: a string is longer than [MaxStringBytes].
	CodeStringTooLong = "string_too_long"
	// CodeStringInvalid: a string holds control characters, or a name is longer than
	// [Field.MaxBytes] says.
	CodeStringInvalid = "string_invalid"
	// CodeIntegerInvalid: not a whole number, negative, or too large.
	CodeIntegerInvalid = "integer_invalid"
	// CodeTimeInvalid: not an RFC 3339 time between 1970 and 9999.
	CodeTimeInvalid = "time_invalid"
	// CodeMoneyInvalid: not a decimal number, negative,
	// or too large.
	CodeMoneyInvalid = "money_invalid"
	// CodePriceNotPositive: a line is priced below 0, in an event that takes no discounts.
	//
	// Advice: Only event types that accept discounts allow negative prices. See docs/reference/topics/sales.md#lines.
	CodePriceNotPositive = "price_not_positive"
	// CodeAmountAbsurd: Σ quantity × unit_price of a document is above
	// [MaxAmount], or its order would grow to more than twice that.
	CodeAmountAbsurd = "amount_absurd"
	// CodeCurrencyInvalid: not an ISO 4217 code.
	CodeCurrencyInvalid = "currency_invalid"
	// CodeQuantityInvalid: not a whole number, or zero or negative where that
	// has no meaning.
	//
	// Advice: Examples are a negative quantity of goods received, and a return with both positive and negative lines.
	CodeQuantityInvalid = "quantity_invalid"
	// CodeQuantityAbsurd: a quantity beyond ±[MaxQuantity].
	CodeQuantityAbsurd = "quantity_absurd"
	// CodeChannelUnknown: not one of the five channel classes.
	CodeChannelUnknown = "channel_unknown"
	// CodeGTINInvalid: not 8, 12, 13 or 14 digits with a right check digit.
	CodeGTINInvalid = "gtin_invalid"
	// CodePositionInvalid: lat beyond ±90 or lon beyond ±180, or not a number.
	CodePositionInvalid = "position_invalid"
	// CodeSignalInvalid: a strength in dBm that is not a decimal number or
	// beyond ±[MaxSignal], or positive where a device has heard a beacon.
	//
	// Advice: In a `beacon.ping`, a strength above 0 is invalid too, except for 127.
	CodeSignalInvalid = "signal_invalid"
	// CodeLinesMissing: an order, sale or return without lines.
	CodeLinesMissing = "lines_missing"
	// CodeTooManyLines: more than [MaxLines] lines.
	CodeTooManyLines = "too_many_lines"
	// CodeTooManyItems: more than [MaxIdentifiers] identifiers in one list, more
	// than [MaxItems] items in any other but lines, or more fields than that in
	// an event.
	CodeTooManyItems = "too_many_items"
	// CodeLineInvalid: a line number below 1.
	CodeLineInvalid = "line_invalid"
	// CodeLineDuplicate: two lines with one number.
	CodeLineDuplicate = "line_duplicate"
	// CodeIdentifierInvalid: an identifier whose type is not a short word.
	//
	// Advice: A type has 1 to 32 letters, digits, hyphens and underscores, and begins with a letter.
	CodeIdentifierInvalid = "identifier_invalid"
	// CodeIdentifierMangled: an id, a name or an identifier such as 1E+05.
	CodeIdentifierMangled = "identifier_mangled"
	// CodeTagInvalid: an epc in no known notation.
	CodeTagInvalid = "tag_invalid"
	// CodeIdentifiersMissing: fewer identifiers than the type needs, without
	// those that identify nobody.
	//
	// Advice: Placeholders are values that identify nobody, such as `guest`.
	CodeIdentifiersMissing = "identifiers_missing"
	// CodeDryRun: a field or header asks for a dry run. See [IsDryRun].
	CodeDryRun = "dry_run_unsupported"
	// CodeDeletion: something other than reference data is marked as deleted.
	CodeDeletion = "deletion_unsupported"
)

// Limits of one record.
const (
	MaxRecordBytes = document.MaxRecordBytes
	// Limit (events): Events in a batch, such as one Kafka record or EPCIS document.
	// Beyond (refusal): The batch is rejected with `batch_size_invalid`.
	MaxBatchEvents = 10_000
	MaxDepth       = document.MaxDepth
	MaxValues      = document.MaxValues
	// Limit (events): A string.
	// Beyond (refusal): The event is rejected with `string_too_long`.
	MaxStringBytes = 1 << 10
	// Limit (orders): Lines of an order, sale or return. Bundle components count as lines.
	// Beyond (refusal): The event is rejected with `too_many_lines`.
	MaxLines = 8_000
	// Limit (events): Fields of an event, and items of a list other than its lines.
	// Beyond (refusal): The event is rejected with `too_many_items`.
	MaxItems = 1_000
	// Limit (events): Identifiers in one list of an event.
	// Beyond (refusal): The event is rejected with `too_many_items`.
	MaxIdentifiers = 64
	// Limit (events): A quantity, positive or negative.
	// Beyond (refusal): The event is rejected with `quantity_absurd`.
	MaxQuantity = 1_000_000
	// Limit (orders): The amount of an order, sale or return, in its currency.
	// Beyond (refusal): The event is rejected with `amount_absurd`.
	MaxAmount = 10_000_000_000
	// Limit (events): An integer other than a quantity.
	// Beyond (refusal): The event is rejected with `integer_invalid`.
	MaxInteger = 1_000_000_000
	MaxSignal  = 200 // dBm
)

// MaxTagBytes is twice the digits of the longest EPC. A stage would refuse a whole batch for a huge one.
//
// Limit (events): An RFID tag's code.
// Beyond (refusal): The read is rejected with `tag_invalid`.
const MaxTagBytes = 256

// TypeEmptyEPCIS is what an EPCIS document without events is counted as.
const TypeEmptyEPCIS = "epcis.empty"

// DescribeCode describes a code for the sender of a record, in the API and in docs/reference/codes.md.
func DescribeCode(code string) string { return codeDescriptions[code] }

// ExplainReject describes a reject: the field at fault, its value if it may be shown, and the reason.
func ExplainReject(r *operators.Reject) (field, text string) {
	said := map[string]string{}
	for _, f := range r.Fields {
		said[f.Name] = f.Value
	}
	if detail := said[operators.FieldDetail]; detail != "" {
		return "", detail
	}
	field = said[FieldAtFault]
	text = cmp.Or(field, "the body")
	if at := said[FaultAt]; at != "" {
		text += ", at byte " + at
	} else if value := said[field]; value != "" && value != Hidden {
		text += " " + strconv.Quote(value)
	}
	text += ": " + cmp.Or(DescribeCode(r.Code), r.Code)
	if hint := said[FieldHint]; hint != "" {
		text += "; " + hint
	}
	return field, text + describeSubject(said)
}

var codeDescriptions = map[string]string{
	CodeTooLarge:             "larger than the size limit (1 MiB by default)",
	CodeNoValue:              "a tombstone whose key is not the type/id of master data",
	CodeContentType:          "the content type is not JSON, MessagePack or CSV",
	CodeEmptyValue:           "the value is empty",
	CodeEncoding:             "unsupported or corrupt compression or encoding",
	CodeBatchSize:            "the batch is empty or has more than 10,000 events",
	CodeInvalidUTF8:          "not UTF-8, or an unpaired surrogate",
	CodeMalformedJSON:        "invalid JSON, or several JSON values",
	CodeMalformedMessagePack: "not exactly one MessagePack value, or contains a non-string key, NaN or infinity",
	CodeMalformedRow:         "not exactly one REES46 CSV row with a UTC time",
	CodeEPCISInvalid:         "not valid EPCIS",
	CodeTooDeep:              "nested more than 32 levels deep",
	CodeTooManyValues:        "more than 262,144 values",
	CodeNotAnObject:          "well-formed, but not an object",
	CodeIDMissing:            "no event id in the value or headers",
	CodeUnknownType:          "unknown or unsupported event type",
	CodeMissingField:         "a required field is absent, null or empty",
	CodeDuplicateField:       "a known field appears twice in one object",
	CodeWrongType:            "wrong data type for the field",
	CodeStringTooLong:        "longer than 1,024 bytes",
	CodeStringInvalid:        "contains control characters, or is a name longer than 512 bytes",
	CodeIntegerInvalid:       "negative, too large or not a whole number",
	CodeTimeInvalid:          "not an RFC 3339 time between 1970 and 9999",
	CodeMoneyInvalid:         "negative, too large or not a decimal number",
	CodePriceNotPositive:     "a price below 0",
	CodeAmountAbsurd: "the document's amount exceeds 10,000,000,000, " +
		"or the order's total would exceed 20,000,000,000",
	CodeCurrencyInvalid:    "not an ISO 4217 code",
	CodeQuantityInvalid:    "not a whole number, or zero or negative where that is not allowed",
	CodeQuantityAbsurd:     "beyond ±1,000,000",
	CodeChannelUnknown:     "not one of " + strings.Join(event.ChannelClasses, ", "),
	CodeGTINInvalid:        "wrong length or check digit",
	CodePositionInvalid:    "lat beyond ±90 or lon beyond ±180, or not a number",
	CodeSignalInvalid:      "a signal strength beyond ±200 dBm, or not a number",
	CodeLinesMissing:       "an order, sale or return without lines",
	CodeTooManyLines:       "more than 8,000 lines",
	CodeTooManyItems:       "more than 64 identifiers, 1,000 items in another list, or 1,000 fields",
	CodeLineInvalid:        "a line number below 1",
	CodeLineDuplicate:      "two lines have the same line number",
	CodeIdentifierInvalid:  "an identifier's type is not a short word",
	CodeIdentifierMangled:  notation.ScientificHint,
	CodeTagInvalid:         "not hexadecimal, base64, an EPC URI, a label such as TAG-17, or a GTIN and serial number as a GS1 Digital Link or element string",
	CodeIdentifiersMissing: "too few customer identifiers for the event type, not counting placeholders",
	CodeDryRun:             "dry runs are not supported here: nothing was applied",
	CodeDeletion:           "marked as deleted, but only master data can be deleted",
	CodeMappingUnmatched:   "no rule of the topic's mapping matches the record",
	CodeMappingFailed:      "the topic's mapping cannot convert a value",
	CodeSchemaUnknown:      "the record's schema is not in the schema registry",
}
