package report

import (
	"slices"
	"unsafe"

	"anabranch.dev/operators"
	"anabranch.dev/operators/statistics/journal"
	"anabranch.dev/state"
)

// journalPass unpacks each page of a journal once for all scans of a report.
type journalPass struct {
	scans    []*scan
	firstKey string
	pages    operators.Table[journal.Page]
	reader   *journal.Reader
}

func newJournalPass(scans []*scan) pass {
	scans = slices.DeleteFunc(slices.Clone(scans), func(s *scan) bool { return s.journal == nil })
	var wanted journal.Texts
	for _, s := range scans {
		wanted |= s.journal.texts
	}
	stage := scans[0].journal.stage
	p := &journalPass{scans: scans, firstKey: findFirstKey(scans), reader: journal.NewReader(wanted),
		pages: findTable[journal.Page](scans[0].plan, stage, "pages")}
	return pass{stage: stage, start: p.firstKey, read: p.readKey, finish: p.flushScans}
}

// findFirstKey leaves out what was written before the periods, or longer ago than the measure keeps its figures.
func findFirstKey(scans []*scan) string {
	first := scans[0]
	firstDay := first.journal.firstDay
	for _, s := range scans {
		firstDay = min(firstDay, s.journal.firstDay)
	}
	keptSince := first.view.Positions()[0].LogTime - state.Time(first.measure.daysKept)*state.Day
	return journal.FindFirstKey(firstDay, keptSince)
}

func (p *journalPass) readKey(r operators.Reader) error {
	if r.Key() < p.firstKey {
		return nil
	}
	for _, s := range p.scans {
		s.reader = r
	}
	p.pages.Scan(r, "", func(_ string, page *journal.Page) bool {
		p.readPage(page)
		return true
	})
	return p.checkSizes()
}

func (p *journalPass) readPage(page *journal.Page) {
	r := p.reader
	// A copy would cost a year's report a tenth of its time. The page's memory is reused afterwards.
	r.Reset(unsafe.String(unsafe.SliceData(page.Packed), len(page.Packed)))
	for r.NextEntry() {
		var lines []journal.Line
		for _, s := range p.scans {
			if !s.journal.wantsEntry(&r.Entry) {
				continue
			}
			if lines == nil {
				lines = r.ReadLines()
			}
			s.journal.readEntry(&r.Entry, lines)
		}
	}
}

func (p *journalPass) flushScans() error {
	for _, s := range p.scans {
		s.journal.area = 0 // the facts of later passes have none
		if s.journal.flush != nil {
			s.journal.flush()
		}
	}
	return p.checkSizes()
}

func (p *journalPass) checkSizes() error {
	for _, s := range p.scans {
		if err := s.checkSize(); err != nil {
			return err
		}
	}
	return nil
}
