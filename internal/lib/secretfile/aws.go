package secretfile

import (
	"cmp"
	"fmt"
	"maps"
	"os"
	"strings"
)

// AWSKeys are the credentials of one profile.
type AWSKeys struct{ AccessKeyID, SecretAccessKey, SessionToken string }

// ReadAWSProfile reads the profile that AWS_PROFILE names, or "default", from a file in the format of
// ~/.aws/credentials. If that profile lacks a key, the keys before the first section complete it, so a file needs no
// sections. Errors never quote the file's content.
func ReadAWSProfile(path string) (AWSKeys, error) {
	text, err := os.ReadFile(path)
	if err != nil {
		return AWSKeys{}, err
	}
	sections, profile := parseSections(string(text)), cmp.Or(os.Getenv("AWS_PROFILE"), "default")
	values := sections[profile]
	if leading := sections[""]; leading != nil && (values["aws_access_key_id"] == "" || values["aws_secret_access_key"] == "") {
		maps.Copy(leading, values)
		values = leading
	}
	keys := AWSKeys{values["aws_access_key_id"], values["aws_secret_access_key"], values["aws_session_token"]}
	if keys.AccessKeyID == "" || keys.SecretAccessKey == "" {
		return AWSKeys{}, fmt.Errorf("profile %s of %s: want aws_access_key_id and aws_secret_access_key", profile, path)
	}
	return keys, nil
}

// parseSections returns the values by section and lower-case name. A name that is commented out keeps its # or ;.
func parseSections(text string) map[string]map[string]string {
	sections, section := map[string]map[string]string{}, ""
	for line := range strings.Lines(strings.TrimPrefix(text, "\ufeff")) {
		if header, ok := strings.CutPrefix(strings.TrimSpace(line), "["); ok {
			name, _, _ := strings.Cut(header, "]")
			section = strings.TrimSpace(name)
		} else if name, value, ok := strings.Cut(line, "="); ok {
			if sections[section] == nil {
				sections[section] = map[string]string{}
			}
			sections[section][strings.ToLower(strings.TrimSpace(name))] = trimComment(strings.TrimSpace(value))
		}
	}
	return sections
}

// trimComment requires white space before a comment, because a secret of an S3-compatible server may contain # and ;.
func trimComment(value string) string {
	for _, start := range []string{" #", " ;", "\t#", "\t;"} {
		value, _, _ = strings.Cut(value, start)
	}
	return strings.TrimSpace(value)
}
