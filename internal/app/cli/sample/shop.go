package sample

import (
	"context"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"slices"
	"sort"
	"sync"
	"time"

	"anabranch.dev/internal/lib/feature"
	"anabranch.dev/internal/lib/stored"
	"anabranch.dev/operators"
	"anabranch.dev/operators/event"
	"anabranch.dev/state"
)

// Shop generates the sample's events. Its Handle methods may be called from any goroutine.
type Shop struct {
	cluster  Cluster
	progress *progress
	now      func() time.Time

	wantedStores    int64
	chainTradesFrom int64 // a tick

	mu   sync.Mutex     // guards plan, and the setting of progress.Club
	plan []plannedEvent // earliest first
}

// Cluster is what the shop needs of the system that it feeds.
type Cluster interface {
	// SendEvent produces one event to an input topic, named by its alias, under a Kafka key.
	SendEvent(ctx context.Context, topic, key string, e *operators.Event) error
	// AwaitStock waits until an SKU's stock is known, so that orders do not overtake the
	// opening counts.
	AwaitStock(ctx context.Context, sku string) error
	// ReplaceDefault publishes a policy, unless one of its name was published before. It
	// returns false if the feature level in force has no such policy.
	ReplaceDefault(ctx context.Context, p *event.PolicyPublished) (bool, error)
	// ReadLevel returns the feature level in force.
	ReadLevel(ctx context.Context) (int, error)
}

// Pace of the sample.
const (
	tick       = 100 * time.Millisecond
	orderEvery = 4  // ticks
	stockEvery = 20 // ticks: a delivery
	saleEvery  = 30 // ticks: a sale at the till
	rushEvery  = 450
	rushFirst  = 80
	rushOrders = 30
	shipAfter  = 15 * time.Second
	maxPlanned = 10_000 // events planned for later; beyond, decisions are not shipped
)

// New returns a shop that keeps its progress in file.
func New(cluster Cluster, file string) (*Shop, error) {
	p, err := loadProgress(file)
	if err != nil {
		return nil, err
	}
	return &Shop{cluster: cluster, progress: p, now: time.Now}, nil
}

// HasBoutique reports whether an earlier run opened the boutique. Call it before Run.
func (s *Shop) HasBoutique() bool { return s.progress.Boutique }

// HasSpecials reports whether an earlier run began to take special orders. Call it before Run.
func (s *Shop) HasSpecials() bool { return s.progress.Specials }

// HasClub reports whether the club has been opened.
func (s *Shop) HasClub() bool {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.progress.Club
}

// Run opens the shop, if it was never opened, and trades until ctx ends.
func (s *Shop) Run(ctx context.Context) error {
	if !s.progress.Opened {
		if err := s.openStores(ctx); err != nil {
			return wrapUnlessStopped(ctx, err)
		}
	}
	if !s.progress.Named {
		if err := s.nameProducts(ctx); err != nil {
			return wrapUnlessStopped(ctx, err)
		}
	}
	if !s.progress.Specials {
		if err := s.beginSpecials(ctx); err != nil {
			return wrapUnlessStopped(ctx, err)
		}
	}
	if !s.progress.Club {
		if err := s.openClub(ctx); err != nil {
			return wrapUnlessStopped(ctx, err)
		}
	}
	if !s.progress.DisplayNames {
		if err := s.nameLocationsAndStaff(ctx); err != nil {
			return wrapUnlessStopped(ctx, err)
		}
	}
	t := time.NewTicker(tick)
	defer t.Stop()
	for {
		if err := s.runTick(ctx); err != nil {
			return wrapUnlessStopped(ctx, err)
		}
		if err := s.progress.saveIfDue(); err != nil {
			return err
		}
		select {
		case <-ctx.Done():
			return nil
		case <-t.C:
		}
	}
}

