package monitor

import (
	"slices"
	"time"

	"anabranch.dev/connectors"
	"anabranch.dev/engine/node/internal/config"
	"anabranch.dev/internal/lib/metrics"
)

// listWarnings returns the alarms about outages that can be foreseen. It waits for no group.
func (al *Alarms) listWarnings() []connectors.Alarm {
	list := append(al.listDiskAlarms(), al.environment.listFileAlarms()...)
	expiries, memoryLimit := al.environment.loadReading()
	for _, e := range expiries {
		list = append(list, e.listAlarms(time.Now())...)
	}
	list = append(list, listMemoryAlarms(al.cfg.HotMemory, al.replicas.HotMemory(), memoryLimit)...)
	list = append(list, listArchiveAlarms(al.archiver.ReadHealth())...)
	// Every node counts the orders of the whole cluster, so one speaks for all.
	if g := al.replicas.Group(0); g != nil && g.Leading() {
		list = append(list, listOrderAlarms(countOrders(al.activity.ListSteps(), time.Now()))...)
	}
	return list
}

// emitWarningMetrics emits each warning, so that alert rules need no thresholds of their own, and the figures behind them.
func (al *Alarms) emitWarningMetrics(emit metrics.Emit) {
	raised := al.listWarnings()
	codes := []string{codeDiskFilling, codeDiskFull, codeCertificateExpiring, codeReloadFailed, codeMemoryAboveLimit, codeOrdersFailing,
		codeArchiveFailing, codeArchiveBehind, codeArchiveIncomplete, codeArchiveDiffers}
	for _, code := range codes {
		isRaised := slices.ContainsFunc(raised, func(a connectors.Alarm) bool { return a.Code == code })
		// The `code` is `disk_filling`, `disk_full`, `certificate_expiring`, `reload_failed`, `memory_above_limit`, `orders_failing`,
		// `archive_failing`, `archive_behind`, `archive_incomplete` or `archive_differs`.
		emit("anabranch_node_warning", "1 while the alarm with this code is active.",
			metrics.Gauge, boolToFloat(isRaised), "code", code)
	}
	emitArchiveMetrics(emit, al.archiver.ReadHealth())
	if u := al.disk.Usage(); u.SizeBytes > 0 {
		emit("anabranch_node_disk_size_bytes", "Size of the file system of the data directory.", metrics.Gauge, float64(u.SizeBytes))
		emit("anabranch_node_disk_free_bytes", "Free space on the file system of the data directory.", metrics.Gauge, float64(u.FreeBytes))
		// See docs/operate/failures.md#a-disk-is-full.
		emit("anabranch_node_disk_floor_bytes", "Free space below which the node stops accepting log entries.",
			metrics.Gauge, float64(u.FloorBytes()))
	}
	expiries, memoryLimit := al.environment.loadReading()
	for _, e := range expiries {
		// `setting` is the configuration key, such as `peer.tls.cert_file`.
		emit("anabranch_node_certificate_expiry_timestamp_seconds", "When a certificate expires, in seconds since 1970.", metrics.Gauge,
			float64(e.cert.NotAfter.Unix()), "setting", e.setting)
	}
	emit("anabranch_node_memory_limit_bytes", "The node's cgroup memory limit, or 0 if unlimited.",
		metrics.Gauge, float64(memoryLimit))
	emit("anabranch_node_memory_needed_bytes", "Estimated peak memory use with the node's current groups.", metrics.Gauge,
		float64(config.MemoryNeeded(al.replicas.HotMemory())))
	recent, _ := countOrders(al.activity.ListSteps(), time.Now())
	emit("anabranch_node_orders_failed_ratio", "Share of the cluster's orders of the last five minutes that could not be allocated.", metrics.Gauge, recent.failedShare())
}
