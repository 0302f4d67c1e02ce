package bench

import "context"

// canceller cancels some decided orders during [Move]. That gives their keys a second
// record, so the order of records can be checked.
type canceller struct {
	orders    chan int
	stop      func() error
	cancelled map[int]bool // read after stop
}

// One in cancelEach decided orders is cancelled.
const cancelEach = 10

func (r *moveRun) startCanceller(ctx context.Context) *canceller {
	c := &canceller{orders: make(chan int, 1<<12), cancelled: map[int]bool{}}
	c.stop = startTask(ctx, func(working context.Context) error {
		for {
			select {
			case <-working.Done():
				return nil
			case n := <-c.orders:
				if err := r.stream.produceEvent(ctx, n, r.stream.shop.cancelEvent(n)); err != nil {
					return err
				}
				c.cancelled[n] = true
			}
		}
	})
	return c
}

// sampleOrder queues every tenth order for cancellation, unless the queue is full.
func (c *canceller) sampleOrder(n int) {
	if n%cancelEach != 0 {
		return
	}
	select {
	case c.orders <- n:
	default:
	}
}

// expectedRecords is the number of records that the decision topic must have for an order.
func (c *canceller) expectedRecords(n int) uint64 {
	if c.cancelled[n] {
		return 2
	}
	return 1
}
