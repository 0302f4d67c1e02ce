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
	// Alarm (not critical): A log entry has waited 30 seconds to be archived. See
	// docs/operate/runbooks.md#anabrancharchivebehind.
	codeArchiveBehind = "archive_behind"
	// Alarm (not critical): The archive has no snapshot yet, or none after a gap in its log. See
	// docs/operate/runbooks.md#anabrancharchiveincomplete.
	codeArchiveIncomplete = "archive_incomplete"
	// Alarm (not critical): Another node has no archive, a different object store or different archive settings. See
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
	spool := fmt.Sprintf("the spool of unarchived log entries uses %s of %s",
		formatBytes(h.SpoolBytes), formatBytes(h.SpoolLimitBytes))
	if h.Fault != nil {
		raise(codeArchiveFailing, fmt.Sprintf("archive %s: the node can't %s: %v; %s", h.URL, h.FailedTask, h.Fault, spool),
			adviseOnArchiveFault(h.FailedTask, h.Fault))
	}
	if h.IsLate {
		raise(codeArchiveBehind, fmt.Sprintf("archive %s is %s behind; %s", h.URL, h.Lag.Round(time.Second), spool),
			"wait if the lag is falling; otherwise check whether the object store or the network is slow or down. "+
				"Event processing continues")
	}
	switch {
	case h.HasLostLog:
		raise(codeArchiveIncomplete, "log entries were discarded before they were archived, so the archive will have a gap",
			"a new snapshot is uploaded automatically once the object store responds; "+
				"until then back up with 'anabranch snapshot save'")
	case h.LacksSnapshot && h.IsUploading:
		raise(codeArchiveIncomplete, "the archive can't restore the current state yet",
			"wait: a snapshot is being uploaded")
	case h.LacksSnapshot && h.Fault == nil && h.OtherStore == "":
		raise(codeArchiveIncomplete, "the archive has no snapshot from which to restore the current state",
			"fix the other problems: a snapshot needs a leader for every group, free disk space, "+
				"and every group's log in the archive")
	}
	if h.OtherStore != "" {
		raise(codeArchiveDiffers, fmt.Sprintf("the nodes write to different archives: %s is missing the snapshot that %s",
			h.URL, h.OtherStore),
			"give all nodes one bucket, or one directory that is mounted on every machine; "+
				"until then do not rely on any of these archives")
	}
	if len(h.Without) > 0 {
		raise(codeArchiveDiffers, "there is no archive on "+strings.Join(h.Without, ", ")+
			", so groups with a leader there are archived late or not at all",
			"give each listed node the same archive settings, upgrade it if its build is older, and restart it")
	}
	if len(h.Differences) > 0 {
		raise(codeArchiveDiffers, strings.Join(h.Differences, "; "),
			"use the same settings on all nodes, and restart the node that you change; "+
				"a restore needs an age identity for each node's encrypted objects")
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
		return "keep that archive, set archive.url to an empty directory or prefix on all nodes, " +
			"and restart the nodes one by one"
	case isAny(archive.ErrVanished):
		return "mount the archive or put it back, and archiving catches up automatically; " +
			"if the archive was deleted, remove the cause (such as a lifecycle rule), restart one node, " +
			"and run 'anabranch archive verify'"
	case isAny(archive.ErrNewerVersion):
		return "run the newer release on this node too"
	case isAny(archive.ErrDamaged, archive.ErrMissing):
		return "run 'anabranch archive verify', and stop anything else that changes the object store, " +
			"such as a lifecycle rule; if the alarm persists, set archive.url to an empty directory or prefix"
	case isAny(fs.ErrPermission, syscall.EROFS, syscall.ENOTDIR):
		return "make the archive path a directory that the node's user can write to; " +
			"under systemd, also add the path to ReadWritePaths= with 'systemctl edit anabranch'"
	case isAny(syscall.ENOSPC, syscall.EDQUOT), mentions("StorageFull", "QuotaExceeded"):
		return "free up space in the object store, but do not delete archive files; " +
			"a lower archive.retention_days keeps the archive smaller"
	case mentions("NoSuchBucket"):
		return "create the bucket, or correct archive.url"
	case mentions("KMS", "kms:"):
		return "check archive.s3.kms_key_id, and grant the node kms:GenerateDataKey and kms:Decrypt on that key"
	case task == archiver.TaskPrune && mentions("ObjectLocked", "RetentionPolicyNotMet", "FileImmutable"):
		return "make the bucket's lock period shorter than archive.retention_days; expired data stays until its lock ends"
	case mentions("AccessDenied", "InvalidAccessKeyId", "SignatureDoesNotMatch", "ExpiredToken", "InvalidToken", "aws_access_key_id"):
		return "correct the node's credentials, or grant them permission to get, put, list and delete: " +
			"see docs/operate/archive.md, Permissions"
	case mentions("AuthorizationHeaderMalformed", "PermanentRedirect", "InvalidRegion"):
		return "correct archive.s3.region"
	case mentions("RequestTimeTooSkewed"):
		return "fix time synchronisation on this machine or on the object store"
	case mentions("x509: "):
		return "renew the object store's certificate, or specify its CA in archive.s3.ca_file"
	case task == archiver.TaskSnapshot && isAny(connectors.ErrUnavailable, connectors.ErrOverloaded, connectors.ErrNotFound):
		return "fix the other problems: the cluster could not take the snapshot, and retries within five minutes"
	}
	return "check the object store and the network. Event processing continues, and archiving catches up automatically"
}

func emitArchiveMetrics(emit metrics.Emit, h *archiver.Health) {
	if h == nil {
		return
	}
	for _, g := range h.Groups {
		// Every node with an archive reports it for all groups. See docs/operate/archive.md#monitor-the-archive.
		emit("anabranch_archive_lag_seconds", "Age of the oldest unarchived log entry.", metrics.Gauge,
			g.Lag.Seconds(), "group", strconv.Itoa(g.Group))
	}
	if !h.Snapshot.IsZero() {
		emit("anabranch_archive_snapshot_age_seconds", "Time since the archive's newest snapshot was taken.", metrics.Gauge, time.Since(h.Snapshot).Seconds())
	}
	emit("anabranch_archive_spool_bytes", "Size of this node's unarchived log.", metrics.Gauge, float64(h.SpoolBytes))
	// It equals `archive.spool`, or less if disk space is low.
	emit("anabranch_archive_spool_limit_bytes", "Size above which this node discards unarchived log entries.",
		metrics.Gauge, float64(h.SpoolLimitBytes))
	emit("anabranch_archive_erasures_waiting", "Log entries with erasures that this node has not yet archived.",
		metrics.Gauge, float64(h.WaitingErasures))
	emit("anabranch_archive_uploaded_bytes_total", "Bytes that this node has written to the archive.", metrics.Counter, float64(h.UploadedBytes))
	emit("anabranch_archive_gaps_total", "Gaps that this node has recorded in archived logs.",
		metrics.Counter, float64(h.Gaps))
}
