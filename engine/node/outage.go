package node

import (
	"log/slog"
	"sync"
	"time"
)

// outageEvery is how often the log says that Kafka is away.
const outageEvery = 30 * time.Second

// outageLog makes one line of what every partition, look-up and commit has to say while
// Kafka is away.
type outageLog struct {
	mu     sync.Mutex // guards what follows
	logged time.Time
	open   bool // the last line was a warning
}

func (o *outageLog) warn(log *slog.Logger, err error) {
	o.mu.Lock()
	defer o.mu.Unlock()
	if time.Since(o.logged) >= outageEvery {
		o.logged, o.open = time.Now(), true
		log.Warn("inputs wait for kafka", "err", err)
	}
}

func (o *outageLog) end(log *slog.Logger) {
	o.mu.Lock()
	defer o.mu.Unlock()
	if o.open {
		o.open = false
		log.Info("inputs reach kafka")
	}
}

// recent reports whether an outage is being logged.
func (o *outageLog) recent() bool {
	o.mu.Lock()
	defer o.mu.Unlock()
	return time.Since(o.logged) < 2*outageEvery
}
