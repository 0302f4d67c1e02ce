package tagreport

import (
	"cmp"
	"strings"

	"anabranch.dev/connectors/wire/document"
)

// RFID readers all say the same few things, under different names and at different depths. So there
// is one table of names and one walk, in which a read inherits what the objects around it say.

// report is a document that may be a reader's. Its methods only look at it.
type report struct{ *document.Document }

// meaning is what a member of a reader's report holds. The order matters: those before meansReads are
// values of a read, which it may inherit, and those from meansKind on may say that its tag has left.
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

// reportNamesByText has each name as it is listed and as [document.FoldName] makes it.
var reportNamesByText = func() map[string]reportName {
	all := map[string]reportName{}
	for m, names := range reportNames {
		for i, name := range strings.Fields(names) {
			if _, listed := all[document.FoldName(name)]; !listed {
				all[document.FoldName(name)] = reportName{meaning(m), uint8(255 - i)}
			}
			all[name] = all[document.FoldName(name)]
		}
	}
	return all
}()

func (d report) lookUpName(n *document.Node) reportName {
	text := d.RawName(n)
	if name, ok := reportNamesByText[string(text)]; ok || len(text) > document.MaxEscapedName {
		return name
	}
	if n.NameEscaped {
		text = document.AppendUnescaped(make([]byte, 0, document.MaxEscapedName), text)
	}
	return reportNamesByText[string(appendFolded(make([]byte, 0, document.MaxEscapedName), text))]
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

// reportFields holds the node of each meaning, or 0: the whole document is nobody's member.
type reportFields [meanings]uint32

// findReportFields sorts an object's members by meaning.
func (d report) findReportFields(object uint32) (fields reportFields) {
	var ranks [meanings]uint8
	for i := object + 1; i < d.Nodes[object].Next; i = d.Nodes[i].Next {
		n, at := &d.Nodes[i], i
		name := d.lookUpName(n)
		if name.meaning == meansNothing {
			continue
		}
		if n.Kind == document.KindArray && name.meaning < meansReads {
			switch n.Size {
			case 0:
				continue
			case 1: // it stands for its item
				at, n = i+1, &d.Nodes[i+1]
			default:
				fields[meansList] = i
			}
		}
		switch m := name.meaning; {
		case d.IsEmpty(n), m == meansStatus && n.Kind != document.KindTrue && n.Kind != document.KindObject, m == meansGone && !d.saysGone(&d.Nodes[i], m):
			continue
		case m >= meansKind:
			if d.saysGone(n, m) || m == meansState && n.Kind == document.KindObject && d.findReportFields(at)[meansGone] != 0 {
				fields[meansGone] = i
			}
		case n.Kind == document.KindNumber && (m == meansSession || m == meansZone): // of the air protocol, and of a beam
			continue
		case m == meansReads && n.Kind == document.KindNumber: // Zebra's "reads"
			name.meaning = meansCount
		case m < meansReads && n.Kind == document.KindObject: // as in {"AntennaID": {"AntennaID": 1}}
			at = d.findInner(at, m)
		}
		if at != 0 && name.rank > ranks[name.meaning] {
			fields[name.meaning], ranks[name.meaning] = at, name.rank
		}
	}
	if i := fields[meansPlace]; i != 0 && d.HasName(&d.Nodes[i], "last_known_location") { // EdgeX's departure
		fields[meansGone] = i
	}
	if i := fields[meansReads]; i != 0 && fields[meansKind] == 0 && d.HasName(&d.Nodes[i], "tagExitEvent") {
		fields[meansGone] = i
	}
	return fields
}

// findInner returns the value of a meaning that is wrapped in an object, or 0.
func (d report) findInner(object uint32, m meaning) uint32 {
	inner := d.findReportFields(object)
	if m == meansAntenna || m == meansPort {
		return cmp.Or(inner[meansAntenna], inner[meansPort], inner[meansValue])
	}
	return cmp.Or(inner[m], inner[meansValue])
}
