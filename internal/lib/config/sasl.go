package config

import (
	"errors"
	"fmt"
	"net/url"
	"regexp"
	"slices"
	"strings"
)

// checkSASL reports keys that the chosen login lacks, and those that it would ignore.
func (c *Config) checkSASL(f *Faults) {
	if c.Kafka.SASL == nil {
		return
	}
	const section = "kafka.sasl"
	isSet := func(name string) bool { _, set := c.origins[section+"."+name]; return set }
	login := c.Kafka.SASL.Mechanism
	var required, optional []string
	switch {
	case login == "AWS_MSK_IAM":
		optional = []string{"credentials_file"}
	case login != "OAUTHBEARER":
		required = []string{"user", "password_file"}
	case isSet("token_file"):
		login, optional = login+" with token_file", []string{"token_file", "extensions"}
	case isSet("token_url"):
		required, optional = []string{"user", "password_file"}, []string{"token_url", "scope", "extensions"}
	default:
		f.addFault(c.nearestOrigin(section), "%s: %s needs token_file or token_url", section, login)
		return
	}
	for _, name := range c.childNames(section) {
		switch path, needed := section+"."+name, slices.Contains(required, name); {
		case needed && !isSet(name):
			f.addFault(c.nearestOrigin(section), "%s is missing", path)
		case !needed && isSet(name) && login != "" && name != "mechanism" && !slices.Contains(optional, name):
			f.addFault(c.nearestOrigin(path), "%s is not used by %s", path, login)
		}
	}
}

// checkURL does not repeat the value, which may hold a password.
func checkURL(s string) error {
	if u, err := url.Parse(s); err != nil || u.Host == "" || u.User != nil || u.Scheme != "https" && u.Scheme != "http" {
		return errors.New("want https://HOST/PATH, without user or password")
	}
	return nil
}

// extensionPattern follows RFC 7628, 3.1.
var extensionPattern = regexp.MustCompile(`^[a-zA-Z]+=[ -~]+$`)

func checkExtension(s string) error {
	if !extensionPattern.MatchString(s) || strings.HasPrefix(s, "auth=") {
		return fmt.Errorf("%q is not NAME=VALUE, where NAME has only letters and is not 'auth'", s)
	}
	return nil
}
