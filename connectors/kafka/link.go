package kafka

import (
	"slices"
	"time"
)

// A link is one of a [Fetcher]'s two connections to a broker. A broker rereads all partitions
// of a request whenever one has new records, so silent partitions wait in a long poll apart
// from active ones.
type link struct {
	broker int32
	class  int
}

// Classes of partitions and links.
const (
	silent = iota
	active
)

// silentAfter is how long a partition counts as active after its position has moved.
const silentAfter = 250 * time.Millisecond

// gatherFor is the pause before active partitions at their end are fetched again. Without it,
// each record of a steady flow would cost a request, an entry and a sync.
const gatherFor = time.Millisecond

// sendRequests uses every link that has no request in flight. A partition whose own link
// is busy without it goes on the other: changing class must not cost it a long poll.
func (f *Fetcher) sendRequests() {
	f.closing.Lock()
	defer f.closing.Unlock()
	if f.ctx.Err() != nil {
		return
	}
	byLink, since := map[link][]*partition{}, time.Now().Add(-silentAfter)
	for _, p := range f.order {
		if p.paused || p.leader == noLeader {
			continue
		}
		own, other := link{p.leader, silent}, link{p.leader, active}
		if p.moved.After(since) {
			own, other = other, own
		}
		switch {
		case p.inFlight[own.class] == p.generation:
		case !f.busy[own]:
			byLink[own] = append(byLink[own], p)
		case !f.busy[other] && p.inFlight[own.class] == 0: // else a backlog would stay on both
			byLink[other] = append(byLink[other], p)
		}
	}
	for l, ps := range byLink {
		f.sendRequest(l, ps)
	}
}

func (f *Fetcher) sendRequest(l link, ps []*partition) {
	f.busy[l] = true
	// A broker fills its response in request order, and returns an oversized batch only for the
	// first partition with data. So partitions take turns at being first.
	f.order = append(slices.DeleteFunc(f.order, func(p *partition) bool { return p == ps[0] }), ps[0])
	a := fetchResult{link: l, requested: make([]requestedPartition, len(ps))}
	for i, p := range ps {
		a.requested[i], p.inFlight[l.class] = requestedPartition{p, p.generation}, p.generation
	}
	req := f.buildRequest(ps, f.cfg.FetchWait)
	gather := l.class == active && !slices.ContainsFunc(ps, func(p *partition) bool { return p.position < p.stable })
	f.pending.Go(func() {
		if gather {
			time.Sleep(gatherFor)
		}
		sent := time.Now()
		a.resp, a.err = f.roundTrip(f.ctx, l, req)
		a.asOf = sent.Add(min(time.Since(sent), f.cfg.FetchWait)) // a response may have been held up for long
		select {
		case f.results <- a:
		case <-f.ctx.Done():
		}
	})
}

// releaseLink notes that a request is no longer in flight.
func (f *Fetcher) releaseLink(a *fetchResult) {
	delete(f.busy, a.link)
	for _, q := range a.requested {
		if in := &q.p.inFlight[a.link.class]; *in == q.generation {
			*in = 0
		}
	}
}
