package config

import (
	"errors"
	"net/url"
	"path/filepath"
	"regexp"
	"strings"
	"time"
)

// Archive says where the cluster uploads its snapshots and logs.
type Archive struct {
	URL           string // "": there is no archive
	RetentionDays int
	SnapshotEvery time.Duration
	Spool         int64    // bytes
	Recipients    []string // age's public keys; empty: nothing is encrypted
	S3            S3
}

// S3 says how to reach a bucket.
type S3 struct {
	Endpoint, Region, CAFile string
	CredentialsFile          string
	Login                    string // keys or role
	Addressing               string // virtual or path; "": it depends on the server
	Encryption, KMSKeyID     string
}

// checkArchiveURL accepts a bucket, or a folder that does not depend on the working directory.
func checkArchiveURL(s string) error {
	if filepath.IsAbs(s) {
		return nil
	}
	// The value is never quoted, since it may hold a password.
	u, err := url.Parse(s)
	switch {
	case err != nil:
	case u.Scheme == "http" || u.Scheme == "https":
		return errors.New("want s3://BUCKET/PREFIX; the server's address belongs in archive.s3.endpoint")
	case u.User != nil || u.RawQuery != "" || u.Port() != "":
		return errors.New("the URL must not contain a password, port or query; use the settings under archive.s3")
	case u.Scheme == "s3" && u.Host != "", u.Scheme == "file" && u.Host == "" && filepath.IsAbs(u.Path):
		return nil
	}
	return errors.New("want s3://BUCKET/PREFIX, or the absolute path of a directory")
}

var recipientPattern = regexp.MustCompile(`^age1pq1[a-z0-9]+$`)

func checkRecipient(s string) error {
	switch {
	case strings.HasPrefix(strings.ToUpper(s), "AGE-SECRET-KEY-"):
		return errors.New("this is a secret key, which no node should have; 'age-keygen -y FILE' prints its public key")
	case !recipientPattern.MatchString(s):
		return errors.New("want a public key that begins with age1pq1; 'anabranch key create-identity FILE' or 'age-keygen -pq' makes one")
	}
	return nil
}

func (c *Config) checkArchive(f *Faults) {
	a := c.Archive
	if a.S3.Login == "role" && a.S3.CredentialsFile != "" {
		f.addFault(c.nearestOrigin("archive.s3.login"), "archive.s3: set credentials_file or login: role, not both")
	}
	if a.S3.CAFile != "" && strings.HasPrefix(strings.ToLower(a.S3.Endpoint), "http:") {
		f.addFault(c.nearestOrigin("archive.s3.ca_file"), "archive.s3.ca_file is not used by an endpoint that begins with http://")
	}
	if a.S3.KMSKeyID != "" && a.S3.Encryption != "aws:kms" {
		f.addFault(c.nearestOrigin("archive.s3.kms_key_id"),
			"archive.s3.kms_key_id is used only if archive.s3.server_side_encryption is aws:kms")
	}
	folder := strings.TrimPrefix(a.URL, "file://")
	if !filepath.IsAbs(folder) {
		return
	}
	if c.hasSection("archive.s3") {
		f.addFault(c.nearestOrigin("archive.s3"),
			"archive.s3 is not used, since archive.url is a directory; remove archive.s3")
	}
	if isInside(folder, c.Node.Data) {
		f.addFault(c.nearestOrigin("archive.url"),
			"archive.url: %s is inside node.data, so losing the data directory would lose the archive too", folder)
	}
}

// isInside reports whether an absolute path is a directory or lies below it, going by their names.
func isInside(path, dir string) bool {
	dir, err := filepath.Abs(dir)
	if err != nil {
		return false // Whoever opens the directory reports that.
	}
	relative, err := filepath.Rel(dir, path)
	return err == nil && filepath.IsLocal(relative)
}
