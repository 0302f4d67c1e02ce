package wire

import (
	"bytes"
	"cmp"
	"strings"
)

// RFID readers all say the same few things, under different names and at different depths. So there
// is one table of names and one walk, in which a read inherits what the objects around it say.

const (
	tagsReadType = "tags.read"
	rfidTopic    = "rfid"
)

// meaning is what a member of a reader's report holds.
type meaning uint8

const (
	meansNothing meaning = iota
	meansTag
	meansAntenna
	meansPort  // an antenna's, or the network's
	meansPlace // perhaps reader and antenna
	meansGone  // the tag has left
	meansList  // no name: some value is a list
	meansClock
	meansEpoch
	meansCount
	meansDBm
	meansCentiDBm
	meansReader
	meansAddress // names the reader if nothing else does
	meansSession
	meansZone
	meansReads   // one read or a list of them
	meansWrapper // perhaps around reads
	meansValue   // inside a parameter of LLRP
	meansStatus  // the object is a heartbeat or the like
	meansKind    // of a vendor's event
	meansState   // of a tag, as a word
	meansPresent // unless it is false
	meanings
)

// reportNames lists the names of each meaning. Of two in one object, the earlier counts.
var reportNames = [meanings]string{
	meansNothing: "eventNum format channel phase frequency transmitPowerCdbm", // frequent, so found without folding
	meansTag:     "epcHex idHex epc EPC-96 EPCData EPCParameter epcId tagID epcCode hexEpc tagEpc",
	meansAntenna: "antenna antennaPort antennaID antennaPortNumber " +
		combineWords("antenna ant readAntenna readerAntenna rxAntenna lastAntenna", "- Port", "- ID Number Num No Nr Index Idx"),
	meansPort: "antennas antennaIDs antennaPorts ants antennaList antennaName readPoint " +
		combineWords("port readerPort rfPort", "- ID Number Num No Nr Index"),
	meansPlace: "new_location location last_known_location",
	meansGone:  combineWords("- is has", "gone departed lost removed left exited") + combineWords("departed lost removed left exited", "At"),
	meansClock: "last_seen lastSeenTime lastSeenTimestamp LastSeenTimestampUTC LastSeenUTC " +
		"first_seen firstSeenTime firstSeenTimestamp FirstSeenTimestampUTC FirstSeenUTC time timestamp seenTime",
	meansEpoch:    "epoch",
	meansCount:    "count tagSeenCount seenCount readCount",
	meansDBm:      "rssi_dbm peakRssi rssi peakRssiInDbm",
	meansCentiDBm: "peakRssiCdbm ImpinjPeakRSSI",
	meansReader:   "reader reader_name readerID hostname deviceId deviceName",
	meansAddress:  "mac_address MAC source",
	meansSession:  "session sessionId",
	meansZone:     "zone",
	meansReads:    "tagData tag_reads TagReportData TagList tagInventoryEvent tagEntryEvent tagExitEvent RO_ACCESS_REPORT reads",
	meansWrapper:  "tags epcs events batch data payload readings objectValue tag rfid meta metadata",
	meansValue:    "Microseconds TagCount value name id number index hex",
	meansStatus: "isHeartBeat KEEPALIVE READER_EVENT_NOTIFICATION inventoryStatusEvent antennaConnectedEvent " +
		"antennaDisconnectedEvent antennaActivationEvent gpiTransitionEvent overflowEvent diagnosticEvent",
	meansKind:    "eventType type eventName",
	meansState:   "event tagEvent tagEventType state tagState status tagStatus action move presence",
	meansPresent: "present isPresent visible isVisible inField",
}

// combineWords lists the names that take one word from each list. A dash stands for no word.
func combineWords(first string, others ...string) string {
	if len(others) == 0 {
		return strings.ReplaceAll(first, "-", "")
	}
	names := ""
	for head := range strings.FieldsSeq(first) {
		for tail := range strings.FieldsSeq(others[0]) {
			names += head + tail + " "
		}
	}
	return combineWords(names, others[1:]...)
}

type reportName struct {
	meaning meaning
	rank    uint8 // above 0; the higher wins
}

// reportNamesByText has each name as it is listed and as [foldName] makes it.
var reportNamesByText = func() map[string]reportName {
	all := map[string]reportName{}
	for m, names := range reportNames {
		for i, name := range strings.Fields(names) {
			if _, listed := all[foldName(name)]; !listed {
				all[foldName(name)] = reportName{meaning(m), uint8(255 - i)}
			}
			all[name] = all[foldName(name)]
		}
	}
	return all
}()

