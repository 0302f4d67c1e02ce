package s3

import (
	"os"
	"path/filepath"
	"testing"
)

func TestCredentialsFiles(t *testing.T) {
	t.Setenv("AWS_PROFILE", "")
	const keys = "aws_access_key_id = KEY\naws_secret_access_key = "
	path := filepath.Join(t.TempDir(), "credentials")
	for text, want := range map[string]string{
		keys + "secret # rotated in May":               "secret",
		keys + "secret\t; rotated in May":              "secret",
		keys + "#se#cr;et=":                            "#se#cr;et=",
		keys + "secret\n# aws_secret_access_key = old": "secret",
		keys + "secret\n[default]\nregion = eu-west-1": "secret",
		"[ default ] # the shop\n" + keys + "secret":   "secret",
		"\ufeff" + keys + "secret\r\n":                 "secret",
		"\ufeff[other]\n" + keys + "secret":            "",

		"aws_access_key_id = KEY\n[default]\naws_secret_access_key = secret": "secret",
		"aws_secret_access_key = secret\n[default]\naws_access_key_id = KEY": "secret",
	} {
		if err := os.WriteFile(path, []byte(text), 0o600); err != nil {
			t.Fatal(err)
		}
		got, err := credentialsFile(path).Retrieve()
		if got.SecretAccessKey != want || (err != nil) != (want == "") {
			t.Errorf("Retrieve(%q) = %q, %v; want %q", text, got.SecretAccessKey, err, want)
		}
	}
}
