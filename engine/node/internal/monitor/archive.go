package monitor

import (
	"errors"
	"fmt"
	"io/fs"
	"slices"
	"strconv"
	"strings"
	"syscall"
	"time"

	"anabranch.dev/connectors"
	"anabranch.dev/engine/archive"
	"anabranch.dev/engine/node/internal/archiver"
	"anabranch.dev/internal/lib/metrics"
)

// Codes of alarms. They are a contract.
const (
	// Alarm (not critical): For ten seconds the node has failed to read, write or prune the archive. See
	// docs/operate/runbooks.md#anabrancharchivefailing.
	codeArchiveFailing = "archive_failing"
	// Alarm (not critical): A log entry has waited 30 seconds for the archive. See docs/operate/runbooks.md#anabrancharchivebehind.
	codeArchiveBehind = "archive_behind"
	// Alarm (not critical): The archive has no snapshot yet, or none after a gap in its log. See
	// docs/operate/runbooks.md#anabrancharchiveincomplete.
	codeArchiveIncomplete = "archive_incomplete"
	// Alarm (not critical): Another node has no archive, another store or other settings for it. See
	// docs/operate/runbooks.md#anabrancharchivefailing.
	codeArchiveDiffers = "archive_differs"
)

// listArchiveAlarms raises no critical alarm, since a node decides as well without its archive.
func listArchiveAlarms(h *archiver.Health) (list []connectors.Alarm) {
	if h == nil {
		return nil
	}
	raise := func(code, message, action string) {
		list = append(list, connectors.Alarm{Code: code, Message: message, Action: action})
	}
	spool := fmt.Sprintf("the spool holds %s of %s", formatBytes(h.SpoolBytes), formatBytes(h.SpoolLimitBytes))
	if h.Fault != nil {
		raise(codeArchiveFailing, fmt.Sprintf("archive %s: the node can't %s: %v; %s", h.URL, h.FailedTask, h.Fault, spool),
			adviseOnArchiveFault(h.FailedTask, h.Fault))
	}
	if h.IsLate {
		raise(codeArchiveBehind, fmt.Sprintf("archive %s is %s behind; %s", h.URL, h.Lag.Round(time.Second), spool),
			"wait if the lag falls; else the store, or the way to it, is too slow or does not answer. Decisions go on")
	}
	switch {
	case h.HasLostLog:
		raise(codeArchiveIncomplete, "log that the archive lacks has been given up, so the archive gets a gap",
			"a new snapshot follows by itself once the store answers; until then back up with 'anabranch snapshot save'")
	case h.LacksSnapshot && h.IsUploading:
		raise(codeArchiveIncomplete, "the archive can't restore the present yet", "wait: a snapshot is being uploaded")
	case h.LacksSnapshot && h.Fault == nil && h.OtherStore == "":
		raise(codeArchiveIncomplete, "the archive has no snapshot from which to restore the present",
			"mend the other problems: a snapshot needs a leader for every group, room on the disks, and every group's log in the archive")
	}
	if h.OtherStore != "" {
		raise(codeArchiveDiffers, fmt.Sprintf("the nodes write to different archives: %s lacks the snapshot that %s", h.URL, h.OtherStore),
			"give all nodes one bucket, or one folder that is mounted on every machine; until then rely on none of these archives")
	}
	if len(h.Without) > 0 {
		raise(codeArchiveDiffers, "there is no archive on "+strings.Join(h.Without, ", ")+", so what is led there is archived late or not at all",
			"upgrade such a node if its build is older, give it the same archive settings, and restart it")
	}
	if len(h.Differences) > 0 {
		raise(codeArchiveDiffers, strings.Join(h.Differences, "; "),
			"make the settings equal and restart the node that is wrong; a restore needs an identity for what each node has encrypted")
	}
	return list
}

