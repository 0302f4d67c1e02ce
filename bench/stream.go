package bench

import (
	"context"
	"errors"
	"sync/atomic"
	"time"

	"anabranch.dev/connectors"
	"anabranch.dev/connectors/kafka"
)

// orderStream produces orders to Kafka at the configured rate, between start and stop.
type orderStream struct {
	cfg      *KafkaConfig
	topic    string
	producer *kafka.Producer
	shop     shop

	next atomic.Int64 // number of the next order
	load schedule     // since the last start
	end  func() error
	busy time.Duration // read after end
}

// endless is more orders than any run makes.
const endless = 1 << 40

func (s *orderStream) start(ctx context.Context) {
	from := s.producedCount()
	s.load = schedule{began: time.Now(), rate: s.cfg.Rate}
	s.load.began = s.load.dueAt(-from) // the next order is due now
	s.end = startTask(ctx, func(offering context.Context) error {
		busy, err := s.load.offerEvents(offering, from, endless, func(_, to int) error { return s.produceUpTo(ctx, to) })
		s.busy += busy
		if errors.Is(err, context.Canceled) {
			err = nil // told to stop
		}
		return err
	})
}

// stop flushes the producer and returns the time spent generating orders.
func (s *orderStream) stop(ctx context.Context) (time.Duration, error) {
	err := s.end()
	return s.busy, errors.Join(err, s.producer.Flush(ctx))
}

// produceBurst produces orders at once, ignoring the rate.
func (s *orderStream) produceBurst(ctx context.Context, orders int) error {
	began := time.Now()
	if err := s.produceUpTo(ctx, s.producedCount()+orders); err != nil {
		return err
	}
	s.busy += time.Since(began)
	return s.producer.Flush(ctx)
}

// produceUpTo produces the next orders, up to but excluding number to.
func (s *orderStream) produceUpTo(ctx context.Context, to int) error {
	for n := s.producedCount(); n < to; n++ {
		if err := s.produceEvent(ctx, n, s.shop.orderEvent(n)); err != nil {
			return err
		}
	}
	s.next.Store(int64(to))
	return nil
}

// produceEvent sends an event to the partition of its order.
func (s *orderStream) produceEvent(ctx context.Context, order int, value []byte) error {
	record := connectors.OutRecord{Topic: s.topic, Key: []byte(orderID(order)), Value: value}
	return s.producer.Produce(ctx, record, int32(order)%s.cfg.Partitions)
}

// dueAt returns when an order produced since the last start was due.
func (s *orderStream) dueAt(n int) time.Time { return s.load.dueAt(n) }

func (s *orderStream) producedCount() int { return int(s.next.Load()) }
