package keyindex

import (
	"crypto/sha256"
	"encoding/hex"

	"github.com/google/uuid"

	"pyvnode/ledger"
	"pyvnode/ledger/document"
	"pyvnode/ledger/record"
	"pyvnode/node/core/records/logindex"
)

// The index has these rows.
//
//	/k/KIND/HASH/ PLACE      every record, by the hash of its key
//	/n/KIND/KEY 0x00 PLACE   every record that publishes its key
//	/r/DIGEST/ PLACE         the same, for each record that it replaces; see [replacedPrefix]
//	/u/KIND/ LOG             a log has records of the kind that publish no key
//
// Rows for /n, /r and /u exist only for the logs of parties.

// Key identifies the records of one kind that were put with the same key.
type Key struct {
	kind string
	hash [8]byte
}

// NewKey returns the Key for an application's key.
func NewKey(kind, key string) Key {
	return Key{kind: kind, hash: document.KeyHash(kind, key)}
}

// KeyOf returns the Key of a record. A record that was put without a key has a random one.
func KeyOf(kind string, header uuid.UUID) Key {
	return Key{kind: kind, hash: [8]byte(header[8:])}
}

func (k Key) prefix() string { return "/k/" + k.kind + "/" + hex.EncodeToString(k.hash[:]) + "/" }

// nameEnd follows a published key, which has no control characters. It makes a key sort before its extensions.
const nameEnd = "\x00"

func namesPrefix(kind string) string { return "/n/" + kind + "/" }

func unlistedPrefix(kind string) string { return "/u/" + kind + "/" }

// replacedPrefix returns the prefix for the records of a key that replace a record. With a zero ID, it is that
// for the records that replace none.
func replacedPrefix(kind, key string, id record.ContentID) string {
	digest := sha256.Sum256(append([]byte(kind+"/"+key+nameEnd), id[:]...))
	return "/r/" + string(digest[:20]) + "/"
}

// addRows implements [logindex.Layout.Rows].
func addRows(g *ledger.Genesis, e *ledger.Entry, rows *logindex.Rows) error {
	h := &e.Header
	rows.Add(KeyOf(h.Kind, h.RecordUUID).prefix())
	if !g.Names(h.Origin) {
		return nil
	}

	var update *document.Update
	if document.MayHaveUpdate(e.Record) {
		parsed, err := record.Parse(e.Record)
		if err != nil {
			return err
		}
		_, update = document.Split(h.Kind, h.RecordUUID, parsed.Payload())
	}
	if update == nil {
		rows.AddLog(unlistedPrefix(h.Kind))
		return nil
	}

	rows.Add(namesPrefix(h.Kind) + update.Key + nameEnd)
	for _, id := range replacedOrZero(update) {
		rows.Add(replacedPrefix(h.Kind, update.Key, id))
	}
	return nil
}

// replacedOrZero returns the IDs under which an update is indexed.
func replacedOrZero(u *document.Update) []record.ContentID {
	if len(u.Replaces) == 0 {
		return []record.ContentID{{}}
	}
	return u.Replaces
}
