package hosts

import (
	"bytes"
	"errors"
	"fmt"
	"os"
	"sync"
	"time"

	"golang.org/x/sys/unix"
)

// delayLine is a TUN device that returns each packet to the router after a fixed time. It replaces the netem queueing
// discipline, which many virtual machines' kernels lack.
type delayLine struct {
	device *os.File
	delay  time.Duration
	// queue is in order of arrival. While it is full, the kernel queues further packets, and then drops them.
	queue chan delayedPacket

	done              sync.WaitGroup
	readErr, writeErr error // set before done
}

type delayedPacket struct {
	data []byte
	due  time.Time
}

// openDelayLine creates the device, which exists until close.
func openDelayLine(name string, delay time.Duration) (*delayLine, error) {
	request, err := unix.NewIfreq(name)
	if err != nil {
		return nil, fmt.Errorf("create device %s: %w", name, err)
	}
	request.SetUint16(unix.IFF_TUN | unix.IFF_NO_PI)
	fd, err := unix.Open("/dev/net/tun", unix.O_RDWR|unix.O_NONBLOCK|unix.O_CLOEXEC, 0)
	if err != nil {
		return nil, fmt.Errorf("open /dev/net/tun: %w", err)
	}
	if err := unix.IoctlIfreq(fd, unix.TUNSETIFF, request); err != nil {
		return nil, fmt.Errorf("create device %s: %w", name, errors.Join(err, unix.Close(fd)))
	}
	l := &delayLine{device: os.NewFile(uintptr(fd), name), delay: delay, queue: make(chan delayedPacket, 4096)}
	l.done.Go(func() { l.readErr = l.receivePackets() })
	l.done.Go(func() { l.writeErr = l.returnPackets() })
	return l, nil
}

func (l *delayLine) receivePackets() error {
	defer close(l.queue)
	buffer := make([]byte, 1<<16)
	for {
		size, err := l.device.Read(buffer)
		if errors.Is(err, os.ErrDeadlineExceeded) {
			return nil // see close
		}
		if err != nil {
			return err
		}
		l.queue <- delayedPacket{bytes.Clone(buffer[:size]), time.Now().Add(l.delay)}
	}
}

// returnPackets empties the queue even after an error, so that receivePackets never blocks for good.
func (l *delayLine) returnPackets() (firstErr error) {
	for packet := range l.queue {
		errSleep := sleepUntil(packet.due)
		_, errWrite := l.device.Write(packet.data)
		if firstErr == nil {
			firstErr = errors.Join(errSleep, errWrite)
		}
	}
	return firstErr
}

// sleepUntil uses the kernel's timer, because Go's timers can be a millisecond late in an idle process.
func sleepUntil(due time.Time) error {
	for left := time.Until(due); left > 0; left = time.Until(due) {
		err := unix.Nanosleep(new(unix.NsecToTimespec(int64(left))), nil)
		if err != nil && !errors.Is(err, unix.EINTR) {
			return err
		}
	}
	return nil
}

// close delivers the queued packets, and removes the device with its routes.
func (l *delayLine) close() error {
	if err := l.device.SetReadDeadline(time.Now()); err != nil {
		return err
	}
	l.done.Wait()
	return errors.Join(l.readErr, l.writeErr, l.device.Close())
}
