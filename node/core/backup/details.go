package backup

import (
	"bytes"
	"encoding/json"
	"fmt"
	"io"
	"path/filepath"

	"pyvnode/ledger/jsonlimit"
)

// details are the parts of a manifest that name people, organisations or paths. The rest of a manifest
// stays readable, because expiry and the node's status need it.
type details struct {
	Name         string            `json:"name"`
	Genesis      []byte            `json:"genesis"`
	Destinations []string          `json:"destinations,omitempty"`
	From         map[string]string `json:"from,omitempty"` // [Copy.From] by the store's name
}

// Sealed is an age file inside a manifest. It is stored there because the manifest is written twice,
// and a generation would be useless without it.
type Sealed struct {
	Key  string `json:"key"` // identifies the encryption key
	Data []byte `json:"data"`
}

func (e *encryption) seal(plain []byte) (*Sealed, error) {
	var data bytes.Buffer
	err := e.encrypted(writeBytes(plain))(&data)
	return &Sealed{Key: e.id, Data: data.Bytes()}, err
}

func writeBytes(content []byte) func(io.Writer) error {
	return func(out io.Writer) error {
		_, err := out.Write(content)
		return err
	}
}

func (k *keyring) unseal(s *Sealed) ([]byte, error) {
	plain, err := k.decrypt(bytes.NewReader(s.Data), filepath.Join(k.catalog.dir, ManifestFile), s.Key)
	if err != nil {
		return nil, err
	}
	return io.ReadAll(plain)
}

// sealManifest encrypts the node's keys and the details into the new manifest.
func (w *writer) sealManifest() (err error) {
	m := w.next
	d := details{Name: m.Name, Genesis: m.Genesis, Destinations: m.Destinations, From: map[string]string{}}
	for _, c := range m.Stores {
		if c.From != "" {
			d.From[c.Name] = c.From
		}
	}
	plain, err := json.Marshal(&d)
	if err != nil {
		return fmt.Errorf("encode the backup's details: %w", err)
	}

	if m.Details, err = w.nodeKey.seal(plain); err != nil {
		return fmt.Errorf("encrypt the backup's details: %w", err)
	}
	if m.NodeKeys, err = w.ownerKey.seal(w.keys.node.text()); err != nil {
		return fmt.Errorf("encrypt the node's backup keys: %w", err)
	}
	return nil
}

// hideDetails removes the details from a copy of a manifest that has them encrypted.
func (m *Manifest) hideDetails() {
	m.Name = ""
	m.Genesis = nil
	m.Destinations = nil
	m.Stores = append([]Copy(nil), m.Stores...)
	for i := range m.Stores {
		m.Stores[i].From = ""
	}
}

// revealDetails decrypts the details of a manifest. Those of an older format are not encrypted.
func (k *keyring) revealDetails(m *Manifest) error {
	if m.Details == nil {
		return nil
	}
	plain, err := k.unseal(m.Details)
	if err != nil {
		return err
	}
	var d details
	if err := jsonlimit.Unmarshal(plain, &d); err != nil {
		return damaged(filepath.Join(k.catalog.dir, ManifestFile), err.Error())
	}

	m.Name = d.Name
	m.Genesis = d.Genesis
	m.Destinations = d.Destinations
	for i := range m.Stores {
		m.Stores[i].From = d.From[m.Stores[i].Name]
	}
	return nil
}