func (d *document) lookUpName(n *node) reportName {
	text := d.src[n.nameFrom:n.nameTo]
	if name, ok := reportNamesByText[string(text)]; ok || len(text) > maxEscapedName {
		return name
	}
	if n.nameEscaped {
		text = appendUnescaped(make([]byte, 0, maxEscapedName), text)
	}
	return reportNamesByText[string(appendFolded(make([]byte, 0, maxEscapedName), text))]
}

// appendFolded appends a word in lower case and without separators.
func appendFolded(folded, text []byte) []byte {
	for _, c := range text {
		if c != '_' && c != '-' && c != ' ' {
			folded = append(folded, c|0x20)
		}
	}
	return folded
}

// reportFields holds the node of each meaning, or 0.
type reportFields [meanings]uint32

// findReportFields sorts an object's members by meaning.
func (d *document) findReportFields(object uint32) (fields reportFields) {
	var ranks [meanings]uint8
	for i := object + 1; i < d.nodes[object].next; i = d.nodes[i].next {
		n, at := &d.nodes[i], i
		name := d.lookUpName(n)
		if name.meaning == meansNothing {
			continue
		}
		if n.kind == kindArray && name.meaning < meansReads {
			if n.size > 1 {
				fields[meansList] = i
			} else if at, n = i+n.size, &d.nodes[i+n.size]; at == i {
				continue
			}
		}
		switch m := name.meaning; {
		case d.isEmpty(n), m == meansStatus && n.kind != kindTrue && n.kind != kindObject, m == meansGone && !d.saysGone(&d.nodes[i], m):
			continue
		case m >= meansKind:
			if d.saysGone(n, m) || m == meansState && n.kind == kindObject && d.findReportFields(at)[meansGone] != 0 {
				fields[meansGone] = i
			}
		case n.kind == kindNumber && (m == meansSession || m == meansZone): // of the air protocol, and of a beam
			continue
		case m == meansReads && n.kind == kindNumber: // Zebra's "reads"
			name.meaning = meansCount
		case m < meansReads && n.kind == kindObject: // as in {"AntennaID": {"AntennaID": 1}}
			at = d.findInner(at, m)
		}
		if at != 0 && name.rank > ranks[name.meaning] {
			fields[name.meaning], ranks[name.meaning] = at, name.rank
		}
	}
	if i := fields[meansPlace]; i != 0 && d.hasName(&d.nodes[i], "last_known_location") { // EdgeX's departure
		fields[meansGone] = i
	}
	if i := fields[meansReads]; i != 0 && fields[meansKind] == 0 && d.hasName(&d.nodes[i], "tagExitEvent") {
		fields[meansGone] = i
	}
	return fields
}

// findInner returns the value of a meaning that is wrapped in an object, or 0.
func (d *document) findInner(object uint32, m meaning) uint32 {
	inner := d.findReportFields(object)
	if m == meansAntenna || m == meansPort {
		return cmp.Or(inner[meansAntenna], inner[meansPort], inner[meansValue])
	}
	return cmp.Or(inner[m], inner[meansValue])
}

// holdsReads reports whether a value comes from a reader.
func (d *document) holdsReads(i uint32) bool {
	switch n := &d.nodes[i]; n.kind {
	case kindString:
		return n.to-n.from == 24 && isHex(d.valueText(n)) || hasPrefix(d.valueText(n), "urn:epc:")
	case kindArray:
		for item := i + 1; item < n.next; item = d.nodes[item].next {
			if d.holdsReads(item) {
				return true
			}
		}
	case kindObject:
		if n.size > MaxItems { // too many for any event, and dear to look up
			return false
		}
		f := d.findReportFields(i)
		return f[meansTag] != 0 && !d.hasMember(i, "type") || // with a type, it is a misspelled event of ours
			f[meansReads] != 0 || d.isStatus(i, &f) ||
			f[meansWrapper] != 0 && !d.holdsEvents(f[meansWrapper]) && d.holdsReads(f[meansWrapper])
	}
	return false
}

// holdsEvents reports whether a list has an item of an event type.
func (d *document) holdsEvents(list uint32) bool {
	for i := list + 1; d.nodes[list].kind == kindArray && i < d.nodes[list].next; i = d.nodes[i].next {
		for j := i + 1; d.nodes[i].kind == kindObject && j < d.nodes[i].next; j = d.nodes[j].next {
			if n := &d.nodes[j]; d.hasName(n, "type") && isEventType(d.valueText(n)) {
				return true
			}
		}
	}
	return false
}

