package mapping

import (
	"cmp"
	"encoding/hex"
	"fmt"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"anabranch.dev/connectors/wire"
	"anabranch.dev/operators"
)

const replicaIdentityHint = "in PostgreSQL, give the table REPLICA IDENTITY FULL"

func (tx *txn) isDeletion() bool { return tx.change.Op == "d" || tx.change.Op == opTombstone }

// applyRules leaves events or a fault.
func (tx *txn) applyRules() {
	var last *rule
	matches := 0
	for _, r := range tx.decoder.rules {
		if tx.change.Op == "t" && !hasRoot(r.tested, "$op") || !r.when.holds(tx) {
			continue
		}
		if last = r; r.continues || matches > 0 {
			matches++
		}
		switch {
		case r.ignores, tx.fault != nil:
		case r.each == nil:
			tx.addEvent(r, matches)
		case !tx.addItemEvents(r, matches) && (!tx.isDeletion() || r.canDelete()):
			tx.failValue(r.at+".each", "the record has no such list")
		}
		if !r.continues {
			break
		}
	}
	switch {
	case tx.isOverLimit():
		tx.setFault(wire.CodeTooLarge, "the mapping produces more than 10,000 events or 4 MiB from this record, "+
			"or needs too many lookups in the record")
	case len(tx.events) > 0, len(tx.file.Events) > 0:
	case tx.isDeletion() && (last == nil || last.ignores && last.when == nil) && slices.ContainsFunc(tx.decoder.rules, tx.lacksTestedColumns):
		tx.setFault(wire.CodeMappingUnmatched,
			"the deletion is missing the columns that a rule tests; "+replicaIdentityHint+tx.describeTested())
	case last != nil && last.ignores && tx.decoder.isFile:
		tx.setFault(operators.CodeIgnored, last.at+" ignores it"+last.listTestedColumns())
	case last != nil && last.ignores:
		tx.setFault(operators.CodeIgnored, last.at+" ignores it")
	case tx.isDeletion() && (last != nil || !slices.ContainsFunc(tx.decoder.rules, (*rule).canDelete)):
		tx.setFault(operators.CodeIgnored, "deleting a row does not undo its event")
	case last != nil:
		tx.setFault(operators.CodeIgnored, last.at+" matches no item of the list")
	case tx.change.Op == "t":
		tx.setFault(wire.CodeDeletion,
			"the table was truncated, which cannot be applied because the event does not list the deleted rows")
	default:
		tx.setFault(wire.CodeMappingUnmatched, "no rule matches the record"+tx.describeTested())
	}
}

func (r *rule) canDelete() bool {
	if r.target == nil {
		return false
	}
	keys, _ := r.target.describeDeletion()
	return keys != nil
}

// lacksTestedColumns reports whether a rule might have deleted the row, had the database sent more than its key.
func (tx *txn) lacksTestedColumns(r *rule) bool {
	return r.canDelete() && hasRoot(r.tested, "$") &&
		!slices.ContainsFunc(r.tested, func(p *path) bool { return p.rootName == "$" && p.findValue(tx).Kind != wire.Absent })
}

// A tested value is shown only if both its path and its text look like a kind of record, not like a person's data.
var (
	kindPath = regexp.MustCompile(`(?i)(status|state|type|kind|event|event.?name|action|topic|\$op)\W*$`)
	kindText = regexp.MustCompile(`^([A-Za-z_./:-]{1,48}\d?|\d{1,3})$`)
)

func (tx *txn) describeTested() string {
	var parts []string
	for _, r := range tx.decoder.rules {
		for _, p := range r.tested {
			shown := wire.Hidden
			if v := p.findValue(tx); v.Kind == wire.Absent {
				shown = "absent"
			} else if kindPath.MatchString(p.text) && kindText.Match(v.Bytes()) {
				shown = strconv.Quote(string(v.Bytes()))
			}
			if part := "; " + p.text + " is " + shown; !slices.Contains(parts, part) {
				parts = append(parts, part)
			}
		}
	}
	return strings.Join(parts, "")
}