func adviseOnArchiveFault(task string, err error) string {
	isAny := func(causes ...error) bool {
		return slices.ContainsFunc(causes, func(cause error) bool { return errors.Is(err, cause) })
	}
	// The engine does not link the S3 client, so it knows a server's errors by their codes in the text.
	mentions := func(codes ...string) bool {
		return slices.ContainsFunc(codes, func(code string) bool { return strings.Contains(err.Error(), code) })
	}
	switch {
	case isAny(archive.ErrOtherCluster, archive.ErrWrongKey, archive.ErrForked):
		return "keep that archive, set archive.url to an empty folder or prefix on all nodes, and restart them one by one"
	case isAny(archive.ErrVanished):
		return "mount it or put it back, and it catches up by itself; " +
			"if it was deleted, as by a lifecycle rule, stop that, restart one node, and run 'anabranch archive verify'"
	case isAny(archive.ErrNewerVersion):
		return "run the newer release on this node too"
	case isAny(archive.ErrDamaged, archive.ErrMissing):
		return "run 'anabranch archive verify', and stop whatever changes the store, such as a lifecycle rule; if this lasts, set archive.url to an empty place"
	case isAny(fs.ErrPermission, syscall.EROFS, syscall.ENOTDIR):
		return "make it a folder that the node's user can write; under systemd, also add it to ReadWritePaths= with 'systemctl edit anabranch'"
	case isAny(syscall.ENOSPC, syscall.EDQUOT), mentions("StorageFull", "QuotaExceeded"):
		return "make room in the store, but delete none of the archive's files; a lower archive.retention_days keeps it smaller"
	case mentions("NoSuchBucket"):
		return "create the bucket, or correct archive.url"
	case mentions("KMS", "kms:"):
		return "check archive.s3.kms_key_id, and grant the node kms:GenerateDataKey and kms:Decrypt on that key"
	case task == archiver.TaskPrune && mentions("ObjectLocked", "RetentionPolicyNotMet", "FileImmutable"):
		return "make the bucket's lock period shorter than archive.retention_days; expired data stays until its lock ends"
	case mentions("AccessDenied", "InvalidAccessKeyId", "SignatureDoesNotMatch", "ExpiredToken", "InvalidToken", "aws_access_key_id"):
		return "correct the node's credentials, or let them get, put, list and delete: see docs/operate/archive.md, Permissions"
	case mentions("AuthorizationHeaderMalformed", "PermanentRedirect", "InvalidRegion"):
		return "correct archive.s3.region"
	case mentions("RequestTimeTooSkewed"):
		return "mend time synchronisation on this machine or on the store's"
	case mentions("x509: "):
		return "renew the store's certificate, or name its authority in archive.s3.ca_file"
	case task == archiver.TaskSnapshot && isAny(connectors.ErrUnavailable, connectors.ErrOverloaded, connectors.ErrNotFound):
		return "mend the other problems: the cluster could not make the snapshot, and tries again within five minutes"
	}
	return "bring the store back, or mend the way to it. Decisions go on, and the archive catches up by itself"
}

func emitArchiveMetrics(emit metrics.Emit, h *archiver.Health) {
	if h == nil {
		return
	}
	for _, g := range h.Groups {
		// Every node with an archive reports it for all groups. See docs/operate/archive.md#watch-it.
		emit("anabranch_archive_lag_seconds", "How long the oldest entry that is not archived has waited.", metrics.Gauge,
			g.Lag.Seconds(), "group", strconv.Itoa(g.Group))
	}
	if !h.Snapshot.IsZero() {
		emit("anabranch_archive_snapshot_age_seconds", "Time since the archive's newest snapshot was taken.", metrics.Gauge, time.Since(h.Snapshot).Seconds())
	}
	emit("anabranch_archive_spool_bytes", "Log on this node that waits for the archive.", metrics.Gauge, float64(h.SpoolBytes))
	// It is `archive.spool`, or less if the disk is short of room.
	emit("anabranch_archive_spool_limit_bytes", "Size beyond which this node gives up log that waits.", metrics.Gauge, float64(h.SpoolLimitBytes))
	emit("anabranch_archive_erasures_waiting", "Entries with erasures that this node has yet to archive.", metrics.Gauge, float64(h.WaitingErasures))
	emit("anabranch_archive_uploaded_bytes_total", "Bytes that this node has written to the archive.", metrics.Counter, float64(h.UploadedBytes))
	emit("anabranch_archive_gaps_total", "Gaps that this node has declared in a group's archived log.", metrics.Counter, float64(h.Gaps))
}
