package report

import (
	"context"
	"errors"
	"time"

	"anabranch.dev/connectors"
	"anabranch.dev/internal/lib/contain"
	"anabranch.dev/topology"
)

// Source is where reports are read from.
type Source struct {
	Plan   *topology.Plan
	Viewer connectors.Viewer
}

// openTimeout ends the wait for a replica that does not catch up.
const openTimeout = 30 * time.Second

// Compute answers a question. progress may be nil. It starts no goroutine, and returns a panic as an error.
func Compute(ctx context.Context, from Source, asked Question, progress func(done, total int)) (*Answer, error) {
	return contain.Panic(func() (*Answer, error) { return computeAnswer(ctx, from, asked, progress) })
}

func computeAnswer(ctx context.Context, from Source, asked Question, progress func(done, total int)) (_ *Answer, err error) {
	q, err := checkQuestion(asked)
	if err != nil {
		return nil, err
	}
	opening, cancel := context.WithTimeout(ctx, openTimeout)
	defer cancel()
	view, err := from.Viewer.OpenView(opening, q.Consistency)
	if err != nil {
		return nil, err
	}
	defer func() { err = errors.Join(err, view.Close()) }()

	queries := []*query{q}
	if q.Compare != "" {
		queries = append(queries, q.askOfEarlierPeriod())
	}
	var tables []*table
	var scans []*scan
	for _, q := range queries {
		t, err := beginTable(q, from.Plan, view)
		if err != nil {
			return nil, err
		}
		tables, scans = append(tables, t), append(scans, t.listScans()...)
	}
	if err := runScans(ctx, view, scans, progress); err != nil {
		return nil, err
	}
	answer := tables[0].buildAnswer()
	if q.Compare != "" {
		q.addComparison(answer, tables[0], tables[1])
	}
	if err := tables[0].rows.addProductNames(answer); err != nil {
		return nil, err
	}
	return answer, nil
}

// runScans makes all passes of a report, and completes its scans.
func runScans(ctx context.Context, view connectors.View, scans []*scan, progress func(done, total int)) error {
	passes := listPasses(scans)
	for i, p := range passes {
		noteShard := func(done, shards int) {
			if progress != nil {
				progress(i*shards+done, len(passes)*shards)
			}
		}
		if err := p.run(ctx, view, noteShard); err != nil {
			return err
		}
	}
	for _, s := range scans {
		s.dropEmptyRows()
		if s.finish != nil {
			s.finish()
		}
	}
	return nil
}
