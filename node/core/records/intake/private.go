package intake

import (
	"context"
	"encoding/json"
	"fmt"
	"path/filepath"
	"slices"

	"github.com/google/uuid"

	"pyvnode/ledger"
	"pyvnode/ledger/document"
	"pyvnode/ledger/durable"
	"pyvnode/ledger/notary"
	"pyvnode/node/base/access/users"
	"pyvnode/node/base/problem"
	"pyvnode/node/core/records"
	"pyvnode/node/core/records/keyindex"
)

// PrivatePutter is like [Writer.PutBatch], for requests of which some are private. It stores their documents, and
// passes them to w once they are sealed.
type PrivatePutter func(ctx context.Context, w *Writer, requests []PutRequest) ([]records.Outcome, error)

var errNoPrivateRecords = problem.Refuse(problem.ClassUnreachable, "not-running", "start the node, and try again",
	"a private record needs the running node, so nothing was stored")

// WithPrivate returns a writer that passes private records to put. Other writers refuse them.
func (w *Writer) WithPrivate(put PrivatePutter) *Writer {
	private := *w
	private.putPrivate = put
	return &private
}

// MayUseDocuments reports whether the author may write and read the documents of private records.
func (w *Writer) MayUseDocuments() bool { return w.hasEveryRole() || w.by.Roles.Any(users.Files) }

// sealed has the parts of a private record that replace those of its request.
type sealed struct {
	header    uuid.UUID
	statement []byte
}

// IsPrivate reports whether the request has recipients, and has not been sealed yet.
func (req PutRequest) IsPrivate() bool { return req.To != nil && req.sealed == nil }

// PrivateParts validates a private request, and returns its compact document and a header for its record.
func (req *PutRequest) PrivateParts() (doc json.RawMessage, header uuid.UUID, err error) {
	if err := req.check(); err != nil {
		return nil, header, err
	}
	doc, err = document.Compact(req.Kind, req.JSON)
	switch {
	case err != nil:
	case req.Kind == notary.Kind:
		err = fmt.Errorf("a record of kind %q cannot be private", req.Kind)
	case len(doc) > notary.MaxDocument:
		err = fmt.Errorf("the document has %d bytes, and the limit is %d; add a larger one as a file", len(doc), notary.MaxDocument)
	}
	if err != nil {
		return nil, header, badDocument(err)
	}
	header, err = req.header()
	return doc, header, err
}

// Seal makes a private request store a statement about its document, in a record with a header.
func (req *PutRequest) Seal(header uuid.UUID, statement []byte) {
	req.sealed = &sealed{header, statement}
}

// PacksDir is the subdirectory of a data directory that has the documents of private records.
const PacksDir = "files/packs"

// ProtectingKeys returns a writer that refuses to publish a document under the key of a private record, even without
// Replaces. That costs a lookup, so it applies only once the data directory has had private documents.
func (w *Writer) ProtectingKeys(data string) *Writer {
	protecting := *w
	protecting.packsDir = filepath.Join(data, PacksDir)
	return &protecting
}

// protectedKey returns the value of [Condition.ProtectedKey] for a request.
func (w *Writer) protectedKey(req *PutRequest) string {
	isPlain := req.Key != "" && req.Replaces == nil && req.To == nil && req.Kind != notary.Kind
	if !isPlain || req.Public || w.packsDir == "" || !durable.Exists(w.packsDir) {
		return ""
	}
	return req.Key
}

// checkProtected returns an error if a draft would follow a private record of its key, unless it is a retry.
func (g *KeyGuard) checkProtected(ctx context.Context, d *ledger.Draft, key string) error {
	current, err := g.index.Current(ctx, d.Kind, key)
	if err != nil {
		return err
	}
	refusal := refuseAfterPrivate(current)
	if refusal == nil {
		return nil
	}
	if duplicate, _, err := g.findRetry(ctx, d); err != nil || duplicate != nil {
		return err
	}
	return refusal
}

// refuseAfterPrivate returns the error for a public document if any of its key's current records is private.
func refuseAfterPrivate(current []keyindex.Version) error {
	if !slices.ContainsFunc(current, func(v keyindex.Version) bool { return v.ClaimsPrivacy }) {
		return nil
	}
	return problem.Refuse(problem.ClassUsage, "replaces-private", `name its recipients with "to", or publish it for good with "public"`,
		"the record would replace a private one, but has no recipients, so nothing was stored")
}
