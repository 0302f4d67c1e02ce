package bench

import (
	"context"
	"errors"
	"fmt"
	"os"
	"syscall"
	"time"

	"golang.org/x/sys/unix"
)

// pacer wakes a goroutine at a time, to within tens of microseconds. The
// runtime's own timers round up to a millisecond whenever the process is
// otherwise idle, which would be most of what is measured here.
type pacer struct {
	file *os.File
	conn syscall.RawConn
}

func newPacer() (*pacer, error) {
	fd, err := unix.TimerfdCreate(unix.CLOCK_MONOTONIC, unix.TFD_NONBLOCK|unix.TFD_CLOEXEC)
	if err != nil {
		return nil, fmt.Errorf("timerfd: %w", err)
	}
	file := os.NewFile(uintptr(fd), "timer")
	conn, err := file.SyscallConn()
	return &pacer{file, conn}, err
}

// wait returns after d, or seldom sooner. The timer is never read: setting it clears it.
func (p *pacer) wait(d time.Duration) error {
	if d <= 0 {
		return nil
	}
	var fault error
	set := false
	err := p.conn.Read(func(fd uintptr) (done bool) {
		if set {
			return true
		}
		set, fault = true, unix.TimerfdSettime(int(fd), 0, &unix.ItimerSpec{Value: unix.NsecToTimespec(d.Nanoseconds())}, nil)
		return fault != nil
	})
	return errors.Join(err, os.NewSyscallError("timerfd", fault))
}

func (p *pacer) close() error { return p.file.Close() }

// schedule says when events are due: evenly from a start on, whatever becomes
// of them.
type schedule struct {
	began time.Time
	rate  float64 // events per second
}

// due is when the n-th event arrives.
func (s schedule) due(n int) time.Time {
	return s.began.Add(time.Duration(float64(n) / s.rate * float64(time.Second)))
}

// every is the schedule of each step-th event, the first of them given.
func (s schedule) every(step, first int) schedule {
	return schedule{began: s.due(first), rate: s.rate / float64(step)}
}

// dueBy counts the events that have arrived by a time.
func (s schedule) dueBy(now time.Time) int {
	return int(now.Sub(s.began).Seconds()*s.rate) + 1
}

// stretch is a part of a schedule: events [from, to).
type stretch struct {
	schedule
	from, to int
}

func (s schedule) part(from, to int) stretch { return stretch{s, from, to} }

// offer has events published as they fall due, until all are or ctx ends. It
// returns how long it was at work itself, at most the processor time it took.
func (s stretch) offer(ctx context.Context, publish func(from, to int) error) (busy time.Duration, err error) {
	p, err := newPacer()
	if err != nil {
		return 0, err
	}
	defer p.close()
	for n := s.from; n < s.to; {
		if err := p.wait(time.Until(s.due(n))); err != nil {
			return busy, err
		}
		if err := ctx.Err(); err != nil {
			return busy, err
		}
		woke := time.Now()
		if to := min(s.to, s.dueBy(woke)); to > n {
			if err := publish(n, to); err != nil {
				return busy, err
			}
			n = to
		}
		busy += time.Since(woke)
	}
	return busy, nil
}