// openStores leaves the boutique closed on a cluster whose feature level has no live shelves.
func (s *Shop) openStores(ctx context.Context) error {
	if err := s.sendOpeningEvents(ctx); err != nil {
		return err
	}
	for i := range products {
		if err := s.cluster.AwaitStock(ctx, products[i].SKU); err != nil {
			return err
		}
	}
	tagged, err := s.cluster.ReplaceDefault(ctx, newStockPolicy())
	if err != nil {
		return err
	}
	s.progress.Opened, s.progress.Boutique = true, tagged
	if !tagged {
		return nil
	}
	return s.sendEvents(ctx, boutiqueSetupEvents())
}

// nameProducts describes the products again, now with their names. When the shop opens, a new cluster has not
// reached its feature level yet.
func (s *Shop) nameProducts(ctx context.Context) error {
	level, err := s.cluster.ReadLevel(ctx)
	if err != nil || level < feature.ProductNames {
		return err
	}
	s.progress.Named = true
	var batch []plannedEvent
	for _, p := range slices.Concat(products, sunglasses[:]) {
		e := describeProduct(&p)
		e.id += "-named"
		batch = append(batch, e)
	}
	return s.sendEvents(ctx, batch)
}

// wrapUnlessStopped drops errors once ctx has ended.
func wrapUnlessStopped(ctx context.Context, err error) error {
	if ctx.Err() != nil {
		return nil
	}
	return fmt.Errorf("sample shop: %w", err)
}

// runTick does what one tick asks for.
func (s *Shop) runTick(ctx context.Context) error {
	if err := s.openSomeStores(ctx); err != nil {
		return err
	}
	s.progress.Tick++
	n := s.progress.Tick
	var batch []plannedEvent
	if n%orderEvery == 1 {
		batch = append(batch, s.planOrder(n/orderEvery)...)
	}
	if s.progress.Specials {
		batch = slices.Concat(batch, specialOrdersAt(n), vaseEventsAt(n), teaSetEventsAt(n), crowdPingsAt(n))
	}
	if s.progress.Named {
		batch = append(batch, shirtEventsAt(n)...)
	}
	if s.progress.Club {
		batch = append(batch, member(n/memberEvery).eventsAt(n%memberEvery)...)
	}
	if n%stockEvery == 0 {
		batch = append(batch, newDelivery(n/stockEvery))
	}
	if n%saleEvery == 0 {
		batch = append(batch, newSale(n/saleEvery))
	}
	if n%rushEvery == rushFirst {
		batch = append(batch, rushDelivery(n/rushEvery)...)
	}
	if i := n%rushEvery - rushFirst - 10; i >= 0 && i < rushOrders {
		batch = append(batch, rushOrder(n/rushEvery, i))
	}
	batch = append(batch, newVisit(n/shopperEvery).eventsAt(n%shopperEvery)...)
	batch = append(batch, s.chainEventsAt(n)...)
	if s.progress.Boutique && n%ticksPerSecond == 0 {
		batch = append(batch, boutiqueEventsAt(n/ticksPerSecond, state.TimeOf(s.now()))...)
	}
	return s.sendEvents(ctx, append(batch, s.takeDueEvents()...))
}

// plannedEvent is an event and when to send it.
type plannedEvent struct {
	due     time.Time
	topic   string
	key     string
	id      string
	typ     string
	payload state.Visitable
}

func (s *Shop) sendEvents(ctx context.Context, batch []plannedEvent) error {
	for _, e := range batch {
		if p, isProduct := e.payload.(*event.Product); isProduct && !s.progress.Named {
			unnamed := *p
			unnamed.Name = ""
			e.payload = &unnamed
		}
		sent := &operators.Event{Source: "sample", ID: e.id, Type: e.typ, Time: state.TimeOf(s.now()), Payload: state.Nested{Value: e.payload}}
		if err := s.cluster.SendEvent(ctx, e.topic, e.key, sent); err != nil {
			return err
		}
	}
	return nil
}

