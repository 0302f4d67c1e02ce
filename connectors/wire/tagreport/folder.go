package tagreport

import (
	"bytes"
	"strings"

	"anabranch.dev/connectors/wire"
	"anabranch.dev/connectors/wire/document"
	"anabranch.dev/operators"
	"anabranch.dev/operators/event"
)

// Format returns the format of readers' reports: JSON or MessagePack of any shape, and the form that
// Speedway Connect posts.
func Format() wire.Format {
	return wire.Format{
		Text:      &wire.Translator{Matches: isSpeedwayForm, Translate: translateSpeedwayForm},
		NewFolder: newFolder,
	}
}

// folder implements [wire.Folder]. It walks a report, has each read checked, and adds it to the fold.
type folder struct {
	record wire.Record
	doc    report
	values valueReader
	fold   tagFold
}

func newFolder(r wire.Record) wire.Folder {
	doc := report{r.Document()}
	return &folder{record: r, doc: doc, values: valueReader{record: r, doc: doc}}
}

// BeginRecord implements [wire.Folder].
func (f *folder) BeginRecord() {
	f.values.headerOrigin = readHeaderOrigin(f.record.Headers())
	f.fold.originCount, f.fold.rejectCount = 0, 0
}

// EndRecord implements [wire.Folder].
func (f *folder) EndRecord() { f.values.headerOrigin = sentOrigin{} }

// IsReport implements [wire.Folder].
func (f *folder) IsReport(typeName []byte) bool {
	d, topic := f.doc, f.record.Topic()
	if isEventType(typeName) || d.holdsEvents(0) {
		return false
	}
	if feedsInput(topic, "clicks") { // where a "tagId" is a tag manager's
		return false
	}
	onlyReadersSend := feedsInput(topic, rfidTopic) || len(f.values.headerOrigin[0]) > 0
	if root := &d.Nodes[0]; root.Kind == document.KindArray && root.Size == 0 { // Impinj's keep-alive
		return onlyReadersSend
	}
	return d.holdsReads(0) || onlyReadersSend && d.lacksTags(0)
}

const rfidTopic = "rfid"

// feedsInput reports whether a topic belongs to an input. An added topic is called INPUT:NAME.
func feedsInput(topic, input string) bool {
	rest, ok := strings.CutPrefix(topic, input)
	return ok && (rest == "" || rest[0] == ':')
}

// AddReport implements [wire.Folder].
func (f *folder) AddReport(enveloped bool) {
	f.fold.beginReport()
	// A vendor's "id" may be a counter or a device's, so only our own shape is searched for an envelope.
	isOurShape := f.doc.Nodes[0].Kind == document.KindObject && (enveloped || f.doc.HasMember(0, "reads"))
	envelope, fault := f.record.ReadEnvelope(isOurShape, enveloped)
	if fault.Code != "" {
		f.fold.envelope.Source, f.fold.envelope.ID = "", ""
		f.rejectRead(fault, nil, nil)
		return
	}
	f.fold.mergeEnvelope(envelope)
	f.values.hasEnvelopeTime = envelope.Time != 0 || envelope.Sent != 0
	f.walkReport(0, &reportFields{})
}

// Flush implements [wire.Folder].
func (f *folder) Flush() []operators.Event {
	for bit, name := range optionalNames { // once, not for each of thousands of reads
		if f.fold.dropped>>bit&1 != 0 {
			f.record.TellUnknown(wire.TypeTagsRead, name)
		}
	}
	events := f.fold.flushEvents(f.record.Time(), f.record.IsReplayed())
	for i := range events {
		f.record.StampEvent(&events[i])
	}
	return events
}

// foldRead checks one read and adds it to the fold, or rejects it alone.
func (f *folder) foldRead(fields *reportFields) {
	fold, in := &f.fold, &f.values
	in.fault, in.dropped = wire.Fault{}, 0
	tag := in.readText(fields[meansTag], "epc")
	if len(tag) > 0 && tag[0] == '*' && len(bytes.Trim(tag, "*")) == 0 { // Speedway Connect's heartbeat
		fold.ignoreStatus()
		return
	}
	read := pendingRead{from: len(fold.tags), gone: fields[meansGone] != 0}
	fold.tags = f.doc.appendTag(fold.tags, tag, fields)
	read.to = len(fold.tags)
	switch {
	case fields[meansTag] == 0:
		in.failField(wire.CodeMissingField, "epc")
	case f.doc.Nodes[fields[meansTag]].Kind != document.KindString:
		in.failField(wire.CodeWrongType, "epc")
	case read.to == read.from, read.to-read.from > wire.MaxTagBytes:
		in.failField(wire.CodeTagInvalid, "epc")
	}
	read.antenna = in.readAntenna(fields)
	read.count = in.readCount(fields)
	read.rssi = in.readStrength(fields)
	read.clock = in.readClock(fields)
	read.epoch = int64(read.clock / event.Epoch)
	if in.fault.Code != "" {
		reader := in.readOrigin(fields)[0]
		f.rejectRead(in.fault, reader, tag)
		return
	}
	read.origin = f.findOrigin(fields)
	if read.origin >= 0 {
		fold.reads = append(fold.reads, read)
		fold.latest, fold.clockless = max(fold.latest, read.clock), fold.clockless || read.clock == 0
		fold.dropped |= in.dropped
	}
}

// findOrigin returns the place of a read's origin in the fold, which it adds if it is new. A faulty one
// gives -1, and one reject for all its reads.
func (f *folder) findOrigin(fields *reportFields) int {
	fold, names := &f.fold, f.values.readOrigin(fields)
	if f.values.fault.Code != "" {
		f.rejectRead(f.values.fault, names[0], nil)
		return -1
	}
	// Most reads have the origin of the one before, and comparing allocates nothing.
	if len(fold.places) > 0 && fold.last[0] == string(names[0]) && fold.last[1] == string(names[1]) && fold.last[2] == string(names[2]) {
		return fold.lastPlace
	}
	fold.last = origin{string(names[0]), string(names[1]), string(names[2])}
	place, known := fold.places[fold.last]
	if !known {
		place = f.addOrigin(names)
		fold.places[fold.last] = place
	}
	fold.lastPlace = place
	return place
}

func (f *folder) addOrigin(names sentOrigin) int {
	o := f.values.checkOrigin(names)
	if f.values.fault.Code != "" {
		f.rejectRead(f.values.fault, names[0], nil)
		return -1
	}
	f.fold.origins = append(f.fold.origins, o)
	f.fold.originCount++
	return len(f.fold.origins) - 1
}

// rejectRead adds the reject of one read to the fold.
func (f *folder) rejectRead(fault wire.Fault, reader, tag []byte) {
	if f.fold.hash == nil {
		f.fold.hash = f.record.Hash()
	}
	fields := []operators.Field{{Name: wire.FieldAtFault, Value: fault.Field}}
	if fault.Hint != "" {
		fields = append(fields, operators.Field{Name: wire.FieldHint, Value: fault.Hint})
	}
	if len(reader) > 0 {
		fields = append(fields, operators.Field{Name: "reader", Value: wire.ShownCode(reader)})
	}
	if len(tag) > 0 {
		fields = append(fields, operators.Field{Name: "epc", Value: wire.ShownCode(tag)})
	}
	f.fold.addReject(wire.TypeTagsRead, &operators.Reject{Code: fault.Code, Hash: f.fold.hash, Fields: fields})
}