// addEvent writes one event and decodes it. match numbers the rules that take a record, and is 0 if only one can.
func (tx *txn) addEvent(r *rule, match int) {
	if tx.fault != nil {
		return
	}
	if tx.decoder.isFile {
		tx.writeFileEvent(r)
		return
	}
	var copied wire.Value
	if r.copied != nil {
		copied = tx.parseEmbedded(r.copied(tx))
	}
	name, t := tx.findType(r, copied)
	var keys []string
	var deleted string
	if tx.change.Op != "" || r.copied != nil {
		keys, deleted = t.describeDeletion()
	}
	if tx.isDeletion() && keys == nil && t != textTarget && !hasRoot(r.tested, "$op") {
		return
	}
	if tx.isImplied && keys == nil || tx.isImpliedByKey() && slices.ContainsFunc(keys, func(key string) bool { return tx.lacksColumn(r.origins[key]) }) {
		return
	}
	if t.isOrderRow() && tx.decoder.format == formatDebezium && tx.change.Transaction == "" && tx.change.Op != "r" && tx.change.Op != opTombstone && !tx.isImplied {
		tx.setFault(wire.CodeMappingFailed,
			"the change has no transaction id; give the connector provide.transaction.metadata=true, "+outboxHint)
		return
	}
	tx.out = append(tx.out, '{')
	tx.writeMember(`"type":`, name)
	tx.writeMember(`"id":`, tx.makeID(r, copied, match, keys != nil))
	tx.writeMember(`"source":`, tx.findSource(r, copied))
	tx.writeMember(`"time":`, tx.findTime(r, copied, deleted == deletedFact))
	envelopeEnd, fields, deletes := len(tx.out), r.fields, tx.isDeletion() && keys != nil
	if deletes { // databases leave zeros or nothing in the other columns
		tx.out = append(tx.out, deleted...)
		fields = slices.DeleteFunc(slices.Clone(fields), func(f field) bool { return !slices.Contains(keys, f.name) })
	}
	tx.writeFields(fields)
	tx.copyMembers(copied, t, func(name string) bool {
		_, mapped := r.origins[name]
		return !mapped && (!deletes || slices.Contains(keys, name))
	})
	first := len(tx.events)
	tx.decodeEvent(r, envelopeEnd)
	if keys != nil && tx.decoder.format == formatDebezium && len(tx.events) > first {
		tx.markState(&tx.events[first], r, keys)
	}
	if r.lineRows != nil && len(tx.events) > first {
		tx.markLines(&tx.events[first], r.lineRows)
	}
}

// decodeEvent has wire read the event that was just written. A fault of the mapping costs only this event.
func (tx *txn) decodeEvent(r *rule, envelopeEnd int) {
	written, first := len(tx.out), len(tx.events)
	if tx.fault != nil {
		// The envelope goes into the dead letter as far as wire may show it, so it has to refuse the event.
		tx.out = append(tx.out[:envelopeEnd], `"dry_run":true,`...)
	}
	tx.out = append(tx.out[:max(1, len(tx.out)-1)], '}')
	m := &tx.mapped
	m.Value, m.Key, m.Offset, m.Time, m.OnUnknown = tx.out, tx.raw.Key, tx.raw.Offset, tx.raw.Time, tx.raw.OnUnknown
	tx.decoder.events.Decode(tx.alias, m, tx.collect)
	clear(tx.out[:written])
	tx.out, tx.written = tx.out[:0], tx.written+written
	if len(tx.events) == first || tx.events[first].Reject == nil {
		return
	}
	why := tx.events[first].Reject
	if tx.fault != nil {
		why.Code, why.Fields, tx.fault = tx.fault.Code, tx.fault.Fields, nil
	} else {
		tx.addOriginHint(r, why)
	}
	for _, f := range why.Fields {
		tx.written += len(f.Value)
	}
}

var listIndex = regexp.MustCompile(`\[\d+\]`)

// addOriginHint says where the field at fault came from, since the record's producer does not know our name for it.
func (tx *txn) addOriginHint(r *rule, why *operators.Reject) {
	var hints []string
	field, _ := wire.ExplainReject(why)
	if paths := r.origins[listIndex.ReplaceAllString(field, "")]; len(paths) > 0 {
		hints = append(hints, "the mapping reads "+paths[0].text)
	}
	switch {
	case why.Code == wire.CodeTimeInvalid:
		hints = append(hints, "a mapping can specify a time's zone, unit or layout")
	case tx.isDeletion() && why.Code == wire.CodeMissingField:
		hints = append(hints, "the deletion may contain only the row's key", replicaIdentityHint)
	case tx.decoder.format == "" && why.Code == wire.CodeMissingField && tx.root.UnwrapSchema().Member("op").Kind == wire.Text:
		hints = append(hints, "if the record is Debezium's, set format: debezium")
	case tx.decoder.format == formatDebezium && why.Code == wire.CodeMoneyInvalid:
		hints = append(hints, "a decimal without a schema needs base64_scale")
	}
	if i := slices.IndexFunc(why.Fields, func(f operators.Field) bool { return f.Name == wire.FieldHint }); i >= 0 {
		hints = slices.Insert(hints, 0, why.Fields[i].Value)
		why.Fields = slices.Delete(why.Fields, i, i+1)
	}
	if len(hints) > 0 {
		why.Fields = append(why.Fields, operators.Field{Name: wire.FieldHint, Value: shortenText(strings.Join(hints, "; "))})
	}
}

