package config_test

import (
	"strings"
	"testing"
)

func TestArchiveFaults(t *testing.T) {
	const base = "node: {id: n1, data: /data}\ncluster: {name: retail}\nkafka: {brokers: [kafka:9092]}\narchive: "
	for section, want := range map[string]string{
		`{url: /data-archive}`:                                       "",
		`{url: "s3://bucket/a", s3: {region: eu-west-1}}`:            "",
		`{retention_days: 3}`:                                        "archive.url is missing",
		`{url: archive}`:                                             "absolute path",
		`{url: "s3:/bucket"}`:                                        "s3://BUCKET/PREFIX",
		`{url: "https://minio/bucket"}`:                              "archive.s3.endpoint",
		`{url: "s3://user:HUSH@bucket"}`:                             "must not contain a password",
		`{url: "file:///data/archive"}`:                              "inside node.data",
		`{url: /a, s3: {region: eu-west-1}}`:                         "is a directory",
		`{url: /a, recipients: [AGE-SECRET-KEY-1HUSH]}`:              "this is a secret key",
		`{url: "s3://b", s3: {login: role, credentials_file: keys}}`: "not both",
		`{url: "s3://b", s3: {addressing: dns}}`:                     "virtual",
		`{url: "s3://b", s3: {server_side_encryption: "aws:kms"}}`:   "",
		`{url: "s3://b", s3: {server_side_encryption: kms}}`:         "aws:kms",
		`{url: "s3://b", s3: {kms_key_id: alias/archive}}`:           "is used only if",
	} {
		got := ""
		if _, err := parse(base+section, nil); err != nil {
			got = err.Error()
		}
		if (got == "") != (want == "") || !strings.Contains(got, want) || strings.Contains(got, "HUSH") {
			t.Errorf("archive: %s has the fault %q; want %q, and no secret", section, got, want)
		}
	}
}
