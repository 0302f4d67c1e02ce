package wire

import (
	"encoding/base64"
	"encoding/hex"
	"errors"
	"io/fs"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"
)

func TestKeyFile(t *testing.T) {
	dir := t.TempDir()
	path := filepath.Join(dir, "key")
	made, err := CreateKey(path)
	if err != nil {
		t.Fatal(err)
	}
	read, err := LoadKey(path)
	if err != nil || read.Fingerprint() != made.Fingerprint() || len(made.Fingerprint()) != 16 {
		t.Errorf("LoadKey = %q, %v; want %q", read.Fingerprint(), err, made.Fingerprint())
	}
	if _, err := CreateKey(path); !errors.Is(err, fs.ErrExist) {
		t.Errorf("CreateKey(existing) = %v; want ErrExist", err)
	}
	secret, err := hex.DecodeString(testKey)
	if err != nil {
		t.Fatal(err)
	}
	want, err := ParseKey(testKey)
	if err != nil {
		t.Fatal(err)
	}
	for _, text := range []string{strings.ToUpper(testKey) + "\n", base64.StdEncoding.EncodeToString(secret), base64.RawURLEncoding.EncodeToString(secret)} {
		if key, err := ParseKey(text); err != nil || key.Fingerprint() != want.Fingerprint() {
			t.Errorf("ParseKey(%q) = %q, %v; want %q", text, key.Fingerprint(), err, want.Fingerprint())
		}
	}
	for _, text := range []string{"", testKey[:62], "not a key!"} {
		if _, err := ParseKey(text); !errors.Is(err, ErrKey) {
			t.Errorf("ParseKey(%q) = %v; want ErrKey", text, err)
		}
	}
	if err := os.Chmod(path, 0o440); err != nil { // as a mounted secret has it
		t.Fatal(err)
	}
	if _, err := LoadKey(path); err != nil {
		t.Errorf("LoadKey(readable by the group) = %v", err)
	}
	if err := os.Chmod(path, 0o644); err != nil {
		t.Fatal(err)
	}
	if _, err := LoadKey(path); !errors.Is(err, ErrKey) || !strings.Contains(err.Error(), "chmod 600") {
		t.Errorf("LoadKey(readable by others) = %v; want advice", err)
	}
	if _, err := LoadKey(filepath.Join(dir, "none")); !errors.Is(err, fs.ErrNotExist) {
		t.Errorf("LoadKey(missing) = %v; want ErrNotExist", err)
	}
}

func TestRotateKey(t *testing.T) {
	t.Chdir(t.TempDir())
	from := time.Date(2026, 11, 21, 0, 0, 0, 0, time.UTC)
	first, err1 := CreateKey("1")
	second, err2 := RotateKey("1", "2", from)
	third, err3 := RotateKey("2", "3", from.Add(time.Hour))
	loaded, err4 := LoadKey("3")
	if err := errors.Join(err1, err2, err3, err4); err != nil {
		t.Fatal(err)
	}
	for _, k := range []Key{first, second, third} {
		if loaded.AsOf(k.Fingerprint()).fileText() != k.fileText() {
			t.Errorf("key %s does not hold %s", loaded.Fingerprint(), k.Fingerprint())
		}
	}
	if _, err := RotateKey("1", "2", from); !errors.Is(err, os.ErrExist) {
		t.Errorf("RotateKey(onto a key) = %v; want %v", err, os.ErrExist)
	}
	if moved, err := ParseKey(strings.Replace(second.fileText(), rotation, beforeRotation, 1)); err != nil || moved.Fingerprint() == second.Fingerprint() {
		t.Errorf("ParseKey(another time) = %v; want another fingerprint", err)
	}
	for _, line := range []string{testKey, "2027-01-01T00:00:00Z 00", beforeRotation + " " + testKey} {
		if _, err := ParseKey(rotatedKey + "from " + line); !errors.Is(err, ErrKey) || strings.Contains(err.Error(), testKey) {
			t.Errorf("ParseKey(… from %s) = %v; want it refused, and no secret quoted", line, err)
		}
	}
}

// Archives outlast releases, so the derivation is fixed.
func TestArchiveKeyOutlastsRotation(t *testing.T) {
	const want = "c29221e2720deebf7a9804a453ef3dc3fbdceea2188bd5b066444f8b2bc5a588"
	first := strings.Repeat("01", MinKeyBytes)
	for _, text := range []string{first, first + "\nfrom 2030-01-31T04:00:00Z " + testKey} {
		key, err := ParseKey(text)
		if got := hex.EncodeToString(key.ArchiveKey()); err != nil || got != want {
			t.Errorf("ArchiveKey of %q = %s, %v; want %s", text, got, err, want)
		}
	}
}
