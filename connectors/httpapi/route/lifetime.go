package route

import (
	"context"
	"reflect"
	"sync"
)

// Lifetime owns what outlives a request, such as work that goes on in the background. Whoever runs the
// server puts it into the requests' context, and closes it after the last of them.
type Lifetime struct {
	mu     sync.Mutex // guards what follows
	owned  map[reflect.Type]Closer
	closed bool
}

// Closer is something whose Close stops its goroutines and waits for them.
type Closer interface{ Close() }

type lifetimeKey struct{}

// WithLifetime returns the context from which a server's requests are derived, and what they share.
func WithLifetime(ctx context.Context) (context.Context, *Lifetime) {
	l := &Lifetime{owned: map[reflect.Type]Closer{}}
	return context.WithValue(ctx, lifetimeKey{}, l), l
}

// Share returns the server's one value of type T, which the first request makes with open.
// found is false if nobody would close it: the request has no [Lifetime], or that has ended.
func Share[T Closer](ctx context.Context, open func() T) (shared T, found bool) {
	l, ok := ctx.Value(lifetimeKey{}).(*Lifetime)
	if !ok {
		return shared, false
	}
	l.mu.Lock()
	defer l.mu.Unlock()
	if l.closed {
		return shared, false
	}
	key := reflect.TypeFor[T]()
	if l.owned[key] == nil {
		l.owned[key] = open()
	}
	return l.owned[key].(T), true
}

// Close closes all that requests have shared.
func (l *Lifetime) Close() {
	l.mu.Lock()
	owned := l.owned
	l.owned, l.closed = nil, true
	l.mu.Unlock()
	for _, shared := range owned {
		shared.Close()
	}
}
