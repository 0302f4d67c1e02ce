package ingest

import (
	"sync"
	"time"

	"anabranch.dev/engine/node/internal/config"
	"anabranch.dev/internal/lib/wait"
)

// KafkaHealth records whether the inputs reach Kafka. During an outage every partition, look-up
// and commit fails; it logs one line per outageLogEvery for all of them.
type KafkaHealth struct {
	cfg     *config.Config
	changes *wait.Notifier

	mu         sync.Mutex // guards fault and faultSince
	fault      string     // why Kafka is unreachable, or ""
	faultSince time.Time

	logMu    sync.Mutex // guards what follows; held while logging
	warnedAt time.Time
	warned   bool // the last line logged was a warning
}

// NewKafkaHealth returns a record without a fault.
func NewKafkaHealth(cfg *config.Config, changes *wait.Notifier) *KafkaHealth {
	return &KafkaHealth{cfg: cfg, changes: changes}
}

const outageLogEvery = 30 * time.Second

// recordResult records how a request to Kafka ended; nil clears the fault.
func (k *KafkaHealth) recordResult(err error) {
	text := ""
	if err != nil {
		text = err.Error()
	}
	k.mu.Lock()
	changed := k.fault != text
	if k.fault == "" {
		k.faultSince = time.Now()
	}
	k.fault = text
	k.mu.Unlock()
	if err != nil {
		k.logOutage(err)
	} else if changed {
		k.logRecovery()
	}
	if changed {
		k.changes.NotifyAll()
	}
}

func (k *KafkaHealth) currentFault() (fault string, since time.Time) {
	k.mu.Lock()
	defer k.mu.Unlock()
	return k.fault, k.faultSince
}

func (k *KafkaHealth) logOutage(err error) {
	k.logMu.Lock()
	defer k.logMu.Unlock()
	if time.Since(k.warnedAt) >= outageLogEvery {
		k.warnedAt, k.warned = time.Now(), true
		k.cfg.Log.Warn("inputs wait for kafka", "err", err)
	}
}

func (k *KafkaHealth) logRecovery() {
	k.logMu.Lock()
	defer k.logMu.Unlock()
	if k.warned {
		k.warned = false
		k.cfg.Log.Info("kafka is reachable for reading inputs")
	}
}

// WarnedRecently reports whether the log already tells of an outage, so that others need not.
func (k *KafkaHealth) WarnedRecently() bool {
	k.logMu.Lock()
	defer k.logMu.Unlock()
	return time.Since(k.warnedAt) < 2*outageLogEvery
}