func (tx *txn) writeMember(prefix string, v wire.Value) {
	start := len(tx.out)
	tx.out = append(tx.out, prefix...)
	tx.writeValue(v, textTarget)
	tx.endMember(start)
}

// findEnvelopeField returns a header of CloudEvents, or else the member of an object that has our names.
func (tx *txn) findEnvelopeField(copied wire.Value, name, header string) wire.Value {
	if v := tx.findHeader(header); v.Kind != wire.Absent {
		return v
	}
	return copied.Member(name)
}

func (tx *txn) findType(r *rule, copied wire.Value) (name wire.Value, t *target) {
	if r.typeName != nil {
		name = r.typeName(tx)
	} else {
		name = tx.findEnvelopeField(copied, "type", "ce_type")
	}
	if r.target != nil {
		return name, r.target
	}
	return name, cmp.Or(tx.decoder.types[string(name.Bytes())], textTarget) // which has no members; wire refuses the type
}

func (tx *txn) findSource(r *rule, copied wire.Value) (source wire.Value) {
	if r.source != nil {
		source = r.source(tx)
	} else {
		source = tx.findEnvelopeField(copied, "source", "ce_source")
	}
	if source.Kind == wire.Absent && (r.source == nil || tx.isDeletion()) {
		source = tx.decoder.source
	}
	return source
}

// findTime prefers the time of the change for a deletion, whose row has that of its last update, or zeros.
// For reference data Kafka's time comes last, because it may be later than that of a row that was inserted again.
func (tx *txn) findTime(r *rule, copied wire.Value, isFact bool) (time wire.Value) {
	fault := tx.fault
	if r.time != nil {
		time = r.time(tx)
	} else {
		time = tx.findEnvelopeField(copied, "time", "ce_time")
	}
	useDefault := time.Kind == wire.Absent && (r.time == nil || tx.decoder.format == formatDebezium)
	if tx.isDeletion() {
		own, ok := wire.ParseTime(string(time.Bytes()))
		tx.fault, useDefault = fault, !ok || own <= tx.change.Time || !isFact
	}
	if useDefault {
		return tx.makeTime(cmp.Or(tx.change.Time, tx.raw.Time))
	}
	return time
}

// makeID returns an id that differs for each event of a record and for each change of a row.
func (tx *txn) makeID(r *rule, copied wire.Value, match int, isState bool) (id wire.Value) {
	namesItem := false
	switch {
	case tx.isDeletion(), tx.decoder.format == formatDebezium && isState:
		id = tx.makeRecordID()
	case r.id != nil:
		id, namesItem = r.id(tx), r.idReadsItem
	case tx.id.Kind != wire.Absent && tx.decoder.format == formatOutbox, tx.decoder.format == formatDebezium:
		id = tx.makeRecordID()
	default:
		if isState && copied.Member("source").Kind == wire.Absent && copied.Member("type").Kind == wire.Absent {
			copied = wire.Value{} // it is a row, which keeps its id when it changes
		}
		if id = tx.findEnvelopeField(copied, "id", "ce_id"); id.Kind == wire.Absent {
			id = tx.makeRecordID()
		}
	}
	if id.Kind != wire.Text && id.Kind != wire.Number {
		return id
	}
	if namesItem && tx.joined != nil && len(tx.joined.items) > 1 {
		id = tx.joinIDs(r, id)
	}
	if match > 0 {
		id = wire.NewValue(wire.Text, fmt.Appendf(nil, "%s#%d", id.Bytes(), match))
	}
	if r.each != nil && !namesItem {
		id = wire.NewValue(wire.Text, fmt.Appendf(nil, "%s/%d", id.Bytes(), tx.position))
	}
	return id
}

// makeRecordID names a change by its place in the database's log, and any other record by its place in the topic.
// The timestamp tells it from the record at that offset before the topic was created again.
func (tx *txn) makeRecordID() wire.Value {
	if tx.id.Kind != wire.Absent {
		return tx.id
	}
	from := len(tx.texts)
	if tx.change.Position != "" { // a hash of the row, with which anybody could test guesses at personal data unless it is keyed
		tx.texts = hex.AppendEncode(tx.texts, tx.decoder.events.HashRecord([]byte(tx.change.Position))[:12])
	} else {
		tx.texts = append(strconv.AppendInt(tx.texts, int64(tx.raw.Partition), 10), '-')
		tx.texts = append(strconv.AppendInt(tx.texts, tx.raw.Offset, 10), '-')
		tx.texts = strconv.AppendInt(tx.texts, int64(tx.raw.Time)/1000, 10)
	}
	tx.id = wire.NewValue(wire.Text, tx.texts[from:])
	return tx.id
}
