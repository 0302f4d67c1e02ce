package authority

import (
	"crypto"
	"crypto/x509"
	"encoding/pem"
	"errors"
	"fmt"
	"os"

	"anabranch.dev/internal/lib/secretfile"
)

// readPEM reads the first PEM block of a file, which must be of the given kind.
func readPEM(path, kind string) ([]byte, error) {
	text, err := os.ReadFile(path)
	if err != nil {
		return nil, err
	}
	block, _ := pem.Decode(text)
	if block == nil || block.Type != kind {
		return nil, fmt.Errorf("%s contains no PEM block %q", path, kind)
	}
	return block.Bytes, nil
}

func readCertificate(path string) (*x509.Certificate, error) {
	der, err := readPEM(path, "CERTIFICATE")
	if err != nil {
		return nil, err
	}
	cert, err := x509.ParseCertificate(der)
	if err != nil {
		return nil, fmt.Errorf("%s: %w", path, err)
	}
	return cert, nil
}

func readKey(path string) (crypto.Signer, error) {
	der, err := readPEM(path, "PRIVATE KEY")
	if err != nil {
		return nil, err
	}
	key, err := x509.ParsePKCS8PrivateKey(der)
	if err != nil {
		return nil, fmt.Errorf("%s: %w", path, err)
	}
	signer, ok := key.(crypto.Signer)
	if !ok {
		return nil, fmt.Errorf("%s: a key of type %T cannot sign certificates", path, key)
	}
	return signer, nil
}

// createPEM fails if the file exists.
func createPEM(path, kind string, der []byte) error {
	return secretfile.Create(path, pem.EncodeToMemory(&pem.Block{Type: kind, Bytes: der}))
}

// replacePEM replaces a file atomically, because a node may be reading it.
func replacePEM(path, kind string, der []byte) error {
	next := path + ".new" // may be left from an interrupted renewal
	if err := os.Remove(next); err != nil && !errors.Is(err, os.ErrNotExist) {
		return err
	}
	if err := createPEM(next, kind, der); err != nil {
		return err
	}
	return os.Rename(next, path)
}
