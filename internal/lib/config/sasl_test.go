package config_test

import (
	"strings"
	"testing"
)

func TestLogins(t *testing.T) {
	for login, want := range map[string]string{
		"AWS_MSK_IAM":                      "",
		"AWS_MSK_IAM, credentials_file: f": "",
		"AWS_MSK_IAM, user: u":             "user is not used by AWS_MSK_IAM",
		"PLAIN, user: u":                   "password_file is missing",
		"OAUTHBEARER":                      "needs token_file or token_url",
		"OAUTHBEARER, token_file: f, extensions: [a=b]":                                     "",
		"OAUTHBEARER, token_file: f, extensions: [a]":                                       "not NAME=VALUE",
		"OAUTHBEARER, token_file: f, scope: s":                                              "scope is not used",
		"OAUTHBEARER, token_url: id.example":                                                "want https://",
		"OAUTHBEARER, token_url: 'https://id.example'":                                      "user is missing",
		"OAUTHBEARER, token_url: 'https://id.example', user: u, password_file: f, scope: s": "",
	} {
		_, err := parse("node: {id: n1, data: d}\ncluster: {name: c}\nkafka: {brokers: [k:1], sasl: {mechanism: "+login+"}}\n", nil)
		if (err == nil) != (want == "") || err != nil && !strings.Contains(err.Error(), want) {
			t.Errorf("%s: %v; want %q", login, err, want)
		}
	}
}

func TestSchemaRegistryLogins(t *testing.T) {
	const urls = "urls: ['https://r.example'], "
	for keys, want := range map[string]string{
		urls + "user: u, password_file: f, tls: {ca_file: f}": "",
		urls + "token_file: f":                                "",
		urls + "user: u":                                      "must be set together",
		urls + "tls: {cert_file: f}":                          "must be set together",
		urls + "user: u, password_file: f, token_file: f":     "not both",
		"token_file: f":                                       "urls is missing",
		"urls: ['https://u:secret@r.example']":                "without user or password",
		"urls: ['http://r.example'], tls: {}":                 "not used",
	} {
		_, err := parse("node: {id: n1, data: d}\ncluster: {name: c}\nkafka: {brokers: [k:1]}\nschema_registry: {"+keys+"}\n", nil)
		if (err == nil) != (want == "") || err != nil && (!strings.Contains(err.Error(), want) || strings.Contains(err.Error(), "secret")) {
			t.Errorf("%s: %v; want %q", keys, err, want)
		}
	}
}
