package tagreport

import (
	"cmp"

	"anabranch.dev/connectors/wire/document"
)

// walkReport adds the reads in a value to the fold. fields are those that it inherits.
func (f *folder) walkReport(i uint32, fields *reportFields) {
	d := f.doc
	switch n := &d.Nodes[i]; {
	case f.fold.isOverfull():
	case n.Kind == document.KindArray && n.Size == 0:
		f.fold.ignoreStatus()
	case n.Kind == document.KindArray:
		for item := i + 1; item < n.Next; item = d.Nodes[item].Next {
			f.walkReport(item, fields)
		}
	case n.Kind == document.KindObject:
		f.walkObject(i, i, *fields)
	default:
		read := *fields
		read[meansTag] = i
		f.foldRead(&read)
	}
}

// walkObject is walkReport for an object. message is the outermost of the objects that only wrap it.
func (f *folder) walkObject(object, message uint32, fields reportFields) {
	own := f.doc.findReportFields(object)
	for m, i := range own[:meansReads] {
		// A batch's count is its length, and its ports are the reader's.
		if i != 0 && (own[meansTag] != 0 || meaning(m) != meansCount && meaning(m) != meansPort) {
			fields[m] = i
		}
	}
	switch {
	case own[meansTag] != 0 && own[meansStatus] == 0:
		if fields[meansList] != 0 {
			f.foldColumns(&fields)
			return
		}
		sighted := false
		if own[meansAntenna] == 0 && own[meansReads]|own[meansWrapper] != 0 {
			sighted = f.foldSightings(cmp.Or(own[meansReads], own[meansWrapper]), &fields)
		}
		if !sighted {
			f.foldRead(&fields)
		}
	case f.doc.isStatus(object, &own):
		f.fold.ignoreStatus()
	case own[meansReads] != 0:
		fields[meansReads] = own[meansReads]
		f.walkReport(own[meansReads], &fields)
	case own[meansWrapper] != 0 && f.doc.Nodes[own[meansWrapper]].Kind == document.KindObject:
		f.walkObject(own[meansWrapper], message, fields)
	case own[meansWrapper] != 0 && f.doc.Nodes[own[meansWrapper]].Kind == document.KindArray:
		f.walkReport(own[meansWrapper], &fields)
	case (fields[meansReads] == 0 || fields[meansReads] == object) && f.doc.lacksTags(message): // unlike an item in a list of reads
		f.fold.ignoreStatus()
	case own[meansWrapper] != 0:
		f.walkReport(own[meansWrapper], &fields)
	default:
		f.foldRead(&fields) // to be rejected
	}
}

// foldColumns folds a read whose values are lists, such as several antennas each with its strength,
// as one read for each position. Lists of different lengths are left for foldRead to reject or drop.
func (f *folder) foldColumns(fields *reportFields) {
	nodes, row := f.doc.Nodes, *fields
	var columns []meaning
	size := uint32(1)
	for m, i := range fields[:meansReads] {
		if n := &nodes[i]; i != 0 && meaning(m) != meansList && n.Kind == document.KindArray && n.Size > 1 && (size == 1 || n.Size == size) {
			columns, size, row[m] = append(columns, meaning(m)), n.Size, i+1
		}
	}
	for ; size > 0 && !f.fold.isOverfull(); size-- {
		read := row
		for _, m := range columns {
			if nodes[row[m]].Kind == document.KindObject {
				read[m] = f.doc.findInner(row[m], m)
			}
			row[m] = nodes[row[m]].Next
		}
		f.foldRead(&read)
	}
}

// foldSightings folds a tag once for each object in a value that names an antenna, as in
// {"epc", "reads": [{"antenna", "rssi"}]}, and reports whether there was one.
func (f *folder) foldSightings(i uint32, fields *reportFields) (found bool) {
	switch n := &f.doc.Nodes[i]; n.Kind {
	case document.KindArray:
		for item := i + 1; item < n.Next && !f.fold.isOverfull(); item = f.doc.Nodes[item].Next {
			sighted := f.foldSightings(item, fields)
			found = found || sighted
		}
	case document.KindObject:
		read := f.doc.findReportFields(i)
		found = read[meansAntenna] != 0
		if found {
			for m, inherited := range fields {
				read[m] = cmp.Or(read[m], inherited)
			}
			read[meansTag] = fields[meansTag]
			f.foldRead(&read)
		}
	}
	return found
}
