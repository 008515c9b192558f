// Package drafts stores the console's votes and meetings until they are published. A draft has only
// wording and settings, never members.
//
// This package is internal to pyvnode, and can change with every release.
package drafts

import (
	"errors"
	"io/fs"
	"net/url"
	"os"
	"path/filepath"
	"strings"

	"github.com/google/uuid"

	"pyvnode/ledger/durable"
	"pyvnode/ledger/durable/jsonfile"
	"pyvnode/node/base/problem"
)

// Dir is the subdirectory of a data directory that holds the drafts.
const Dir = "drafts"

const maxSize = 16 << 20 // bytes

// ErrNoDraft indicates that a draft does not exist.
var ErrNoDraft = problem.New(problem.ClassNotFound, "not-found", "there is no such draft", "it was published or deleted")

// Draft is a saved form. Its ID becomes the UUID of its ballot, so the ledger shows whether it was published.
type Draft struct {
	ID      uuid.UUID  `json:"-"`
	Meeting bool       `json:"meeting,omitempty"`
	Form    url.Values `json:"form"`
	// Opening is set once an officer has asked to open the vote. If the draft outlives its publication,
	// that was interrupted.
	Opening bool `json:"opening,omitempty"`
	// Message is the organiser's personal message in the emailed cards.
	Message string `json:"message,omitempty"`
}

func pathOf(data string, id uuid.UUID) string { return filepath.Join(data, Dir, id.String()+".json") }

// Save creates or replaces a draft.
func Save(data string, d Draft) error {
	if err := durable.MkdirAll(filepath.Join(data, Dir)); err != nil {
		return err
	}
	return jsonfile.Write(pathOf(data, d.ID), d, 0o600)
}

// Load returns a draft, or [ErrNoDraft].
func Load(data string, id uuid.UUID) (Draft, error) {
	d := Draft{ID: id}
	found, err := jsonfile.Read(pathOf(data, id), maxSize, &d)
	if !found {
		return d, ErrNoDraft
	}

	_, damaged := errors.AsType[*durable.DamageError](err)
	if damaged || (err == nil && d.Form == nil) {
		err = &durable.DamageError{Path: pathOf(data, id), Detail: "it is not a draft"}
	}
	return d, err
}

// List returns all drafts. Those that cannot be read have no form; [Load] says why.
func List(data string) (all []Draft, err error) {
	files, err := durable.Glob(filepath.Join(data, Dir), "*.json")
	for _, file := range files {
		if id, err := uuid.Parse(strings.TrimSuffix(filepath.Base(file), ".json")); err == nil {
			d, _ := Load(data, id)
			all = append(all, d)
		}
	}
	return all, err
}

// Delete removes a draft. It returns [ErrNoDraft] if there is none.
func Delete(data string, id uuid.UUID) error {
	err := os.Remove(pathOf(data, id))
	if errors.Is(err, fs.ErrNotExist) {
		return ErrNoDraft
	}
	return err
}