func (s *Shop) scheduleEvent(after time.Duration, e plannedEvent) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if len(s.plan) < maxPlanned {
		e.due = s.now().Add(after)
		s.plan = slices.Insert(s.plan, s.countDueLocked(e.due), e)
	}
}

func (s *Shop) takeDueEvents() []plannedEvent {
	s.mu.Lock()
	defer s.mu.Unlock()
	n := s.countDueLocked(s.now())
	batch := s.plan[:n:n]
	s.plan = s.plan[n:]
	return batch
}

// countDueLocked counts the planned events that are due by a time.
func (s *Shop) countDueLocked(by time.Time) int {
	return sort.Search(len(s.plan), func(i int) bool { return s.plan[i].due.After(by) })
}

// HandleDecision schedules the shipment of what was allocated, and sometimes a return or a rejection.
func (s *Shop) HandleDecision(order string, attempt int64, lines []event.DecidedLine) {
	number := fmt.Sprintf("%s-%d", order, attempt)
	shipped := &event.OrderShipped{Order: order, Document: "S-" + number}
	if !slices.ContainsFunc(lines, func(l event.DecidedLine) bool { return len(l.Parts) > 0 }) || s.rejectCarelessly(order, number, lines) {
		return
	}
	s.scheduleEvent(shipAfter, plannedEvent{topic: "sales", key: order, id: shipped.Document, typ: "order.shipped", payload: shipped})
	if r := pickReturn(order, number, lines); r != nil {
		s.scheduleEvent(2*shipAfter, plannedEvent{topic: "sales", key: order, id: r.Document, typ: "return.received", payload: r})
	}
}

// HandleRelease cancels the shipment, pickup and return of an order whose allocation was released.
func (s *Shop) HandleRelease(order string) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.plan = slices.DeleteFunc(s.plan, func(e plannedEvent) bool {
		return e.key == order && slices.Contains([]string{"order.shipped", "order.ready", "order.collected", "return.received"}, e.typ)
	})
}

// progress is the shop's position, saved in a file so that a restart continues from it.
type progress struct {
	Opened   bool  `json:"opened"`
	Tick     int64 `json:"tick"`
	Boutique bool  `json:"boutique,omitempty"` // it was opened too
	Specials bool  `json:"specials,omitempty"` // the products of special orders were described
	Club     bool  `json:"club,omitempty"`     // it was opened too
	Named    bool  `json:"named,omitempty"`    // the feature level has names of products, which were sent

	DisplayNames bool `json:"display_names,omitempty"` // the names of locations and staff were sent

	MoreStores int64 `json:"more_stores,omitempty"` // that were opened besides the first

	file  string
	saved int64
}

// saveEvery is how many ticks may have to be sent again after a crash.
const saveEvery = 10

var progressFormat = stored.Format{VersionMember: "version", Version: 1, First: 1}

func loadProgress(file string) (*progress, error) {
	p := &progress{file: file}
	text, err := os.ReadFile(file)
	if errors.Is(err, fs.ErrNotExist) {
		return p, nil
	}
	if err == nil {
		_, err = progressFormat.Read(text, p)
	}
	if err != nil {
		return nil, fmt.Errorf("sample shop: %s: %w; delete the file to reset the sample shop", file, err)
	}
	p.saved = p.Tick
	return p, nil
}

// saveIfDue writes the file every saveEvery ticks. Events sent since are sent again after
// a crash, and dropped as duplicates.
func (p *progress) saveIfDue() error {
	if p.Tick-p.saved < saveEvery {
		return nil
	}
	text, err := progressFormat.Write(p, nil)
	if err != nil {
		return err
	}
	if err := os.WriteFile(p.file+".new", append(text.MarshalCompact(), '\n'), 0o644); err != nil {
		return fmt.Errorf("sample shop: %w", err)
	}
	if err := os.Rename(p.file+".new", p.file); err != nil {
		return fmt.Errorf("sample shop: %w", err)
	}
	p.saved = p.Tick
	return nil
}
