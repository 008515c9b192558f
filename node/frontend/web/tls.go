package web

import (
	"cmp"
	"crypto/tls"
	"errors"
	"fmt"
	"io/fs"
	"log/slog"
	"os"
	"sync"

	"pyvnode/ledger/durable"
	"pyvnode/node/base/sandbox"
	"pyvnode/node/base/settings"
)

// certificate is a TLS certificate. It is loaded again when its files change. They may change one after the other.
type certificate struct {
	cert, key string
	log       *slog.Logger

	mu     sync.Mutex
	now    *tls.Certificate
	seen   [2]fs.FileInfo // the files when they were read last, even if they did not match
	failed string         // why the last attempt to read them failed
}

// LoadCertificate returns a function for [tls.Config.GetCertificate] that reloads the files when they change.
func LoadCertificate(cert, key string, log *slog.Logger) (func(*tls.ClientHelloInfo) (*tls.Certificate, error), error) {
	c, err := readCertificate(cert, key, log)
	if err != nil {
		return nil, err
	}
	return c.current, nil
}

func readCertificate(cert, key string, log *slog.Logger) (*certificate, error) {
	c := &certificate{cert: cert, key: key, log: log}
	if err := c.read(); err != nil {
		hint := "want PEM files: the certificate with those of its issuers after it, and its key"
		if errors.Is(err, fs.ErrPermission) {
			hint = "let the node's user read both files, and open the directories above them"
		}
		return nil, &settings.Error{
			Where:  settings.WebCert + " and " + settings.WebKey,
			Detail: err.Error(),
			Hint:   cmp.Or(sandbox.Cause(err), hint),
		}
	}
	return c, nil
}

// read loads the files if they have changed.
func (c *certificate) read() error {
	var infos [2]fs.FileInfo
	same := true
	for i, name := range []string{c.cert, c.key} {
		info, err := os.Stat(name)
		if err != nil {
			return err
		}
		old := c.seen[i]
		same = same && old != nil && os.SameFile(old, info) && old.ModTime().Equal(info.ModTime()) && old.Size() == info.Size()
		infos[i] = info
	}
	if same {
		return nil
	}
	c.seen = infos
	pair, err := loadKeyPair(c.cert, c.key)
	if err != nil {
		return fmt.Errorf("%s and %s: %w", c.cert, c.key, err)
	}
	if c.now != nil {
		c.log.Info("the TLS certificate was reloaded", "ends", pair.Leaf.NotAfter)
	}
	c.now = &pair
	return nil
}

// current returns the newest certificate that could be loaded.
func (c *certificate) current(*tls.ClientHelloInfo) (*tls.Certificate, error) {
	c.mu.Lock()
	defer c.mu.Unlock()
	why := ""
	if err := c.read(); err != nil {
		why = err.Error()
	}
	if why != "" && why != c.failed { // log each error once: every connection gets here
		c.log.Warn("the TLS certificate cannot be reloaded; the previous one stays", "error", why)
	}
	c.failed = why
	return c.now, nil
}

// loadKeyPair is [tls.LoadX509KeyPair] with a limit on the size of the files.
func loadKeyPair(certFile, keyFile string) (tls.Certificate, error) {
	const maxPEM = 1 << 20
	cert, certErr := durable.ReadFile(certFile, maxPEM)
	key, keyErr := durable.ReadFile(keyFile, maxPEM)
	if err := cmp.Or(certErr, keyErr); err != nil {
		return tls.Certificate{}, err
	}
	return tls.X509KeyPair(cert, key)
}