// isEventType tells our types and Segment's from those of Zebra, such as SIMPLE.
func isEventType(name []byte) bool {
	if bytes.IndexByte(name, '.') >= 0 || kindsByName[string(name)] != nil {
		return true
	}
	_, isCall := segmentCalls[string(name)]
	return isCall
}

// isReport reports whether the document just parsed is a reader's, and whether it has our envelope.
func (tx *txn) isReport() (report, enveloped bool) {
	d, name := &tx.doc, tx.headers.typ
	if d.code != "" || tx.decoder.inputs != nil && !tx.decoder.takesReports {
		return false, false
	}
	root := &d.nodes[0]
	if root.kind == kindObject && !tx.headers.overrides(name) {
		if i, _ := d.findMember(0, "type"); i != none {
			name = d.valueText(&d.nodes[i])
		}
	}
	switch {
	case root.kind != kindObject && root.kind != kindArray:
		return false, false
	case string(name) == tagsReadType:
		return true, true
	case isEventType(name), tx.kindOf(name) != nil, d.holdsEvents(0):
		return false, false
	case tx.feedsInput("clicks"): // where a "tagId" is a tag manager's
		return false, false
	case root.kind == kindArray && root.size == 0: // Impinj's keep-alive
		return tx.feedsInput(rfidTopic) || len(tx.headers.reader) > 0, false
	}
	return d.holdsReads(0) || (tx.feedsInput(rfidTopic) || len(tx.headers.reader) > 0) && d.lacksTags(0), false
}

// feedsInput reports whether the record's topic belongs to an input. An added topic is called INPUT:NAME.
func (tx *txn) feedsInput(alias string) bool {
	rest, ok := strings.CutPrefix(tx.topic, alias)
	return ok && (rest == "" || rest[0] == ':')
}

// walkReport adds the reads in a value to the fold. fields are those that it inherits.
func (tx *txn) walkReport(i uint32, fields *reportFields) {
	d := &tx.doc
	switch n := &d.nodes[i]; {
	case tx.fold.isOverfull():
	case n.kind == kindArray && n.size == 0:
		tx.ignoreStatus()
	case n.kind == kindArray:
		for item := i + 1; item < n.next; item = d.nodes[item].next {
			tx.walkReport(item, fields)
		}
	case n.kind == kindObject:
		tx.walkObject(i, i, *fields)
	default:
		read := *fields
		read[meansTag] = i
		tx.foldRead(&read)
	}
}

// walkObject is walkReport for an object. message is the outermost of the objects that only wrap it.
func (tx *txn) walkObject(object, message uint32, fields reportFields) {
	own := tx.doc.findReportFields(object)
	for m, i := range own[:meansReads] {
		// A batch's count is its length, and its ports are the reader's.
		if i != 0 && (own[meansTag] != 0 || meaning(m) != meansCount && meaning(m) != meansPort) {
			fields[m] = i
		}
	}
	switch {
	case own[meansTag] != 0 && own[meansStatus] == 0:
		if fields[meansList] != 0 {
			tx.foldColumns(&fields)
		} else if own[meansAntenna] != 0 || own[meansReads]|own[meansWrapper] == 0 || !tx.foldSightings(cmp.Or(own[meansReads], own[meansWrapper]), &fields) {
			tx.foldRead(&fields)
		}
	case tx.doc.isStatus(object, &own):
		tx.ignoreStatus()
	case own[meansReads] != 0:
		fields[meansReads] = own[meansReads]
		tx.walkReport(own[meansReads], &fields)
	case own[meansWrapper] != 0 && tx.doc.nodes[own[meansWrapper]].kind == kindObject:
		tx.walkObject(own[meansWrapper], message, fields)
	case own[meansWrapper] != 0 && tx.doc.nodes[own[meansWrapper]].kind == kindArray:
		tx.walkReport(own[meansWrapper], &fields)
	case (fields[meansReads] == 0 || fields[meansReads] == object) && tx.doc.lacksTags(message): // unlike an item in a list of reads
		tx.ignoreStatus()
	case own[meansWrapper] != 0:
		tx.walkReport(own[meansWrapper], &fields)
	default:
		tx.foldRead(&fields) // to be rejected
	}
}
