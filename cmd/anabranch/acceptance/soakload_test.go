package acceptance

import (
	"context"
	"fmt"
	"sync"
	"time"

	"anabranch.dev/connectors"
	"anabranch.dev/topology/retail"
)

// soakLoad writes a soak's events, for the flow of orders and for the test's own goroutine.
type soakLoad struct {
	mu      sync.Mutex // guards all, and the shop
	shop    *shop
	paused  bool
	backlog []string // orders that came during a pause
	placed  []placedOrder
	decided int // how many of placed are, from the first on
	cookies int // of the largest customer, who clicks with every order
	clicks  int

	ordersPerShopper int
	shoppers         []time.Time // when each came
}

type placedOrder struct {
	id string
	at time.Time
}

func (l *soakLoad) placeOrder(ctx context.Context, id string) error {
	l.mu.Lock()
	defer l.mu.Unlock()
	if l.backlog = append(l.backlog, id); l.paused {
		return nil
	}
	for _, id := range l.backlog {
		l.placed = append(l.placed, placedOrder{id, time.Now()})
		if err := l.queueLocked(ctx, retail.TopicSales, id, order(id, 1)); err != nil {
			return err
		}
		if len(l.placed)%l.ordersPerShopper != 0 {
			continue
		}
		if err := l.sendShopperLocked(ctx); err != nil {
			return err
		}
	}
	l.backlog = nil
	if l.cookies == 0 {
		return nil
	}
	return l.clickLocked(ctx)
}

func (l *soakLoad) clickLocked(ctx context.Context) error {
	l.clicks++
	id := fmt.Sprint("click-", l.clicks)
	return l.queueLocked(ctx, retail.TopicClicks, id, envelope("product.viewed", id)+
		fmt.Sprintf(`"session":%q,"customer":[{"type":"cookie","value":"cookie-%d"}],"sku":"A","channel":"own_online"}`, id, l.clicks%l.cookies))
}

func (l *soakLoad) queueLocked(ctx context.Context, topic, key, value string) error {
	_, err := l.shop.queue(ctx, topic, connectors.OutRecord{Key: []byte(key), Value: []byte(value)})
	return err
}

func (l *soakLoad) send(topic, key, value string) {
	l.mu.Lock()
	defer l.mu.Unlock()
	if err := l.queueLocked(l.shop.t.Context(), topic, key, value); err != nil {
		l.shop.t.Fatal(err)
	}
}

// sendClicks has the customer of so many cookies click often at once, and go on clicking.
func (l *soakLoad) sendClicks(cookies, clicks int) {
	l.mu.Lock()
	defer l.mu.Unlock()
	l.cookies = cookies
	for range clicks {
		if err := l.clickLocked(l.shop.t.Context()); err != nil {
			l.shop.t.Fatal(err)
		}
	}
}

func (l *soakLoad) setPaused(paused bool) {
	l.mu.Lock()
	defer l.mu.Unlock()
	l.paused = paused
}

// progress says how many orders were placed, how many from the first on have a decision,
// and which one is next; the zero value if none waits.
func (l *soakLoad) progress(decisions map[string]time.Time) (placed, decided int, oldest placedOrder) {
	l.mu.Lock()
	defer l.mu.Unlock()
	for ; l.decided < len(l.placed); l.decided++ {
		if _, ok := decisions[l.placed[l.decided].id]; !ok {
			oldest = l.placed[l.decided]
			break
		}
	}
	return len(l.placed), l.decided, oldest
}
