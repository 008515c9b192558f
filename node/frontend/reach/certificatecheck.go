package reach

import (
	"crypto/tls"
	"encoding/json"
	"errors"
	"io/fs"
	"os"
	"path/filepath"
	"strings"

	"github.com/caddyserver/certmagic"

	"pyvnode/ledger/durable"
)

// maxStoredFile is the size limit of a stored certificate chain, key or account, in bytes.
const maxStoredFile = 1 << 20

// CheckCertificates reports damage in a [CertificatesDir]. certmagic replaces missing files, but keeps
// trying to load damaged ones.
func CheckCertificates(dir string) error {
	return fs.WalkDir(os.DirFS(dir), ".", func(name string, e fs.DirEntry, err error) error {
		if err != nil || !e.Type().IsRegular() {
			return err
		}
		path := filepath.Join(dir, name)
		raw, err := durable.ReadFile(path, maxStoredFile)
		if err != nil {
			return err
		}
		if !validStoredFile(path, raw) {
			return &durable.DamageError{Path: path, Detail: "it cannot be loaded"}
		}
		return nil
	})
}

func validStoredFile(path string, raw []byte) bool {
	switch filepath.Ext(path) {
	case ".json":
		return json.Valid(raw)
	case ".key":
		_, err := certmagic.PEMDecodePrivateKey(raw)
		return err == nil
	case ".crt":
		_, err := tls.LoadX509KeyPair(path, strings.TrimSuffix(path, ".crt")+".key")
		return err == nil || errors.Is(err, fs.ErrNotExist)
	}
	return true
}
